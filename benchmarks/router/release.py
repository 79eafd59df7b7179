"""``python -m benchmarks.router.release``: compare a Sequence with the latest release's.

Prints JSON with the median ratio of the requests per second over alternating rounds. The ratio of
the relay is the most that any change to the router could reach on one connection.
"""

import json
import statistics
import subprocess

from benchmarks.router.__main__ import run_load, run_module, run_router
from e2e.bed import releases

SIZE = 1000
ROUNDS = {1: 9, 64: 41}
"""By number of connections. With both cores busy, a router's rate can halve between two rounds."""


def compare(router: tuple[int, int], base: tuple[int, int], connections: int) -> float:
    """Return the ratio of the throughputs."""
    return statistics.median(
        run_load(*router, connections, SIZE)["rps"] / run_load(*base, connections, SIZE)["rps"]
        for _ in range(ROUNDS[connections])
    )


def measure() -> dict[str, float]:
    """Run all routers in front of one stub."""
    released = releases.ensure_checkout(releases.BENCHMARKED)
    with run_module("benchmarks.router.stub", str(SIZE), "0", stdout=subprocess.PIPE) as stub:
        assert stub.stdout is not None
        port = int(stub.stdout.readline())
        with (
            run_router("ours", "sequence", port, released) as base,
            run_router("ours", "sequence", port) as current,
            run_router("relay", "sequence", port) as relay,
        ):
            return {
                "one_to_release": compare(current, base, 1),
                "relay_to_release": compare(relay, base, 1),
                "many_to_release": compare(current, base, 64),
            }


if __name__ == "__main__":
    print(json.dumps(measure()))
