"""Object storage with resource versions and an event history for watches."""

import asyncio
import bisect
import itertools
import time
import uuid
from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple

from ingressctl.sources import registry
from tests.apiserver import api_resources
from tests.apiserver.api_resources import GroupResource, Kind
from tests.apiserver.field_ownership import FieldManagers, Object, clone
from tests.apiserver.statuses import StatusError

Key = tuple[GroupResource, str, str]
"""(resource, namespace, name)"""

WITH_STATUS = frozenset(
    {
        ("apps", "deployments"),
        ("serving.kserve.io", "inferenceservices"),
        *((source.resource.group, source.resource.plural) for source in registry.SERVING),
        ("gateway.networking.k8s.io", "httproutes"),
        ("gateway.networking.k8s.io", "gateways"),
        ("networking.k8s.io", "ingresses"),
        ("networking.internal.knative.dev", "ingresses"),
        ("", "services"),
    }
)
"""Resources that have a status subresource."""

Defaulter = Callable[[Object], Object]
"""Applies defaults and pruning to an object before it is stored."""


class Event(NamedTuple):
    """A watch event."""

    version: int
    type: str
    key: Key
    obj: Object


@dataclass
class _Entry:
    obj: Object
    owners: FieldManagers = field(default_factory=FieldManagers)


class Storage:
    """All stored objects. `defaulting` holds an optional hook for each resource."""

    def __init__(self) -> None:
        self._entries: dict[Key, _Entry] = {}
        self._versions = itertools.count(1)
        self.version = next(self._versions)
        self.history: list[Event] = []
        self.oldest = 0
        """Watches and pages from before this version get 410 Gone."""
        self.defaulting: dict[GroupResource, Defaulter] = {}
        self.changed = asyncio.Event()
        self.resource_changed: dict[GroupResource, asyncio.Event] = defaultdict(asyncio.Event)
        """Like `changed`, for one resource, so that a write does not wake every watch."""
        self._clock = time.monotonic
        # With a whole second, every run on the virtual clock truncates its timestamps alike.
        origin = datetime.now(UTC) - timedelta(seconds=self._clock())
        self._clock_origin = origin.replace(microsecond=0)

    def now(self) -> datetime:
        """Return the server's time, which follows the virtual clock in a test that has one."""
        return self._clock_origin + timedelta(seconds=self._clock())

    def find(self, key: Key) -> Object | None:
        """Return an object, or None if it does not exist."""
        entry = self._entries.get(key)
        return entry.obj if entry else None

    def get(self, key: Key) -> Object:
        """Return an object. Raise StatusError if it does not exist."""
        obj = self.find(key)
        if obj is None:
            raise StatusError(404, f"{key[0][1]} {key[2]!r} not found")
        return obj

    def select(self, resource: GroupResource, namespace: str) -> list[Object]:
        """List a resource in one namespace, or in all if `namespace` is empty."""
        return [
            entry.obj
            for key, entry in sorted(self._entries.items(), key=lambda item: item[0])
            if key[0] == resource and namespace in ("", key[1])
        ]

    def since(self, version: int) -> list[Event]:
        """Return the events after a resource version."""
        return self.history[bisect.bisect_right(self.history, version, key=lambda it: it.version) :]

    def everything(self) -> list[Object]:
        """Return all objects."""
        return [entry.obj for entry in self._entries.values()]

    def create(self, kind: Kind, obj: Object, manager: str) -> Object:
        """Create an object. Raise StatusError if it already exists."""
        key = _build_key(kind, obj)
        if key in self._entries:
            raise StatusError(
                409, f"{kind.plural} {key[2]!r} already exists", reason="AlreadyExists"
            )
        entry = _Entry({})
        owners_of = {"apiVersion": obj["apiVersion"], "kind": obj["kind"], **obj}
        entry.owners.record_update({}, owners_of, manager, subresource="", when=self._format_now())
        return self._create(kind, key, entry, obj)

    def apply(
        self, kind: Kind, key: Key, obj: Object, manager: str, *, force: bool
    ) -> tuple[Object, bool]:
        """Run a server-side apply. Return the object and whether it was created."""
        entry = self._entries.get(key)
        meta = obj.get("metadata") or {}
        if entry is None:
            if meta.get("uid"):
                raise StatusError(409, f"{kind.plural} {key[2]!r}: UID precondition failed")
            entry = _Entry({})
            result = entry.owners.apply({}, obj, manager, force=force, when=self._format_now())
            result = {**result, "apiVersion": obj["apiVersion"], "kind": kind.kind}
            result.setdefault("metadata", {}).update(namespace=key[1], name=key[2])
            return self._create(kind, key, entry, result), True
        _check_preconditions(entry.obj, meta)
        owners = entry.owners.copy()
        result = owners.apply(entry.obj, obj, manager, force=force, when=self._format_now())
        entry.owners, before = owners, entry.obj
        return self._replace(kind, key, entry, before, result), False

    def update(self, kind: Kind, key: Key, obj: Object, manager: str, subresource: str) -> Object:
        """Replace an object or its status. Raise StatusError on 404 or 409."""
        entry = self._entries.get(key)
        if entry is None:
            raise StatusError(404, f"{kind.plural} {key[2]!r} not found")
        _check_preconditions(entry.obj, obj.get("metadata") or {})
        result = _restrict_to_subresource(kind, entry.obj, obj, subresource)
        entry.owners.record_update(
            entry.obj, result, manager, subresource=subresource, when=self._format_now()
        )
        return self._replace(kind, key, entry, entry.obj, result)

    def delete(self, key: Key, preconditions: dict[str, Any]) -> Object:
        """Delete an object and its dependents. Raise StatusError on 404 or 409."""
        obj = self.get(key)
        _check_preconditions(obj, preconditions)
        if obj["metadata"].get("finalizers"):
            return self._mark_terminating(key, obj)
        del self._entries[key]
        self._record_event(
            "DELETED", key, {**obj, "metadata": {**obj["metadata"], **self._bump_version()}}
        )
        self._delete_dependents(str(obj["metadata"]["uid"]))
        return obj

    def restore(self, objects: Iterable[Object]) -> None:
        """Replace all objects, without defaults, new metadata or watch events."""
        self._entries = {key_of(obj): _Entry(obj) for obj in objects}

    def get_managers(self, key: Key) -> FieldManagers:
        """Return a copy of an object's field managers."""
        return self._entries[key].owners.copy()

    def set_managers(self, key: Key, managers: FieldManagers) -> None:
        """Replace an object's field managers, as a patch of managedFields does."""
        entry = self._entries[key]
        entry.owners = managers.copy()
        self._replace(api_resources.get_kind(entry.obj), key, entry, entry.obj, entry.obj)

    def vanish(self, resources: Iterable[GroupResource]) -> None:
        """Delete every object of these resources, as removing their CRDs does."""
        for key in [key for key in self._entries if key[0] in resources]:
            self.delete(key, {})

    def expire(self) -> None:
        """Compact the history, so that older resource versions get 410."""
        self.oldest = self.version
        self.history = []

    def _create(self, kind: Kind, key: Key, entry: _Entry, obj: Object) -> Object:
        result = clone(obj)
        result = self.defaulting.get(kind.place, _identity)(result)
        meta = result["metadata"]
        if kind.place in WITH_STATUS:
            result.pop("status", None)
        meta |= {
            "uid": self._create_uid(),
            "creationTimestamp": self._format_now(),
            "generation": 1,
        }
        meta |= {"managedFields": entry.owners.to_managed_fields(), **self._bump_version()}
        if not kind.namespaced:
            meta.pop("namespace", None)
        entry.obj = result
        self._entries[key] = entry
        self._record_event("ADDED", key, result)
        return result

    def _replace(
        self, kind: Kind, key: Key, entry: _Entry, before: Object, after: Object
    ) -> Object:
        result = self.defaulting.get(kind.place, _identity)(clone(after))
        old = before["metadata"]
        meta = {**result["metadata"], "name": old["name"], "uid": old["uid"]}
        meta["creationTimestamp"] = old["creationTimestamp"]
        meta["managedFields"] = entry.owners.to_managed_fields()
        meta["resourceVersion"] = old["resourceVersion"]
        meta["generation"] = old["generation"]
        result["metadata"] = meta
        if result == before:
            return before
        if result.get("spec") != before.get("spec"):
            meta["generation"] = old["generation"] + 1
        meta |= self._bump_version()
        entry.obj = result
        self._record_event("MODIFIED", key, result)
        if meta.get("deletionTimestamp") and not meta.get("finalizers"):
            self.delete(key, {})
        return result

    def _mark_terminating(self, key: Key, obj: Object) -> Object:
        meta = {"deletionTimestamp": self._format_now(), **obj["metadata"], **self._bump_version()}
        result = self._entries[key].obj = {**obj, "metadata": meta}
        self._record_event("MODIFIED", key, result)
        return result

    def _delete_dependents(self, uid: str) -> None:
        for key, entry in list(self._entries.items()):
            owners = entry.obj["metadata"].get("ownerReferences") or ()
            if any(owner.get("uid") == uid for owner in owners) and key in self._entries:
                self.delete(key, {})

    def _format_now(self) -> str:
        return self.now().strftime("%Y-%m-%dT%H:%M:%SZ")

    def _create_uid(self) -> str:
        return str(uuid.uuid4())

    def _bump_version(self) -> dict[str, Any]:
        self.version = next(self._versions)
        return {"resourceVersion": str(self.version)}

    def _record_event(self, kind: str, key: Key, obj: Object) -> None:
        self.history.append(Event(self.version, kind, key, obj))
        self.changed.set()
        self.changed = asyncio.Event()
        if watched := self.resource_changed.pop(key[0], None):
            watched.set()


