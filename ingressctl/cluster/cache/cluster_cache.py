"""The informer-fed object cache, which enqueues the objects affected by each change.

The cache also tracks where it cannot be trusted: incomplete lists, unreadable objects and an
invalid configuration. It reports these to a `CacheObserver`.
"""

import asyncio
from collections import Counter
from collections.abc import Callable, Container, Iterable, Mapping

from ingressctl.api.formats import selectors
from ingressctl.api.kserve import kserve_controller
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw, Ref, annotations_of, labels_of
from ingressctl.cluster.cache.informers import BY_NAME, Informer, InformerState
from ingressctl.cluster.workqueue import Priority
from ingressctl.core.kinds import DEPLOYMENT, SECRET, Resource
from ingressctl.core.lookups import KindScope
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Claimant
from ingressctl.core.store import serialization, withheld_secrets
from ingressctl.core.store.object_store import ObjectStore
from ingressctl.core.store.serialization import SerializedObject, StoreItem
from ingressctl.reconcile.resources import cache_filter

_UNSYNCED_STATES = ("starting", "failing")

BULK_THRESHOLD = 100
"""A change that affects more objects than this is queued as bulk work, behind user edits."""

Enqueue = Callable[[Ref, Priority], None]


class CacheObserver:
    """Receives notifications about the cache's health and contents. By default it ignores them."""

    def kind(self, resource: Resource, namespace: str, state: InformerState, message: str) -> None:
        """Handle a change of an informer's state."""

    def unreadable(self, ref: Ref, text: str) -> None:
        """Handle an unreadable object. Empty `text` means that it is readable again."""

    def configuration(self, obj: Raw | None, refused: tuple[Finding, ...], *, kept: bool) -> None:
        """Handle a ConfigMap that was rejected, deleted or accepted again.

        `obj` is None if it was deleted, and `refused` is empty if it is valid. `kept` means that
        the last valid configuration stays active.
        """

    def handle_change(self, ref: Ref) -> None:
        """Handle a change to a cached object, such as a Service or its endpoints."""


