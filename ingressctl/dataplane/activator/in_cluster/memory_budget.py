"""Divide the memory of the activator's Envoy among the revisions that have requests.

With the default budget, 1,024 revisions can be warm at a time, or 409 with a
`containerConcurrency`. Each can have 6,826 open requests, or 1,137 whose body is over 16 KiB or of
unknown size. A revision stops being warm while it uses half its share.
"""

from collections import Counter
from collections.abc import Mapping
from typing import NamedTuple

from ingressctl.dataplane.activator.ext_proc import Request
from ingressctl.dataplane.activator.throttler import UnavailableError
from ingressctl.extensions.serving.activator import header_protocol, sidecar
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionSpec
from ingressctl.extensions.serving.activator.warm_route import MAX_BODY_BYTES, SizeClass, WarmRoute

DEFAULT_MIB = 640

_REQUEST_BYTES = 32 << 10
"""Envoy's memory for a request without a body."""

_STREAMED_BYTES = 256 << 10
"""The estimate for a body of unknown size that is not read ahead."""

_WARM_BYTES = {size: _REQUEST_BYTES + body for size, body in MAX_BODY_BYTES.items()}
"""Only the size class of a warm request is known."""

_ROUTE_BYTES = 128 << 10
_ROUTE_SHARE = 5
"""Envoy's memory for a warm revision. All of them may take a fifth of the total."""

_SLOT_CHECK_BYTES = 192 << 10
"""Under a concurrency limit, a warm revision also has a Lua state in each of Envoy's threads."""


class Reservation(NamedTuple):
    """The bytes set aside for a request, and how much of its body Envoy may read ahead."""

    size: int
    read_ahead: int = 0


class MemoryBudget:
    """A revision may use half of what the others leave, so there is always room for one more.

    A `total` of 0 bytes means no limit.
    """

    def __init__(self, total: int) -> None:
        self._total = total
        self._used = self._routes = 0
        self._by_revision: Counter[RevisionKey] = Counter()
        self._warm: dict[RevisionKey, int] = {}

    def get_usage(self, key: RevisionKey) -> int:
        """Return the bytes that are reserved for a revision's requests."""
        return self._by_revision[key]

    def reserve(self, key: RevisionKey, request: Request, *, will_wait: bool) -> Reservation:
        """Set memory aside for a request until `release`. Raises UnavailableError."""
        own = self._by_revision[key]
        share = self._compute_share(key)
        length = header_protocol.read_content_length(request.headers)
        reservation = _estimate(request, length, will_wait=will_wait)
        if self._total and length is None and own + reservation.size > share // 2:
            # Most such bodies are small, so they must not fill the share with guesses.
            reservation = _estimate(request, length, will_wait=False)
        if self._total and own + reservation.size > share:
            raise UnavailableError(
                f"too much request data is pending: this revision may use {share >> 20} MiB "
                "of the activator's memory"
            )
        self._add(key, reservation.size)
        return reservation

    def release(self, key: RevisionKey, reservation: Reservation) -> None:
        """Return a request's memory."""
        self._add(key, -reservation.size)

    def has_room_for_route(self, spec: RevisionSpec) -> bool:
        """Return whether one more revision may become warm."""
        needed = self._routes + _estimate_route(spec)
        return not self._total or needed <= self._total // _ROUTE_SHARE

    def replace_route(self, old: WarmRoute | None, new: WarmRoute | None) -> None:
        """Set memory aside for a revision that becomes warm, or return it."""
        size = (_estimate_route(new.spec) if new else 0) - (_estimate_route(old.spec) if old else 0)
        self._routes += size
        self._used += size

    def list_warm_limits(self) -> dict[SizeClass, int]:
        """Return how many warm requests fill the largest share. This bounds a sudden burst."""
        limits = {size: max(1, self._total // 2 // cost) for size, cost in _WARM_BYTES.items()}
        return limits if self._total else {}

    def set_warm_requests(self, key: RevisionKey, active: Mapping[SizeClass, int]) -> None:
        """Count the warm requests that were open in the last sample."""
        total = sum(_WARM_BYTES[size] * count for size, count in active.items())
        self._add(key, total - self._warm.pop(key, 0))
        if total:
            self._warm[key] = total

    def has_room(self, key: RevisionKey) -> bool:
        """Return whether so much is free that the revision's requests need no reservation."""
        return not self._total or (
            self._used <= self._total // 2
            and self._by_revision[key] <= self._compute_share(key) // 2
        )

    def _compute_share(self, key: RevisionKey) -> int:
        return max(0, self._total - self._used + self._by_revision[key]) // 2

    def _add(self, key: RevisionKey, size: int) -> None:
        self._used += size
        self._by_revision[key] += size
        if not self._by_revision[key]:
            del self._by_revision[key]


def _estimate_route(spec: RevisionSpec) -> int:
    return _ROUTE_BYTES + (_SLOT_CHECK_BYTES if spec.container_concurrency else 0)


def _estimate(request: Request, length: int | None, *, will_wait: bool) -> Reservation:
    """Estimate the memory that Envoy needs for a request.

    A waiting request's body is read ahead, because a client's disconnect queues behind it. That is
    unnecessary for gRPC, whose cancellation overtakes the body, and for a body too large for the
    socket buffers, which a client that left cannot have completed.
    """
    if not request.has_body:
        return Reservation(_REQUEST_BYTES)
    if length is None:
        if will_wait and not header_protocol.is_grpc(request.headers):
            return Reservation(_REQUEST_BYTES + sidecar.READ_STREAMED, sidecar.READ_STREAMED)
        return Reservation(_REQUEST_BYTES + _STREAMED_BYTES)
    if will_wait and length <= sidecar.READ_SIZED:
        copies = 2 if length <= sidecar.RETRY_BUFFER_BYTES else 1  # one is kept for a retry
        read_ahead = sidecar.READ_SIZED if length > sidecar.ALWAYS_READ else 0
        return Reservation(_REQUEST_BYTES + copies * length, read_ahead)
    return Reservation(_REQUEST_BYTES + min(length, sidecar.RETRY_BUFFER_BYTES))
