"""Measure the most expensive object for the webhook, the controller and ``check``.

``python -m benchmarks.oversized [CASES_PER_KIND [SEED [PATTERN]]]``. Each measurement runs in a
fork of a warm process, with limits on its memory and CPU time. Expensive cases go to stderr.
"""

import gc
import json
import os
import re
import resource
import sys
import traceback
from collections.abc import Callable, Iterator

from ingressctl.api.refs import Raw
from tests.oversized import combinations, generator, readers

PROVIDERS = ("envoy", "istio", "gateway_api")
MAX_BYTES, MAX_SECONDS = 2 << 30, 5
REPORTED_SECONDS, REPORTED_MB = 0.7, 70


def measure(work: Callable[[], object]) -> tuple[float, float]:
    """Return the CPU seconds and peak megabytes of a child process. A crash counts as the limit."""
    if (pid := os.fork()) == 0:
        resource.setrlimit(resource.RLIMIT_AS, (MAX_BYTES, MAX_BYTES))
        resource.setrlimit(resource.RLIMIT_CPU, (MAX_SECONDS, MAX_SECONDS))
        try:
            work()
        except BaseException:
            traceback.print_exc(limit=-3)
            os._exit(1)
        os._exit(0)
    _, status, usage = os.wait4(pid, 0)
    return MAX_SECONDS if status else usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def list_work(objects: list[Raw], provider: str) -> dict[str, Callable[[], object]]:
    text, manifests = json.dumps(objects), readers.to_yaml(objects)
    return {
        "webhook": lambda: readers.admit(json.loads(text)),
        "update": lambda: readers.admit(json.loads(text), old=json.loads(text)[0]),
        "controller": lambda: readers.reconcile(json.loads(text), provider),
        "check": lambda: readers.check(manifests, provider),
    }


def iter_cases(per_kind: int, seed: int) -> Iterator[tuple[str, str, Callable[[], list[Raw]]]]:
    for name, (_, build) in combinations.REFUSED.items():
        yield name, PROVIDERS[0], build
    for name, build in combinations.ADMITTED.items():
        yield from ((name, provider, build) for provider in PROVIDERS)
    for index, case in enumerate(generator.sample_cases(seed, per_kind)):
        yield str(case), PROVIDERS[index % len(PROVIDERS)], case.build


def main(per_kind: str = "15", seed: str = "0", pattern: str = "") -> None:
    for objects in generator.SEEDS.values():
        for provider in PROVIDERS:
            for work in list_work(objects, provider).values():
                work()
    worst = {"cases": 0.0}
    for name, provider, build in iter_cases(int(per_kind), int(seed)):
        if not re.search(pattern, name):
            continue
        worst["cases"] += 1
        works = list_work(build(), provider)
        gc.freeze()
        _, idle_mb = measure(int)
        for reader, work in works.items():
            seconds, peak_mb = measure(work)
            for key, value in ((f"{reader}_cpu", seconds), (f"{reader}_mb", peak_mb - idle_mb)):
                worst[key] = max(worst.get(key, 0.0), value)
            if seconds > REPORTED_SECONDS or peak_mb - idle_mb > REPORTED_MB:
                cost = f"{seconds:.2f} s {peak_mb - idle_mb:.0f} MB"
                print(f"{cost} {reader} {provider} {name}", file=sys.stderr)
    print(json.dumps(worst))


if __name__ == "__main__":
    main(*sys.argv[1:])
