"""Find the hosts that a service is served at, and those that a reconcile removes."""

from collections.abc import Container, Iterable, Mapping

from ingressctl.api import service_hosts
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, is_alias, kind_of, owner_of, ref_of
from ingressctl.core import naming
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS, is_paused
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import route_record
from ingressctl.core.status.route_status import URL_ANNOTATION
from ingressctl.core.values import Value
from ingressctl.reconcile import registry
from ingressctl.reconcile.diff import sync_and_prune
from ingressctl.reconcile.pipeline import ReconcileResult


class HostEvidence(Value, frozen=True):
    """The evidence of one service's hosts: route objects, xDS routes, and the URL in its status
    where the xDS routes are unknown."""

    objects: Mapping[Ref, set[str]]
    xds: tuple[Route, ...] = ()
    reported: frozenset[str] = frozenset()
    is_recorded: bool = False


class HostReader:
    """Reads hosts from the route objects of any provider."""

    def __init__(
        self, cache: Snapshot, settings: Settings, providers: Mapping[str, Provider]
    ) -> None:
        self._cache = cache
        self._settings = settings
        self._providers = providers
        self._kinds = registry.list_routing_kinds(providers)

    def read_stored(self, obj: Raw, closing: Container[Ref] = ()) -> dict[Ref, set[str]]:
        """Return the protected hosts of each route object that the controller may change."""
        owned = [
            route
            for route in self._cache.owned(owner_of(obj))
            if ref_of(route) in closing or not (is_paused(obj) or is_paused(route))
        ]
        hosts = self.read(owned)
        return {
            ref: hosts[ref].difference(annotations_of(route).get(PROVISIONAL_HOSTS, "").split(","))
            for route in owned
            if (ref := ref_of(route)) in hosts
        }

    def read(self, objects: Iterable[Raw]) -> dict[Ref, set[str]]:
        """Return the hosts of each route among one owner's objects."""
        routes = [
            obj
            for obj in objects
            if sync_and_prune.is_routing(obj, self._kinds) and not is_alias(obj)
        ]
        hosts = {
            ref_of(route): set(get_format(route, self._providers).list_hosts(route))
            for route in routes
        }
        custom_kinds = {ref.group_kind for ref, names in hosts.items() if not names}
        for provider in self._providers.values():
            if custom_kinds.intersection(provider.kinds):
                for ref, names in self._read_table(provider, routes):
                    hosts.setdefault(ref, set()).update(names)
        return hosts

    def _read_table(
        self, provider: Provider, routes: list[Raw]
    ) -> list[tuple[Ref, tuple[str, ...]]]:
        """Return each route's hosts from the provider's table, for kinds with their own fields."""
        reader = Reader(self._cache, self._settings, providers=self._providers)
        table = provider.read(routes, reads=reader)
        return [(rule.source, entry.hosts) for entry in table.hosts for rule in entry.rules]

    def find_removed(self, evidence: HostEvidence, step: ReconcileResult) -> set[str]:
        """Return the served hosts that are gone once `step` and its grace periods are over."""
        settlement, keep = step.changes, step.outcome.keep
        after = {
            ref: hosts for ref, hosts in evidence.objects.items() if ref not in settlement.deleted
        }
        written = set(map(ref_of, (*settlement.created, *settlement.changed)))
        desired = self.read(step.output.objects)
        after |= {ref: hosts for ref, hosts in desired.items() if ref in written}
        remaining = list_hosts((*step.output.routes, *_list_unrecorded(evidence, step))).union(
            *after.values()
        )
        if keep.retains_any:
            remaining |= evidence.reported
        before = list_hosts(evidence.xds).union(evidence.reported, *evidence.objects.values())
        return before - (remaining - list_hosts(step.outcome.routes, expiring=True))

    def find_removed_from_kingresses(self, step: ReconcileResult) -> set[str]:
        """Return the public hosts that `step` takes out of the owner's stored KIngresses."""
        updates = (obj for obj in step.changes.changed if kind_of(obj) == ingresses.KIND)
        return {
            host
            for new in updates
            for host in _list_public(self._cache.get(ref_of(new)) or {}) - _list_public(new)
        }


def _list_unrecorded(evidence: HostEvidence, step: ReconcileResult) -> tuple[Route, ...]:
    """Return the routes that Envoy keeps from an earlier process, and the step does not know."""
    keep = replace(step.outcome.keep, frozen=False)
    kept = () if evidence.is_recorded else keep.select(evidence.xds, step.output.routes)[1]
    return tuple(map(Route.drop_public_groups, kept)) if keep.remove_public else kept


def _list_public(kingress: Raw) -> set[str]:
    rules = ingresses.parse_rules(kingress)
    return {host for rule in rules if not rule.is_local for host in rule.hosts}


def read_recorded(obj: Raw) -> tuple[Route, ...] | None:
    """Return the recorded xDS routes without provisional hosts, or None if there is no record.

    Provisional hosts are not protected, so that reverting a held change is not held in turn.
    """
    recorded = route_record.read(obj)
    return recorded and tuple(map(_drop_provisional_hosts, recorded))


def _drop_provisional_hosts(route: Route) -> Route:
    names = dict(route.annotations).get(PROVISIONAL_HOSTS, "").split(",")
    return route.filter_hosts(lambda host: host.name not in names)


def list_hosts(routes: Iterable[Route], *, expiring: bool = False) -> set[str]:
    """Return the permanent hosts of routes, or those that are only served during a rename."""
    hosts = (host for route in routes for host in route.hosts())
    return {host.name for host in hosts if (host.origin == "former") == expiring}


def read_reported_url(obj: Raw) -> str:
    """Return the URL that ingressctl reported: in a status annotation when it ran beside KServe."""
    status = obj.get("status") or {}
    return str((status.get("annotations") or {}).get(URL_ANNOTATION) or status.get("url") or "")


def read_reported_host(obj: Raw) -> frozenset[str]:
    """Return the host of the reported URL, if there is one."""
    url = read_reported_url(obj)
    host = url.partition("://")[2].partition("/")[0].partition(":")[0]
    return frozenset({host} if host else ())


def select_public(names: set[str], owner: Ref, cluster_domain: str) -> set[str]:
    """Return those of an owner's hosts that are not in-cluster names."""
    names = naming.select_public(names, cluster_domain)
    return {name for name in names if not is_cluster_local(name, owner, cluster_domain)}


def omit_alias(names: set[str], owner: Ref) -> set[str]:
    """Return the hosts other than those of the owner's alias, which answers without a route."""
    alias = f"{owner.name}{ALIAS_SUFFIX}.{owner.namespace}"
    return {name for name in names if name != alias and not name.startswith(f"{alias}.svc")}


def is_cluster_local(host: str, owner: Ref, cluster_domain: str) -> bool:
    """Return whether a host is an in-cluster name, in its full or a short form."""
    short = f"{owner.name}.{owner.namespace}"
    return service_hosts.is_qualified(host, cluster_domain) or host in (short, f"{short}.svc")
