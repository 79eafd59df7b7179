"""Suppress, group and compare findings before they are printed.

`--ignore CODE[=KIND/NS/NAME]` and the ``ingressctl.dev/ignore`` annotation suppress findings. An
unused suppression is itself reported, so that obsolete ones get removed.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Literal

from ingressctl.api.annotations import keys
from ingressctl.api.formats.mappings import group_by
from ingressctl.api.formats.network import urls
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref, annotations_of, ref_of
from ingressctl.core import finding_facts
from ingressctl.core import findings as table
from ingressctl.core.results.outcome import Finding, Level, Origin, ReconcileFailure
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes

if TYPE_CHECKING:  # importing this loads every source, which `version` does not need
    from ingressctl.reconcile.pipeline import ReconcileResult

ANNOTATION = keys.IGNORE

RETIRED_CODES = frozenset({"IC7217"})
"""Nothing reports these codes, but project files may still list them under `ignore`."""
LEVELS: tuple[Level, ...] = ("info", "warning", "error")

_OPEN_HOST_CODES = (
    codes.PRIVATE_BACKEND_EXPOSED,
    codes.PRIVATE_SERVICE_STAYS_PUBLIC,
    codes.AUTHENTICATION_BYPASSED,
    codes.PARTIAL_PROTECTION,
)
_BYPASS_CODES = (codes.CANARIES_BYPASSED_IN_CLUSTER, codes.CANARY_BEHIND_TRANSFORMER)
_COMPONENT_SUFFIX = re.compile(r"-(?:predictor|transformer)$")

PROVIDER_FAILURE_CODES = frozenset({codes.PROVIDER_TEMPLATE_FAILED, codes.ROUTE_EXCEEDS_LIMIT})
"""Finding codes that mean the provider failed to generate an owner's objects."""


class SuppressionError(ValueError):
    """An --ignore value has an unknown code. The message is user-facing."""


class Suppression(Record):
    """Suppresses a finding code for one object, or for all if `target` is empty."""

    code: str
    target: str
    source: str
    ref: Ref | None = None
    """The annotated object, if the suppression comes from an annotation."""

    def matches(self, finding: Finding) -> bool:
        """Return whether the finding is suppressed."""
        if finding.code != self.code:
            return False
        if self.ref is not None:
            return self.ref in finding.refs
        return not self.target or any(self.target in _list_targets(ref) for ref in finding.refs)


def _list_targets(ref: Ref) -> tuple[str, str]:
    """Return an object's names in --ignore: with its kind, and as findings print it."""
    target = "/".join(part for part in (ref.kind, ref.namespace, ref.name) if part)
    return target.lower(), str(ref).replace(" ", "/", 1).lower()


def parse_ignore(text: str) -> Suppression:
    """Parse ``IC3230`` or ``IC3230=Kind/namespace/name``. Raises SuppressionError."""
    code, _, target = text.partition("=")
    if code not in table.TABLE and code not in RETIRED_CODES:
        raise SuppressionError(f"{code!r} is not a known finding code")
    return Suppression(code, target.lower(), f"--ignore {text}")


def read_suppressions(snapshot: Snapshot) -> Iterator[Suppression]:
    """Yield the suppressions from each object's comma-separated annotation, each code once."""
    for obj in snapshot:
        text = annotations_of(obj).get(ANNOTATION)
        for code in dict.fromkeys((text or "").replace(",", " ").split()):
            ref = ref_of(obj)
            yield Suppression(code, "", f"annotation {ANNOTATION}: {code} of {ref}", ref)


def apply_suppressions(
    findings: Iterable[Finding], ignores: Iterable[Suppression], *, report_unused: bool
) -> tuple[Finding, ...]:
    """Drop suppressed findings, and optionally report unused suppressions."""
    by_code = group_by(ignores, lambda ignore: ignore.code)
    used: set[Suppression] = set()
    kept: list[Finding] = []
    for finding in findings:
        hits = [item for item in by_code.get(finding.code, ()) if item.matches(finding)]
        used.update(hits)
        if not hits:
            kept.append(finding)
    if report_unused:
        all_ignores = (item for items in by_code.values() for item in items)
        kept.extend(_report_unused(item) for item in all_ignores if item not in used)
    return tuple(kept)


