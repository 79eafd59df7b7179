"""Save, delete and restore a namespace as Velero does."""

import asyncio
import copy
import random
import time
from types import SimpleNamespace

from ingressctl.api.refs import ref_of
from ingressctl.cluster.controller.delays import restore_gate
from tests.apiserver import api_resources
from tests.apiserver.replica import wait_until_stable
from tests.apiserver.store import key_of

LABELS = {"velero.io/backup-name": "nightly", "velero.io/restore-name": "nightly-1"}
_FIRST = ("secrets", "configmaps", "pods", "endpoints", "services")


def rank(obj):
    """Return Velero's sort key: some resources by priority, and the others by name."""
    group, plural = api_resources.get_kind(obj).place
    name = f"{plural}.{group}".removesuffix(".")
    return (_FIRST.index(name) if name in _FIRST else len(_FIRST), name)


def strip(obj, *, labels=LABELS, status=False):
    """Return the body with which Velero creates a saved object."""
    meta = obj["metadata"]
    kept = {key: meta[key] for key in meta.keys() & {"name", "namespace", "annotations"}}
    body = {key: value for key, value in obj.items() if status or key != "status"}
    return {**body, "metadata": {**kept, "labels": {**meta.get("labels", {}), **labels}}}


def stop_clock(monkeypatch):
    """Keep the controller's quiet period from passing until the returned function is called."""
    monkeypatch.setattr(restore_gate, "time", SimpleNamespace(monotonic=lambda: 0.0))
    return lambda: monkeypatch.setattr(restore_gate, "time", time)


class Backup:
    """The objects of some namespaces, which are deleted from the server."""

    def __init__(self, server, namespaces=("team-a",)):
        self._server = server
        found = (obj for obj in server.objects.everything() if obj["kind"] != "Event")
        saved = [obj for obj in found if ref_of(obj).namespace in namespaces]
        self.objects = sorted(copy.deepcopy(saved), key=rank)
        self._managers = {key_of(obj): server.objects.get_managers(key_of(obj)) for obj in saved}
        self._is_empty = False
        self._delete()

    def _delete(self):
        for key in self._managers:
            if self._server.objects.find(key):
                self._server.objects.delete(key, {})

    async def _wait_until_empty(self):
        """A controller may recreate a child before it sees that the owner was deleted too."""
        if not self._is_empty:
            await wait_until_stable(lambda: self._server.work)
            self._delete()
            self._is_empty = True

    async def restore(self, objects=None, *, labels=LABELS, managers=True, status=False):
        """Create the objects in order, and skip those that exist."""
        await self._wait_until_empty()
        for obj in self.objects if objects is None else objects:
            if self._server.objects.find(key_of(obj)):
                continue
            self._server.put(strip(obj, labels=labels, status=status), manager="velero-server")
            if managers:
                self._server.objects.set_managers(key_of(obj), self._managers[key_of(obj)])
            await asyncio.sleep(0)

    def map_namespace(self, namespace):
        """Return the objects as --namespace-mappings restores them: only the metadata changes."""
        moved = [{**o, "metadata": {**o["metadata"], "namespace": namespace}} for o in self.objects]
        for old, new in zip(self.objects, moved, strict=True):
            self._managers[key_of(new)] = self._managers[key_of(old)]
        return moved

    async def restore_slowly(self, order):
        """Let a controller see each partial state. `order` is "velero", "reversed" or a seed."""
        objects = self.objects[:: -1 if order == "reversed" else 1]
        if isinstance(order, int):
            random.Random(order).shuffle(objects)
        for obj in objects:
            await self.restore([obj])
            await asyncio.sleep(0.02)
