"""Prepare the input of field cases that contain KIngresses."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.world import World
from ingressctl.plan import registry
from ingressctl.plan.routing import knative_ingresses


def prepare(world: World, settings: Settings) -> World:
    """Give the KIngresses to the provider under test, and mirror Endpoints as a cluster does."""
    world = knative_ingresses.move_to_provider(world, settings.provider, registry.load_providers())
    return world.overlay(item for obj in world.list(("", "Endpoints")) for item in _mirror(obj))


def _mirror(endpoints: Raw) -> Iterator[Raw]:
    ref = ref_of(endpoints)
    for number, subset in enumerate(endpoints.get("subsets") or ()):
        yield {
            "apiVersion": "discovery.k8s.io/v1",
            "kind": "EndpointSlice",
            "metadata": {
                "name": f"{ref.name}-{number}",
                "namespace": ref.namespace,
                "labels": {"kubernetes.io/service-name": ref.name},
            },
            "addressType": "IPv4",
            "endpoints": [{"addresses": [item["ip"]]} for item in subset.get("addresses") or ()],
            "ports": subset.get("ports") or [],
        }
