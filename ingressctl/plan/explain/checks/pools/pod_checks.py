"""Check that a pool selects pods, and a port on which they listen."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api import inference_pools
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.inference_pools import Pool
from ingressctl.api.refs import controller_ref, labels_of
from ingressctl.core import presence
from ingressctl.core.finding_codes import codes
from ingressctl.core.kinds import DEPLOYMENT, LLM_INFERENCE_SERVICE, POOLS, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain import pool_members
from ingressctl.plan.explain.checks import service_checks
from ingressctl.plan.explain.checks.pools import uses
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.routing.pod_templates import PodTemplate

_SHADOW_SERVICE_LABEL = "istio.io/inferencepool-name"


def check(pool: Pool, reader: Reader) -> Iterator[Finding]:
    """A pool whose pods may come from elsewhere is reported at level info."""
    if not pod_templates.can_evaluate(pool.selector):
        return
    servers = pool_members.list_servers(pool, reader)
    if servers and not all(_is_scaled_to_zero(server, reader) for server in servers):
        yield from _check_ports(pool, servers, reader)
        return
    remedy = (
        f"scale {servers[0].ref} up; no request starts the pods of a pool"
        if servers
        else _suggest_selector(pool, reader)
    )
    yield Finding.of(
        codes.POOL_SELECTS_NO_PODS,
        *uses.with_owners(reader, pool.ref),
        path="spec.selector",
        pool=str(pool.ref),
        selector=pod_templates.format_selector(pool.selector),
        remedy=remedy or "correct the selector, unless its workload is missing from the input",
    ).lower_if(not remedy)


def _is_scaled_to_zero(template: PodTemplate, reader: Reader) -> bool:
    return get_mapping(reader.get(template.ref), "spec").get("replicas") == 0


def _suggest_selector(pool: Pool, reader: Reader) -> str:
    """Return the fix for a selector that matches no workload, or "" if it may match other pods."""
    namespace = pool.ref.namespace
    pickers = pool_members.list_pickers(pool.picker, reader) if pool.picker else []
    templates = [
        template
        for template in pod_templates.list_templates(reader, namespace)
        if template not in pickers
    ]
    owner = controller_ref(reader.get(pool.ref) or {})
    name = owner.name if owner and owner.group_kind == LLM_INFERENCE_SERVICE else ""
    meant = [
        template for template in templates if template.ref.name in (pool.ref.name, f"{name}-kserve")
    ]
    if not presence.may_be_installed(namespace, reader.snapshot):
        meant += (
            template for template in templates if service_checks.is_similar(pool.selector, template)
        )
        meant += (template for template in templates if _lacks_pool(template, pool, reader))
    if meant:
        return service_checks.describe_labels(meant[0])
    return "correct the selector, or deploy the model" if _has_all_pods(namespace, reader) else ""


def _lacks_pool(template: PodTemplate, pool: Pool, reader: Reader) -> bool:
    """Return whether a workload listens on the pool's port, and is in no other pool."""
    others = (obj for kind in POOLS for obj in reader.list(kind, pool.ref.namespace))
    return any(port.get("containerPort") in pool.ports for port in template.ports) and not any(
        template in pool_members.list_servers(inference_pools.parse(obj), reader) for obj in others
    )


def _has_all_pods(namespace: str, reader: Reader) -> bool:
    """Only Deployments are listed. StatefulSets and LeaderWorkerSets have a headless Service."""
    return presence.is_complete(DEPLOYMENT, namespace, reader) and not any(
        is_headless(obj) and _SHADOW_SERVICE_LABEL not in labels_of(obj)
        for obj in reader.list(SERVICE, namespace)
    )


def _check_ports(pool: Pool, servers: list[PodTemplate], reader: Reader) -> Iterator[Finding]:
    """Pods that declare no port may listen on any."""
    declared = {str(port.get("containerPort")) for server in servers for port in server.ports}
    if declared and pool.ports and declared.isdisjoint(map(str, pool.ports)):
        yield Finding.of(
            codes.PORT_NOT_SERVED,
            *uses.with_owners(reader, pool.ref),
            path="spec.targetPorts",
            problem=f"{pool.ref} targets port {pool.ports[0]}, which {servers[0].ref} lacks",
            remedy=f"target a port of the pods (declared: {', '.join(sorted(declared))}), or "
            "declare this one",
        )
