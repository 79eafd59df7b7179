"""Find the objects that may send requests to a service, and that no route table shows."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import CONFIG_MAP, SERVICE
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.coverage import proxy_tables, references, relations
from ingressctl.plan.coverage.references import Reference
from ingressctl.reconcile.resources import kinds


def list_reasons(targets: Iterable[Ref], snapshot: Snapshot) -> list[str]:
    """Name each such object that leads to one of the targets, directly or through others."""
    referrers: dict[str, list[tuple[Reference, Ref]]] = defaultdict(list)
    for obj in snapshot:
        for reference in _iter_backends(obj):
            referrers[reference.name].append((reference, ref_of(obj)))
    found: set[Ref] = set()
    pending = list(targets)
    while pending:
        target = pending.pop()
        # The files of a cluster that runs Knative or KServe need not have the Services.
        names = (target, Ref(*SERVICE, target.namespace, target.name))
        for reference, ref in referrers[target.name]:
            if ref not in found and any(map(reference.matches, names)):
                found.add(ref)
                pending.append(ref)
    unread = (
        ref for ref in found if ref.group_kind == CONFIG_MAP or not kinds.is_known(ref.group_kind)
    )
    return [f"{ref}: ingressctl does not evaluate where it routes" for ref in sorted(unread)]


def _iter_backends(obj: Raw) -> Iterator[Reference]:
    ref = ref_of(obj)
    if ref.group_kind == CONFIG_MAP:
        for entry in proxy_tables.list_entries(obj):
            for name, namespace in proxy_tables.iter_hosts(entry):
                yield Reference("backend", "", namespace or ref.namespace, name)
    elif relations.can_route(ref) and ref.group != "apps":
        yield from (item for item in references.list_references(obj) if item.role == "backend")
