"""The schemas of Gateway API's Gateway and ReferenceGrant."""

from collections.abc import Iterator

from ingressctl.api.dns import is_address
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import kubernetes
from ingressctl.api.schemas.acceptance.gateway_api_routes import LOCAL_REFERENCE, REFERENCE
from ingressctl.api.schemas.acceptance.kubernetes import (
    GROUP,
    HOSTNAME,
    KIND,
    LABEL_KEY,
    LABEL_VALUE,
    NAMESPACE,
    PORT,
    SUBDOMAIN,
)
from ingressctl.api.schemas.acceptance.schema import (
    ANY,
    TEXT,
    Problem,
    choice,
    list_of,
    map_of,
    matching,
    struct,
    text,
    unique,
)


def _check_listener(listener: Raw) -> Iterator[Problem]:
    protocol, tls = listener["protocol"], listener.get("tls")
    if tls is None:
        if protocol == "TLS":
            yield Problem("has protocol TLS but no tls", "set tls.mode")
    elif protocol in ("HTTP", "TCP", "UDP"):
        yield Problem(f"has tls with protocol {protocol}", "use protocol HTTPS or TLS")
    elif protocol == "HTTPS" and tls["mode"] == "Passthrough":
        yield Problem("has mode Passthrough with protocol HTTPS", "use protocol TLS")
    elif tls["mode"] == "Terminate" and not (tls.get("certificateRefs") or tls.get("options")):
        yield Problem("terminates TLS without a certificate", "set certificateRefs", "tls")
    if protocol in ("TCP", "UDP") and "hostname" in listener:
        yield Problem(f"has a hostname with protocol {protocol}", "remove the hostname")


def _check_address(address: Raw) -> Iterator[Problem]:
    if (value := address.get("value")) is None or "${" in value:
        return
    if address["type"] == "IPAddress" and not is_address(value):
        remedy = "set type to Hostname or NamedAddress for a name"
        yield Problem(f"has the invalid IP address {value!r}", remedy)
    elif address["type"] == "Hostname":
        yield from (problem for rule in HOSTNAME.rules for problem in rule(value))


def _get_address_key(address: Raw) -> str | None:
    is_compared = address["type"] in ("IPAddress", "Hostname") and "value" in address
    return f"{address['type']} {address['value']}" if is_compared else None


def _get_listener_key(listener: Raw) -> str:
    return f"{listener['protocol']} {listener.get('hostname', '*')}:{listener['port']}"


_SELECTOR = struct(
    matchExpressions=list_of(struct("key operator", key=TEXT, operator=TEXT, values=list_of(TEXT))),
    matchLabels=map_of(TEXT),
)
_PROTOCOL = matching(
    r"(?!-)[-a-zA-Z0-9]+(?<!-)|.*[a-z0-9]/[A-Za-z0-9]+", "protocol", "use HTTP or HTTPS", 255
)
_LISTENER = struct(
    "name port protocol",
    allowedRoutes=struct(
        kinds=list_of(struct("kind", group=GROUP, kind=KIND), 8),
        namespaces=struct(selector=_SELECTOR, **{"from": choice("All Selector Same")}),
    ),
    hostname=HOSTNAME,
    name=SUBDOMAIN,
    port=PORT,
    protocol=_PROTOCOL,
    tls=struct(
        certificateRefs=list_of(REFERENCE, 64),
        frontendValidation=ANY,  # before Gateway API 1.4
        mode=choice("Terminate Passthrough").defaulting_to("Terminate"),
        options=map_of(text(4096, least=0), 16),
    ),
).where(_check_listener)
_ADDRESS_TYPE = matching(
    r"Hostname.*|.*(IPAddress|NamedAddress).*|.*[a-z0-9]/[-A-Za-z0-9/._~%!$&'()*+,;=:]+",
    "type",
    "use IPAddress, Hostname or NamedAddress",
    253,
)
_ADDRESS = struct(
    routability=text(253, least=0),
    type=_ADDRESS_TYPE.defaulting_to("IPAddress"),
    value=text(253, least=0),
)
_CLIENT_VALIDATION = struct(
    validation=struct(
        "caCertificateRefs",
        caCertificateRefs=list_of(struct("group kind name", **REFERENCE.fields), 16, least=1),
        mode=choice("AllowValidOnly AllowInsecureFallback"),
    )
)
_PORT_VALIDATION = struct("port tls", port=PORT, tls=_CLIENT_VALIDATION)

GATEWAY = kubernetes.build_object(
    struct(
        "gatewayClassName listeners",
        addresses=list_of(_ADDRESS.where(_check_address), 16).where(
            unique("address", _get_address_key)
        ),
        allowedListeners=struct(
            namespaces=struct(selector=_SELECTOR, **{"from": choice("All Selector Same None")})
        ),
        backendTLS=ANY,  # before Gateway API 1.4
        defaultScope=choice("All None"),
        gatewayClassName=text(253),
        infrastructure=struct(
            annotations=map_of(text(4096, least=0), 16, keys=LABEL_KEY),
            labels=map_of(LABEL_VALUE, 8, keys=LABEL_KEY),
            parametersRef=LOCAL_REFERENCE,
        ),
        listeners=list_of(_LISTENER, 64, least=1).where(
            unique("name"), unique("listener", _get_listener_key)
        ),
        tls=struct(
            backend=struct(clientCertificateRef=REFERENCE),
            frontend=struct(
                "default",
                default=_CLIENT_VALIDATION,
                perPort=list_of(_PORT_VALIDATION, 64).where(unique("port")),
            ),
        ),
    )
)
_GRANT_SOURCE = struct("group kind namespace", group=GROUP, kind=KIND, namespace=NAMESPACE)
REFERENCE_GRANT = kubernetes.build_object(
    struct(
        "from to",
        to=list_of(struct("group kind", **LOCAL_REFERENCE.fields), 16, least=1),
        **{"from": list_of(_GRANT_SOURCE, 16, least=1)},
    )
)
