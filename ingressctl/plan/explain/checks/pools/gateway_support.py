"""Report a pool on a Gateway whose implementation cannot serve one.

Several implementations need an extension or a flag that files rarely show. A cluster's status is
therefore believed first, and an unknown implementation is assumed to serve pools.
"""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.gateway_features import ENVOY_GATEWAY
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import DEPLOYMENT, INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks.pools import uses
from ingressctl.plan.explain.checks.pools.uses import PoolUse
from ingressctl.providers.gateway_api import implementations, route_rules

_AI_GATEWAY_GROUP = "aigateway.envoyproxy.io"
_ISTIO_FLAG = "ENABLE_GATEWAY_API_INFERENCE_EXTENSION"
_WITHOUT_POOLS = ("aws-alb", "traefik")
_INSTALLERS = ("Application", "Deployment", "HelmRelease")
_USE_SERVICE = "route to a Service; for an LLMInferenceService, remove spec.router.scheduler"


def check(use: PoolUse, reader: Reader) -> Iterator[Finding]:
    """Report a Gateway that refuses the pool, or is likely to, or cannot give it a share."""
    obstacle = _find_obstacle(use, reader)
    if found := obstacle or _find_split_obstacle(use, reader):
        yield Finding.of(
            codes.POOL_NOT_SUPPORTED,
            *uses.with_owners(reader, use.route, use.pool),
            pool=str(use.pool),
            gateway=use.entry,
            effect="its requests get 500" if obstacle else "the split does not work",
            reason=found[0],
            remedy=found[1],
        )


def _find_obstacle(use: PoolUse, reader: Reader) -> tuple[str, str] | None:
    """Return the reason and the fix."""
    key = ("gateways with pools", use.pool.group)
    if use.entry in reader.derived(key, lambda inner: _list_accepting(use, inner)):
        return None
    is_refused = (use.entry, "ResolvedRefs", "False", "InvalidKind") in _iter_conditions(
        reader.get(use.route) or {}
    )
    known = implementations.identify(use.entry, use.route, reader)
    if implementations.is_istio(use.entry, reader):
        if use.pool.group_kind == LEGACY_INFERENCE_POOL:
            reason = f"Istio 1.28 and later do not read the API group {use.pool.group}"
            return reason, f"use an InferencePool of {INFERENCE_POOL[0]}"
        if is_refused or reader.derived(_ISTIO_FLAG, _lacks_istio_flag):
            return "istiod's support for pools is off", f"set {_ISTIO_FLAG}=true on istiod"
    elif known is ENVOY_GATEWAY and (
        is_refused or not reader.derived(_AI_GATEWAY_GROUP, _has_ai_gateway)
    ):
        remedy = (
            "install Envoy AI Gateway and list InferencePool in Envoy Gateway's "
            f"extensionManager.backendResources, or {_USE_SERVICE}"
        )
        return "Envoy Gateway needs Envoy AI Gateway for that", remedy
    elif is_refused or known.name in _WITHOUT_POOLS:
        reason = "the route's status has InvalidKind" if is_refused else f"it is {known.title}"
        return reason, f"use a gateway with the inference extension enabled, or {_USE_SERVICE}"
    return None


def _find_split_obstacle(use: PoolUse, reader: Reader) -> tuple[str, str] | None:
    """Return the reason and the fix if a rule has the pool and another backend."""
    route = reader.get(use.route) or {}
    by_rule = (set(uses.list_backends(rule, route)) for rule in route_rules.list_specs(route))
    is_split = any(use.pool in backends and len(backends) > 1 for backends in by_rule)
    if is_split and implementations.identify(use.entry, use.route, reader) is ENVOY_GATEWAY:
        reason = "Envoy AI Gateway supports a pool only as the single backend of a rule"
        return reason, f"use Istio, or for each backend of the split, {_USE_SERVICE}"
    return None


def _list_accepting(use: PoolUse, reader: Reader) -> set[str]:
    """Return the Gateways that have accepted any pool of the same API group."""
    conditions = (
        condition for obj in reader.list(use.pool.group_kind) for condition in _iter_conditions(obj)
    )
    return {
        entry for entry, kind, status, _ in conditions if (kind, status) == ("Accepted", "True")
    }


def _iter_conditions(obj: Raw) -> Iterator[tuple[str, object, object, object]]:
    """Yield the Gateway, type, status and reason of each condition of a route or pool."""
    status = obj.get("status")
    for parent in map(get_mapping, (*get_list(status, "parents"), *get_list(status, "parent"))):
        gateway = get_mapping(parent, "parentRef")
        entry = f"{gateway.get('namespace') or ref_of(obj).namespace}/{gateway.get('name')}"
        for condition in map(get_mapping, get_list(parent, "conditions")):
            yield entry, condition.get("type"), condition.get("status"), condition.get("reason")


def _lacks_istio_flag(reader: Reader) -> bool:
    """Return whether the snapshot has istiod, and none of its revisions sets the flag."""
    found = [obj for obj in reader.list(DEPLOYMENT) if ref_of(obj).name.startswith("istiod")]
    return bool(found) and not any(
        variable.get("name") == _ISTIO_FLAG and str(variable.get("value")).lower() != "false"
        for obj in found
        for container in get_list(get_mapping(obj, "spec", "template", "spec"), "containers")
        for variable in map(get_mapping, get_list(container, "env"))
    )


def _has_ai_gateway(reader: Reader) -> bool:
    return any(
        ref.group == _AI_GATEWAY_GROUP or (ref.kind in _INSTALLERS and "ai-gateway" in ref.name)
        for ref in map(ref_of, reader.snapshot)
    )
