"""Check that a pool selects pods, and a port on which they listen."""

from collections.abc import Iterator

from ingressctl.api import inference_pools
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.inference_pools import Pool
from ingressctl.api.refs import controller_ref, labels_of
from ingressctl.core.kinds import DEPLOYMENT, LLM_INFERENCE_SERVICE, POOLS, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.explain import pool_members
from ingressctl.plan.explain.checks import service_checks
from ingressctl.plan.explain.checks.pools import uses
from ingressctl.plan.routing import pod_templates
from ingressctl.plan.routing.pod_templates import PodTemplate

_SHADOW_SERVICE_LABEL = "istio.io/inferencepool-name"


def check(pool: Pool, reader: Reader) -> Iterator[Finding]:
    """Report an InferencePool that selects no running pods, or a port that they lack.

    If its pods may belong to a workload that is not in the input, the level is only info.
    """
    if not pod_templates.can_evaluate(pool.selector):
        return
    servers = pool_members.list_servers(pool, reader)
    if any(not _is_scaled_to_zero(server, reader) for server in servers):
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
    if intended := _find_intended_workload(pool, reader):
        return service_checks.describe_labels(intended)
    if _are_all_workloads_known(pool.ref.namespace, reader):
        return "correct the selector, or deploy the model"
    return ""


def _find_intended_workload(pool: Pool, reader: Reader) -> PodTemplate | None:
    """Guess which workload the pool was meant to select: by its name, its labels, then its port."""
    namespace = pool.ref.namespace
    pickers = pool_members.list_pickers(pool.picker, reader) if pool.picker else []
    templates = [
        template
        for template in pod_templates.list_templates(reader, namespace)
        if template not in pickers
    ]
    names = {pool.ref.name}
    owner = controller_ref(reader.get(pool.ref) or {})
    if owner and owner.group_kind == LLM_INFERENCE_SERVICE:
        names.add(f"{owner.name}-kserve")
    for template in templates:
        if template.ref.name in names:
            return template

    # A resemblance is too little evidence if the real workload may be missing from the input.
    if presence.may_be_installed(namespace, reader.snapshot):
        return None
    for template in templates:
        if service_checks.is_similar(pool.selector, template):
            return template
    for template in templates:
        has_pool_port = any(port.get("containerPort") in pool.ports for port in template.ports)
        if has_pool_port and not _is_in_any_pool(template, namespace, reader):
            return template
    return None


def _is_in_any_pool(template: PodTemplate, namespace: str, reader: Reader) -> bool:
    pools = (inference_pools.parse(obj) for kind in POOLS for obj in reader.list(kind, namespace))
    return any(template in pool_members.list_servers(pool, reader) for pool in pools)


def _are_all_workloads_known(namespace: str, reader: Reader) -> bool:
    """Return whether the input has every workload of a namespace.

    Only Deployments are listed. A headless Service reveals a StatefulSet or a LeaderWorkerSet,
    unless Istio created it for a pool.
    """
    if not presence.is_complete(DEPLOYMENT, namespace, reader):
        return False
    headless = (obj for obj in reader.list(SERVICE, namespace) if is_headless(obj))
    return all(_SHADOW_SERVICE_LABEL in labels_of(obj) for obj in headless)


def _check_ports(pool: Pool, servers: list[PodTemplate], reader: Reader) -> Iterator[Finding]:
    """Report a target port that the pods do not declare. Pods that declare none may use any."""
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
