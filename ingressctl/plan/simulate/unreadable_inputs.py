"""Give up the prediction for a service that depends on something the user may not read."""

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import finding_facts
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.provider import empty_output
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import ownership
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import cache_filter, kinds

RUNTIME_KINDS = frozenset(
    {(kinds.KSERVE, "ServingRuntime"), (kinds.KSERVE, "ClusterServingRuntime")}
)


def keep_stored(simulation: Simulation, base: Snapshot, settings: Settings) -> Simulation:
    """Report such services as not checked, and restore their status and generated objects."""
    if not settings.forbidden:
        return simulation
    after, steps = simulation.snapshot, {step.ref: step for step in simulation.steps}
    restored: list[Raw] = []
    removed: list[Ref] = []
    for ref, step in tuple(steps.items()):
        unread = _find_unread(step, base, after, settings)
        if not unread:
            continue
        text = f"you may not read {unread}; ask for the chart's reader role, or pass it with -f"
        finding = Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, ref, text=text)
        outcome = replace(step.outcome, errors=(), findings=(finding,))
        steps[ref] = replace(step, outcome=outcome, output=empty_output())
        status = (base.get(ref) or {}).get("status") or {}
        restored.append({**(after.get(ref) or {}), "status": status})
        restored += filter(None, map(base.get, ownership.iter_descendants([ref], base)))
        removed += (item for item in ownership.iter_descendants([ref], after) if not base.get(item))
    snapshot = after.overlay(restored, without=removed)
    return replace(simulation, snapshot=snapshot, steps=tuple(steps.values()))


def _find_unread(step: ReconcileResult, base: Snapshot, after: Snapshot, settings: Settings) -> str:
    lacks_runtime = any(map(finding_facts.IS_RUNTIME_MISSING.read, step.findings))
    if lacks_runtime and RUNTIME_KINDS & settings.forbidden:
        return "its runtime"
    config = cache_filter.get_config_map_ref(settings)
    if CONFIG_MAP in settings.forbidden and not after.get(config):
        # The default configuration is a fair guess only if it gives the stored URL.
        stored, predicted = (
            get_text(item.get(step.ref), "status", "url") for item in (base, after)
        )
        if stored and predicted and stored != predicted:
            return "the configuration"
    return ""
