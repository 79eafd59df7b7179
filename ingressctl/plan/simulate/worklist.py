"""Choose the objects for each pass of a simulation with Knative Serving.

A simulation works in *passes*. Each reconciles some objects against one snapshot, and their writes
become the next snapshot. With Knative Serving, one service has a long chain of descendants: a
Knative Service, a Configuration, a Revision, a PodAutoscaler and so on. Reconciling all of them in
each pass would be slow, so `Worklist` does the job of the controller's work queue.

A reconcile records its *lookups*, the reads that it made. Each depends on one *input*, a hashable
name for a part of the snapshot:

    a Ref                         an object, including its status
    ("manifest", Ref)             an object without its status
    ("owned", Ref)                the children of an owner
    ("callers", Ref)              the calls to a Service or another object
    (group, kind, namespace)      the objects of a kind; the namespace None stands for all
    HOST_CLAIMS                   the claims on a host, which are compared host by host

After a pass, the engine reports the inputs that changed, and their readers are queued. An object is
*pending* if it is new, or was not part of that pass. It is *unconfirmed* if it was, since it has
probably only to see its own writes. The first pass takes every object. An owner reports on its
descendants, so reconciling it before they have settled is wasted work. Each later pass therefore
takes the pending objects of one kind, the one furthest down the owner chains. Unconfirmed objects
wait until none is pending. The simulation has *settled* when both queues are empty.
"""

from collections import Counter
from collections.abc import Callable, Container, Hashable, Iterable, Mapping, Set

from ingressctl.api import calls
from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, owner_of, without_status
from ingressctl.core.lookups import ListLookup, Lookup, ObjectLookup
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import ownership
from ingressctl.reconcile.pipeline import ReconcileResult

HOST_CLAIMS = "claims"
"""The input that changes with any object that can claim a host."""


def get_input(lookup: Lookup) -> Hashable:
    """Return what a lookup depends on: an object, an owner's children, a list or host claims."""
    match lookup.what:
        case "get" | "manifest" | "exists" | "config":
            return lookup.ref
        case "owned" | "callers":
            return lookup.what, lookup.ref
        case "list" | "holds":
            return lookup.scope
        case "claims":
            return HOST_CLAIMS


def look_up(lookup: ObjectLookup | ListLookup, snapshot: Snapshot) -> object:
    """Repeat a lookup in a snapshot, and return its result."""
    project = lookup.projection or (lambda obj: obj)
    match lookup.what:
        case "holds":
            group, kind, namespace = lookup.scope
            return snapshot.has_any((group, kind), namespace)
        case "list":
            group, kind, namespace = lookup.scope
            results = map(project, snapshot.list((group, kind), namespace, dict(lookup.labels)))
            return [result for result in results if result is not None]
        case "owned":
            return snapshot.owned(owner_of(snapshot.get(lookup.ref) or {}))
        case "callers":
            return snapshot.list_calls_to(lookup.ref)
        case "config":
            return snapshot.get(lookup.ref)
    if (obj := snapshot.get(lookup.ref)) is None:
        return None
    if lookup.what == "manifest":
        return without_status(obj)
    return lookup.what == "exists" or project(obj)


def list_edited_manifests(refs: Iterable[Ref], before: Snapshot, after: Snapshot) -> set[Hashable]:
    """Return an input for each object that changed in more than its status."""
    versions = ((ref, before.get(ref), after.get(ref)) for ref in refs)
    return {
        ("manifest", ref)
        for ref, old, new in versions
        if old is None or new is None or without_status(old) != without_status(new)
    }


def list_called(refs: Iterable[Ref], before: Snapshot, after: Snapshot) -> set[Hashable]:
    """Return an input for the target of each call that the changed objects add, edit or remove."""
    changed: set[calls.Call] = set()
    for ref in (ref for ref in refs if ref.group_kind in calls.DECLARING_KINDS):
        old, new = (
            {*calls.list_calls(obj)} if obj else set() for obj in (before.get(ref), after.get(ref))
        )
        changed |= old ^ new
    return {("callers", call.target) for call in changed}


def _get_exact_input(lookup: Lookup) -> Hashable:
    """Return the input as `get_input` does, but tell a manifest from the object with its status."""
    return ("manifest", lookup.ref) if lookup.what == "manifest" else get_input(lookup)