def _identity(obj: Object) -> Object:
    return obj


def _build_key(kind: Kind, obj: Object) -> Key:
    meta = obj["metadata"]
    return kind.place, str(meta.get("namespace") or "") if kind.namespaced else "", meta["name"]


def key_of(obj: Object) -> Key:
    """Return the storage key of an object."""
    return _build_key(api_resources.get_kind(obj), obj)


def _check_preconditions(stored: Object, preconditions: dict[str, Any]) -> None:
    for field_, reason in (("uid", "Conflict"), ("resourceVersion", "Conflict")):
        if preconditions.get(field_) and preconditions[field_] != stored["metadata"][field_]:
            text = f"{stored['metadata']['name']!r}: the {field_} is another one"
            raise StatusError(409, text, reason=reason)


def _restrict_to_subresource(kind: Kind, stored: Object, new: Object, subresource: str) -> Object:
    """Let a status update change only the status, and other updates only the rest."""
    if subresource == "scale":
        return {**stored, "spec": {**stored["spec"], "replicas": new["spec"]["replicas"]}}
    if subresource:
        return {**stored, "status": new.get("status") or {}}
    if kind.place not in WITH_STATUS:
        return new
    rest = {key: value for key, value in new.items() if key != "status"}
    return {**rest, "status": stored["status"]} if "status" in stored else rest
