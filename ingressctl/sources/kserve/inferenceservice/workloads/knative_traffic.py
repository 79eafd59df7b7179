"""Compute the canary split and tags in a Knative Service's traffic block.

A tag whose host would be too long is dropped. Otherwise Knative would fail to reconcile the whole
Route, including its untagged host.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, TAG_ANNOTATION, InferenceService
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.drift import workloads
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions

FULL = 100
LATEST = "latest"

Target = dict[str, Any]


def build_targets(
    percent: int | None, rolled_out: str, annotations: Mapping[str, str], *, newest: str = ""
) -> list[Target]:
    """Return the traffic targets for canaryTrafficPercent and the rolled-out revision.

    If `newest` is set, the canary share goes to that revision instead of the latest ready one.
    """
    split = percent is not None and bool(rolled_out)
    latest: Target = {"latestRevision": True, "percent": percent if split else FULL}
    if split and newest and 0 < (percent or 0) < FULL:
        latest = {"latestRevision": False, "percent": percent, "revisionName": newest}
    if annotations.get(TAG_ANNOTATION) == "true":
        latest["tag"] = LATEST
    if not split or percent is None or percent >= FULL:
        return [latest]
    previous: Target = {
        "latestRevision": False,
        "percent": FULL - percent,
        "revisionName": rolled_out,
        "tag": PREVIOUS_TAG,
    }
    return [latest, previous]


def find_pending_revision(component: Mapping[str, Any]) -> str:
    """Return the newest revision if an abandoned canary is still the latest ready one.

    A `latestRevision` target would send traffic to that abandoned canary. Naming the new revision
    makes Knative leave traffic unchanged until it is ready. Returns "" in all other cases.
    """
    created, ready, rolled_out = (
        str(component.get(key) or "")
        for key in ("latestCreatedRevision", "latestReadyRevision", "latestRolledoutRevision")
    )
    return created if ready and ready not in (created, rolled_out) else ""


def keep_rollback(desired: Raw, stored: Raw, rolled_out: str) -> Raw:
    """Keep the traffic of a rollback until a revision of the desired template can take it.

    `find_pending_revision` protects only a partial share for a revision that already has a name,
    so not the write of a new template, nor a promotion.
    """
    status, traffic = get_mapping(stored, "status"), list_items(stored.get("spec"), "traffic")
    ready = status.get("latestReadyRevisionName")
    shares = (
        one.get("percent")
        for one in traffic
        if one.get("latestRevision") or one.get("revisionName") == ready
    )
    is_rolled_back = bool(traffic) and ready not in (None, rolled_out) and not any(shares)
    latest = desired["spec"]["traffic"][0]
    if not (is_rolled_back and latest["latestRevision"] and latest["percent"]):
        return desired
    is_current = (
        status.get("observedGeneration") in (None, stored["metadata"].get("generation"))
        and conditions.get_status(status, "ConfigurationsReady") in ("True", "")
        and workloads.has_desired_template(stored, desired)
    )
    return desired if is_current else {**desired, "spec": {**desired["spec"], "traffic": traffic}}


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
        kept.append({key: value for key, value in target.items() if key != "tag"})
    return kept, tuple(findings)


def _check_tag(
    tag: str, knative_service: Raw, service: InferenceService, reader: Reader
) -> Finding | None:
    if not tag:
        return None
    label = _find_overlong_label(tag, knative_service, reader)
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
    meta = knative_service["metadata"]
    try:
        host = knative_hosts.render_unvalidated_host(
            meta["name"],
            meta["namespace"],
            labels=meta["labels"],
            annotations=meta.get("annotations") or {},
            reader=reader,
            tag=tag,
        )
    except naming.InvalidNameError:
        return ""
    label = max(host.split("."), key=len)
    return label if len(label) > dns.LABEL_LIMIT else ""
