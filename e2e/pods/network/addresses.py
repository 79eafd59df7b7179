"""Allocate pod IP addresses round-robin.

If addresses were reused immediately, client caches, proxies and conntrack entries would send an old
pod's traffic to a new one.
"""

from collections.abc import Iterator

NODE = "10.244.0.1"
HOST = "10.244.0.2"
PODS = "10.244.0.0/16"
SERVICES = "10.96.0.0/16"
# 10.244.0.x is left to the node, the host, and proxies that run on the host.
_THIRD = range(1, 250)
_LAST = range(1, 255)


class PoolExhaustedError(Exception):
    """There are more pods than addresses."""


class AddressPool:
    """The pool of pod IP addresses."""

    def __init__(self) -> None:
        self._taken: set[str] = set()
        self._next = _cycle_addresses()

    def take(self) -> str:
        """Allocate an unused address."""
        for _ in range(len(_THIRD) * len(_LAST)):
            address = next(self._next)
            if address not in self._taken:
                self._taken.add(address)
                return address
        raise PoolExhaustedError

    def give_back(self, address: str) -> None:
        """Release an address for reuse in the next cycle."""
        self._taken.discard(address)


def _cycle_addresses() -> Iterator[str]:
    while True:
        for third in _THIRD:
            for last in _LAST:
                yield f"10.244.{third}.{last}"
