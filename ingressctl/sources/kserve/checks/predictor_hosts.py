"""Check the --predictor_host that a user sets for a transformer or an explainer.

KServe keeps such an argument, and only adds its own if there is none.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.inferenceservices import KIND, Component, InferenceService
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_proxies
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.inferenceservice.alias import alias_policies

_ARGUMENT = re.compile(r"--predictor_host[= ]+(?:https?://)?([\w.-]+)(?::(\d+))?(?![^\s/])")
_COMPONENT_NAME = re.compile(r"(.+)-predictor(?:-default)?")


def check(context: KServeContext) -> Iterator[Finding]:
    """Report a host that leads back to the caller, or to a Service or port that is missing."""
    for service in context.services:
        for name, component in service.components:
            if name == "predictor" or not (found := _ARGUMENT.findall(_join_arguments(component))):
                continue
            host, port = found[-1]
            problem = _find_problem(host.lower(), int(port or 0), name, service, context)
            may_work = False
            if not problem and _is_bare_knative_host(host.lower(), service, context):
                problem = "lacks the namespace, so without a sidecar the local gateway returns 404"
                may_work = _may_have_sidecar(service, name, context)
            if problem:
                yield Finding.of(
                    codes.WRONG_PREDICTOR_HOST,
                    service.ref,
                    path=f"spec.{name}.containers[0].args",
                    component=name,
                    host=f"{host}:{port}" if port else host,
                    problem=problem,
                    right=f"{service.object_name('predictor')}.{service.namespace}",
                ).lower_if(may_work)


def _may_have_sidecar(service: InferenceService, component: str, context: KServeContext) -> bool:
    namespace = mesh_proxies.get_namespace(service.namespace, context.reader)
    pods = alias_policies.read_pods(service, component, context.reader)
    is_in_istio = mesh_proxies.get_istio_mode(namespace, *pods) in ("sidecar", "ambient")
    return is_in_istio or mesh_proxies.has_other_sidecar(namespace, *pods)


def _is_bare_knative_host(host: str, service: InferenceService, context: KServeContext) -> bool:
    """DNS completes a bare name, but the Host header stays bare, and no Knative route has that."""
    if context.snapshot.get(Ref(*KNATIVE_SERVICE, service.namespace, host)):
        return True
    other = context.snapshot.get(Ref(*KIND, service.namespace, host))
    return get_text(other, "status", "deploymentMode") in ("Knative", "Serverless")


def _join_arguments(component: Component) -> str:
    container = (component.containers or [{}])[0]
    return " ".join(map(str, (*(container.get("command") or ()), *(container.get("args") or ()))))


def _find_problem(
    host: str, port: int, caller: str, service: InferenceService, context: KServeContext
) -> str:
    if host in _list_own_hosts(caller, service, context):
        return f"leads back to the {caller} itself, so every request loops"
    if host in ("localhost", "127.0.0.1"):
        return "is its own pod, but the predictor runs in another"
    bare = host.removesuffix(f".{context.settings.cluster_domain}").removesuffix(".svc")
    name, _, namespace = bare.partition(".")
    namespace = namespace or service.namespace
    if stored := context.snapshot.get(Ref(*SERVICE, namespace, name)):
        ports = [item.get("port") for item in (stored.get("spec") or {}).get("ports") or ()]
        return (
            f"has a port that Service {name} lacks" if port and ports and port not in ports else ""
        )
    if context.snapshot.get(Ref(*KNATIVE_SERVICE, namespace, name)):
        return "has a port that Knative does not serve" if port not in (0, 80, 443) else ""
    match = _COMPONENT_NAME.fullmatch(name)
    owner = context.steps.get(Ref(*KIND, namespace, match[1])) if match else None
    return "names a Service that does not exist" if owner and owner.outcome.children else ""


def _list_own_hosts(
    caller: str, service: InferenceService, context: KServeContext
) -> Iterator[str]:
    """Yield the hosts of the component, which for a transformer include those of the service."""
    step, domain = context.steps.get(service.ref), context.settings.cluster_domain
    status = (step.outcome.status if step else None) or service.status
    holders = [(service.object_name(caller), (status.get("components") or {}).get(caller) or {})]
    holders += [(service.name, status)] if caller == "transformer" else []
    for name, holder in holders:
        yield name
        yield from naming.with_short_forms(
            naming.internal_host(name, service.namespace, domain), domain
        )
        url = urlsplit(str(holder.get("url") or ""))
        yield url.hostname or "" if not url.path.strip("/") else ""
