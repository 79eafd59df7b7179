"""Withdraw the findings that may follow only from what the user is not permitted to read."""

from collections.abc import Collection, Iterable

from ingressctl.api.refs import Kind, Ref
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.missing_objects import gaps
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.simulate.unreadable_inputs import RUNTIME_KINDS
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.resources import cache_filter, kinds


def lacks_runtime(result: ReconcileResult, forbidden: Collection[Kind]) -> bool:
    """Return whether a reconcile found no runtime, but may not have seen all of them."""
    unreadable = RUNTIME_KINDS.intersection(forbidden)
    has_failed = any(finding.code == codes.NO_USABLE_RUNTIME for finding in result.findings)
    return has_failed and any(scope[:2] in unreadable for scope in gaps.iter_scopes(result.lookups))


def withdraw(
    findings: Iterable[Finding],
    simulation: Simulation,
    *,
    base: Snapshot,
    settings: Settings,
    forbidden: Collection[Kind],
) -> list[Finding]:
    """Replace the findings for services that cannot be simulated with one that says so."""
    # Without the configuration or its runtime, a service's simulated routes are not its real ones.
    config = cache_filter.get_config_map_ref(settings)
    lacks_config = CONFIG_MAP in forbidden and base.get(config) is None
    unknown = {
        step.ref
        for step in simulation.steps
        if (lacks_config and step.ref.group == kinds.KSERVE) or lacks_runtime(step, forbidden)
    }
    if not unknown:
        return list(findings)

    # What admission finds in the object itself still holds.
    certain = {
        finding
        for obj in filter(None, map(base.get, unknown))
        for finding in admission_review.collect_findings(obj, snapshot=base, settings=settings)
        if finding.code != codes.NO_USABLE_RUNTIME
    }
    doubtful: set[Ref] = {*unknown, *([config] if lacks_config else ())}
    doubtful.update(ref for ref, owner in runner.map_owners(simulation).items() if owner in unknown)
    kept = [item for item in findings if item in certain or doubtful.isdisjoint(item.refs)]

    more = f" and {len(unknown) - 1} more" if len(unknown) > 1 else ""
    cause = "the configuration" if lacks_config else "all runtimes"
    summary = Finding.of(
        codes.INSTALLATION_NOT_FULLY_CHECKED,
        aspect=f"the routes of {min(unknown)}{more}",
        reason=f"no permission to read {cause}",
    )
    return [*kept, summary]
