"""Decide how many requests a URL gets, and sum up their observations.

A URL gets one request. If that is answered and the URL needs more, they are sent in parallel, until
one fails. A URL gets this many if:

- It has a traffic split: enough to meet the smallest backend with a probability of 99%, or 7 for a
  share of 50%, 44 for 10% and 90 for 5%. The limit is 100, which meets a share of 1% in 63% of
  runs; the summary then says so.
- The service has canaries, and the responses name their variant: at least 33, and 100 if the counts
  look doubtful.
- It selects a tag, and the responses name their variant: 7.
- It must answer, and a request failed: after two seconds, a second sample of twice the size, with
  at least 10 requests and at most 100.
- It need not answer, and the connection was dropped: up to 3, because one reset does not show that
  a host is closed.

A failure in both samples is an error, and a failure in only the first is the warning IC9014. A 404
or 503 for a URL's first request draws no warning, because a gateway gives those while it loads a
new route.

Each variant's count must fit its weight. A right split is reported in about one run of 10,000, so a
small error passes: at a weight of 10%, anything from 1 to 23 of 100 responses. Splits and tag
headers are not checked for a protected URL, or for a rollout plan unless the cluster shows its
step.
"""

from collections import Counter
from collections.abc import Sequence
from http import HTTPStatus

from ingressctl.api.records import replace
from ingressctl.plan.probe import shares
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import MAX_SAMPLES, Probe

TAG_SAMPLES = 7
"""If a gateway ignores the tags of an even split, fewer than 1% of such samples look right."""
SPLIT_SAMPLES = 33
"""A sample of a split grows from this size to `MAX_SAMPLES` while its counts are doubtful."""

_FAILURES = (Outcome.NO_ROUTE, Outcome.SERVER_ERROR, Outcome.TIMEOUT, Outcome.THROTTLED)


def count_missing(probe: Probe, seen: Sequence[Observation], size: int) -> int:
    """Return how many more requests a sample needs. Named variants may need more than `size`."""
    if probe.expected.guard or not all(map(_is_answer, seen)):
        return 0
    counts = _count_variants(seen)
    if counts and probe.is_sampled and probe.url.tag:
        size = max(size, TAG_SAMPLES)
    elif counts and probe.is_sampled and probe.expected.variants:
        size = max(size, SPLIT_SAMPLES, probe.min_samples)
        chance = shares.compute_chance(dict(probe.expected.variants), counts)
        if len(seen) >= size and chance < shares.DOUBTFUL_CHANCE:
            size = MAX_SAMPLES
    return max(0, min(size, MAX_SAMPLES) - len(seen))


def summarize(probe: Probe, seen: Sequence[Observation]) -> Observation:
    """Return the worst observation of a sample, with the counts of the whole sample."""
    failed = [item for item in seen if _is_failure(probe, item)]
    worst = min(
        failed or seen, key=lambda item: (_is_answer(item), item.outcome is Outcome.THROTTLED)
    )
    counts = tuple(sorted(_count_variants(seen).items()))
    return replace(worst, requests=len(seen), failures=len(failed), variant_counts=counts)


def combine(failed: Observation, repeated: Observation) -> Observation:
    """Return the repetition of a failed sample, with the counts of both."""
    total = replace(
        repeated,
        requests=failed.requests + repeated.requests,
        failures=failed.failures + repeated.failures,
    )
    if repeated.failures or failed.outcome is Outcome.THROTTLED or _may_be_loading(failed):
        return total
    return replace(total, intermittent_failure=failed.describe_response())


def has_wrong_split(probe: Probe, observed: Observation) -> bool:
    """Return whether chance cannot explain how often each variant answered."""
    if observed.outcome is not Outcome.ANSWERED or not (
        probe.is_sampled and probe.expected.variants
    ):
        return False
    chance = shares.compute_chance(dict(probe.expected.variants), dict(observed.variant_counts))
    return chance < shares.WRONG_CHANCE


def _is_answer(observed: Observation) -> bool:
    return observed.outcome is Outcome.ANSWERED and not observed.mismatch


def _is_failure(probe: Probe, observed: Observation) -> bool:
    if observed.outcome is Outcome.NO_RESPONSE:
        return True
    return probe.is_required and (observed.outcome in _FAILURES or bool(observed.mismatch))


def _may_be_loading(failed: Observation) -> bool:
    """Return whether a single failure may only mean that the route is still loading.

    A gateway responds with 404 and then with 503 until it has loaded a new route.
    """
    is_unavailable = failed.status == HTTPStatus.SERVICE_UNAVAILABLE
    return failed.requests == 1 and (failed.outcome is Outcome.NO_ROUTE or is_unavailable)


def _count_variants(seen: Sequence[Observation]) -> Counter[str]:
    """Return no counts unless every response names its variant, since the rest could be any."""
    counts = Counter(item.variant for item in seen)
    return Counter() if "" in counts else counts
