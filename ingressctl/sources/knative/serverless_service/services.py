"""Declare the two Services of a ServerlessService.

The private Service selects the revision's pods. The public one, which gateways route to, has no
selector: its Endpoints list either those pods or the activators.
"""

from collections.abc import Mapping
from typing import Any, Literal

from ingressctl.api.knative import keys, ports
from ingressctl.api.knative.names import build_child_name
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.core.kinds import Resource
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common.reconciliation import Reconciliation


def get_private_name(name: str) -> str:
    """Return the name of a ServerlessService's private Service."""
    return build_child_name(name, "-private")


def get_target_port(state: Reconciliation) -> int:
    """Return the port on which the queue-proxy and the activator receive the requests."""
    return ports.get_serving_port(state.spec.get("protocolType") or "")


def declare_private(state: Reconciliation, selector: Mapping[str, str]) -> Raw:
    """Add the private Service, and return it."""
    main, target = _build_main_port(state, h2c_port=80), get_target_port(state)
    service_ports = [
        main,
        _build_port("https", 443, ports.HTTPS),
        *(_build_port(name, number, name) for name, number in ports.METRICS.items()),
        # In a mesh, a pod can be addressed directly only on a port that a Service declares.
        _build_port(f"{main['name']}-istio", target, target),
    ]
    spec = {"ports": service_ports, "selector": dict(selector)}
    return add_child(state, resources.SERVICE, "Private", spec=spec)


def declare_public(state: Reconciliation) -> Raw:
    """Add the public Service, and return it."""
    service_ports = [_build_main_port(state, h2c_port=81), _build_port("https", 443, ports.HTTPS)]
    return add_child(state, resources.SERVICE, "Public", spec={"ports": service_ports})


def add_child(
    state: Reconciliation, resource: Resource, side: Literal["Public", "Private"], **fields: Any
) -> Raw:
    """Add an object named like one of the Services. Its metadata is inherited only on creation.

    Raises NotOwnedError.
    """
    name = state.name if side == "Public" else get_private_name(state.name)
    if stored := state.get_child(resource, name):
        return state.add_child(resource, name, labels_of(stored), annotations_of(stored), **fields)
    labels = {**labels_of(state.obj), keys.SERVERLESS_SERVICE: state.name, keys.SERVICE_TYPE: side}
    return state.add_child(resource, name, labels, annotations_of(state.obj), **fields)


def _build_main_port(state: Reconciliation, *, h2c_port: int) -> Raw:
    if get_target_port(state) == ports.H2C:
        return {**_build_port("http2", h2c_port, ports.H2C), "appProtocol": "kubernetes.io/h2c"}
    return _build_port("http", 80, ports.HTTP)


def _build_port(name: str, number: int, target: int | str) -> Raw:
    return {"name": name, "port": number, "protocol": "TCP", "targetPort": target}
