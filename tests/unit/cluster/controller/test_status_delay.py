"""The delay of status updates during bulk work."""

from __future__ import annotations

from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.status_delay import (
    MAX_SECONDS,
    MIN_SECONDS,
    SECONDS_PER_OBJECT,
    StatusDelay,
)


def refs(number: int) -> list[Ref]:
    return [Ref("g", "Kind", "ns", str(one)) for one in range(number)]


class Clock:
    now = 100.0

    def __call__(self) -> float:
        return self.now


def test_single_object_is_deferred_for_the_minimum_delay() -> None:
    clock = Clock()
    patience, (ref,) = StatusDelay(clock), refs(1)
    assert patience.defer(ref)
    assert patience.get_remaining(ref) == MIN_SECONDS
    clock.now += MIN_SECONDS
    assert not patience.defer(ref)
    assert ref not in patience


def test_delay_grows_with_the_batch_and_resets_afterwards() -> None:
    clock = Clock()
    patience, many = StatusDelay(clock), refs(200)
    assert all(patience.defer(ref) for ref in many)
    for ref in many[1:]:
        patience.forget(ref)
    clock.now += 199 * SECONDS_PER_OBJECT
    assert patience.defer(many[0])
    patience.forget(many[0])
    assert patience.defer(many[1])
    assert patience.get_remaining(many[1]) == MIN_SECONDS


def test_delay_is_capped() -> None:
    clock = Clock()
    patience, many = StatusDelay(clock), refs(int(2 * MAX_SECONDS / SECONDS_PER_OBJECT))
    assert all(patience.defer(ref) for ref in many)
    clock.now += MAX_SECONDS
    assert not patience.defer(many[0])
