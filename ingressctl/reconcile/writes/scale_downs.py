"""Keep a workload's replicas until gateways have stopped using the old canary weights."""

from collections.abc import Iterable, Iterator

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.drift import workloads
from ingressctl.core.settings import Settings
from ingressctl.core.source import scaling
from ingressctl.reconcile.writes.write_plan import Apply


def defer(obj: Raw, applies: Iterable[Apply], settings: Settings) -> Iterator[Apply]:
    """Hold back scale-downs while gateways may still use the old weights."""
    for apply in applies:
        stored = apply.stored or {}
        should_wait = is_scale_down(apply.body, stored) and obj["spec"].get("canary")
        if not (should_wait and settings.is_enabled(Switch.GRADUAL_STABLE_SCALE_DOWN)):
            yield apply
        elif body := keep_replicas(apply.body, stored):
            yield replace(apply, body=body, whole=keep_replicas(apply.whole or body, stored))


def is_scale_down(desired: Raw, stored: Raw) -> bool:
    """Return whether an update lowers a Deployment's or autoscaler's minimum replicas."""
    new, old = scaling.get_min_replicas(desired), scaling.get_min_replicas(stored)
    return new is not None and old is not None and new < old


def keep_replicas(desired: Raw, stored: Raw) -> Raw | None:
    """Return the update with the current replicas, or None if the template is unchanged."""
    if "template" not in desired["spec"] or workloads.has_desired_template(stored, desired):
        return None
    return {**desired, "spec": {**desired["spec"], "replicas": stored["spec"]["replicas"]}}
