"""A new owner reports progress only after its children have settled."""

import asyncio
from unittest import mock

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import owner_of, ref_of
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.controller.delays.owner_delay import MAX_SECONDS, OwnerDelay
from ingressctl.cluster.workqueue import WorkQueue
from ingressctl.core.lookups import ObjectLookup
from ingressctl.core.settings import Settings

pytestmark = pytest.mark.virtual_clock

COOLDOWN = 0.05
PROGRESS = {"status": {"observedGeneration": 1}}
LABEL = {"metadata": {"labels": {"networking.knative.dev/visibility": "cluster-local"}}}


def build(kind, owner=None):
    metadata = {"name": "m", "namespace": "a", "uid": kind, "generation": 1}
    if owner:
        metadata["ownerReferences"] = [owner_of(owner).reference()]
    return {"apiVersion": "serving.knative.dev/v1", "kind": kind, "metadata": metadata}


def build_readiness(status):
    return {"status": {"conditions": [{"type": "Ready", "status": status}]}}


SERVICE = build("Service")
CONFIGURATION = build("Configuration", SERVICE)
REVISION = build("Revision", CONFIGURATION)


class Rig:
    """A cache with a Service and its Configuration, which has just created a Revision."""

    def __init__(self, service=SERVICE):
        self.queue = WorkQueue(cooldown=COOLDOWN)
        refs = [ref_of(obj) for obj in (SERVICE, CONFIGURATION, REVISION)]
        self.cache = ClusterCache(
            Settings(),
            claimants=(),
            sources=[ref.group_kind for ref in refs],
            enqueue=self.queue.add,
            observer=mock.Mock(),
        )
        self.delay = OwnerDelay(self.cache.store, self.queue, self.queue.add)
        self.cache.handle_progress = self.delay.handle_progress
        for ref in refs:
            self.cache.store.record_lookups(ref, [ObjectLookup("owned", ref, True)])
        self.cache.put(service)
        self.cache.put(CONFIGURATION)
        self.cache.running = True
        self.cache.put(REVISION)
        self.patch(CONFIGURATION, PROGRESS)

    @property
    def queued(self):
        return {ref.kind for ref in self.queue.waiting}

    def patch(self, obj, patch):
        stored = self.cache.store.get(ref_of(obj))
        self.cache.put(apply_merge_patch(stored, patch), allow_older=True)

    async def reconcile(self, patch=None):
        """Process the next object, which writes `patch` to itself, and return its kind."""
        ref, _ = await asyncio.wait_for(self.queue.get(), 1)
        self.delay.start_reconcile(ref)
        if patch:
            self.patch(self.cache.store.get(ref), patch)
        self.queue.done(ref)
        self.delay.finish_reconcile(ref)
        return ref.kind


async def test_owners_are_reconciled_once_from_the_bottom_up():
    rig = Rig()
    assert await rig.reconcile(PROGRESS) == "Revision"
    assert not rig.queued  # the Revision has yet to see its own write
    assert [await rig.reconcile() for _ in range(3)] == ["Revision", "Configuration", "Service"]
    assert rig.queue.idle
    assert not rig.queue.timers


@pytest.mark.parametrize("obj", [SERVICE, CONFIGURATION])
@pytest.mark.parametrize(
    "patch", [LABEL, {"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}]
)
async def test_other_changes_do_not_wait(obj, patch):
    rig = Rig()
    assert rig.queued == {"Revision"}
    rig.patch(obj, patch)
    assert "Service" in rig.queued


@pytest.mark.parametrize(
    "patch", [{"metadata": {"generation": 2}}, build_readiness("True"), build_readiness("False")]
)
async def test_only_a_new_owner_waits(patch):
    assert Rig(apply_merge_patch(SERVICE, patch)).queued == {"Revision", "Service"}


async def test_a_deleted_child_ends_the_wait():
    rig = Rig()
    rig.cache.remove(ref_of(REVISION), "")
    assert [await rig.reconcile() for _ in range(3)] == ["Revision", "Configuration", "Service"]


async def test_a_child_that_hangs_delays_its_owners_only_for_a_while():
    rig = Rig()
    await rig.queue.get()
    await asyncio.sleep(MAX_SECONDS + 1)
    assert rig.queued == {"Configuration", "Service"}
