"""Check the --predictor_host that a user sets for a transformer or an explainer.

KServe keeps such an argument, and only adds its own if there is none.
"""

from collections.abc import Iterator
from urllib.parse import urlsplit

from ingressctl.api import calls
from ingressctl.api.calls import Call
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.inferenceservices import KIND, InferenceService
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.calls import backends, targets
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_proxies
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.checks.traffic_splits import alias_callers
from ingressctl.sources.kserve.inferenceservice.alias import alias_policies, stored_alias


def check(context: KServeContext) -> Iterator[Finding]:
    """Report a host that leads back to the caller, or to a Service or port that is missing."""
    for service in context.services:
        for call in calls.list_calls(service.raw):
            name, host, port = call.kind, call.host, call.port
            if not host or "$" in host:  # a variable's value is unknown
                continue
            if _is_missing_alias(call, context):  # `alias_callers` has the fix
                continue
            problem, may_work = _find_problem(call, service, context), False
            if not problem and _is_bare_gateway_host(call, context):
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
                    right=_suggest_host(call, service, context),
                ).lower_if(may_work)


def _suggest_host(call: Call, service: InferenceService, context: KServeContext) -> str:
    """Return the host that a caller should use.

    A caller of the alias keeps it, or it would stop reaching the canaries.
    """
    found = backends.identify_call(call, context.reader)
    if found and found.role == "alias":
        return f"{found.service}.{found.owner.namespace}"
    alias = stored_alias.get_ref(service)
    is_meant = call.target and spelling.suggest(call.target.name, (alias.name,))
    if not found and is_meant and alias_callers.has_writer(context):
        return f"{alias.name}.{alias.namespace}"
    return f"{service.object_name('predictor')}.{service.namespace}"


def _may_have_sidecar(service: InferenceService, component: str, context: KServeContext) -> bool:
    namespace = mesh_proxies.get_namespace(service.namespace, context.reader)
    pods = alias_policies.read_pods(service, component, context.reader)
    is_in_istio = mesh_proxies.get_istio_mode(namespace, *pods) in ("sidecar", "ambient")
    return is_in_istio or mesh_proxies.has_other_sidecar(namespace, *pods)


def _is_bare_gateway_host(call: Call, context: KServeContext) -> bool:
    """Return whether a call uses a name without a namespace for a host that a gateway routes.

    DNS completes such a name, but the Host header stays as it is, and matches no route.
    """
    if call.target is None or "." in call.host:
        return False
    if context.snapshot.get(Ref(*KNATIVE_SERVICE, *call.target[2:])) or _is_alias(call, context):
        return True
    other = context.snapshot.get(Ref(*KIND, *call.target[2:]))
    return other is not None and modes.read_recorded(other.get("status")) == "Knative"


def _is_alias(call: Call, context: KServeContext) -> bool:
    found = backends.identify_call(call, context.reader)
    return found is not None and found.role == "alias"


def _is_missing_alias(call: Call, context: KServeContext) -> bool:
    found = backends.identify_call(call, context.reader)
    if found is None or found.role != "alias":
        return False
    owners = (service for service in context.services if service.ref == found.owner)
    return any(not alias_callers.is_created(owner, context) for owner in owners)


def _find_problem(call: Call, service: InferenceService, context: KServeContext) -> str:
    target, port = call.target, call.port
    if call.host in _list_own_hosts(call.kind, service, context):
        return f"leads back to the {call.kind} itself, so every request loops"
    if call.host in ("localhost", "127.0.0.1"):
        return "is its own pod, but the predictor runs in another"
    if target is None:
        return ""
    if _is_alias(call, context):
        return "has a port that the local gateway does not serve" if port not in (0, 80) else ""
    if stored := context.snapshot.get(target):
        ports = [item.get("port") for item in (stored.get("spec") or {}).get("ports") or ()]
        lacks_port = port and ports and port not in ports
        return f"has a port that Service {target.name} lacks" if lacks_port else ""
    if context.snapshot.get(Ref(*KNATIVE_SERVICE, *target[2:])):
        return "has a port that Knative does not serve" if port not in (0, 80, 443) else ""
    found = backends.identify(target, context.reader)
    owner = context.steps.get(found.owner) if found and found.is_predictor else None
    is_missing = (owner and owner.outcome.children) or targets.is_missing(call, context.reader)
    return "names a Service that does not exist" if is_missing else ""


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
