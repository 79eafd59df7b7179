"""Build the public Endpoints from those of the private Service or of the activator.

Kubernetes mirrors them to the EndpointSlices that gateways read.
"""

from collections.abc import Sequence

from ingressctl.api.knative import ports
from ingressctl.api.refs import Raw
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.serverless_service import services, subset


def list_ready(subsets: Sequence[Raw]) -> set[str]:
    """Return the IP addresses of the ready pods."""
    return {address["ip"] for item in subsets for address in item.get("addresses") or ()}


def select_activators(subsets: Sequence[Raw], size: int, name: str) -> list[Raw]:
    """Return the subsets with only the chosen activators. A draining one is never chosen."""
    chosen = subset.choose(list_ready(subsets), size, name)
    return [
        {"addresses": addresses, "ports": item.get("ports") or []}
        for item in subsets
        if (addresses := [entry for entry in item.get("addresses") or () if entry["ip"] in chosen])
    ]


def declare(state: Reconciliation, subsets: Sequence[Raw]) -> Raw:
    """Add the public Endpoints with only the ports that serve requests, and return them."""
    served = (services.get_target_port(state), ports.HTTPS)
    filtered = [
        {**item, "ports": kept}
        for item in subsets
        if (kept := [port for port in item.get("ports") or () if port.get("port") in served])
    ]
    return services.add_child(state, resources.ENDPOINTS, "Public", subsets=filtered)
