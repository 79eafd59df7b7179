"""Knative's header protocol at the activator: probes, revision lookup and forwarded headers."""

import re
from collections.abc import Mapping
from http import HTTPStatus
from types import MappingProxyType
from typing import NamedTuple

from ingressctl.extensions.serving.activator import affinity
from ingressctl.extensions.serving.activator.state import RevisionKey, RevisionState

Headers = Mapping[str, str]

HOST = ":authority"
UPGRADE = "upgrade"
PROBE = "k-network-probe"
PASSTHROUGH = "k-passthrough-lb"
KUBELET_PROBE = "k-kubelet-probe"
USER_AGENT = "user-agent"
KUBELET_AGENT = "kube-probe/"
ORIGINAL_HOST = "k-original-host"
PROXIED = "k-proxy-request"
CONTENT_LENGTH = "content-length"
REQUEST_ID = "x-ingressctl-activator-request"
"""Identifies a request when Envoy asks about it again. A client's value is overwritten.

Envoy first sets it to ``NAMESPACE/REVISION``, which selects the revision's warm routes.
"""

_WEBSOCKET = "websocket"
_HASH = "k-network-hash"
_CONTENT_TYPE = "content-type"
_NAMESPACE, _REVISION = REVISION_HEADERS = ("knative-serving-namespace", "knative-serving-revision")

INSPECTED = (
    *(HOST, UPGRADE, USER_AGENT, ORIGINAL_HOST, REQUEST_ID, CONTENT_LENGTH, _CONTENT_TYPE),
    *(PROBE, _HASH, KUBELET_PROBE, _NAMESPACE, _REVISION, affinity.HEADER),
)
"""The only request headers that Envoy shows to the activator."""

PROBE_HEADERS = (PROBE, _HASH)

NAME = "activator"
_MAX_LENGTH_DIGITS = 20
_SERVICE_HOST = re.compile(r"([^.]+)\.([^.]+)\.svc(?:\.[^:]*)?(?::\d+)?")


class Reply(NamedTuple):
    """A response from the activator itself."""

    status: HTTPStatus
    body: str = ""
    headers: Headers = MappingProxyType({})


def answer_probe(headers: Headers, unready: str) -> Reply | None:
    """Return the response to a probe, or None for any other request.

    `unready` is the reason why the kubelet's probe must fail, if there is one.
    """
    if headers.get(KUBELET_PROBE) or headers.get(USER_AGENT, "").startswith(KUBELET_AGENT):
        return Reply(HTTPStatus.INTERNAL_SERVER_ERROR, unready) if unready else Reply(HTTPStatus.OK)
    probe = headers.get(PROBE)
    if not probe:
        return None
    if probe == NAME:
        return Reply(HTTPStatus.OK, NAME)
    if probe != "probe":
        return Reply(HTTPStatus.BAD_REQUEST, f'unexpected probe header value: "{probe}"')
    if not headers.get(_HASH):
        return Reply(HTTPStatus.BAD_REQUEST, "a probe needs the header K-Network-Hash")
    return Reply(HTTPStatus.OK, headers={_HASH: headers[_HASH]})


def refuse_tunnel(headers: Headers) -> Reply | None:
    """Return the response to a protocol upgrade other than WebSocket."""
    if headers.get(UPGRADE, _WEBSOCKET).lower() == _WEBSOCKET:
        return None
    return Reply(HTTPStatus.FORBIDDEN, "only WebSocket upgrades are supported")


def read_revision_headers(headers: Headers) -> RevisionKey | None:
    """Return the revision that a gateway named."""
    key = RevisionKey(headers.get(_NAMESPACE, ""), headers.get(_REVISION, ""))
    return key if all(key) else None


def read_warm_revision(headers: Headers) -> RevisionKey:
    """Return the revision of a warm request that could not connect to its pod."""
    namespace, _, name = headers.get(REQUEST_ID, "").partition("/")
    return RevisionKey(namespace, name)


def read_revision_host(headers: Headers) -> RevisionKey | None:
    """Return the revision that the Host would name if it were the revision's own Service."""
    match = _SERVICE_HOST.fullmatch(headers.get(HOST, "").lower())
    return RevisionKey(match[2], match[1]) if match else None


def read_content_length(headers: Headers) -> int | None:
    """Return the size of the body, or None if it is unknown."""
    text = headers.get(CONTENT_LENGTH, "")
    return int(text) if text.isdecimal() and len(text) <= _MAX_LENGTH_DIGITS else None


def is_grpc(headers: Headers) -> bool:
    """Return whether the request is a gRPC call."""
    return headers.get(_CONTENT_TYPE, "").partition("+")[0] == "application/grpc"


def build_not_found(key: RevisionKey | None) -> Reply:
    """Return the response for an unknown revision. It starts like Knative's, which users know."""
    cause = "neither the Host nor the Knative-Serving headers name a revision"
    if key:
        cause = f'revision.serving.knative.dev "{key.name}" not found in namespace {key.namespace}'
    return Reply(HTTPStatus.NOT_FOUND, f"Error getting active endpoint: {cause}")


def build_forwarded_headers(headers: Headers, endpoint: str, state: RevisionState) -> Headers:
    """Return the header changes for a request to a queue-proxy. An empty value removes a header.

    The Host is replaced because a mesh sidecar routes by it. The queue-proxy restores it. Envoy's
    routes make the changes that are the same for all requests.
    """
    is_passthrough = state.mesh.is_passthrough and state.service.host
    return {
        HOST: state.service.host if is_passthrough else endpoint,
        PASSTHROUGH: "true" if is_passthrough else "",
        ORIGINAL_HOST: headers.get(ORIGINAL_HOST) or headers.get(HOST, ""),
    }
