"""Decide on a create or an update, with the same rules as `check`.

An update is denied only for the violations that it introduces or touches. The others are warnings,
so that an object which was stored before a rule applied can still be labelled, repaired in steps
and deleted.

A broken ConfigMap can be repaired one key at a time. Meanwhile, objects are checked against the
last valid configuration, or without one admitted with a warning.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import datetime
from itertools import islice

import orjson

from ingressctl.api import limits
from ingressctl.api.annotations.registry import ROUTED
from ingressctl.api.formats.messages import field_paths
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import annotation_errors
from ingressctl.core.source.edit_harms import Harm, Severity
from ingressctl.finding_codes import codes
from ingressctl.reconcile.admission import (
    admission_review,
    annotation_checks,
    enforcement,
    registration,
    visibility,
)
from ingressctl.reconcile.resources import cache_filter
from ingressctl.sources import registry

_INDEX = re.compile(r"\[\d+\]")

_LABEL_CODES = (codes.UNRECOGNIZED_VISIBILITY_LABEL, codes.VISIBILITY_LABEL_FOR_OTHER_MODE)

_Identity = tuple[str, str, bytes]


class Decision(Record):
    """The findings for a request. Only `errors` deny it."""

    errors: tuple[Finding, ...] = ()
    existing: tuple[Finding, ...] = ()
    """Violations that the stored object already has and that the update does not touch."""
    warnings: tuple[Finding, ...] = ()
    risks: tuple[Finding, ...] = ()
    """The warnings that also deserve an Event, because a deployer shows them to no user."""


def apply_defaults(obj: Raw, old: Raw | None, reader: Reader, user: str = "") -> Raw:
    """Return the object to store. Defaults could hide an error, so an invalid one is unchanged."""
    result = _admit(obj, old, reader)
    if result.rejections and review_object(obj, old, reader).errors:
        return obj
    if registration.is_serving_kind(kind_of(obj), reader.settings):
        return registry.SERVING_WEBHOOK.record_user(result.stored, old, user, reader)
    return result.stored


def review_object(
    obj: Raw, old: Raw | None, reader: Reader, *, is_deployer: bool = False
) -> Decision:
    """Validate an object of a kind that a source admits, as it would be stored."""
    if exceeded := admission_review.check_limits(obj):
        is_untouched = old is not None and old.get("spec") == obj.get("spec")
        if old is not None and is_untouched and admission_review.check_limits(old) == exceeded:
            return Decision(existing=exceeded)
        return Decision(exceeded)
    result = _admit(obj, old, reader)
    violations = result.rejections
    if old is not None:
        # An update omits the violations of stricter-than-KServe rules that `old` has too.
        violations = tuple(
            dict.fromkeys((*violations, *_admit(result.stored, None, reader).rejections))
        )
    mistakes = visibility.find_mistakes(result.stored, reader)
    denied = tuple(mistake for mistake in mistakes if visibility.is_denied(mistake, reader))
    ignored = annotation_checks.find_mistakes(result.stored)
    denied += _select_errors(ignored)
    warnings = (*_exclude((*mistakes, *ignored), denied), *result.warnings)
    violations = (*(violations or _find_spec_errors(result.stored, reader)), *denied)
    risks: tuple[Finding, ...] = ()
    if not result.rejections:
        refusals, unenforced = enforcement.review(result.stored, old, reader)
        if is_deployer:  # a withdrawn route leaks nothing
            risks = tuple(
                item for item in refusals if item.code == codes.ANNOTATION_WITHDRAWS_ROUTE
            )
        violations += _exclude(refusals, risks)
        warnings += risks
        warnings += (*unenforced, *_check_references(result.stored, reader))
        warnings += _check_write(result.stored, old, reader)
    if old is None:
        return Decision(violations, warnings=warnings)
    is_lenient = reader.is_enabled(Switch.WARN_ON_EXISTING_VIOLATIONS)
    candidates = violations if is_lenient else _exclude(violations, result.rejections)
    known = _count_violations(old, reader) if violations else Counter()
    existing = tuple(_select_existing(candidates, result.stored, known))
    if errors := _exclude(violations, existing):
        return Decision(errors, existing, warnings)
    return _add_harms(
        Decision((), existing, warnings, risks), result.stored, old, reader, is_deployer
    )


def review_visibility(obj: Raw, old: Raw | None, reader: Reader) -> Decision:
    """Validate only the visibility labels, as KServe reads them. It writes the routes."""
    if admission_review.check_limits(obj) or (old and admission_review.check_limits(old)):
        return Decision()
    kserve = Reader(reader.snapshot, reader.settings.with_setup("kserve"), providers={})
    mistakes = [item for item in visibility.find_mistakes(obj, kserve) if item.code in _LABEL_CODES]
    denied = tuple(mistake for mistake in mistakes if visibility.is_denied(mistake, reader))
    stored = visibility.find_mistakes(old, kserve) if old and denied else ()
    known = Counter(_identify(mistake, old or {}) for mistake in stored)
    existing = tuple(_select_existing(denied, obj, known))
    return Decision(_exclude(denied, existing), existing, _exclude(mistakes, denied))


def find_harms(obj: Raw, old: Raw, reader: Reader) -> tuple[Harm, ...]:
    """Return the harms of an edit between two valid versions."""
    source = registry.find_source(obj)
    find = source and source.admission.find_harms
    if not find or admission_review.check_limits(old):  # reading it would be unbounded work
        return ()
    return tuple(find(obj, old, reader, reader))


def _add_harms(
    decision: Decision, obj: Raw, old: Raw, reader: Reader, is_deployer: bool
) -> Decision:
    """Deny an edit if one of its harms is refused for this client, or else warn of all of them."""
    harms = find_harms(obj, old, reader)
    if refused := [harm for harm in harms if harm.is_refused(is_deployer=is_deployer)]:
        return Decision(tuple(harm.to_refusal() for harm in refused), decision.existing)
    risks = (harm.finding for harm in harms if harm.severity is Severity.RISK)
    warnings = (*decision.warnings, *(harm.finding for harm in harms))
    return replace(
        decision, warnings=tuple(dict.fromkeys(warnings)), risks=(*decision.risks, *risks)
    )


def hold_revisions(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Raw, Decision]:
    """Return the object to store, so that its rollout plan decides on a new revision's traffic."""
    source = registry.find_source(obj)
    if source is None or source.admission.rollouts is None or admission_review.check_limits(obj):
        return obj, Decision()
    stored, warnings = source.admission.rollouts.mutate(obj, old, reader)
    return stored, Decision(warnings=warnings)