def _report_unused(ignore: Suppression) -> Finding:
    refs = (ignore.ref,) if ignore.ref else ()
    return Finding.of(codes.UNUSED_SUPPRESSION, *refs, written=ignore.source)


def drop_webhook_duplicates(findings: tuple[Finding, ...]) -> Iterator[Finding]:
    """Drop each warning of ingressctl's webhook whose code is already reported for its object."""
    reported = {(f"[{finding.code}]", finding.refs[:1]) for finding in findings}
    for finding in findings:
        warning = finding_facts.CLUSTER_WARNING.read(finding) or ""
        prefix = warning.partition(" ")[0]
        if (prefix, finding.refs[:1]) not in reported:
            yield finding


def merge_copies(findings: Iterable[Finding]) -> tuple[Finding, ...]:
    """Return each finding once, with the failed URLs of all its copies."""
    failed: dict[Finding, frozenset[str]] = {}
    for finding in findings:
        key = replace(finding, failed_urls=frozenset()) if finding.failed_urls else finding
        failed[key] = finding.failed_urls.union(failed.get(key, ()))
    return tuple(replace(key, failed_urls=found) if found else key for key, found in failed.items())


def add_origins(findings: Iterable[Finding], origins: Mapping[Ref, Origin]) -> tuple[Finding, ...]:
    """Give each finding the file and line of its first object with a known origin."""
    return tuple(_add_origin(finding, origins) for finding in findings)


def _add_origin(finding: Finding, origins: Mapping[Ref, Origin]) -> Finding:
    if finding.origin is not None:
        return finding
    origin = next((origins[ref] for ref in finding.refs if ref in origins), None)
    return replace(finding, origin=origin) if origin else finding


class FindingGroup(Record):
    """A finding and the other objects that have the same finding."""

    finding: Finding
    others: tuple[Ref, ...]


def group_findings(findings: Iterable[Finding]) -> tuple[FindingGroup, ...]:
    """Group findings with the same code and message, led by the one about a ConfigMap.

    An invalid template is then reported once, however many services it affects.
    """
    groups = group_by(findings, lambda finding: (finding.code, _get_topic(finding)))
    return tuple(_build_group(group) for group in groups.values())


def _get_topic(finding: Finding) -> str:
    """Return the text by which findings are grouped.

    Each duplicate object has its own message, but only duplicate models and ConfigMaps are listed
    separately.
    """
    if finding.code != codes.DUPLICATE_OBJECT:
        return table.format_message(finding)
    ref = finding.refs[0]
    return str(ref) if ref.group.startswith("serving.") or ref.kind == "ConfigMap" else ""


def _build_group(group: list[Finding]) -> FindingGroup:
    first = next((item for item in group if _is_about_config_map(item)), group[0])
    others = (ref for item in group for ref in item.refs[:1] if ref not in first.refs[:1])
    return FindingGroup(first, tuple(dict.fromkeys(others)))


def _is_about_config_map(finding: Finding) -> bool:
    return any(ref.kind == "ConfigMap" for ref in finding.refs)


def has_level(findings: Iterable[Finding], level: Level | Literal["harm"]) -> bool:
    """Return whether any finding reaches the level. Harm lies between warning and error."""
    if level == "harm":
        return any(map(table.is_harmful, findings))
    threshold = LEVELS.index(level)
    return any(LEVELS.index(table.get_level(finding)) >= threshold for finding in findings)


def has_provider_failure(findings: Iterable[Finding]) -> bool:
    """Return whether any finding reports a provider failure."""
    return any(finding.code in PROVIDER_FAILURE_CODES for finding in findings)


def list_failures(result: ReconcileResult) -> tuple[Finding, ...]:
    """Return the findings that explain a failed reconcile or a provider failure."""
    return tuple(
        finding
        for finding in result.findings
        if finding.code in PROVIDER_FAILURE_CODES
        or (result.errors and table.get_level(finding) == "error")
    )