class ClusterCache:
    """The `InformerHandler` shared by all informers, which keeps `store` up to date."""

    def __init__(
        self,
        settings: Settings,
        *,
        claimants: tuple[Claimant, ...],
        sources: Iterable[Kind],
        enqueue: Enqueue,
        observer: CacheObserver,
    ) -> None:
        self.settings = settings
        self._unwatched = settings.absent
        """Kinds without an informer, which reconcilers treat as not installed."""
        self.store = ObjectStore(settings, claimants)
        self._sources = dict.fromkeys(sources)
        self._enqueue = enqueue
        self._observer = observer
        self._states: dict[tuple[Kind, str], InformerState] = {}
        self.incomplete: frozenset[KindScope] = frozenset()
        """Kinds and namespaces for which the store may have missing or stale objects."""
        self.isolated: frozenset[KindScope] = frozenset()
        """The part of `incomplete` that concerns only a tenant, whose objects are not cached."""
        self.removed: frozenset[KindScope] = frozenset()
        """The part of `incomplete` whose CRD was removed, so that no such object can exist."""
        self._served: set[Kind] = set()
        self._not_served: set[Kind] = set()
        """Kinds that were found not to be served. They stay absent during an API outage."""
        self._informers: dict[tuple[Kind, str], dict[Informer, InformerState]] = {}
        """A kind has several informers in a namespace if it is watched by several selectors."""
        self._served_versions: dict[Kind, frozenset[str]] = {}
        self._unreadable: set[Ref] = set()
        self._config = cache_filter.get_config_map_ref(settings)
        self._detects_release = (
            settings.controller.follows_workloads and not settings.kserve_release
        )
        self._config_rejected = False
        self.misconfigured = False
        """Whether the configuration is invalid and there is no earlier one to fall back to."""
        self._claims_task: asyncio.Task[None] | None = None
        self._deferred: set[Ref] = set()
        self._config_deleted = False
        self.running = False
        self.handle_creation: Callable[[SerializedObject], None] = lambda _: None
        """Called for each object that appears after the initial sync."""
        self.handle_progress: Callable[[Ref], None] = lambda ref: enqueue(ref, Priority.CHANGE)
        """Enqueues an object for its own new status, or for a child's creation or new status."""
        self.ignores_own_writes: dict[Ref, bool] = {}
        """The owners that are being written, and whose new children enqueue nothing.

        The value says whether their status is written too. If so, one new status is ignored.
        """
        self.secret_users: Counter[Ref] = Counter()
        """The reference count of each Secret in use. The data of the others is not cached."""

    @property
    def has_synced(self) -> bool:
        """Whether every kind has been listed, or is known to be absent or unreadable."""
        return not any(state in _UNSYNCED_STATES for state in self._states.values())

    @property
    def unsynced_kinds(self) -> tuple[str, ...]:
        """The kinds that have not been listed yet, as `Kind.group`."""
        pending = (kind for (kind, _), state in self._states.items() if state in _UNSYNCED_STATES)
        return tuple(sorted({f"{name}.{group}" if group else name for group, name in pending}))

    def has_complete_lists(self, kinds: Container[Kind]) -> bool:
        """Return whether these kinds are completely listed in all but isolated namespaces."""
        return not any(scope[:2] in kinds for scope in self.incomplete - self.isolated)

    def is_server_healthy(self) -> bool:
        """Return whether the API server answers the watches outside the tenants' namespaces."""
        informers = (informer for group in self._informers.values() for informer in group)
        return not any(
            informer.state in _UNSYNCED_STATES for informer in informers if not informer.is_tenant
        )

    def list_gaps(self, namespace: str) -> frozenset[KindScope]:
        """Return the incomplete lists that matter to the objects of a namespace."""
        if not self.isolated:
            return self.incomplete
        return self.incomplete - {scope for scope in self.isolated if scope[2] != namespace}

    def register(self, informer: Informer) -> None:
        """Register an informer that must sync before the cache counts as synced."""
        key = (informer.resource.identity, informer.namespace)
        self._states[key] = self._informers.setdefault(key, {})[informer] = informer.state
        self._update_incomplete()

    def unregister(self, informer: Informer) -> None:
        """Remove the objects of a stopped informer, the only one for its kind and namespace."""
        key = (informer.resource.identity, informer.namespace)
        del self._states[key], self._informers[key]
        self._update_incomplete()
        for ref in self.known(informer.resource, informer.namespace):
            self.remove(ref, "")

    async def start(self) -> None:
        """Enqueue all objects and start enqueuing changes. Call after the initial sync."""
        self._reconfigure()
        for ref in self.store.index.list_refs(DEPLOYMENT, None):
            self._follow_kserve_release(ref)
        self.store.schedule_claims()
        await self._refresh_claims()
        self.running = True
        self.enqueue_all()

    def enqueue_all(self) -> None:
        """Enqueue every object of a reconciled kind."""
        for kind in self._sources:
            for ref in self.store.index.list_refs(kind, None):
                self._enqueue(ref, Priority.BULK)

    def select_version(self, kind: Kind, rendered: str) -> str:
        """Return the API version to write a kind in, preferring `rendered` if it is served."""
        served, known = self._served_versions.get(kind), cache_filter.get_versions(kind)
        if not served or rendered in served:
            return rendered or (known[0] if known else "v1")
        return next((version for version in known if version in served), rendered)

    def put(self, item: StoreItem, *, allow_older: bool = False) -> None:
        """Store an added or modified object. An unreadable one does not affect the others."""
        ref, version, uid = serialization.get_identity(item)
        stored = self.store.get_serialized(ref)
        if stored is not None and not (allow_older or _is_newer(version, uid, stored)):
            return
        try:
            if (
                isinstance(item, SerializedObject)
                and ref != self._config
                and ref not in self._unreadable
                and not cache_filter.is_transformed(ref)
            ):
                self._apply_change(ref, stored, item)
            else:
                self._validate_and_store(ref, serialization.deserialize(item), stored)
        except Exception as error:
            self._unreadable.add(ref)
            self._observer.unreadable(ref, f"{type(error).__name__}: {error}")
            if ref != self._config:  # dropping the ConfigMap would activate the defaults
                self._apply_change(ref, stored, None)

    def _validate_and_store(self, ref: Ref, obj: Raw, stored: SerializedObject | None) -> None:
        """Store an object that needs validation, reporting any problems."""
        last_valid = self.store.get(ref) if ref == self._config and not self.misconfigured else None
        checked = cache_filter.filter_object(obj, last_valid, self.settings)
        self._report_validation(ref, obj, checked, last_valid)
        if checked.obj is None:
            self._apply_change(ref, stored, None)
        elif ref.group_kind == SECRET and ref not in self.secret_users:
            withheld = withheld_secrets.withhold(checked.obj)
            self._apply_change(ref, stored, serialization.serialize(withheld))
        elif checked.obj is not last_valid:
            self._apply_change(ref, stored, serialization.serialize(checked.obj))

    def restore_configuration(self, data: Mapping[str, str]) -> None:
        """Fall back to another process's last valid ConfigMap if this one is invalid or missing."""
        ref = self._config
        current = self.store.get(ref)
        if current is not None and not self.misconfigured:
            return
        # An approval on a rejected ConfigMap does not count, so its annotations are left out.
        meta = {**(current or {}).get("metadata", {}), "annotations": {}}
        meta |= {"name": ref.name, "namespace": ref.namespace}
        obj = {"apiVersion": "v1", "kind": ref.kind, "metadata": meta, "data": data}
        restored = cache_filter.filter_object(obj, None, self.settings)
        if restored.obj is None or restored.refused:
            return
        self._apply_change(
            ref, self.store.get_serialized(ref), serialization.serialize(restored.obj)
        )
        self.misconfigured = False
        self._config_rejected, self._config_deleted = True, current is None
        refused = (
            cache_filter.filter_object(current, None, self.settings).refused if current else ()
        )
        self._observer.configuration(current, refused, kept=True)

    def remove(self, ref: Ref, version: str) -> None:
        """Remove a deleted object, but keep the last valid configuration.

        A cached object newer than `version` has been recreated, so it is kept too.
        """
        stored = self.store.get_serialized(ref)
        if stored is not None and _is_after(stored, version):
            return
        if ref in self._unreadable:
            self._unreadable.discard(ref)
            self._observer.unreadable(ref, "")
        if ref == self._config and (self.running or self._config_deleted):
            if not self._config_deleted:
                self._config_rejected = self._config_deleted = True
                self._observer.configuration(None, (), kept=True)
            return
        self._apply_change(ref, stored, None)

    def record_response(self, ref: Ref, obj: StoreItem | None) -> None:
        """Cache an object from an API response before its watch event arrives.

        The response can also arrive after the watch. If the object is not cached and the watch is
        past its resourceVersion, it has since been deleted. Caching it would leak it, because the
        deletion is not delivered twice.
        """
        stored, synced = self.store.get_serialized(ref), self._get_synced_version(ref)
        if obj is None:
            self._apply_change(ref, stored, None)
        elif stored is not None or not synced or _is_after(obj, str(synced)):
            self.put(obj)

    def _get_synced_version(self, ref: Ref) -> int:
        """Return the resourceVersion that the object's informer has reached, or 0."""
        kind = (ref.group, ref.kind)
        groups = (self._informers.get((kind, namespace), ()) for namespace in (ref.namespace, ""))
        return max((informer.synced_version for group in groups for informer in group), default=0)

    def known(self, resource: Resource, namespace: str, selector: str = "") -> tuple[Ref, ...]:
        """Return the cached objects of a kind. An empty namespace or selector matches all."""
        refs = self.store.index.list_refs(resource.identity, namespace or None)
        if selector.startswith(BY_NAME):
            refs = (ref for ref in refs if BY_NAME + ref.name == selector)
        elif selector:
            labels = selectors.parse(selector)
            refs = (ref for ref in refs if labels.selects(labels_of(self.store.get(ref) or {})))
        return tuple(refs)

    def state(self, informer: Informer, state: InformerState, message: str) -> None:
        """Record an informer's state, and resync if the kind's availability changed."""
        kind = informer.resource.identity
        self._served_versions[kind] = informer.served_versions
        before = self._states.get((kind, informer.namespace))
        group = self._informers.setdefault((kind, informer.namespace), {})
        group[informer] = state
        if state == "live":
            state = next((other for other in group.values() if other != "live"), state)
        self._states[kind, informer.namespace] = state
        if state == before:
            return
        if state == "live":
            self._served.add(kind)
        elif state == "absent":
            self._not_served.add(kind)
        self._update_incomplete()
        self._observer.kind(informer.resource, informer.namespace, state, message)
        needs_resync = state in ("live", "absent") or before == "live"
        if self.running and before not in (None, "starting") and needs_resync:
            self._reconfigure()
            self.enqueue_all()

    def _update_incomplete(self) -> None:
        self.store.incomplete = frozenset(
            (*kind, namespace or None)
            for (kind, namespace), state in self._states.items()
            if state not in ("live", "absent")
        )
        self.removed = frozenset(
            (*kind, namespace or None)
            for (kind, namespace), state in self._states.items()
            if state == "absent" and kind in self._served
        )
        self.incomplete = self.store.incomplete | self.removed
        self.isolated = frozenset(
            (*kind, namespace)
            for (kind, namespace), state in self._states.items()
            if state == "isolated"
        )

    def set_sleep_hooks(self, is_supported: bool) -> None:
        """Record whether the API server accepts a preStop hook that sleeps."""
        if is_supported != self.settings.has_sleep_hooks:
            self.settings = replace(self.settings, has_sleep_hooks=is_supported)
            self.store.reconfigure(self.settings)

    def _follow_kserve_release(self, ref: Ref) -> bool:
        """Adopt the release of KServe's Deployment, and return whether it has changed."""
        if not (self._detects_release and ref.name == kserve_controller.NAME):
            return False
        deployment = self.store.get(ref) if ref.group_kind == DEPLOYMENT else None
        if deployment is None or not kserve_controller.is_running(deployment):
            return False  # the workloads are still those of the last release
        version = kserve_controller.read_version(deployment)
        if version == self.settings.kserve_release:
            return False
        self.settings = replace(self.settings, kserve_release=version)
        self.store.reconfigure(self.settings)
        return True

    def _reconfigure(self) -> None:
        absent = self._unwatched | (self._not_served - self._served)
        denied = (kind for (kind, _), state in self._states.items() if state == "forbidden")
        settings = replace(self.settings, absent=absent, forbidden=frozenset(denied))
        if settings != self.settings:
            self.settings = settings
            self.store.reconfigure(self.settings)

    def _report_validation(
        self, ref: Ref, obj: Raw, checked: cache_filter.FilterResult, last_valid: Raw | None
    ) -> None:
        if checked.unreadable or ref in self._unreadable:
            self._observer.unreadable(ref, checked.unreadable)
            (self._unreadable.add if checked.unreadable else self._unreadable.discard)(ref)
        if ref == self._config and (checked.refused or self._config_rejected):
            self._config_deleted = False
            self._config_rejected = bool(checked.refused)
            self.misconfigured = self._config_rejected and (last_valid is None)
            self._observer.configuration(obj, checked.refused, kept=not self.misconfigured)

    def _apply_change(
        self, ref: Ref, before: SerializedObject | None, after: SerializedObject | None
    ) -> None:
        """Update the store and enqueue the objects that depend on the change."""
        if not self.running and after is not None:
            self.store.preload(after)
            return
        affected = self.store.apply_changes([(ref, after)])
        if not self.running:
            return
        if self._follow_kserve_release(ref):
            self.enqueue_all()
        if before is None and after is not None:
            self.handle_creation(after)
        is_status_update = serialization.is_status_update(before, after)
        if ref.group_kind in self._sources:
            expects_status = self.ignores_own_writes.pop(ref, False)
            if not is_status_update:
                self._enqueue(ref, _classify_change(before, after))
            elif not expects_status:
                self.handle_progress(ref)
        self._observer.handle_change(ref)
        dependents = {
            dependent for dependent in affected if isinstance(dependent, Ref) and dependent != ref
        }
        if before is None and after is not None and after.controller in self.ignores_own_writes:
            dependents.discard(after.controller)
        is_progress = before is None or is_status_update
        self._enqueue_dependents(dependents, after.controller if after and is_progress else None)

    def _enqueue_dependents(self, dependents: set[Ref], owner: Ref | None) -> None:
        """Enqueue the readers of a changed object. To `owner`, the change is a child's progress."""
        if self.store.pending_claims:
            self._deferred |= dependents
            if self._claims_task is None:
                self._claims_task = asyncio.create_task(self._refresh_claims())
            return
        priority = Priority.CHANGE if len(dependents) <= BULK_THRESHOLD else Priority.BULK
        for dependent in sorted(dependents):
            if dependent == owner:
                self.handle_progress(dependent)
            else:
                self._enqueue(dependent, priority)

    async def _refresh_claims(self) -> None:
        """Recompute host claims in batches, so that a domain change does not block the loop.

        Affected objects are enqueued at the end, so that each is reconciled only once.
        """
        while self.store.pending_claims:
            affected = self.store.refresh_claims()
            self._deferred |= {dependent for dependent in affected if isinstance(dependent, Ref)}
            await asyncio.sleep(0)
        self._claims_task = None
        deferred, self._deferred = self._deferred, set()
        for dependent in sorted(deferred) if self.running else ():
            self._enqueue(dependent, Priority.BULK)


def _is_newer(version: str, uid: str, stored: SerializedObject) -> bool:
    """Return whether an object is newer than the cached one, or was recreated."""
    if version == stored.version:
        return uid != stored.uid
    try:
        return int(version or 0) > int(stored.version or 0)
    except ValueError:  # resourceVersions are officially opaque, so accept any change
        return True


def _is_after(item: StoreItem, version: str) -> bool:
    """Return whether an object is newer than `version`; False if either is not numeric."""
    try:
        return int(serialization.get_identity(item)[1] or 0) > int(version)
    except ValueError:
        return False


def _classify_change(old: SerializedObject | None, new: SerializedObject | None) -> Priority:
    """Return EDIT if the spec, labels or annotations changed, otherwise CHANGE."""
    if old is None or new is None:
        return Priority.EDIT
    before, after = old.decode(), new.decode()
    same = (
        before.get("spec") == after.get("spec")
        and labels_of(before) == labels_of(after)
        and annotations_of(before) == annotations_of(after)
    )
    return Priority.CHANGE if same else Priority.EDIT
