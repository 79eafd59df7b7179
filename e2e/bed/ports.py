"""Allocate free TCP ports.

Ports are chosen below the kernel's ephemeral range, where an outgoing connection could take one
before its component starts.
"""

from __future__ import annotations

import contextlib
import random
import socket

LOWEST, HIGHEST = 20_000, 32_000


def allocate(count: int, address: str = "127.0.0.1") -> list[int]:
    """Return `count` distinct unused ports."""
    found: list[int] = []
    with contextlib.ExitStack() as sockets:
        while len(found) < count:
            port = random.randint(LOWEST, HIGHEST)
            with contextlib.suppress(OSError):
                # SO_REUSEADDR is off, so that ports in TIME_WAIT do not count as free.
                sockets.enter_context(contextlib.closing(_bind(address, port)))
                found.append(port)
    return found


def _bind(address: str, port: int) -> socket.socket:
    sock = socket.socket()
    try:
        sock.bind((address, port))
    except OSError:
        sock.close()
        raise
    return sock
