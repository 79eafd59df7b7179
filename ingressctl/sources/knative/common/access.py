"""Find the protection of a KIngress, which it inherits from the services behind it.

Annotations reach a KIngress late or never: not while its Route fails, not from an InferenceService,
and not through a DomainMapping. So the objects that declare a policy are looked up instead.

If a DomainMapping, Route or KIngress and the service behind it require different keys, all requests
through it are denied.
"""

from collections.abc import Iterable

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.access import policy
from ingressctl.core.access.protection import Protection
from ingressctl.core.model import Access
from ingressctl.core.results.outcome import Finding
from ingressctl.core.route_format import Backend
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.status import route_record
from ingressctl.extensions import enforceability
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.common.backends import HOLDERS, BackendSearch


def find_protection(obj: Raw, retained: Iterable[Backend], reader: Reader) -> Protection:
    """Return the protection of a KIngress or a Knative Service. The object may be malformed."""
    search = BackendSearch(obj, reader)
    search.run(retained)
    access = _combine(_list_policies(search)) or _read_orphaned(obj, search)
    obstacle = _find_exposure(ref_of(obj), search, reader)
    return Protection(access, obstacle or _find_ignored_authentication(obj, search, reader))


def find_foreign_obstacle(ingress: Raw, reader: Reader) -> Finding | None:
    """Return why a KIngress may not have its public rules, if another controller serves it."""
    if adapter_registry.find_class_provider(ingresses.get_class(ingress), reader):
        return None
    if all(rule.is_local for rule in ingresses.parse_rules(ingress)):
        return None
    return find_obstacle(ingress, find_protection(ingress, (), reader), reader)


def find_obstacle(ingress: Raw, protection: Protection, reader: Reader) -> Finding | None:
    """Return why a KIngress may have no public rules in its ingress class."""
    return protection.obstacle or enforceability.find_class_obstacle(
        protection.access, ref_of(ingress), ingresses.get_class(ingress), reader
    )


def _list_policies(search: BackendSearch) -> list[Access]:
    """Return one policy for each object that was reached. A child's copy may be outdated."""
    holders = {
        ref: obj
        for lineage in search.reached.values()
        for ref, obj in lineage.items()
        if ref.group_kind in HOLDERS
    }
    declared = {ref: one for ref, obj in holders.items() if (one := policy.read_declared(obj))}
    found = (
        min((declared[ref] for ref in lineage if ref in declared), key=_rank, default=None)
        for lineage in (search.reached.values() if declared else ())
    )
    return list(dict.fromkeys(filter(None, found)))


def _combine(found: list[Access]) -> Access | None:
    """Return the credentials that all policies agree on, with the limits nearest to the pods."""
    if not found:
        return None
    first = min(found, key=_rank)
    for other in found:
        if other.requires_credentials and _get_credentials(other) != _get_credentials(first):
            error = f"{first.holder} and {other.holder} share a host but accept different clients"
            return replace(first, error=error)
    limited = (candidate for candidate in found if candidate.limit or candidate.client_limit)
    limits = min(limited, key=lambda candidate: _rank(candidate)[1:], default=first)
    # The holder names both the limits' buckets and the namespace of the Secrets.
    holder = limits.holder if limits.holder.namespace == first.holder.namespace else first.holder
    return replace(
        first,
        holder=holder,
        limit=limits.limit,
        client_limit=limits.client_limit,
        cors=found[0].cors or first.cors,
    )


def _read_orphaned(obj: Raw, search: BackendSearch) -> Access | None:
    """Return the recorded access policy of a backend whose service has been deleted.

    A deleted InferenceService is still served until its children are garbage collected.
    """
    recorded = (route.access for route in route_record.read(obj) or ()) if search.missing else ()
    return next(
        (candidate for candidate in recorded if candidate and candidate.holder in search.missing),
        None,
    )


def _find_exposure(ref: Ref, search: BackendSearch, reader: Reader) -> Finding | None:
    switch = Switch.KINGRESS_HIDE_LOCAL_HOSTS
    if not (reader.is_enabled(switch) and (search.private or search.unbounded)):
        return None
    text = search.unbounded or f"it leads to {min(search.private)}, which is cluster-local"
    return Finding.of(codes.FOREIGN_BACKEND_EXPOSED, ref, difference=switch, text=text)


def _find_ignored_authentication(obj: Raw, search: BackendSearch, reader: Reader) -> Finding | None:
    """Report a KIngress that leads to a service whose authentication nothing enforces.

    A DomainMapping publishes a private service on purpose, but keeps its authentication.
    """
    is_own = kind_of(obj) != ingresses.KIND or keys.ROUTE in labels_of(obj)
    if is_own or not reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS):
        return None  # the service's own hosts are closed as those of a private one
    reached = (holder for lineage in search.reached.values() for holder in lineage.values())
    for holder in reached:
        if privacy_signs.find_ignored_authentication(holder, reader):
            code = codes.BACKEND_AUTHENTICATION_IGNORED
            return Finding.of(code, ref_of(obj), ref_of(holder), backend=str(ref_of(holder)))
    return None


def _rank(access: Access) -> tuple[bool, int, Ref]:
    return not access.requires_credentials, HOLDERS.index(access.holder.group_kind), access.holder


def _get_credentials(access: Access) -> tuple[object, ...]:
    return access.holder.namespace, access.api_keys, access.jwt, access.error
