"""The schemas of names, object metadata and the Ingress."""

import re
from collections.abc import Iterator

from ingressctl.api.dns import is_address
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance.schema import (
    TEXT,
    Problem,
    Schema,
    at_least_one,
    at_most_one,
    choice,
    integer,
    list_of,
    map_of,
    matching,
    reject_if,
    struct,
    text,
    text_that,
)

_LABEL = r"(?!-)[-a-z0-9]+(?<!-)"
SUBDOMAIN_PATTERN = rf"{_LABEL}(\.{_LABEL})*"
_LABEL_VALUE = r"(?![-_.])[-\w.]{1,63}(?<![-_.])"
_USE_DNS_NAME = "use a lowercase DNS name without a scheme, port or path"
_USE_LABEL_SYNTAX = "use at most 63 letters, digits, dashes, dots and underscores"

PORT = integer(1, 65535)
NAMESPACE = matching(_LABEL, "namespace", "use lowercase letters, digits and dashes", 63)
SUBDOMAIN = matching(SUBDOMAIN_PATTERN, "name", _USE_DNS_NAME, 253)
HOSTNAME = matching(rf"(\*\.)?{SUBDOMAIN_PATTERN}", "host", _USE_DNS_NAME, 253)
GROUP = matching(f"({SUBDOMAIN_PATTERN})?", "group", "use an API group without a version", 253)
KIND = matching(r"[a-zA-Z][-a-zA-Z0-9]*(?<!-)", "kind", "use the name of a kind", 63)
LABEL_KEY = matching(f"(?a)({SUBDOMAIN_PATTERN}/)?{_LABEL_VALUE}", "name", _USE_LABEL_SYNTAX, 317)
LABEL_VALUE = matching(f"(?a)({_LABEL_VALUE})?", "label value", _USE_LABEL_SYNTAX)
LABELS = map_of(LABEL_VALUE, keys=LABEL_KEY)
METADATA = struct(name=SUBDOMAIN, namespace=TEXT, labels=LABELS)


def build_object(spec: Schema, metadata: Schema = METADATA) -> Schema:
    """Return the schema of an object with the given spec."""
    return struct(metadata=metadata, spec=spec.defaulting_to({}))


def is_plain_path(path: str) -> bool:
    """Return whether a path is absolute, and has no empty or dot segment and no encoded slash."""
    return path.startswith("/") and not re.search(r"//|/\.\.?(/|\Z)|%2[fF]", path)


def _check_ingress_path(path: Raw) -> Iterator[Problem]:
    value = path.get("path", "")
    is_free = path["pathType"] == "ImplementationSpecific"
    if not (value[:1] in ("", "/") if is_free else is_plain_path(value)):
        remedy = "start it with a slash, and leave out //, dot segments and %2F"
        yield Problem(f"has the invalid path {value!r}", remedy)


def _allow_empty(schema: Schema) -> Schema:
    """Return a schema that also accepts the empty string.

    A built-in kind cannot distinguish an empty string from an absent one.
    """
    return TEXT.where(
        lambda value: [problem for rule in schema.rules if value for problem in rule(value)]
    )


_PORT_NAME = text_that(
    lambda name: re.fullmatch(r"(?=.*[a-z])(?!.*--)(?!-)[-a-z0-9]{1,15}(?<!-)", name),
    "port name",
    "use the name of a Service port, with at most 15 characters, or set number instead",
)
_INGRESS_PORT = struct(name=_allow_empty(_PORT_NAME), number=integer(0, 65535)).where(
    reject_if(
        lambda port: bool(port.get("name")) == bool(port.get("number")),
        "needs either a name or a number",
        "set exactly one of them",
    )
)
_INGRESS_BACKEND = struct(
    resource=struct("kind name", apiGroup=SUBDOMAIN, kind=text(), name=text()),
    service=struct(
        "name port",
        name=matching(_LABEL, "Service name", "use the name alone, without a namespace", 63),
        port=_INGRESS_PORT,
    ),
).where(at_most_one("resource service"), at_least_one("resource service"))
_INGRESS_PATH = struct(
    "backend pathType",
    backend=_INGRESS_BACKEND,
    path=TEXT,
    pathType=choice("Exact Prefix ImplementationSpecific"),
).where(_check_ingress_path)
_INGRESS_RULE = struct(
    host=_allow_empty(HOSTNAME).where(reject_if(is_address, "is an IP address", _USE_DNS_NAME)),
    http=struct("paths", paths=list_of(_INGRESS_PATH, least=1)),
)
_INGRESS_TLS = struct(hosts=list_of(HOSTNAME), secretName=_allow_empty(SUBDOMAIN))
INGRESS = build_object(
    struct(
        defaultBackend=_INGRESS_BACKEND,
        ingressClassName=SUBDOMAIN,
        rules=list_of(_INGRESS_RULE.defaulting_to({})),
        tls=list_of(_INGRESS_TLS.defaulting_to({})),
    ).where(at_least_one("rules defaultBackend"))
)
