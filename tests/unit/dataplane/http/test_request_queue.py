"""The order of queued requests, and the adaptive concurrency limit."""

from ingressctl.dataplane.http.server.request_queue import (
    BODY_BUDGET_BYTES,
    BUDGET_TICKS,
    RequestQueue,
)


class Comer:
    def __init__(self, size: int = 0) -> None:
        self.size = size
        self.disconnected = False
        self.runs = False

    def on_admitted(self) -> None:
        self.runs = True


def come(admission: RequestQueue, number: int, size: int = 0) -> list[Comer]:
    comers = [Comer(size) for _ in range(number)]
    for comer in comers:
        assert admission.submit(comer)
    return comers


def running(comers: list[Comer]) -> int:
    return sum(comer.runs for comer in comers)


def test_the_first_to_come_runs_next() -> None:
    admission = RequestQueue(limit=2, queue=10)
    comers = come(admission, 5)
    assert [comer.runs for comer in comers] == [True, True, False, False, False]
    admission.release(comers[0])
    assert [comer.runs for comer in comers] == [True, True, True, False, False]


def test_full_queue_rejects_requests() -> None:
    admission = RequestQueue(limit=1, queue=1)
    come(admission, 2)
    assert not admission.submit(Comer())


def test_abandoned_requests_free_their_slot_and_memory() -> None:
    admission = RequestQueue(limit=1, queue=10)
    (first,) = come(admission, 1)
    for _ in range(1000):
        (comer,) = come(admission, 1)
        comer.disconnected = True
        admission.abandon(comer)
    assert admission.waiting == 0
    assert len(admission._pending) < 200
    (last,) = come(admission, 1)
    admission.release(first)
    assert (first.runs, last.runs, admission.waiting) == (True, True, 0)


def test_concurrency_limit_adapts_to_event_loop_lag() -> None:
    admission = RequestQueue(limit=4, max_limit=16, queue=100)
    comers = come(admission, 50)
    admission.adjust_limit(0.001)
    assert running(comers) == 8
    for _ in range(5):
        admission.adjust_limit(0.001)
    assert running(comers) == 16
    admission.adjust_limit(0.05)
    assert admission.limit == 8
    for _ in range(10):
        admission.adjust_limit(0.05)
    assert admission.limit == 4
    assert RequestQueue(limit=4, queue=1).limit == 4


def test_a_limit_that_was_set_does_not_move() -> None:
    admission = RequestQueue(limit=4, queue=100)
    come(admission, 50)
    admission.adjust_limit(0.0)
    admission.adjust_limit(9.0)
    assert admission.limit == 4


def test_large_bodies_run_within_a_sum_until_they_only_wait() -> None:
    admission = RequestQueue(limit=2, max_limit=1024, queue=1000)
    large = come(admission, 100, BODY_BUDGET_BYTES // 10)
    small = come(admission, 1)
    for _ in range(BUDGET_TICKS - 1):
        admission.adjust_limit(0.0)
    assert running(large) == 10
    assert not small[0].runs, "nobody overtakes"
    for _ in range(5):
        admission.adjust_limit(0.0)
    assert running(large) == 20, "the first ten wait for their steps"
    for comer in large[:20]:
        admission.release(comer)
    assert running(large) == 30


def test_some_run_however_large_they_are() -> None:
    admission = RequestQueue(limit=2, max_limit=1024, queue=1000)
    assert running(come(admission, 5, BODY_BUDGET_BYTES * 2)) == 2


def test_queued_bytes_are_released_on_start_or_disconnect() -> None:
    admission = RequestQueue(limit=1, queue=10)
    (first,), (waiting,), (leaving,) = (come(admission, 1, size) for size in (5, 7, 11))
    assert admission.backlog.queued_bytes == 18
    leaving.disconnected = True
    admission.abandon(leaving)
    assert admission.backlog.queued_bytes == 7
    admission.release(first)
    assert admission.backlog.queued_bytes == 0
    admission.release(waiting)
    assert admission.backlog.queued_bytes == 0
