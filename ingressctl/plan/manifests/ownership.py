"""Follow the controller references in a snapshot, which may form a cycle."""

from collections.abc import Iterable, Iterator

from ingressctl.api.refs import Ref, controller_ref, owner_of, ref_of
from ingressctl.core.snapshot import Snapshot


def iter_descendants(refs: Iterable[Ref], snapshot: Snapshot) -> Iterator[Ref]:
    """Yield the objects that `refs` control, directly or indirectly."""
    pending = list(refs)
    seen: set[Ref] = set()
    while pending:
        parent = pending.pop()
        obj = snapshot.get(parent) if snapshot.index.list_owned(parent) else None
        for ref in map(ref_of, snapshot.owned(owner_of(obj), but=seen) if obj else ()):
            seen.add(ref)
            pending.append(ref)
            yield ref


def iter_owner_chain(ref: Ref, snapshot: Snapshot) -> Iterator[Ref]:
    """Yield `ref`, its controller, and so on. The last one may be absent from the snapshot."""
    seen: set[Ref] = set()
    current: Ref | None = ref
    while current is not None and current not in seen:
        seen.add(current)
        yield current
        current = controller_ref(snapshot.get(current) or {})
