"""Prepare the input of field cases that contain KIngresses."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, Ref, labels_of, owner_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.routing import knative_ingresses
from ingressctl.reconcile import registry


def prepare(world: Snapshot, settings: Settings) -> Snapshot:
    """Give the KIngresses to the provider under test, and mirror Endpoints as a cluster does."""
    world = knative_ingresses.move_to_provider(world, settings.provider, registry.load_providers())
    world = world.overlay(_adopt(world))
    return world.overlay(item for obj in world.list(("", "Endpoints")) for item in _mirror(obj))


def _adopt(world: Snapshot) -> Iterator[Raw]:
    """Cases leave out owner references, and mark an adapter's objects only by a label."""
    for obj in world:
        name = labels_of(obj).get("networking.knative.dev/ingress", "")
        if owner := world.get(Ref(*KNATIVE_INGRESS, ref_of(obj).namespace, name)):
            references = [owner_of(owner).reference()]
            yield {**obj, "metadata": {**obj["metadata"], "ownerReferences": references}}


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
