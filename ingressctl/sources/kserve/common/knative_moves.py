"""Serve the hosts of a Knative Service at a gateway that its ingress class does not program.

A KIngress has one class, and so one public and one local gateway. While two providers serve, the
other gateway gets routes of the Service's owner, which forward to that local gateway.

After a change of class, each route moves to the new local gateway once that serves the component. A
controller that serves no ingress class does not watch KIngresses, and so cannot wait for that.
"""

from ingressctl.api.refs import Raw, Ref, kind_of, owner_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import stored_routes
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.sources.kserve.common import configuration, gateway_choice, provider_moves


def needs_own_route(owner: Raw, name: str, reader: Reader) -> bool:
    """Return whether the owner must route the public hosts of its Knative Service `name`.

    Raises ConfigError.
    """
    if gateway_choice.replaces_knative_hosts(owner, reader):
        return True
    ingress = configuration.load_ingress(reader)
    if not provider_moves.list_additional("Knative", ingress, reader):
        return False
    provider = provider_moves.select_routed("Knative", ingress, reader)
    stored = reader.get_manifest(Ref(*KNATIVE_INGRESS, ref_of(owner).namespace, name))
    ingress_class = classes.resolve(owner, stored, reader)
    if adapter_registry.find_class_translator(ingress_class, reader) != provider:
        return True
    if stored is None or provider not in reader.providers:
        return False
    # After a change of class, a KIngress keeps its old routes until the new ones are served.
    routes = stored_routes.list_objects(owner_of(stored), reader)
    return any(kind_of(route) not in reader.providers[provider].kinds for route in routes)
