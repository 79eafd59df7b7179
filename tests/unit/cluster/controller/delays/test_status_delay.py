"""The delay of status updates during bulk work."""

from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.delays.status_delay import (
    MAX_SECONDS,
    MIN_SECONDS,
    SECONDS_PER_OBJECT,
    StatusDelay,
)


def refs(number: int) -> list[Ref]:
    return [Ref("g", "Kind", "ns", str(item)) for item in range(number)]


class Clock:
    now = 100.0

    def __call__(self) -> float:
        return self.now


def test_single_object_is_deferred_for_the_minimum_delay() -> None:
    clock = Clock()
    delay, (ref,) = StatusDelay(clock), refs(1)
    assert delay.defer(ref)
    assert delay.get_remaining(ref) == MIN_SECONDS
    clock.now += MIN_SECONDS
    assert not delay.defer(ref)
    assert ref not in delay


def test_delay_grows_with_the_batch_and_resets_afterwards() -> None:
    clock = Clock()
    delay, many = StatusDelay(clock), refs(200)
    assert all(delay.defer(ref) for ref in many)
    for ref in many[1:]:
        delay.forget(ref)
    clock.now += 199 * SECONDS_PER_OBJECT
    assert delay.defer(many[0])
    delay.forget(many[0])
    assert delay.defer(many[1])
    assert delay.get_remaining(many[1]) == MIN_SECONDS


def test_delay_is_capped() -> None:
    clock = Clock()
    delay, many = StatusDelay(clock), refs(int(2 * MAX_SECONDS / SECONDS_PER_OBJECT))
    assert all(delay.defer(ref) for ref in many)
    clock.now += MAX_SECONDS
    assert not delay.defer(many[0])