def review_rollout(
    obj: Raw, old: Raw | None, reader: Reader, *, is_deployer: bool = False
) -> Decision:
    """Validate only what a rollout plan depends on. KServe's webhook validates the rest."""
    exceeded, source = admission_review.check_limits(obj), registry.find_source(obj)
    if source is None or source.admission.rollouts is None:
        return Decision()
    if errors := exceeded or tuple(source.admission.rollouts.review(obj, old, reader)):
        return Decision(errors)
    decision = Decision(warnings=_check_write(obj, old, reader))
    return _add_harms(decision, obj, old, reader, is_deployer) if old else decision


def hold_traffic(obj: Raw, old: Raw, reader: Reader) -> Raw:
    """Return the Knative Service to store, so that an abandoned canary gains no traffic."""
    owner = route_labels.find_owner(obj)
    hold = registry.BY_KIND[owner.group_kind].admission.hold_traffic if owner else None
    if hold is None or not reader.settings.selector.selects(labels_of(obj)):
        return obj
    return obj if admission_review.check_limits(obj) else hold(obj, old, reader)


def hold_canaries(obj: Raw, old: Raw | None, reader: Reader, now: datetime) -> Raw:
    """Return the service to store, so that KServe keeps a removed canary while it has traffic."""
    hold = registry.BY_KIND[kind_of(obj)].admission.hold_canaries
    if hold is None or old is None or admission_review.check_limits(old):
        return obj
    return hold(obj, old, reader, now)


def list_references(obj: Raw, old: Raw | None, reader: Reader) -> list[Ref]:
    """Return the objects that could change a review, and that the reader lacks."""
    source = registry.find_source(obj)
    if source is None or admission_review.check_limits(obj):
        return []
    if source.inputs.refers_to_sources:
        _check_references(obj, reader)
    if old is not None:
        find_harms(obj, old, reader)
    return [
        lookup.ref
        for lookup in reader.lookups
        if lookup.what in ("get", "manifest") and not lookup.found
    ]


def _check_references(obj: Raw, reader: Reader) -> tuple[Finding, ...]:
    source = registry.find_source(obj)
    check = source and source.admission.check_references
    found = check(obj, reader) if check else ()
    return tuple(islice(found, limits.MAX_FINDINGS))


