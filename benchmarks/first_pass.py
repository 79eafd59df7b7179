"""Measure CPU and memory of the first reconcile pass over a converged cluster.

``python -m benchmarks.first_pass N [ADDITIONAL_PROVIDER]`` prints JSON. No network is involved: the
input is the serialized objects that the controller would have written.
"""

import asyncio
import gc
import json
import resource
import sys
import time
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Any

import orjson

from e2e.scale import cluster
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.client import codec
from ingressctl.cluster.controller.manager import GC_THRESHOLDS
from ingressctl.cluster.workqueue import Priority
from ingressctl.core.lookups import ObjectLookup
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.core.store.serialization import ObjectScanner
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.writes import planner
from tests import builders

NOW = datetime(2030, 1, 1, tzinfo=UTC)


def build_converged_cluster(size: int, additional: Sequence[str] = ()) -> list[bytes]:
    """Return the serialized objects of a cluster that needs no writes."""
    settings = Settings(write=frozenset({"routes", "workloads"}))
    config = builders.config(
        "Standard", **({"additionalProviders": additional} if additional else {})
    )
    found: list[bytes] = [orjson.dumps(add_server_metadata(config, 1))]
    for first in range(0, size, 100):
        services = [
            add_server_metadata(cluster.build_service(number), number)
            for number in range(first, first + 100)
        ]
        world = Snapshot.of([config, *services])
        for _ in range(8):
            done = engine.run(world, settings, now=NOW, passes=1)
            world = done.snapshot.overlay(_mark_ready(obj) for obj in done.snapshot)
        found += [
            orjson.dumps(_stamp_conditions(obj)) for obj in world if obj["kind"] != "ConfigMap"
        ]
    return found


def _mark_ready(obj: Raw) -> Raw:
    """Add server metadata and the status that other controllers would set."""
    kind = ref_of(obj)[:2]
    obj = add_server_metadata(obj, hash(ref_of(obj)) % 10**9)
    if kind == cluster.DEPLOYMENT:
        return {**obj, "status": cluster.AVAILABLE}
    if kind == cluster.HTTP_ROUTE:
        return {**obj, "status": cluster.build_accepted_status(obj)}
    return obj


def add_server_metadata(obj: Raw, number: int) -> Raw:
    """Add the uid, resourceVersion and managedFields that an API server sets."""
    meta = {
        "uid": f"00000000-0000-0000-0000-{number:012d}",
        "creationTimestamp": "2026-01-01T00:00:00Z",
        "resourceVersion": str(number + 1),
        "generation": 1,
        **obj["metadata"],
        "managedFields": [
            {
                "manager": "ingressctl-inferenceservice",
                "operation": "Apply",
                "time": "2026-01-01T00:00:00Z",
                "fieldsType": "FieldsV1",
                "fieldsV1": {"f:spec": _to_fields_v1(obj.get("spec") or {})},
            }
        ],
    }
    return {**obj, "metadata": meta}


def _to_fields_v1(value: Any) -> dict[str, Any]:
    """Return the fields that an apply owns, treating lists as atomic."""
    if not isinstance(value, dict):
        return {}
    return {f"f:{key}": _to_fields_v1(inner) for key, inner in value.items()}


def _stamp_conditions(obj: Raw) -> Raw:
    status = obj.get("status")
    if ref_of(obj)[:2] != cluster.INFERENCE_SERVICE or not status:
        return obj
    return {**obj, "status": conditions.stamp_transition_times(status, {}, "2026-01-01T00:00:00Z")}


class NullReporter:
    """Ignores every call."""

    def __getattr__(self, name: str) -> Any:
        return lambda *_: None


def measure_first_pass(objects: list[bytes], additional: Sequence[str] = ()) -> dict[str, float]:
    """Decode, cache, reconcile and plan writes for all objects."""
    gc.set_threshold(*GC_THRESHOLDS)
    settings = Settings(write=frozenset({"routes", "workloads"}))
    enqueued: list[Ref] = []

    def wake(ref: Ref, urgency: Priority) -> None:
        enqueued.append(ref)

    packers = [ObjectScanner(obj["apiVersion"], obj["kind"]) for obj in map(orjson.loads, objects)]
    started = time.process_time()
    cache = ClusterCache(
        settings,
        claimants=pipeline.CLAIMANTS,
        sources=pipeline.SOURCES,
        enqueue=wake,
        observer=NullReporter(),
    )
    for raw, packer in zip(objects, packers, strict=True):
        cache.put(codec.decode_item(raw, packer))
    listed = time.process_time()
    gc.collect()
    gc.freeze()
    asyncio.run(cache.start())
    providers = {name: registry.load_providers()[name] for name in ("gateway_api", *additional)}
    kinds = registry.list_routing_kinds(providers)
    out_of_sync = 0
    for ref in enqueued:
        obj = cache.store.get(ref)
        assert obj is not None
        step = pipeline.reconcile_one(
            obj,
            pipeline.SOURCES[ref[:2]],
            cache.store,
            cache.settings,
            now=NOW,
            providers=providers,
        )
        cache.store.record_lookups(ref, (*step.lookups, ObjectLookup("get", ref, True)))
        plan = planner.build_plan(
            obj,
            step,
            cache.store,
            cache.settings,
            kinds=kinds,
            context=planner.ApplyContext(settle=5.0),
            now=NOW,
        )
        cache.store.release_caches()
        out_of_sync += not plan.is_empty
    ended = time.process_time()
    if out_of_sync:
        sys.exit(f"{out_of_sync} of {len(enqueued)} services still need writes")
    return {
        "list_cpu": listed - started,
        "pass_cpu": ended - listed,
        "cpu": ended - started,
        "mb": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024,
    }


def main() -> None:
    """Generate the input in a subprocess to exclude its memory, then measure."""
    size = int(sys.argv[1])
    if sys.argv[2:3] == ["make"]:
        sys.stdout.buffer.write(b"\n".join(build_converged_cluster(size, sys.argv[3:])))
        return
    import subprocess  # noqa: PLC0415 - only the parent needs it

    output = subprocess.run(
        [sys.executable, "-m", "benchmarks.first_pass", str(size), "make", *sys.argv[2:]],
        check=True,
        stdout=subprocess.PIPE,
    ).stdout
    print(json.dumps(measure_first_pass(output.split(b"\n"), sys.argv[2:])))


if __name__ == "__main__":
    main()
