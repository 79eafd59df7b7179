"""Allocate ports for servers that bind them later, such as Envoy.

A port from the kernel's ephemeral range could be taken in between by any outgoing connection. These
lie below that range, and each pytest worker has its own block.
"""

import itertools
import os
import random
import socket

FIRST, BLOCK_SIZE, BLOCKS = 12_000, 1000, 8

_worker = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw")) % BLOCKS
_offsets = itertools.count(random.SystemRandom().randrange(BLOCK_SIZE))


def allocate_port():
    for offset in itertools.islice(_offsets, BLOCK_SIZE):
        port = FIRST + _worker * BLOCK_SIZE + offset % BLOCK_SIZE
        with socket.socket() as probe:
            try:
                probe.bind(("", port))
            except OSError:
                continue
        return port
    raise RuntimeError("every port of this worker is in use")
