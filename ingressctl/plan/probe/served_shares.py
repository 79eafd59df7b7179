"""Compare the shares that are really served, in total and at each address, with the spec's.

A share is `wrong` if it is off by more than a tenth of itself, and chance explains that in fewer
than one run of 10,000. It is `unsure` if there were too few requests, or if the total is off but
tags, mirrors, sticky clients, an explainer or a batcher may explain that. A version without any
request is still `wrong`. If a response does not name its variant, a Standard-mode URL is asked for
`/metrics`, whose start time identifies the pod.
"""

from collections import Counter
from collections.abc import Mapping
from typing import Literal

from ingressctl.api.annotations import keys
from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import annotations_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.calls import callers
from ingressctl.core.snapshot import Reader
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.traffic_splits import TrafficSplit
from ingressctl.plan.probe import shares
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import Probe

MARGIN = 0.1
"""The part of its share that a variant may be off by. Pods are not read at the same instant."""

Result = Literal["ok", "wrong", "unsure", "unknown"]


class Sample(Record):
    """The requests of one source that each backend served. `note` limits or replaces them."""

    source: str
    split: TrafficSplit
    counts: Mapping[str, int]
    note: str = ""

    @property
    def total(self) -> int:
        """The number of requests."""
        return sum(self.counts.values())

    @property
    def desired(self) -> dict[str, float]:
        """The fraction that each backend should get. Several tags may name one revision."""
        return {
            backend: sum(item.desired or 0 for item in self.split.shares if item.backend == backend)
            / FULL_PERCENT
            for backend in (share.backend for share in self.split.shares)
        }

    @property
    def result(self) -> Result:
        """The verdict. If the counts include other requests, only an idle variant is wrong."""
        desired, total = self.desired, self.total
        if not total:
            return "unknown"
        if shares.compute_chance(desired, self.counts, MARGIN) >= shares.WRONG_CHANCE:
            return "unsure" if shares.may_miss_variant(desired, total) else "ok"
        idle = (share for backend, share in desired.items() if not self.counts.get(backend))
        is_starved = any((1 - share) ** total < shares.WRONG_CHANCE for share in idle)
        return "wrong" if is_starved or not self.note else "unsure"


def from_probe(probe: Probe, seen: Observation, description: Description) -> Sample:
    """Return the sample of an address, from the variants that answered its probes."""
    for split in description.splits:
        backends = {share.variant: share.backend for share in split.shares}
        counts = Counter({backends.get(name, name): count for name, count in seen.variant_counts})
        if counts and counts.keys() <= set(backends.values()):
            return Sample(probe.text, split, counts)
    if seen.outcome is not Outcome.ANSWERED:
        note = f"the request got {seen.describe_response()}"
    elif probe.expected.variants:
        note = "the responses do not show which variant answered"
    else:
        note = "it leads to no split itself, so its requests count only in the total"
    return Sample(probe.text, description.splits[0], {}, note)


def describe_other_requests(description: Description) -> str:
    """Return why the servers' counters may differ from the split even if that works, or ""."""
    spec, annotations = get_mapping(description.obj, "spec"), annotations_of(description.obj)
    has_tags = inferenceservices.is_tag_routing_requested(annotations) or (
        description.ref.group_kind != inferenceservices.KIND and description.tags
    )
    causes = {
        "tagged requests": has_tags,
        "mirrored requests": keys.MIRROR in annotations,
        "sticky clients": keys.STICKY_COOKIE in annotations,
        "the explainer's calls": spec.get("explainer"),
        "batches": get_mapping(spec, "predictor").get("batcher") is not None,
    }
    found = " and ".join(cause for cause, applies in causes.items() if applies)
    return found and f"{found} can shift the counts"


def list_callers(description: Description, reader: Reader) -> list[Call]:
    """Return the known callers of an InferenceService's predictor, or of its alias."""
    service = inferenceservices.parse_lenient(description.obj)
    if service is None:
        return []
    names = (service.object_name("predictor"), service.name + ALIAS_SUFFIX)
    found = (call for name in names for call in callers.list_callers(service, name, reader))
    return list({(call.kind, call.ref): call for call in found}.values())


def from_caller(name: str, requests: int | None, total: Sample) -> Sample:
    """Return the sample of a caller that has served `requests` itself, if that is known.

    Neither model servers nor gateways count by caller. But the total is the sample of a caller
    that accounts for all of it.
    """
    if requests and abs(requests - total.total) <= MARGIN * total.total:
        return replace(total, source=name)
    note = "its share cannot be seen, because neither the servers nor the gateways count by caller"
    if requests is not None and total.total:
        note = f"it served {requests} requests, and the versions {total.total}; {note}"
    return Sample(name, total.split, {}, note)
