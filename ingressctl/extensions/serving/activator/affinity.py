"""Map an affinity key to a pod exactly as Envoy's Maglev load balancer does.

A key therefore keeps its pod whether the activator or its Envoy chooses one.
"""

import struct
import zlib
from collections.abc import Iterable, Iterator

HEADER = "x-ingressctl-affinity"
"""The request header whose value is the key."""

PINNED = "pinned:"
"""Starts a key that never passes on to another pod, because its own has state that it needs."""

BALANCE_PERCENT = 150
"""A pod with this share of the mean load passes further requests on."""

TABLE_SIZE = 1021
"""A prime, and much larger than the number of pods behind an activator."""

_MAX_KEY_BYTES = 4096
"""A longer key would block the activator, so it gets a faster hash than Envoy's."""

_MASK = (1 << 64) - 1
_P1, _P2, _P3 = 0x9E3779B185EBCA87, 0xC2B2AE3D27D4EB4F, 0x165667B19E3779F9
_P4, _P5 = 0x85EBCA77C2B2AE63, 0x27D4EB2F165667C5


class MaglevTable:
    """A consistent hash that depends only on the set of ``IP:PORT`` endpoints."""

    def __init__(self, endpoints: Iterable[str]) -> None:
        preferences = {endpoint: _list_slots(endpoint.encode()) for endpoint in sorted(endpoints)}
        owners: dict[int, str] = {}
        while preferences and len(owners) < TABLE_SIZE:
            for endpoint, slots in preferences.items():
                if len(owners) < TABLE_SIZE:
                    owners[next(slot for slot in slots if slot not in owners)] = endpoint
        self._table = [owners[slot] for slot in sorted(owners)]

    def list_choices(self, key: str) -> Iterator[str]:
        """Yield the key's endpoint, and then its alternatives, with repetitions."""
        data = key.encode("latin-1")
        start = xxhash64(data) if len(data) <= _MAX_KEY_BYTES else zlib.crc32(data)
        for step in range(len(self._table)):
            yield self._table[(start + step) % TABLE_SIZE]


def _list_slots(endpoint: bytes) -> Iterator[int]:
    offset, skip = xxhash64(endpoint), xxhash64(endpoint, seed=1) % (TABLE_SIZE - 1) + 1
    return ((offset + skip * step) % TABLE_SIZE for step in range(TABLE_SIZE))


def xxhash64(data: bytes, seed: int = 0) -> int:
    """Return the XXH64 digest, which Envoy uses for keys and endpoints."""
    stripes_end, words_end = len(data) & ~31, len(data) & ~7
    state = seed + _P5
    if stripes_end:
        lanes = [seed + _P1 + _P2, seed + _P2, seed, seed - _P1]
        for stripe in struct.iter_unpack("<4Q", data[:stripes_end]):
            lanes = list(map(_mix, lanes, stripe, strict=True))
        state = sum(map(_rotate, lanes, (1, 7, 12, 18), strict=True))
        for lane in lanes:
            state = (state ^ _mix(0, lane)) * _P1 + _P4
    state += len(data)
    for (word,) in struct.iter_unpack("<Q", data[stripes_end:words_end]):
        state = _rotate(state ^ _mix(0, word), 27) * _P1 + _P4
    rest = data[words_end:]
    if len(data) & 4:
        state = _rotate(state ^ int.from_bytes(rest[:4], "little") * _P1, 23) * _P2 + _P3
    for byte in rest[len(data) & 4 :]:
        state = _rotate(state ^ byte * _P5, 11) * _P1
    for shift, factor in ((33, _P2), (29, _P3), (32, 1)):
        state &= _MASK
        state = (state ^ state >> shift) * factor
    return state


def _mix(lane: int, word: int) -> int:
    return _rotate(lane + word * _P2, 31) * _P1 & _MASK


def _rotate(value: int, bits: int) -> int:
    value &= _MASK
    return (value << bits | value >> 64 - bits) & _MASK
