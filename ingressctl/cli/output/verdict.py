"""Word a preview's conclusion. It says that nothing changes only if everything was evaluated."""

from collections.abc import Iterable, Sequence

from ingressctl.core import finding_facts
from ingressctl.core.provider_support import losses
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.coverage import uncompared
from ingressctl.plan.preview.builder import Preview
from ingressctl.plan.traffic.checks import url_checker
from ingressctl.plan.traffic.report import TrafficReport

UNCHECKED = "some changes were not checked"
MAX_CANARIES = 5
_UNCHECKED_CODES = (codes.UNKNOWN_OBJECTS_CHANGED, codes.TRAFFIC_CHANGES_UNKNOWN)


def has_unchecked_changes(findings: Iterable[Finding]) -> bool:
    """Return whether a finding reports a change whose effect on traffic is unknown."""
    return any(finding.code in _UNCHECKED_CODES for finding in findings)


def format_caveat(findings: Iterable[Finding]) -> str:
    """Return the sentence that warns of unchecked changes, or ""."""
    found = sorted({finding.code for finding in findings if finding.code in _UNCHECKED_CODES})
    if not found:
        return ""
    return f"{UNCHECKED.capitalize()}, and they may affect traffic ({', '.join(found)})."


def format_headline(
    preview: Preview, traffic: TrafficReport, findings: Sequence[Finding]
) -> list[str]:
    """Return the lines that go before the traffic changes, or in their place."""
    lines = [format_caveat(findings)] if has_unchecked_changes(findings) else []
    lines += (f"Traffic changes are unknown for {item.refs[0]}." for item in traffic.failures)
    if preview.has_failed:
        lines.append("Traffic changes are unknown for the objects that have errors.")
    lines += format_idle_canaries(findings, traffic)
    if traffic.changes:
        return [*lines, *format_uncompared(preview, traffic)]
    if any(item.code in url_checker.FAILURE_CODES and not item.is_minor for item in findings):
        return [*lines, "No route changes, but the findings name requests that fail."]
    if lines:
        return lines
    caveats = format_uncompared(preview, traffic)
    return [f"Hosts, backends and shares stay the same. {line}" for line in caveats] or [
        "No traffic changes."
    ]


def list_uncompared(preview: Preview, traffic: TrafficReport) -> list[str]:
    """Return the edited fields whose effect on requests the report does not show."""
    changes = (section.own for section in preview.sections if section.own)
    edits = [uncompared.Edit(change.ref, change.old, change.new) for change in changes]
    if traffic.changes:  # a new ConfigMap would be listed whole
        edits = [item for item in edits if item.before is not None]
    reported = {change.owner for change in traffic.changes}
    unreported = (item for item in edits if item.ref not in reported)
    found = (*uncompared.iter_settings(edits), *uncompared.iter_spec_fields(unreported))
    return list(dict.fromkeys(found))


def format_uncompared(preview: Preview, traffic: TrafficReport) -> list[str]:
    """Return the line that names those fields, if there are any."""
    fields = list_uncompared(preview, traffic)
    more = f", and {len(fields) - 1} more" if len(fields) > 1 else ""
    return [f"Not compared: {fields[0]}{more}."] if fields else []


def format_idle_canaries(findings: Sequence[Finding], traffic: TrafficReport | None) -> list[str]:
    """Return the reasons why canaries get no traffic, which the routes cannot show."""
    unready = traffic.unready if traffic else ()
    lines = [
        f"Canary {canary.name} of {canary.service} gets no traffic because it has no ready pod."
        for canary in unready[:MAX_CANARIES]
    ]
    if rest := unready[MAX_CANARIES:]:
        lines.append(f"The same applies to {len(rest)} more.")
    return [*_format_lost_splits(findings), *lines]


def _format_lost_splits(findings: Sequence[Finding]) -> list[str]:
    """Return a line for each provider that drops a canary."""
    splits = filter(losses.has_lost_split, findings)
    providers = {str(finding_facts.LOSSY_PROVIDER.read(finding)) for finding in splits}
    return [
        f"A canary gets no traffic with provider {provider}, which cannot split it."
        for provider in sorted(providers)
    ]
