"""Allocate free TCP ports.

Ports are chosen below the kernel's ephemeral range, where an outgoing connection could take one
before its component starts.
"""

import itertools
import random
import socket

LOWEST, HIGHEST = 20_000, 32_000

_ALL = range(LOWEST, HIGHEST + 1)
_candidates = itertools.cycle(random.SystemRandom().sample(_ALL, len(_ALL)))
"""No port repeats before all were tried, because its component may not be listening yet."""


def allocate(count: int) -> list[int]:
    """Return `count` distinct ports that are unused on every address."""
    return list(itertools.islice(filter(_is_free, _candidates), count))


def _is_free(port: int) -> bool:
    """SO_REUSEADDR is off, so that ports in TIME_WAIT do not count as free."""
    with socket.socket() as probe:
        try:
            probe.bind(("", port))
        except OSError:
            return False
    return True
