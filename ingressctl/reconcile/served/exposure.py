"""Find the stored route objects that admit requests which their owner forbids, and close them.

A host is forbidden if it is private, if the tenant policy denies it, or if it bypasses the owner's
keys. No gateway that is configured with route objects checks keys, so only a host that is forwarded
to the second hop is protected. These objects are written before anything else, and neither a pause
nor the mass-change guard holds them.
"""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.merge_patch import build_merge_patch
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of, version_of
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Patch
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.reconcile.served import domains, tenancy
from ingressctl.reconcile.served.state import Served

_ANY_HOST = "*"


def close(served: Served, desired: Iterable[Raw], reader: Reader) -> Served:
    """Record each exposing object, with the smallest change that closes it."""
    if not _may_forbid_hosts(served, reader):
        return served
    desired_by_ref = {ref_of(obj): obj for obj in desired}
    for stored in served.list_objects(reader):
        served = _close_object(served, stored, desired_by_ref.get(ref_of(stored)), reader)
    return served


def _may_forbid_hosts(served: Served, reader: Reader) -> bool:
    if not served.kinds or "routes" not in reader.settings.write:
        return False
    return (
        served.outcome.keep.remove_public
        or served.is_restricted
        or served.visibility.restricts_routes
        or tenancy.limits_hosts(served, reader)
    )


def _close_object(served: Served, stored: Raw, desired: Raw | None, reader: Reader) -> Served:
    ref, route_format = ref_of(stored), get_format(stored, reader.providers)
    hosts = _list_forbidden_hosts(served, stored, reader)
    if desired is not None:
        hosts -= _list_intended_hosts(served, stored, desired, reader)
    spec = _build_closed_spec(served, stored, hosts, reader)
    if spec == get_mapping(stored, "spec"):
        return served

    if desired is None:
        # Nothing replaces the object. If it is retained, it keeps whatever is still allowed.
        served = _record(served, ref, fallback=None)
        remainder = _build_closed_spec(served, served.edited.get(ref, stored), hosts, reader)
        if remainder is None or not served.outcome.keep.retains(ref):
            return served.exclude((ref,))
        edited = {**served.edited, ref: domains.build_apply_body(stored, remainder)}
        return replace(served, edited=edited)
    if spec is None:  # no patch can close it, so its update must
        return _record(served, ref, fallback=None)
    body = {"spec": build_merge_patch(spec, stored["spec"])}
    patch = Patch(ref, body, version=version_of(stored))
    if hosts.isdisjoint(route_format.search_hosts(desired)):
        # The update drops these hosts too. A patch of its own cannot fail for another field.
        withdrawals = (*served.outcome.withdrawals, patch)
        return _record(served.with_outcome(withdrawals=withdrawals), ref, fallback=None)
    # The hosts stay, behind the keys. Removing them would fail the clients that have a key.
    return _record(served, ref, fallback=patch)


def _record(served: Served, ref: Ref, *, fallback: Patch | None) -> Served:
    """Mark an object as exposing. `fallback` is the patch to try if its update is rejected."""
    return replace(served, exposing={**served.exposing, ref: fallback})


def _list_forbidden_hosts(served: Served, obj: Raw, reader: Reader) -> set[str]:
    hosts = list_public_hosts(obj, reader)
    if served.outcome.keep.remove_public or served.is_withdrawn:
        return hosts
    if served.is_protected and not _is_forwarded_to_hop(obj, reader):
        return hosts
    private = set(filter(served.visibility.is_host_private, hosts))
    return private | tenancy.select_denied(served, hosts - {_ANY_HOST}, reader)


def _list_intended_hosts(served: Served, stored: Raw, desired: Raw, reader: Reader) -> set[str]:
    """Return the hosts that only seem forbidden, since the source keeps them at the same gateways.

    A cluster-local rule of a KIngress may have any name, so the name alone does not decide.
    """
    route_format = get_format(stored, reader.providers)
    return {
        host
        for host in _list_forbidden_hosts(served, desired, reader)
        if route_format.list_gateways(stored, host) <= route_format.list_gateways(desired, host)
    }


def list_public_hosts(obj: Raw, reader: Reader) -> set[str]:
    """Return the hosts at which a route object is public, or "*" if it is but names none."""
    route_format, domain = get_format(obj, reader.providers), reader.settings.cluster_domain
    if not route_format.is_exposed(obj, domain):
        return set()
    return route_format.list_public_hosts(obj, domain) or {_ANY_HOST}


def _is_forwarded_to_hop(obj: Raw, reader: Reader) -> bool:
    hop = envoy_hop.load(reader)
    return hop is not None and get_format(obj, reader.providers).forwards_only_to(obj, hop.public)


def _build_closed_spec(served: Served, obj: Raw, hosts: set[str], reader: Reader) -> Raw | None:
    """Return the spec without the hosts, private backends and tags, or None if nothing is left."""
    route_format, visibility = get_format(obj, reader.providers), served.visibility
    spec = get_mapping(obj, "spec")
    if hosts:
        remaining = [host for host in route_format.list_hosts(obj) if host not in hosts]
        if not remaining or not route_format.can_remove_hosts(obj, hosts):
            return None
        spec = route_format.remove_hosts(spec, hosts, remaining[0])
    if visibility.private_backends and (public := list_public_hosts(obj, reader)):
        remainder = route_format.remove_backends(
            {**obj, "spec": spec}, visibility.private_backends, public
        )
        if remainder is None:
            return None
        spec = remainder
    if not visibility.private_tags:
        return spec
    rewritten = {backend.rewritten_host for backend in route_format.list_backends(obj)}
    if rewritten and not any(map(visibility.may_lead_to_private_tag, rewritten)):
        return spec
    if visibility.has_forwarded_requests:
        return route_format.remove_tags(spec, visibility.private_tags, hosts=None)
    if public := list_public_hosts(obj, reader):
        return route_format.remove_tags(spec, visibility.private_tags, public)
    return spec
