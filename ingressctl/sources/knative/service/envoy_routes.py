"""Reconcile a Knative Service into routes for the envoy provider.

With any other provider, Knative's own networking layer routes the Service.
"""

from datetime import datetime

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.model_host import lists_models
from ingressctl.api.refs import Owner, Raw, Ref, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.model import Host
from ingressctl.core.passes import ownership
from ingressctl.core.results.outcome import KEEP_ALL, Outcome, ReconcileFailure
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.sources.knative.ingress import model_host
from ingressctl.sources.knative.prediction import traffic

PROVIDER = "envoy"


def reconcile_routes(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the routes of a Knative Service. No objects or status are written."""
    try:
        route = traffic.build_route(obj, reader=reader)
    except (naming.InvalidNameError, configmaps.ConfigError) as error:
        return Outcome(errors=(ReconcileFailure(str(error), "routes"),), keep=KEEP_ALL)
    if route is None:
        return Outcome(provider=PROVIDER)
    kept = route.filter_hosts(lambda host: not _is_lost(host, route.owner, reader))
    return Outcome(routes=(kept,), provider=PROVIDER)


def list_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Claim the hosts and model names of a Knative Service that has no KIngress to claim them."""
    hosts = _list_host_claims(obj, reader)
    if not lists_models(obj) or reader.exists(Ref(*KNATIVE_INGRESS, *ref_of(obj)[2:])):
        return hosts
    return (
        *hosts,
        *model_host.list_claims(obj, reader, is_eligible=reader.settings.provider == PROVIDER),
    )


def _list_host_claims(obj: Raw, reader: Reader) -> tuple[Claim, ...]:
    """Claim the public hosts of a Knative Service that Envoy routes without a KIngress."""
    settings, owner = reader.settings, owner_of(obj)
    is_proxied = settings.provider == PROVIDER and settings.ingress_classes == frozenset()
    if not is_proxied or settings.replaces_serving:
        return ()
    try:
        route = traffic.build_route(obj, reader=reader)
    except naming.InvalidNameError, configmaps.ConfigError:
        return ()
    public = (host for host in (route.hosts() if route else ()) if host.reach == "public")
    return tuple(_build_claim(host, owner) for host in dict.fromkeys(public))


def _build_claim(host: Host, owner: Owner) -> Claim:
    """Build a Knative Service's claim to a host.

    No record shows which hosts it already serves, so only its age counts.
    """
    return Claim(owner.ref, ownership.SERVED + host.name.lower(), False, owner.created)


def _is_lost(host: Host, owner: Owner, reader: Reader) -> bool:
    """Return whether the host belongs to an InferenceService or graph in another namespace."""
    if host.reach != "public" or not reader.is_enabled(Switch.EXCLUSIVE_HOSTS):
        return False
    rival = ownership.find_service_claim(host.name.lower(), reader)
    rank = ownership.rank_across_kinds
    if rival is None or rival.holder.namespace == owner.ref.namespace:
        return False
    return rank(rival) <= rank(_build_claim(host, owner))
