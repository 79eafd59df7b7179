"""Choose which activators serve a revision, by Knative's consistent hashing."""

import bisect
from collections.abc import Collection

_RING_SIZE = 2048
_FNV_OFFSET = 0xCBF29CE484222325
_FNV_PRIME = 0x100000001B3


def choose(addresses: Collection[str], size: int, target: str) -> frozenset[str]:
    """Return `size` of the addresses, or all if it is 0. A change of them alters few choices."""
    if not 0 < size < len(addresses) <= _RING_SIZE:
        return frozenset(addresses)
    ring = _place_on_ring(addresses, target)
    free = sorted(ring)
    angle, step = _hash(f"{target}start-angle-salt"), _hash(f"{target}step-angle-salt")
    chosen = set()
    for _ in range(size):
        index = bisect.bisect_left(free, angle % _RING_SIZE) % len(free)
        chosen.add(ring[free.pop(index)])
        angle += step
    return frozenset(chosen)


def _place_on_ring(addresses: Collection[str], target: str) -> dict[int, str]:
    ring: dict[int, str] = {}
    for address in sorted(addresses):
        text = address + target
        while (value := _hash(text)) % _RING_SIZE in ring:
            text += f"{value:x}"
        ring[value % _RING_SIZE] = address
    return ring


def _hash(text: str) -> int:
    """Return the 64-bit FNV-1a hash."""
    value = _FNV_OFFSET
    for byte in text.encode():
        value = (value ^ byte) * _FNV_PRIME % 2**64
    return value