class Worklist:
    """The queues of objects to reconcile, each object at most `limit` times.

    With `only`, just those objects and their descendants are queued. Those in `skip` never are.
    """

    def __init__(
        self,
        kinds: Iterable[Kind],
        snapshot: Snapshot,
        only: Set[Ref] | None,
        limit: int,
        skip: Container[Ref] = (),
    ) -> None:
        self._skip = skip
        self.runs: Counter[Ref] = Counter()
        self._limit = limit
        self._depths = dict.fromkeys(kinds, 0)
        """The length of the longest chain of owners above an object of each kind."""
        self._only = None if only is None else {*only}
        self._inputs: dict[Ref, frozenset[Hashable]] = {}
        self._hosts: dict[Ref, frozenset[str]] = {}
        """The hosts whose claims each object has read."""
        self._pending: dict[Kind, set[Ref]] = {kind: set() for kind in self._depths}
        self._unconfirmed: dict[Kind, set[Ref]] = {kind: set() for kind in self._depths}
        refs = (ref for kind in self._depths for ref in snapshot.index.list_refs(kind, None))
        self._add(refs if only is None else only, snapshot)

    def take(self, snapshot: Snapshot) -> list[Raw]:
        """Return the objects of the next pass, or none if the simulation has settled."""
        if not self.runs:
            return [obj for refs in self._pending.values() for obj in self._start(refs, snapshot)]
        deepest_first = sorted(self._depths, key=self._depths.__getitem__, reverse=True)
        groups = (by[kind] for by in (self._pending, self._unconfirmed) for kind in deepest_first)
        return next(filter(None, (self._start(refs, snapshot) for refs in groups)), [])

    def record_pass(
        self,
        results: Mapping[Ref, ReconcileResult],
        changed: Set[Hashable],
        snapshot: Snapshot,
        list_moved_hosts: Callable[[], Set[str]],
    ) -> None:
        """Queue the readers of the inputs that a pass `changed`, and the objects it created.

        Comparing claims is expensive, so `list_moved_hosts` is called only if its result matters.
        """
        for ref, result in results.items():
            self._inputs[ref] = frozenset((ref, *map(_get_exact_input, result.lookups)))
            claims = (lookup for lookup in result.lookups if lookup.what == "claims")
            self._hosts[ref] = frozenset(lookup.host for lookup in claims)
        for ref, inputs in self._inputs.items() if changed else ():
            queue = (self._unconfirmed if ref in results else self._pending)[ref.group_kind]
            if ref in queue:
                continue
            hosts = self._hosts[ref]
            if not inputs.isdisjoint(changed) or (hosts and hosts & list_moved_hosts()):
                queue.add(ref)
        self._add(
            (ref for ref in changed if type(ref) is Ref and ref not in self._inputs), snapshot
        )

    def _add(self, refs: Iterable[Ref], snapshot: Snapshot) -> None:
        """Queue objects that have never been reconciled, and update the depths of their kinds."""
        found = [
            ref for ref in refs if ref.group_kind in self._depths and snapshot.get(ref) is not None
        ]
        if (only := self._only) is not None:
            found = [ref for ref in found if ref in only or _get_owner(ref, snapshot) in only]
            found += ownership.iter_descendants(found, snapshot)
            only.update(found)
        for ref in found:
            if (kind := ref.group_kind) in self._depths and ref not in self._skip:
                self._pending[kind].add(ref)
                if self.runs:  # it has missed the first pass
                    self.runs.setdefault(ref, 1)
                _, *owners = ownership.iter_owner_chain(ref, snapshot)
                self._depths[kind] = max(self._depths[kind], len(owners))

    def _start(self, refs: set[Ref], snapshot: Snapshot) -> list[Raw]:
        """Empty the queue of one kind, and return its objects that are below the limit."""
        started = sorted(ref for ref in refs if self.runs[ref] < self._limit)
        refs.clear()
        self.runs.update(started)
        if started:
            self._unconfirmed[started[0].group_kind].difference_update(started)
        return list(filter(None, map(snapshot.get, started)))


def _get_owner(ref: Ref, snapshot: Snapshot) -> Ref | None:
    return controller_ref(snapshot.get(ref) or {})
