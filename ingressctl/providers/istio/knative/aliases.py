"""Relate the Gateways that were generated for KIngresses to the configured ones.

A generated Gateway only adds servers to a configured gateway's pods. Route tables therefore show it
under that gateway's name, which also tells whether it is public.
"""

from ingressctl.api.knative.ingresses import CLUSTER_LOCAL
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, controller_ref
from ingressctl.core.kinds import KNATIVE_INGRESS, SECRET
from ingressctl.core.snapshot import Reader
from ingressctl.providers.istio import gateways
from ingressctl.providers.istio.knative import config


def find_configured_gateway(gateway: Raw, reader: Reader) -> str:
    """Return the configured Gateway that a generated one extends, or "" for any other."""
    if not _is_generated(gateway):
        return ""
    try:
        configured = config.load(reader)
    except ConfigError:
        return ""
    ports = {server.port for server in gateways.list_servers(gateway)}
    is_local = ports == {config.HTTPS_PORTS[CLUSTER_LOCAL]}
    selector = gateways.format_selector(gateway)
    for candidate in configured.local if is_local else configured.external:
        service = reader.get(candidate.service)
        if service is None or gateways.format_selector(service) == selector:
            return candidate.name
    return ""


def is_generated_binding(virtual_service: Raw, gateway: Raw | None) -> bool:
    """Return whether both objects were generated for a KIngress.

    Such a VirtualService lists all hosts and gateways, and each Gateway admits only its own hosts.
    """
    return gateway is not None and _is_generated(gateway) and _is_generated(virtual_service)


def _is_generated(obj: Raw) -> bool:
    controller = controller_ref(obj)
    return controller is not None and controller.group_kind in (KNATIVE_INGRESS, SECRET)
