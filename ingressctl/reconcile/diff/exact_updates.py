"""Compare and update the children of Knative Serving's kinds.

Such a child is the whole desired object: a label, annotation or field that it omits is removed,
whichever field manager owns it. Only the API server's defaults and allocations are kept.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import MAPPINGS, Kind, Raw, is_alias, is_terminating, kind_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.drift import managed_fields, spec_comparison, workloads
from ingressctl.core.results.outcome import Patch
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving import resources

Fields = Mapping[str, Any]

_NOT_CONTENT = frozenset({"apiVersion", "kind", "metadata", "status"})
_SERVICE_FIELDS = frozenset({"type", "externalName", "selector", "ports"})


def compute_update(stored: Raw, desired: Raw) -> Raw | None:
    """Return the object that should replace `stored`, or None if it stays as it is."""
    kind = kind_of(desired)
    if kind == resources.REVISION.identity or is_terminating(stored):
        return None
    changes = _COMPARISONS.get(kind, _diff_content)(stored, desired)
    if not (changes or spec_comparison.has_different_metadata(stored, desired)):
        return None
    meta = {k: v for k, v in stored["metadata"].items() if k not in managed_fields.MERGED}
    meta |= {k: v for k, v in desired["metadata"].items() if k in managed_fields.MERGED}
    updated = {**stored, **changes, "metadata": meta}
    return {key: value for key, value in updated.items() if value is not None}


def select_effective(
    patches: Iterable[Patch], reader: Reader, withdrawals: Container[Patch] = ()
) -> Iterator[Patch]:
    """Yield the patches that change an existing object. Only withdrawals change a paused one."""
    for patch in patches:
        stored = reader.get(patch.ref)
        if stored is None and patch.subresource == "scale":
            yield patch  # a controller that only runs rollouts watches no Deployments
        if stored is None or (is_paused(stored) and patch not in withdrawals):
            continue
        if _drop_empty(apply_merge_patch(stored, patch.body)) != _drop_empty(stored):
            yield patch


def _diff_content(stored: Raw, desired: Raw) -> Fields:
    """Return the top-level fields that differ."""
    return {
        key: value
        for key, value in desired.items()
        if key not in _NOT_CONTENT and not _is_same(value, stored.get(key), _drop_empty)
    }


def _diff_deployment(stored: Raw, desired: Raw) -> Fields:
    """Return the spec with which to update a Deployment, or nothing if it is up to date.

    A removed field looks like a default, so new metadata (a hash label) replaces the spec.
    """
    current = stored.get("spec") or {}
    kept = {key: current[key] for key in ("replicas", "selector") if key in current}
    spec = workloads.keep_restart(stored, {**desired["spec"], **kept})
    is_same = spec == current or spec_comparison.is_same_spec(spec, current)
    if is_same and not spec_comparison.has_different_metadata(stored, desired):
        return {}
    return {"spec": spec}


def _diff_autoscaler(stored: Raw, desired: Raw) -> Fields:
    spec, current = desired["spec"], stored.get("spec") or {}
    has_same_behavior = bool(spec.get("behavior")) == bool(current.get("behavior"))
    return {} if has_same_behavior and spec_comparison.is_subset(spec, current) else {"spec": spec}


def _diff_service(stored: Raw, desired: Raw) -> Fields:
    """Return the spec with which to update a Service, or nothing if it is up to date.

    A cluster IP can be added or removed only by way of the type ExternalName. Recreating the
    Service instead could lose a label that makes a Route's tag private.
    """
    current = stored.get("spec") or {}
    if is_alias(desired) != is_alias(stored) or (is_alias(desired) and current.get("clusterIP")):
        return {"spec": desired["spec"]}
    if is_headless(desired) != is_headless(stored):
        return {"spec": {"type": "ExternalName", "externalName": "pending.invalid"}}
    spec = {**{k: v for k, v in current.items() if k not in _SERVICE_FIELDS}, **desired["spec"]}
    return {} if _is_same(spec, current, _default_service) else {"spec": spec}


def _diff_endpoints(stored: Raw, desired: Raw) -> Fields:
    subsets = desired.get("subsets") or None
    is_same = _is_same(subsets, stored.get("subsets"), _default_subsets)
    return {} if is_same else {"subsets": subsets}


def _is_same(first: Any, second: Any, normalize: Callable[[Any], Any]) -> bool:
    """Return whether two values are equal, as they are or after normalization.

    Most are equal as they are, which is much faster to check.
    """
    return bool(first == second or normalize(first) == normalize(second))


def _default_service(spec: Fields) -> Any:
    ports = [
        {"protocol": "TCP", "targetPort": port.get("port"), **port}
        for port in spec.get("ports") or ()
    ]
    return _drop_empty({"type": "ClusterIP", **spec, "ports": ports})


def _default_subsets(subsets: Iterable[Fields] | None) -> Any:
    defaulted = [
        {**subset, "ports": [{"protocol": "TCP", **port} for port in subset.get("ports") or ()]}
        for subset in subsets or ()
    ]
    return _drop_empty(defaulted)


def _drop_empty(value: Any) -> Any:
    """Remove nulls and empty collections, which Go clients add and omit freely."""
    if isinstance(value, MAPPINGS):
        items = ((key, _drop_empty(inner)) for key, inner in value.items())
        return {key: inner for key, inner in items if inner is not None} or None
    if isinstance(value, (list, tuple)):
        return list(map(_drop_empty, value)) or None
    return value


_COMPARISONS: Mapping[Kind, Callable[[Raw, Raw], Fields]] = {
    resources.DEPLOYMENT.identity: _diff_deployment,
    resources.HPA.identity: _diff_autoscaler,
    resources.SERVICE.identity: _diff_service,
    resources.ENDPOINTS.identity: _diff_endpoints,
}
"""The kinds to which the API server adds defaults."""
