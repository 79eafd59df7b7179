"""Create the benchmark's Knative Services, and wait for them."""

import asyncio
import sys
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from benchmarks.controller import log_progress
from e2e.addons import knative
from e2e.knative import client
from e2e.scale import cluster
from ingressctl.api.refs import Raw
from ingressctl.cluster.client import codec
from ingressctl.cluster.client.rest import RestClient
from ingressctl.extensions.serving.resources import KSERVICE

IMAGES = {"timed-model": (sys.executable, "-I", "-S", str(Path(__file__).with_name("model.py")))}
IDLE = {"initial-scale": "0"}
READY_SECONDS = 3600
"""On two busy cores, Knative needs more than half an hour for 1,000 Services."""


def build(
    name: str, autoscaling: Mapping[str, str], load_seconds: float = 0, **container: Any
) -> Raw:
    """Return a Service with the given autoscaling annotations, named without their prefix."""
    return client.build_service(
        name,
        "v1",
        annotations={f"autoscaling.knative.dev/{key}": text for key, text in autoscaling.items()},
        env=[{"name": "LOAD_SECONDS", "value": str(load_seconds)}],
        **{"image": f"{knative.REGISTRY}/timed-model", **container},
    )


async def deploy(api: RestClient, services: Iterable[Raw]) -> None:
    """Create Services and wait until all in the namespace are Ready. Raises TimeoutError."""
    await cluster.run_concurrently(cluster.create(api, service) for service in services)
    path = cluster.get_list_path(KSERVICE, client.NAMESPACE)
    async with asyncio.timeout(READY_SECONDS):
        while True:
            pages = api.list_pages(path, codec.decode_object)
            states = [client.is_ready(dict(obj)) async for items, _ in pages for obj in items]
            log_progress(f"{sum(states)} of {len(states)} Services are Ready")
            if all(states):
                return
            await asyncio.sleep(2 + len(states) / 500)