def is_reported(ref: Ref, error: ReconcileFailure, findings: Iterable[Finding]) -> bool:
    """Return whether an error finding already covers a reconcile error."""
    for finding in findings:
        if table.get_level(finding) != "error":
            continue
        text, own = table.format_message(finding), finding.refs[:1] == (ref,)
        if own and (error.message in (text, f"{ref}: {text}") or text in error.message):
            return True
        if error.where == "config" and text == error.message:
            return True
    return False


def count(findings: Iterable[Finding], level: Level) -> int:
    """Count the finding groups at exactly this level."""
    return sum(table.get_level(group.finding) == level for group in group_findings(findings))


class Comparison(Record):
    """The findings that a change introduces, fixes and leaves unchanged."""

    introduced: tuple[Finding, ...]
    fixed: tuple[Finding, ...]
    unchanged: tuple[Finding, ...]
    rejections: tuple[Finding, ...] = ()
    """Why admission rejects inputs, according to the prediction of the change."""


def compare(before: Iterable[Finding], after: Iterable[Finding]) -> Comparison:
    """Compare two sets of findings.

    An old one is introduced again if it fails another URL, or if it is a leak of a service whose
    NetworkPolicy stopped requests until now. A caller that misses a canary is not new if no caller
    reached that canary before.
    """
    old = {_get_identity(finding): finding for finding in before}
    new = {_get_identity(finding): finding for finding in after}
    same = {key for key in new.keys() & old if new[key].failed_urls <= old[key].failed_urls}
    admitted = {service for _, service in _list_blocked(old) - _list_blocked(new)}
    same -= {key for key in same if _is_leak_of(key, admitted)}
    unsplit = {key.refs[:1] for key in old if _is_split_ignored(key)}
    same |= {key for key in new if key.code in _BYPASS_CODES and key.refs[:1] in unsplit}
    return Comparison(
        tuple(finding for key, finding in new.items() if key not in same),
        tuple(finding for key, finding in old.items() if key not in new),
        tuple(finding for key, finding in new.items() if key in same),
    )


def _is_split_ignored(finding: Finding) -> bool:
    """Return whether KServe's release gives a service's canaries no traffic at all."""
    return finding.code == codes.RELEASE_LACKS_FEATURE and finding.path == "spec.canary"


def _list_blocked(identities: Iterable[Finding]) -> set[tuple[object, str]]:
    """Return each client that a NetworkPolicy keeps from a service, with its NAMESPACE/NAME."""
    return {
        (finding_facts.BLOCKED_CLIENT.read(item), backend.rpartition(" ")[2])
        for item in identities
        if (backend := finding_facts.BLOCKED_BACKEND.read(item))
    }


def _is_leak_of(finding: Finding, services: Collection[str]) -> bool:
    names = (f"{ref.namespace}/{ref.name}" for ref in finding.refs)
    return finding.code in _OPEN_HOST_CODES and any(name in services for name in names)


def _get_identity(finding: Finding) -> Finding:
    """Return a finding without its location and remedy, for comparing two states.

    A problem stays the same if it moves to another line, or an upgrade changes its remedy.
    The open hosts of a restricted service are compared as URLs, so that closing one passes.
    One finding stands for all exposing paths of a host, whichever it names.
    A client that a policy keeps from a model is kept from it whichever component it reaches first.
    A backend stays missing when the files come to show why, and a graph closed for another reason.
    """
    if finding.code == codes.PARTIAL_PROTECTION:
        finding = finding.with_args(protected="", open="")
    elif finding.code == codes.PRIVATE_SERVICE_STAYS_PUBLIC:
        finding = finding.with_args(urls="")
    elif finding.code == codes.GRAPH_NOT_PUBLISHED:
        finding = finding.with_args(cause="")
    elif url := finding_facts.EXPOSING_URL.read(finding):
        finding = finding.with_args(url=urls.get_host(url) or url)
    elif backend := finding_facts.BLOCKED_BACKEND.read(finding):
        finding = finding.with_args(backend=_COMPONENT_SUFFIX.sub("", backend))
    elif finding_facts.IS_BACKEND_ABSENT.read(finding):
        finding = replace(finding.with_args(backend="", status=""), refs=finding.refs[:1])
    return replace(finding.with_args(remedy=""), origin=None, failed_urls=frozenset())
