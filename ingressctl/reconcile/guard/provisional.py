"""Add the new hosts of a held change to the routes that serve the old ones.

The hosts are merged into what the source returns, before the pipeline restricts it. Restricted
routes must not enter the pipeline again: those of a service with keys lead to the second hop, which
would then get a route to itself.
"""

from collections.abc import Callable, Collection
from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS
from ingressctl.core.model import HostGroup, Pairs, Route
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.status import host_record
from ingressctl.reconcile import pipeline

MAX_HOSTNAMES = 16
"""The limit of one HTTPRoute."""


def keep_hosts(source: Reconcile, list_upcoming: Callable[[], list[str]]) -> Reconcile:
    """Return a reconciler whose retained routes keep the new hosts that they already have.

    Under the accepted settings, those would count as hosts of a deleted additional domain.
    """

    def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        outcome = source(obj, reader=reader, now=now)
        if not outcome.keep.retains_any:
            return outcome
        hosts = frozenset(list_upcoming())
        return replace(outcome, keep=replace(outcome.keep, hosts=hosts))

    return reconcile


def extend_source(
    source: Reconcile,
    upcoming: Raw,
    changed: Snapshot,
    names: Collection[str],
    domains: tuple[str, ...],
) -> Reconcile:
    """Return a reconciler that also routes the hosts `names`, as `source` does in `changed`.

    `upcoming` is the object as it will be there. Only hosts in `domains` get TLS entries, because a
    mistyped name would block the renewal of a certificate that the old hosts share.
    """
    secured = {name for name in names if name.endswith(domains)}

    def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        after = Reader(
            changed, reader.settings, providers=reader.providers, claimants=pipeline.CLAIMANTS
        )
        after.additional_provider = reader.additional_provider
        after.pinned_provider = reader.pinned_provider
        old, new = source(obj, reader=reader, now=now), source(upcoming, reader=after, now=now)
        routes = add_hosts(old.routes, new.routes, names)
        return replace(old, routes=tuple(_add_tls(route, new.routes, secured) for route in routes))

    return reconcile


def add_hosts(
    routes: tuple[Route, ...], desired: tuple[Route, ...], names: Collection[str]
) -> tuple[Route, ...]:
    """Return `routes` with the hosts `names`, routed as in `desired` and marked as provisional."""
    desired_groups = {route.ref: route.groups for route in desired}
    marker = (PROVISIONAL_HOSTS, ",".join(sorted(names)))
    merged = []
    for route in routes:
        groups = list(route.groups)
        for group in desired_groups.get(route.ref, ()):
            if hosts := tuple(host for host in group.hosts if host.name in names):
                _merge_group(groups, replace(group, hosts=hosts))
        annotations = (*_merge_component_hosts(route, desired), marker)
        merged.append(replace(route, groups=tuple(groups), annotations=annotations))
    return tuple(merged)


def _merge_component_hosts(route: Route, desired: tuple[Route, ...]) -> Pairs:
    """Record the component of each new host, which must close if that becomes private."""
    targets = host_record.parse(dict(route.annotations))
    for other in desired:
        if other.ref == route.ref:
            targets |= host_record.parse(dict(other.annotations))
    merged = dict(host_record.build_annotations(targets))
    return tuple((key, merged.get(key, value)) for key, value in route.annotations)


def _add_tls(route: Route, desired: tuple[Route, ...], names: Collection[str]) -> Route:
    hosts = {entry.secret: entry.hosts for other in desired for entry in other.tls}
    entries = []
    for entry in route.tls:
        added = (name for name in hosts.get(entry.secret, ()) if name in names)
        entries.append(replace(entry, hosts=(*entry.hosts, *added)))
    return replace(route, tls=tuple(entries))


def _merge_group(groups: list[HostGroup], new: HostGroup) -> None:
    for index, group in enumerate(groups):
        hosts = (*group.hosts, *new.hosts)
        if replace(group, hosts=new.hosts) == new and len(hosts) <= MAX_HOSTNAMES:
            groups[index] = replace(group, hosts=hosts)
            return
    # The suffix names an HTTPRoute, so it must not change when a tag's group comes or goes.
    groups.append(replace(new, suffix=f"provisional-{new.suffix or 'main'}"))
