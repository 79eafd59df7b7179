"""Find the gateways that a change of settings names, and that the controller cannot find.

A route that follows such a change keeps its hosts, but answers none of them. The controller may
lack the permission to read a gateway. That one counts as missing too, and the operator decides.
"""

from collections.abc import Mapping

from ingressctl.api import service_hosts
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.kinds import GATEWAY, INGRESS_CLASS, ISTIO_GATEWAY
from ingressctl.core.model import External
from ingressctl.core.routing import knative_gateways
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.guard import addresses
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources.kserve.common import configuration

Names = Mapping[str, tuple[Ref, ...]]
"""Names of Gateways, their Services and ingress classes, with the objects that each may mean."""


def list_added(before: Replay, after: Replay) -> Names:
    """Return the names that only the settings of `after` contain."""
    accepted = _list_names(before)
    return {name: refs for name, refs in _list_names(after).items() if name not in accepted}


def select_missing(names: Names, reader: Reader) -> set[str]:
    """Return the names for which no object exists."""
    return {name for name, refs in names.items() if not any(map(reader.exists, refs))}


def list_used(step: ReconcileResult, reader: Reader) -> set[tuple[str, str]]:
    """Return each name that the desired routes depend on, with the role that it has for them."""
    used = {("parent", address.gateway) for address in addresses.list_desired(step, reader)}
    for route in step.outcome.routes:
        rules = (rule for group in route.groups for rule in group.rules)
        targets = (backend.target for rule in rules for backend in rule.splits)
        used |= {("backend", target.host) for target in targets if isinstance(target, External)}
        used.add(("alias", route.alias))
    return used


def _list_names(view: Replay) -> Names:
    reader = Reader(view, view.settings, providers={})
    ingress = configuration.load_ingress_or_default(reader)
    knative = knative_gateways.find(reader)
    view.forget_derived_values()
    gateways = [ingress.ingressGateway, ingress.kserveIngressGateway, ingress.localGateway]
    services = [ingress.localGatewayService, ingress.knativeLocalGatewayService]
    for gateway, service in (*knative.public, *knative.local):
        gateways.append(gateway)
        services.append(service)
    names = {name: _list_gateways(name) for name in gateways if name}
    names |= {host: _list_services(host, view.settings.cluster_domain) for host in services if host}
    if class_name := ingress.ingressClassName:
        names[class_name] = (Ref(*INGRESS_CLASS, "", class_name),)
    return names


def _list_gateways(qualified_name: str) -> tuple[Ref, ...]:
    namespace, _, name = qualified_name.rpartition("/")
    return Ref(*ISTIO_GATEWAY, namespace, name), Ref(*GATEWAY, namespace, name)


def _list_services(host: str, cluster_domain: str) -> tuple[Ref, ...]:
    if not (naming.is_service_host(host) and naming.is_in_cluster(host, cluster_domain)):
        return ()
    return (service_hosts.parse(host),)
