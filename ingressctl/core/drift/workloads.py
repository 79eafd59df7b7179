"""Decide whether a stored workload has its desired spec, given who owns which field."""

from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.core.drift import leftovers, managed_fields, spec_comparison
from ingressctl.core.drift.leftovers import Tree

_RESTARTED_AT = "f:kubectl.kubernetes.io/restartedAt"
_ALWAYS_FOREIGN: Tree = {"f:template": {"f:metadata": {"f:annotations": {_RESTARTED_AT: {}}}}}
"""`kubectl rollout restart` sets this. Removing it would restart the pods again."""

_SHARED_MAPS = frozenset({"template", "metadata", "labels", "annotations", "spec"})
"""The parts of a spec to which other managers may add fields."""


def has_desired_spec(stored: Raw, desired: Raw) -> bool:
    """Return whether applying a Deployment or Knative Service would leave its spec as it is."""
    current = stored.get("spec") or {}
    is_same = spec_comparison.is_same_spec(desired["spec"], current) or (
        spec_comparison.is_same_spec(keep_foreign_fields(stored, desired["spec"]), current)
    )
    return is_same and not has_unwanted_fields(stored, desired)


def has_desired_template(stored: Raw, desired: Raw) -> bool:
    """Return whether applying a Deployment or Knative Service would keep its pods."""
    current = stored.get("spec") or {}
    spec = {**current, "template": desired["spec"].get("template") or {}}
    is_same = spec_comparison.is_same_template(keep_foreign_fields(stored, spec), current)
    return is_same and not has_unwanted_fields(stored, {**desired, "spec": spec})


def has_unwanted_fields(stored: Raw, desired: Raw) -> bool:
    """Return whether a workload has fields that ingressctl or its predecessor no longer wants."""
    return managed_fields.has_stale_fields(stored, desired) or leftovers.has_leftovers(
        stored, desired
    )


def keep_foreign_fields(stored: Raw, spec: Raw) -> Raw:
    """Return a desired spec plus the fields of other managers, which an apply leaves in place."""
    current = stored.get("spec") or {}
    foreign = leftovers.get_foreign_fields(stored).get("f:spec") or {}
    return keep_restart(stored, _copy_fields(foreign, current, spec))


def keep_restart(stored: Raw, spec: Raw) -> Raw:
    """Return a desired spec plus the annotation of `kubectl rollout restart`."""
    return _copy_fields(_ALWAYS_FOREIGN, stored.get("spec") or {}, spec)


def _copy_fields(fields: Tree, stored: Raw, desired: Raw) -> dict[str, Any]:
    """Add the stored values of those `fields` that `desired` does not set."""
    result = dict(desired)
    for key, inner in fields.items():
        name = key[2:]
        if name not in stored:
            continue
        if name not in _SHARED_MAPS or not isinstance(stored[name], dict):
            result.setdefault(name, stored[name])
        elif copied := _copy_fields(inner, stored[name], desired.get(name) or {}):
            result[name] = copied
    return result
