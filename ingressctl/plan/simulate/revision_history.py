"""Supply the earlier revision that a Knative canary needs when the base is a plain manifest."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.plan.manifests import overlay
from ingressctl.reconcile.resources import kinds


def is_canary_step(before: Raw | None, after: Raw | None) -> bool:
    """Return whether a change between two manifests starts, moves or ends a canary."""
    if before is None or after is None or overlay.is_live(before) or overlay.is_live(after):
        return False
    has_canary = any(list_canaries(before)) or any(list_canaries(after))
    return has_canary and before.get("spec") != after.get("spec")


def assume_stable_revision(obj: Raw) -> Raw:
    """Give each component that already has a canary a first, fully rolled out revision."""
    fields = ("latestCreatedRevision", "latestReadyRevision", "latestRolledoutRevision")
    components = {
        name: dict.fromkeys(fields, names.build_revision_name(f"{ref_of(obj).name}-{name}"))
        for name in list_canaries(obj)
    }
    return {**obj, "status": {"components": components}} if components else obj


def inherit(obj: Raw, simulated: Raw | None) -> Raw:
    """Return the manifest with the revisions of its simulated predecessor."""
    components = ((simulated or {}).get("status") or {}).get("components")
    return {**obj, "status": {"components": components}} if components else obj


def list_canaries(obj: Raw) -> Iterator[str]:
    """Yield the components whose canaryTrafficPercent is below 100."""
    if kind_of(obj) == kinds.INFERENCE_SERVICE:
        for name, component in (obj.get("spec") or {}).items():
            if isinstance(component, dict) and component.get("canaryTrafficPercent") in range(100):
                yield name
