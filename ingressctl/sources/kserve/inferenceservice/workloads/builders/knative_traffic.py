"""Compute the canary split and tags in a Knative Service's traffic block.

A tag whose host would be too long is dropped. Otherwise Knative would fail to reconcile the whole
Route, including its untagged host.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_mapping, list_items, omit_keys
from ingressctl.api.kserve.inferenceservices import (
    PREVIOUS_TAG,
    TAG_ANNOTATION,
    InferenceService,
    is_latest_tag_requested,
)
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core import naming
from ingressctl.core.drift import workloads
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.status.revisions import (
    get_latest_percent,
    holds_traffic,
)

LATEST = "latest"

Target = dict[str, Any]

_OVERRIDES = "rolloutTraffic"
"""A key beside `spec`, which only a view of a service has."""


def override(obj: Raw, traffic: Mapping[str, list[Target]]) -> Raw:
    """Return a view of a service in which a rollout dictates these components' targets."""
    return {**obj, _OVERRIDES: traffic} if traffic else obj


def get_override(service: InferenceService, component: str) -> list[Target]:
    """Return the traffic targets that a rollout dictates for a component, or []."""
    return [dict(item) for item in list_items(service.raw.get(_OVERRIDES), component)]


def build_targets(
    percent: int | None, rolled_out: str, annotations: Mapping[str, str]
) -> list[Target]:
    """Return the traffic targets for canaryTrafficPercent and the rolled-out revision."""
    split = percent is not None and bool(rolled_out)
    latest: Target = {"latestRevision": True, "percent": percent if split else FULL_PERCENT}
    if is_latest_tag_requested(annotations):
        latest["tag"] = LATEST
    if not split or percent is None or percent >= FULL_PERCENT:
        return [latest]
    previous: Target = {
        "latestRevision": False,
        "percent": FULL_PERCENT - percent,
        "revisionName": rolled_out,
        "tag": PREVIOUS_TAG,
    }
    return [latest, previous]


def hold_until_ready(desired: Raw, stored: Raw, rolled_out: str) -> Raw:
    """Keep all traffic on the rolled-out revision while `latest` could be an unwanted one.

    Knative sends a `latestRevision` target to the latest *ready* revision. After a revert, that is
    the canary which was just abandoned. The target stays in the block at 0%, so that the new
    revision starts with its minimum scale.
    """
    if not can_reach_unwanted_revision(desired, stored, rolled_out):
        return desired
    latest, *previous = desired["spec"]["traffic"]
    stable = previous[0] if previous else {"latestRevision": False, "revisionName": rolled_out}
    traffic = [{**latest, "percent": 0}, {**stable, "percent": FULL_PERCENT}]
    return {**desired, "spec": {**desired["spec"], "traffic": traffic}}


def hold_kserve_update(desired: Raw, stored: Raw, reader: Reader) -> Raw:
    """Return the Knative Service to store when KServe gives `latest` a higher share.

    KServe repeats its update whenever the Knative Service's status changes, so the hold ends by
    itself once the new revision is ready. Nothing is recorded, and nothing needs to be undone.
    """
    if not holds_traffic(reader) or route_pins.get_stable(stored):  # a pin overrides the traffic
        return desired
    targets = route_pins.list_targets(desired)
    named = (target.get("revisionName") for target in (*targets, *route_pins.list_targets(stored)))
    stable = next(filter(None, named), "")
    is_raised = get_latest_percent(desired) > get_latest_percent(stored)
    if not (stable and is_raised and targets and targets[0].get("latestRevision")):
        return desired
    return hold_until_ready(desired, stored, stable)


def can_reach_unwanted_revision(desired: Raw, stored: Raw, rolled_out: str) -> bool:
    """Return whether `latest` could become a revision other than the desired or rolled-out one."""
    status = get_mapping(stored, "status")
    reported = conditions.get_status(status, "ConfigurationsReady")
    newest = "Unknown" if is_outdated(stored) else reported
    if not workloads.has_desired_template(stored, desired):
        # The revision of the stored template is being abandoned. It may still become ready.
        return newest == "Unknown" or status.get("latestCreatedRevisionName") != rolled_out
    if newest in ("True", ""):
        return False  # the desired revision is ready
    if status.get("latestReadyRevisionName") not in (None, rolled_out):
        return not _is_released(stored)
    # The status does not list the abandoned revisions that are starting, so a hold continues.
    return not get_latest_percent(stored)


def _is_released(stored: Raw) -> bool:
    """Return whether `latest` has traffic, and the newest revision is the latest ready one."""
    status = get_mapping(stored, "status")
    is_newest = status.get("latestReadyRevisionName") == status.get("latestCreatedRevisionName")
    return is_newest and bool(get_latest_percent(stored))


def drop_long_tags(
    table: list[Target], knative_service: Raw, service: InferenceService, *, reader: Reader
) -> tuple[list[Target], tuple[Finding, ...]]:
    """Remove tags whose hosts would be too long, and return a finding for each."""
    findings: list[Finding] = []
    kept = []
    for target in table:
        finding = _check_tag(target.get("tag") or "", knative_service, service, reader)
        if finding is None:
            kept.append(target)
            continue
        findings.append(finding)
        kept.append(omit_keys(target, "tag"))
    return kept, tuple(findings)


def _check_tag(
    tag: str, knative_service: Raw, service: InferenceService, reader: Reader
) -> Finding | None:
    label = _find_overlong_label(tag, knative_service, reader) if tag else ""
    if not label:
        return None
    return Finding.of(
        codes.TAG_HOST_TOO_LONG,
        service.ref,
        path=f'metadata.annotations["{TAG_ANNOTATION}"]',
        difference=Switch.SKIP_OVERLONG_TAGS,
        tag=tag,
        label=label,
        length=len(label),
    )


def _find_overlong_label(tag: str, knative_service: Raw, reader: Reader) -> str:
    """Return the DNS label of the tag's host that exceeds the limit, or "".

    Rendering errors are ignored here, because they also affect the untagged host.
    """
    try:
        host = knative_hosts.render_object_host(knative_service, reader, tag, validate=False)
    except naming.InvalidNameError:
        return ""
    label = max(host.split("."), key=len)
    return label if len(label) > dns.LABEL_LIMIT else ""