def _check_write(obj: Raw, old: Raw | None, reader: Reader) -> tuple[Finding, ...]:
    source = registry.find_source(obj)
    check = source and source.admission.check_write
    return tuple(check(obj, old, reader)) if check else ()


def _select_existing(
    violations: Iterable[Finding], obj: Raw, known: Counter[_Identity]
) -> Iterator[Finding]:
    """Yield the violations of `obj` that are in `known`, using each of those up."""
    for finding in violations:
        identity = _identify(finding, obj)
        if known[identity] > 0:
            known[identity] -= 1
            yield finding


def _admit(obj: Raw, old: Raw | None, reader: Reader) -> admission_review.ReviewResult:
    is_serving = registration.is_serving_kind(kind_of(obj), reader.settings)
    rules = registry.SERVING_WEBHOOK.admission if is_serving else registry.ADMISSION
    return admission_review.review(
        obj, old=old, snapshot=reader.snapshot, settings=reader.settings, rules=rules
    )


def _find_spec_errors(obj: Raw, reader: Reader) -> tuple[Finding, ...]:
    """Return the errors for which the reconciler would refuse to apply the spec."""
    source = registry.find_source(obj)
    if source is not None and source.admission.find_spec_errors is not None:
        errors = tuple(source.admission.find_spec_errors(obj, reader))
    elif kind_of(obj) in ROUTED and not annotation_checks.is_generated(obj):
        errors = annotation_errors.find(obj, reader)
    else:
        return ()
    return admission_review.to_findings(codes.REJECTED_AT_ADMISSION, ref_of(obj), errors)


def _count_violations(obj: Raw, reader: Reader) -> Counter[_Identity]:
    """Count the violations of a stored object."""
    result = _admit(obj, obj, reader)
    found = {
        *result.rejections,
        *_admit(obj, None, reader).rejections,
        *_find_spec_errors(result.stored, reader),
        *visibility.find_mistakes(result.stored, reader),
        *annotation_checks.find_mistakes(result.stored),
    }
    return Counter(_identify(finding, result.stored) for finding in found)


def _identify(finding: Finding, obj: Raw) -> _Identity:
    """Identify a violation by its field's value, so that it may move within a list."""
    value = orjson.dumps(field_paths.get_value(obj, finding.path), option=orjson.OPT_SORT_KEYS)
    return _INDEX.sub("", finding.path), _INDEX.sub("", findings.format_message(finding)), value


def review_config_map(obj: Raw, old: Raw | None, reader: Reader) -> Decision:
    """Validate inferenceservice-config or one of Knative's ConfigMaps.

    Fixing one error can reveal another, so no error in an unchanged key denies the update.
    """
    found = _check_config_map(obj, reader)
    violations = _select_errors(found)
    existing: tuple[Finding, ...] = ()
    if old is not None and violations and (known := _select_errors(_check_config_map(old, reader))):
        existing = tuple(
            finding
            for finding in violations
            if finding in known or _is_key_unchanged(finding, obj, old)
        )
    return Decision(_exclude(violations, existing), existing, _exclude(found, violations))


def _check_config_map(obj: Raw, reader: Reader) -> tuple[Finding, ...]:
    """Return why the controller would refuse to load the ConfigMap, and the sources' findings."""
    if ref_of(obj) != cache_filter.get_config_map_ref(reader.settings):
        return tuple(registry.SERVING_WEBHOOK.check_config_map(obj))
    found = [*cache_filter.filter_object(obj, None, reader.settings).refused]
    for source in registry.SOURCES:
        if source.admission.check_configuration is not None:
            found += source.admission.check_configuration(obj, reader)
    return tuple(dict.fromkeys(found))


def _select_errors(found: Iterable[Finding]) -> tuple[Finding, ...]:
    return tuple(finding for finding in found if findings.get_level(finding) == "error")


def _is_key_unchanged(finding: Finding, new: Raw, old: Raw) -> bool:
    key = finding.path.removeprefix("data.")
    if key not in (new.get("data") or {}):  # the path leads into the key's JSON value
        key = key.partition(".")[0].partition("[")[0]
    return bool((new.get("data") or {}).get(key) == (old.get("data") or {}).get(key))


def _exclude(found: Iterable[Finding], excluded: Iterable[Finding]) -> tuple[Finding, ...]:
    skipped = set(excluded)
    return tuple(finding for finding in found if finding not in skipped)
