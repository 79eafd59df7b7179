"""Run all checks and merge their findings with those of admission and reconciling.

The result is sorted so that the output is deterministic.
"""

from collections.abc import Container, Iterable, Iterator, Mapping

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import Check, CheckContext
from ingressctl.core.source.installation import Installation
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, inputs, knative_rejections, pauses, unread_config
from ingressctl.plan.checks.infrastructure import (
    activator,
    certificates,
    gateway_features,
    gateway_quotas,
    gateways,
    installation,
    listeners,
    shared_proxies,
)
from ingressctl.plan.checks.routes import (
    backend_refs,
    backends,
    cross_namespace,
    external_names,
    ignored_annotations,
    ingress_protocols,
    literal_paths,
    shadowing,
    unknown_routes,
    weights,
)
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.guard import approval
from ingressctl.sources import registry as source_registry

_TOPOLOGY_CHECKS: tuple[Check, ...] = (
    installation.check,
    activator.check,
    gateways.check,
    gateway_features.check,
    gateway_quotas.check,
    shared_proxies.check,
    shadowing.check,
    backends.check,
    backend_refs.check,
    unknown_routes.check,
)
"""The checks of how objects fit together. Commands that only query routes leave them out."""

CHECKS: tuple[Check, ...] = (
    inputs.check,
    knative_rejections.check,
    listeners.check,
    certificates.check,
    literal_paths.check,
    weights.check,
    ingress_protocols.check,
    ignored_annotations.check,
    cross_namespace.check,
    external_names.check,
    pauses.check,
    unread_config.check,
    *source_registry.CHECKS,
    approval.check,
    *_TOPOLOGY_CHECKS,
)


def collect_findings(
    simulation: Simulation,
    *,
    base: Snapshot,
    settings: Settings,
    installed: Installation | None = None,
    reviews: Mapping[Ref, admission_review.ReviewResult] | None = None,
) -> tuple[Finding, ...]:
    """Return all findings for a simulation, deduplicated and sorted by code and object.

    `reviews` has the results of admission that are already known.
    """
    findings = [finding for result in simulation.steps for finding in result.findings]
    for ref, obj in base.items():
        if reviews and (review := reviews.get(ref)):
            findings += (*review.rejections, *review.warnings)
        else:
            findings += admission_review.collect_findings(obj, snapshot=base, settings=settings)
    context = build_context(simulation, base=base, settings=settings)
    context.installation = installed
    findings += _run_checks(context)
    findings += _report_remaining_errors(simulation, findings)
    return tuple(sorted(dict.fromkeys(findings), key=get_sort_key))


def check_objects(
    refs: Container[Ref], simulation: Simulation, *, base: Snapshot, settings: Settings
) -> tuple[Finding, ...]:
    """Return the check findings for `refs` and the objects generated from them."""
    # Only `check` fails on a cluster whose gateways are not installed yet.
    context = build_context(simulation, base=base, settings=replace(settings, listed=frozenset()))
    found = [*_run_checks(context), *gateways.check_any_exists(settings.listed, context)]
    if settings.listed:
        listed = build_context(simulation, base=base, settings=settings)
        found += (finding for check in source_registry.CALL_CHECKS for finding in check(listed))
    findings = (
        finding
        for finding in found
        if any(ref in refs or context.owners.get(ref) in refs for ref in finding.refs)
    )
    return tuple(sorted(dict.fromkeys(findings), key=get_sort_key))


def check_deletions(
    deleted: frozenset[Ref], simulation: Simulation, settings: Settings
) -> Iterator[Finding]:
    """Report the routes that still refer to a deleted gateway."""
    if deleted:
        context = build_context(simulation, base=simulation.snapshot, settings=settings)
        yield from gateways.check_deleted(deleted, context)


def check_settings(context: CheckContext) -> Iterator[Finding]:
    """Run the checks of what users write. The caller runs `inputs` on the inputs alone."""
    checks = (check for check in CHECKS if check not in (inputs.check, *_TOPOLOGY_CHECKS))
    return (finding for check in checks for finding in check(context))


def _run_checks(context: CheckContext) -> Iterator[Finding]:
    return (finding for check in CHECKS for finding in check(context))


def _report_remaining_errors(
    simulation: Simulation, findings: Iterable[Finding]
) -> tuple[Finding, ...]:
    """Return findings for the reconcile errors that no other finding covers."""
    reported = tuple(findings)
    return tuple(
        Finding.of(
            codes.RECONCILE_FAILED,
            result.ref,
            path=error.path,
            text=error.message,
            remedy=error.remedy or "fix the reported problem",
        )
        for result in simulation.steps
        for error in result.errors
        if not finding_report.is_reported(result.ref, error, reported)
    )


def get_sort_key(finding: Finding) -> tuple[str, tuple[str, ...], str, str]:
    """Return the key that sorts findings for display."""
    # A missing controller explains most other findings, so it comes first.
    code = "" if finding.code == codes.NO_CONTROLLER_INSTALLED else finding.code
    return (code, tuple(map(str, finding.refs)), finding.path, str(finding.args))


def build_context(simulation: Simulation, *, base: Snapshot, settings: Settings) -> CheckContext:
    """Build the check context for a simulation."""
    providers = {**registry.load_providers(), **(simulation.providers or {})}
    reader = Reader(simulation.snapshot, settings, providers=providers)
    return CheckContext(
        simulation,
        base,
        settings,
        reader,
        {result.ref: result for result in simulation.steps},
        map_owners(simulation),
    )


def map_owners(simulation: Simulation) -> Mapping[Ref, Ref]:
    """Map each desired object to the source object it is generated from."""
    return {
        ref_of(obj): result.ref
        for result in simulation.steps
        for obj in (*result.output.objects, *(child.body for child in result.outcome.children))
    }
