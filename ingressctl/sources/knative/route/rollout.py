"""Gradual rollouts, which move a target's traffic to its latest revision in timed steps.

The state is stored in an annotation of the KIngress, in Knative's format, so either controller can
continue a rollout that the other started. Times and durations are in nanoseconds.
"""

import math
from collections.abc import Iterable, Mapping

import msgspec

from ingressctl.api.records import replace
from ingressctl.sources.knative.common.resolution import TrafficTarget

ANNOTATION = "networking.internal.knative.dev/rollout"
SECOND = 10**9


class _Field(msgspec.Struct, frozen=True, kw_only=True, rename="camel", omit_defaults=True):
    """Part of the annotation. Field order and omissions match Knative's JSON."""


class Share(_Field, frozen=True):
    """A revision and its percentage of the tag's traffic."""

    revision_name: str
    percent: int


class Schedule(_Field, frozen=True):
    """The pace of a rollout. Only `starttime` is known until the first step is served."""

    starttime: int = 0
    next_step_time: int = 0
    step_duration: int = 0
    step_size: int = 0


class Entry(_Field, frozen=True, kw_only=True):
    """The traffic of one tag to one Configuration. `revisions` are ordered oldest first."""

    configuration_name: str
    tag: str = ""
    percent: int
    revisions: tuple[Share, ...] = ()
    step_params: Schedule


class Rollout(_Field, frozen=True):
    """The entries of a Route, sorted by tag and Configuration."""

    configurations: tuple[Entry, ...] = ()

    @property
    def is_in_progress(self) -> bool:
        """Whether an earlier revision still receives traffic."""
        return any(len(entry.revisions) > 1 for entry in self.configurations)

    @property
    def next_step_time(self) -> int:
        """The time of the earliest scheduled step, or 0 if there is none."""
        times = (entry.step_params.next_step_time for entry in self.configurations)
        return min((time for time in times if time > 0), default=0)

    def find(self, tag: str, configuration: str) -> Entry | None:
        """Return an entry, or None."""
        entries = (entry for entry in self.configurations if entry.tag == tag)
        return next((entry for entry in entries if entry.configuration_name == configuration), None)

    def list_shares(self, tag: str, target: TrafficTarget) -> tuple[Share, ...]:
        """Return the revisions that currently receive a target's traffic."""
        entry = self.find(tag, target.configuration) if target.is_latest else None
        return entry.revisions if entry else (Share(target.revision, target.percent),)

    def dump(self) -> str:
        """Return the value of the annotation."""
        return msgspec.json.encode(self).decode()


def parse(text: str) -> Rollout:
    """Parse the annotation. Users can edit it, so an inconsistent state counts as none."""
    try:
        stored = msgspec.json.decode(text, type=Rollout)
    except msgspec.DecodeError, RecursionError:
        return Rollout()
    return stored if all(map(_is_consistent, stored.configurations)) else Rollout()


def build_goal(by_tag: Mapping[str, Iterable[TrafficTarget]]) -> Rollout:
    """Return the state in which the latest revisions have all of their traffic."""
    entries = (
        Entry(
            configuration_name=target.configuration,
            tag=tag,
            percent=target.percent,
            revisions=(Share(target.revision, target.percent),),
            step_params=Schedule(),
        )
        for tag, targets in by_tag.items()
        for target in targets
        if target.is_latest and target.percent
    )
    return _collect(entries)


def schedule(stored: Rollout, now: int, seconds: int) -> Rollout:
    """Plan the steps of the rollouts whose first step the gateways have just started to serve."""
    return Rollout(tuple(_schedule_entry(entry, now, seconds) for entry in stored.configurations))


def advance(stored: Rollout, goal: Rollout, now: int) -> Rollout:
    """Start rollouts for new revisions, and take the steps that are due."""
    return _collect(
        _advance_entry(stored.find(entry.tag, entry.configuration_name), entry, now)
        for entry in goal.configurations
        if entry.percent
    )


def _collect(entries: Iterable[Entry]) -> Rollout:
    return Rollout(tuple(sorted(entries, key=lambda entry: (entry.tag, entry.configuration_name))))


def _is_consistent(entry: Entry) -> bool:
    percents = [share.percent for share in entry.revisions]
    return (
        0 <= entry.step_params.step_size <= entry.percent <= 100
        and len(percents) <= 100
        and sum(percents) == entry.percent
        and all(percent >= 0 for percent in percents)
    )


def _schedule_entry(entry: Entry, now: int, seconds: int) -> Entry:
    """Compute the size and duration of a rollout's steps, once the first one is served.

    No step is shorter than the time that the first one took to reach the gateways.
    """
    start, remaining = entry.step_params.starttime, entry.percent - 1
    if entry.step_params.step_duration or start <= 0 or remaining <= 0:
        return entry
    shortest = max(1, math.ceil((now - start) / SECOND))
    time_left = max(1, seconds - shortest)
    steps = min(max(1, time_left / shortest), remaining)
    duration = time_left / steps * SECOND
    size = math.floor(remaining / steps + 0.5)
    return replace(entry, step_params=Schedule(start, int(now + duration), int(duration), size))


def _advance_entry(stored: Entry | None, goal: Entry, now: int) -> Entry:
    if stored is None or not stored.revisions or goal.percent == 1:
        return goal
    shares = _resize(stored, goal.percent)
    # A step that exceeds a reduced percentage would make the whole annotation inconsistent.
    params = replace(stored.step_params, step_size=min(stored.step_params.step_size, goal.percent))
    latest = goal.revisions[0].revision_name
    if shares[-1].revision_name != latest:
        shares, params = _move_to_last([*shares, Share(latest, 0)], 1), Schedule(starttime=now)
    elif params.step_size and now >= params.next_step_time:
        shares = _move_to_last(shares, params.step_size)
        params = replace(params, next_step_time=now + params.step_duration)
    return replace(
        goal, revisions=tuple(shares), step_params=params if len(shares) > 1 else Schedule()
    )


def _resize(entry: Entry, percent: int) -> list[Share]:
    """Give additional traffic to the newest revision, and take traffic from the oldest ones."""
    *older, newest = entry.revisions
    if percent < entry.percent:
        return _take(entry.revisions, entry.percent - percent)
    return [*older, replace(newest, percent=newest.percent + percent - entry.percent)]


def _move_to_last(shares: list[Share], percent: int) -> list[Share]:
    """Move traffic to the newest revision, starting with the one before it."""
    older = _take(reversed(shares[:-1]), percent)[::-1]
    rest = sum(share.percent for share in shares) - sum(share.percent for share in older)
    return [*older, replace(shares[-1], percent=rest)]


def _take(shares: Iterable[Share], percent: int) -> list[Share]:
    """Remove traffic from the revisions in order, and drop those that have none left."""
    kept = []
    for share in shares:
        taken = min(share.percent, percent)
        percent -= taken
        if share.percent > taken:
            kept.append(replace(share, percent=share.percent - taken))
    return kept
