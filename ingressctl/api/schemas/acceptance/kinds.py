"""The schema of each kind, and the component that rejects an object which violates it."""

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from typing import NamedTuple

from ingressctl.api import kinds
from ingressctl.api.refs import Kind
from ingressctl.api.schemas.acceptance.schema import Schema

_API_SERVER, _ISTIO = "the API server", "Istio"

_LOCATIONS: Mapping[Kind, tuple[str, str, str]] = {
    kinds.GATEWAY: (_API_SERVER, "gateway_api_gateways", "GATEWAY"),
    kinds.GRPC_ROUTE: (_API_SERVER, "gateway_api_routes", "GRPC_ROUTE"),
    kinds.HTTP_ROUTE: (_API_SERVER, "gateway_api_routes", "HTTP_ROUTE"),
    kinds.REFERENCE_GRANT: (_API_SERVER, "gateway_api_gateways", "REFERENCE_GRANT"),
    kinds.INFERENCE_POOL: (_API_SERVER, "inference_pools", "POOL"),
    kinds.INGRESS: (_API_SERVER, "kubernetes", "INGRESS"),
    kinds.DESTINATION_RULE: (_ISTIO, "istio_destinations", "DESTINATION_RULE"),
    kinds.ISTIO_GATEWAY: (_ISTIO, "istio_gateways", "GATEWAY"),
    kinds.VIRTUAL_SERVICE: (_ISTIO, "istio_routes", "VIRTUAL_SERVICE"),
    kinds.AUTHORIZATION_POLICY: (_ISTIO, "istio_security", "AUTHORIZATION_POLICY"),
    kinds.PEER_AUTHENTICATION: (_ISTIO, "istio_security", "PEER_AUTHENTICATION"),
    kinds.REQUEST_AUTHENTICATION: (_ISTIO, "istio_security", "REQUEST_AUTHENTICATION"),
    kinds.HTTP_PROXY: ("Contour", "contour", "HTTP_PROXY"),
}
"""The judge, module and name of each schema. A command imports only those of the kinds it meets."""

KINDS = tuple(_LOCATIONS)


class JudgedSchema(NamedTuple):
    """A schema, and the component that enforces it."""

    judge: str
    schema: Schema


@cache
def load_schema(kind: Kind) -> JudgedSchema:
    """Return the schema of one of `KINDS`."""
    judge, module, name = _LOCATIONS[kind]
    return JudgedSchema(judge, getattr(import_module(f"{__package__}.{module}"), name))
