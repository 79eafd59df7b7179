"""The simulated API server: the storage of `tests.apiserver`, reached without HTTP."""

import asyncio
import itertools
from collections import defaultdict
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime
from types import SimpleNamespace
from typing import NamedTuple

import orjson

from ingressctl.api.formats import selectors
from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.client.connection import KubeOptions
from ingressctl.cluster.client.rest import APPLY_PATCH, Response, RestClient
from tests.apiserver import api_resources
from tests.apiserver.field_ownership import clone, merge_patch
from tests.apiserver.request_info import RequestInfo
from tests.apiserver.statuses import StatusError
from tests.apiserver.store import Storage, key_of

START = datetime(2026, 1, 1, tzinfo=UTC)


class Write(NamedTuple):
    """A write request from the controller."""

    method: str
    ref: Ref
    subresource: str


class Api(Storage):
    """The stored objects. Each of `watchers` is called with (ref, object, is_deleted)."""

    def __init__(self, loop):
        super().__init__()
        self.objects = {}
        self.watchers = []
        self.writes = []
        self.skew = 0.0
        """The seconds by which this server's clock is ahead of the controller's."""
        self.intercept = lambda _: None
        """Called before each write of the controller. It may raise ApiStatusError."""
        self.mutate_service = lambda obj, *_: obj
        """The webhook that sees the controller's patches of InferenceServices."""
        self._loop = loop
        self._uids = itertools.count(1)
        self._by_kind = defaultdict(dict)

    def now(self):
        return START + timedelta(seconds=self._loop.time() + self.skew)

    def list_kind(self, kind):
        return list(self._by_kind[kind].values())

    def put(self, manifest, manager="kubectl"):
        """Create or replace an object. A status is written only if the manifest has one."""
        kind, key = api_resources.get_kind(manifest), key_of(manifest)
        stored = self.find(key)
        if stored is None:
            self.create(kind, manifest, manager)
        else:
            finalizers = {k: v for k, v in stored["metadata"].items() if k == "finalizers"}
            obj = {**stored, **manifest, "metadata": finalizers | manifest["metadata"]}
            self.update(kind, key, obj, manager, "")
        if "status" in manifest:
            self.set_status(manifest, manifest["status"], manager)

    def load(self, objects):
        """Add the objects of another cluster as they are, and go on from its time."""
        for ref in map(ref_of, objects):
            self.remove(ref)
        self.restore([*self.everything(), *objects])
        newest = max(int(obj["metadata"]["resourceVersion"]) for obj in objects)
        self._versions, self._uids = itertools.count(newest + 1), itertools.count(newest + 1)
        created = max(obj["metadata"]["creationTimestamp"] for obj in objects)
        self.skew = (datetime.fromisoformat(created) - self.now()).total_seconds() + 300
        for obj in objects:
            self._record_event("ADDED", key_of(obj), obj)

    def set_status(self, obj, status, manager):
        kind = api_resources.get_kind(obj)
        self.update(kind, key_of(obj), {"status": status}, manager, "status")

    def remove(self, ref):
        if ref in self.objects:
            self.delete(key_of(self.objects[ref]), {})

    def handle(self, method, path, query, body, content_type):
        """Serve one request of the controller. Raises ApiStatusError or StatusError."""
        info = RequestInfo(SimpleNamespace(path=path))
        kind, manager = api_resources.BY_GROUP_RESOURCE[info.place], query.get("fieldManager")
        if method == "GET" and not info.name:
            selector = selectors.parse(query.get("labelSelector", ""))
            found = self.select(info.place, info.namespace)
            items = [obj for obj in found if selector.selects(labels_of(obj))]
            return {"metadata": {"resourceVersion": str(self.version)}, "items": items}
        if method == "GET":
            return self.get(info.key)
        name = info.name or body["metadata"]["name"]
        write = Write(method, Ref(kind.group, kind.kind, info.namespace, name), info.subresource)
        self.intercept(write)
        self.writes.append(write)
        if method == "POST":
            return self.create(kind, body, manager)
        if method == "DELETE":
            return self.delete(info.key, body["preconditions"])
        if content_type == APPLY_PATCH:
            return self.apply(kind, info.key, body, manager, force="force" in query)[0]
        patched = merge_patch(self.get(info.key), body)
        patched["metadata"]["resourceVersion"] = body.get("metadata", {}).get("resourceVersion")
        if kind.kind == "InferenceService" and not info.subresource:
            patched = self.mutate_service(patched, self.get(info.key), manager)
        return self.update(kind, info.key, patched, manager, info.subresource)

    def _create_uid(self):
        return f"uid-{next(self._uids)}"

    def _record_event(self, kind, key, obj):
        ref, is_deleted = ref_of(obj), kind == "DELETED"
        for index in (self.objects, self._by_kind[ref.group_kind]):
            if is_deleted:
                del index[ref]
            else:
                index[ref] = obj
        if kind == "ADDED" and obj["metadata"].get("ownerReferences"):
            self._loop.call_soon(self._collect_if_orphaned, ref, obj)
        for watcher in self.watchers:
            watcher(ref, obj, is_deleted)

    def _collect_if_orphaned(self, ref, obj):
        """The owner may have been deleted while the request for its child was under way."""
        alive = {other["metadata"]["uid"] for other in self.objects.values()}
        if not any(owner["uid"] in alive for owner in obj["metadata"]["ownerReferences"]):
            self.remove(ref)


class Client(RestClient):
    """The controller's client. Each request and each response takes `get_latency()` seconds."""

    def __init__(self, api, get_latency):
        super().__init__(KubeOptions())
        self._server, self._get_latency = api, get_latency
        self._read_date()  # as the first list does

    async def _send(self, method, path, query, data, content_type):
        await asyncio.sleep(self._get_latency())
        body = orjson.loads(data) if data else None
        try:
            response = clone(self._server.handle(method, path, query or {}, body, content_type))
        except StatusError as error:
            raise ApiStatusError(error.code, str(error), reason=error.reason) from None
        self._read_date()
        await asyncio.sleep(self._get_latency())
        return Response(orjson.dumps(response), [])

    def _read_date(self):
        self._sync_clock(format_datetime(self._server.now(), usegmt=True))
