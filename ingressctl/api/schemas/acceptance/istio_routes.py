"""The schema of Istio's VirtualService."""

import re
from collections.abc import Iterator
from http import HTTPStatus

from ingressctl.api.dns import is_address
from ingressctl.api.formats.regexes import re2
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import istio_values, kubernetes
from ingressctl.api.schemas.acceptance.istio_values import (
    DURATION,
    STRINGS,
    UINT32,
    covers,
    is_host,
    is_label,
)
from ingressctl.api.schemas.acceptance.kubernetes import PORT
from ingressctl.api.schemas.acceptance.schema import (
    BOOLEAN,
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
    number,
    reject_if,
    struct,
    text,
    text_that,
)

_HOST_HEADERS = ("host", ":authority")
_CLAIM_HEADER = "@request.auth.claims"
_HEADER_NAME = r"[-!#$%&'*+,.^_`|~A-Za-z0-9]+"
_MAX_REGEX_LENGTH = 1024
_SECOND = 1000 * istio_values.MILLISECOND
_RETRY_CONDITIONS = choice(
    "5xx gateway-error reset reset-before-request connect-failure retriable-4xx refused-stream "
    "retriable-status-codes retriable-headers envoy-ratelimited http3-post-connect-failure "
    "cancelled deadline-exceeded internal resource-exhausted unavailable"
)
_GRPC_STATUS = choice(
    "OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS "
    "PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED "
    "INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED"
)
_EXCLUSIVE_FIELDS = (
    ("route", "redirect"),
    ("route", "directResponse"),
    ("redirect", "directResponse"),
    ("redirect", "fault"),
    ("redirect", "rewrite"),
    ("directResponse", "fault"),
    ("directResponse", "rewrite"),
    ("mirror", "mirrors"),
)


def _check_regex(pattern: str) -> Iterator[Problem]:
    if len(pattern) > _MAX_REGEX_LENGTH:
        return  # the rule for the length reports it
    if error := re2.find_error(pattern):
        yield Problem(f"is not RE2 syntax: {error}", "correct the regular expression")


def _check_retry_conditions(value: str) -> Iterator[Problem]:
    """Check a list of conditions and statuses, such as ``connect-failure,503``."""
    statuses = {str(status.value) for status in HTTPStatus}
    for name in value.split(",") if value else ():
        if name != name.strip():
            yield Problem(f"has a space in {value!r}", "separate the conditions with commas alone")
        if name.strip() not in statuses:
            for rule in _RETRY_CONDITIONS.rules:
                yield from rule(name.strip())


def _check_gateway_names(names: list[str]) -> Iterator[Problem]:
    for name in names:
        is_qualified = "/" in name
        if is_qualified:
            is_valid = all(map(is_label, name.split("/", 1)))
        else:
            is_valid = is_host(name) and "*" not in name and not name.isdecimal()
        if not is_valid:
            yield Problem(f"has the invalid name {name!r}", "use NAMESPACE/NAME")
        if not is_qualified:
            return  # Istio's validation ends here too


def _check_actions(rule: Raw) -> Iterator[Problem]:
    """Check that an HTTP rule has an action, and no fields that exclude each other."""
    present = {name for name, value in rule.items() if value != []}
    is_root = "delegate" in present
    if not is_root and not present & {"route", "redirect", "directResponse"}:
        yield Problem("has no action", "set one of route, redirect, directResponse")
    pairs = (("delegate", "route"), ("delegate", "redirect")) if is_root else _EXCLUSIVE_FIELDS
    for first, second in pairs:
        if {first, second} <= present:
            yield Problem(f"has both {first} and {second}", "remove one of them, or split the rule")


def _check_rewrites(rule: Raw) -> Iterator[Problem]:
    """Check that an HTTP rule's changes to the host and path are unambiguous."""
    changes = rule.get("headers", {}).get("request", {})
    headers = (item for key in ("set", "add") for item in changes.get(key, {}).items())
    hosts = [value for name, value in headers if name.lower() in _HOST_HEADERS]
    # A Host header must not follow a value from the rewrite or from another header.
    values = [rule.get("rewrite", {}).get("authority"), *hosts]
    if any(values[:-1]):
        remedy = "use either rewrite.authority or one Host header"
        yield Problem("sets the Host header more than once", remedy)
    uris = (match["uri"] for match in rule.get("match", ()) if "uri" in match)
    if rule.get("redirect", {}).get("prefixRewrite") and any("prefix" not in uri for uri in uris):
        yield Problem("has a prefixRewrite without a prefix match", "match the URI by prefix")


def _check_hosts(spec: Raw) -> Iterator[Problem]:
    """Check that the hosts do not overlap, and that they include every matched SNI host."""
    hosts = spec.get("hosts", [])
    if "*" in hosts and _is_for_mesh(spec):
        yield Problem("has * for the mesh gateway", "bind * only to other gateways", "hosts")
    wildcards = [host for host in hosts if host.startswith("*")]
    seen = set()
    for host in hosts:
        others = (wildcard for wildcard in wildcards if wildcard != host)
        if host in seen:
            yield Problem(f"lists {host} twice", "remove one of the entries", "hosts")
        elif wider := next((wildcard for wildcard in others if covers(wildcard, host)), ""):
            yield Problem(f"lists both {host} and {wider}", f"remove {host}", "hosts")
        seen.add(host)
    for index, rule in enumerate(spec.get("tls", ())):
        for name in (name for match in rule["match"] for name in match["sniHosts"]):
            if not is_address(name) and not any(covers(host, name) for host in hosts):
                remedy = "add it to spec.hosts"
                yield Problem(f"matches the unlisted SNI host {name}", remedy, f"tls[{index}]")


def _check_binding(spec: Raw) -> Iterator[Problem]:
    """Check the features that a delegate, or a route for the mesh, cannot have."""
    rules = spec.get("http", ())
    if not (rules or spec.get("tcp") or spec.get("tls")):
        yield Problem("has no http, tcp or tls rules", "add a rule")
    if not spec.get("hosts"):
        for field in filter(spec.get, ("gateways", "tcp", "tls")):
            yield Problem("is set in a delegate without hosts", "add spec.hosts", field)
        if any("delegate" in rule for rule in rules):
            yield Problem("is a delegate that delegates again", "add spec.hosts, or a route")
    matches = (match for rule in rules for match in rule.get("match", ()))
    names = (
        name
        for match in matches
        for key in ("headers", "withoutHeaders")
        for name in match.get(key, ())
    )
    if _is_for_mesh(spec) and any(map(_is_claim, names)):
        yield Problem("matches JWT claims in the mesh", "bind the object only to gateways")


def _is_for_mesh(spec: Raw) -> bool:
    """Return whether sidecars apply the routes, which is the default without any gateway."""
    return "mesh" in (spec.get("gateways") or ["mesh"])


def _has_zero_total_weight(backends: list[Raw]) -> bool:
    """Return whether no backend gets traffic. A single backend needs no weight."""
    return len(backends) > 1 and not any(backend.get("weight") for backend in backends)


def _has_policy_without_attempts(retries: Raw) -> bool:
    if retries.get("attempts"):
        return False
    return bool(
        retries.get("retryOn") or retries.keys() & {"perTryTimeout", "retryRemoteLocalities"}
    )


def _check_absence_regex(pattern: str) -> Iterator[Problem]:
    """Check a regular expression in withoutHeaders, where Istio also accepts a lone ``*``."""
    if pattern != "*":
        yield from _check_regex(pattern)


def _is_claim(header: str) -> bool:
    """Return whether a header name stands for a JWT claim, as ``@request.auth.claims.sub`` does."""
    return re.fullmatch(rf"(?i){re.escape(_CLAIM_HEADER)}(\..+|\[.+\])", header) is not None


def _is_header_value(value: str) -> bool:
    """Return whether Envoy accepts a header value, such as ``%REQ(x-id)%`` or ``100%%``.

    Envoy reads %NAME% as a variable, so a literal percent sign must be doubled.
    """
    literal = re.sub(r"%%|%[^%(]+(\([^)]*\)\s*)?%", "", value)
    return not re.search(r"[%\x00-\x08\x0a-\x1f\x7f]", literal)


def _build_string_match(prefix: Schema, regex: Schema | None = None) -> Schema:
    fields = struct(exact=TEXT, prefix=prefix, regex=regex or _REGEX)
    return fields.where(at_most_one("exact prefix regex"))


def _build_header_changes(settable: Schema) -> Schema:
    values = map_of(_HEADER_VALUE, keys=settable)
    return struct(add=values, set=values, remove=list_of(_PLAIN_HEADER))


def _build_backends(**fields: Schema) -> Schema:
    backend = struct("destination", destination=_DESTINATION, weight=integer(0), **fields)
    return list_of(backend).where(
        reject_if(
            _has_zero_total_weight,
            "has destinations with a total weight of 0",
            "give each destination a weight",
        )
    )


def _build_stream_rule(required: str, matches: Schema) -> Schema:
    return struct(required, match=matches, route=_build_backends()).where(
        reject_if(lambda rule: not rule.get("route"), "has no action", "set route")
    )


_OPTIONAL_LABEL = text_that(lambda name: not name or is_label(name), "name", "use a DNS label")
_OPTIONAL_PORT = integer(0, 65535)
_HOST = text_that(
    lambda host: is_host(host) or is_address(host) or host.startswith("outbound_"),
    "host",
    "use a DNS name without a scheme, port or path",
)
_REGEX = text(_MAX_REGEX_LENGTH).where(_check_regex)
_PREFIX = TEXT.where(
    reject_if(lambda prefix: not prefix, "is empty", "use {} to test that a value is present")
)
_VALUE_MATCH = _build_string_match(_PREFIX)
_ABSENCE_MATCH = _build_string_match(_PREFIX, regex=text().where(_check_absence_regex))
_MATCHED_HEADER = text_that(
    lambda name: (
        _is_claim(name)
        or re.fullmatch(f"{_HEADER_NAME}|:(authority|method|path|scheme|status)", name)
    ),
    "header name",
    "use a name without spaces or colons",
)
_PLAIN_HEADER = text_that(
    lambda name: name and name[0] != ":" and name.lower() != "host",
    "header name",
    "change Host with rewrite.authority; other pseudo-headers cannot be changed",
)
_REQUEST_HEADER = text_that(
    lambda name: name and (name[0] != ":" or name.lower() == ":authority"),
    "header name",
    "only the pseudo-header :authority can be set",
)
_HEADER_VALUE = TEXT.where(  # not quoted, because it may be a credential
    reject_if(
        lambda value: not _is_header_value(value),
        "has a control character or a single percent sign",
        "write %% for a percent sign",
    )
)
_HEADERS = struct(
    request=_build_header_changes(_REQUEST_HEADER), response=_build_header_changes(_PLAIN_HEADER)
)
_DESTINATION = struct(
    "host",
    host=text_that(
        lambda host: host != "*" and is_host(host),
        "host",
        "use a Service's DNS name, and put the port in port.number",
    ),
    port=struct("number", number=PORT),
    subset=_OPTIONAL_LABEL,
)
_GATEWAYS = STRINGS.where(_check_gateway_names)
_SOURCE = {"gateways": _GATEWAYS, "port": _OPTIONAL_PORT, "sourceLabels": istio_values.LABELS}
_HTTP_MATCH = struct(
    **_SOURCE,
    **dict.fromkeys(("authority", "method", "scheme"), _VALUE_MATCH),
    headers=map_of(_VALUE_MATCH, keys=_MATCHED_HEADER),
    ignoreUriCase=BOOLEAN,
    name=TEXT,
    queryParams=map_of(_VALUE_MATCH),
    sourceNamespace=_OPTIONAL_LABEL,
    statPrefix=TEXT,
    uri=_build_string_match(TEXT),
    withoutHeaders=map_of(_ABSENCE_MATCH, keys=_MATCHED_HEADER),
)
_CORS_HEADERS = list_of(matching(_HEADER_NAME, "header name", "list each name on its own"))
_CORS = struct(
    allowCredentials=BOOLEAN,
    allowHeaders=_CORS_HEADERS,
    allowMethods=list_of(choice("GET HEAD POST PUT PATCH DELETE CONNECT OPTIONS TRACE *")),
    allowOrigin=STRINGS,
    allowOrigins=list_of(_build_string_match(TEXT).where(at_least_one("exact prefix regex"))),
    exposeHeaders=_CORS_HEADERS,
    maxAge=text_that(
        lambda age: istio_values.is_whole(age, _SECOND), "duration", "use whole seconds"
    ),
    unmatchedPreflights=choice("UNSPECIFIED FORWARD IGNORE"),
)
_PERCENTAGE = struct(value=number(0, 100))
_STATUS = integer(200, 600)
_UNSUPPORTED = TEXT.where(lambda _: [Problem("is not implemented", "use another kind of fault")])
_FAULT = struct(
    abort=struct(
        grpcStatus=_GRPC_STATUS, http2Error=_UNSUPPORTED, httpStatus=_STATUS, percentage=_PERCENTAGE
    ).where(at_most_one("grpcStatus httpStatus")),
    delay=struct(
        exponentialDelay=_UNSUPPORTED,
        fixedDelay=DURATION,
        percent=integer(),
        percentage=_PERCENTAGE,
    ),
).where(at_least_one("abort delay"))
_REDIRECT = struct(
    authority=TEXT,
    derivePort=choice("FROM_PROTOCOL_DEFAULT FROM_REQUEST_PORT"),
    port=_OPTIONAL_PORT,
    prefixRewrite=TEXT,
    redirectCode=UINT32.where(
        reject_if(
            lambda code: code and code not in range(300, 400),
            "is not a redirect",
            "use a 3xx status",
        )
    ),
    scheme=matching("(https?)?", "scheme", "use http or https"),
    uri=TEXT,
).where(
    at_most_one("port derivePort"),
    at_least_one("uri prefixRewrite authority scheme port derivePort"),
    reject_if(
        lambda redirect: redirect.get("uri") and redirect.get("prefixRewrite"),
        "has both uri and prefixRewrite",
        "remove one of them",
    ),
)
_RETRIES = struct(
    attempts=integer(0),
    backoff=DURATION,
    perTryTimeout=DURATION,
    retryIgnorePreviousHosts=BOOLEAN,
    retryOn=TEXT.where(_check_retry_conditions),
    retryRemoteLocalities=BOOLEAN,
).where(
    reject_if(
        _has_policy_without_attempts,
        "has a retry policy but no attempts",
        "set only attempts: 0, or raise it",
    )
)
_REWRITE = struct(
    authority=TEXT, uri=TEXT, uriRegexRewrite=struct("match rewrite", match=_REGEX, rewrite=text())
).where(
    reject_if(
        lambda rewrite: not any(rewrite.values()),
        "rewrites nothing",
        "use uri: / to strip a prefix",
    ),
    reject_if(
        lambda rewrite: rewrite.get("uri") and "uriRegexRewrite" in rewrite,
        "has both uri and uriRegexRewrite",
        "remove one of them",
    ),
)
_HTTP_RULE = struct(
    corsPolicy=_CORS,
    delegate=struct(name=TEXT, namespace=TEXT),
    directResponse=struct(
        "status",
        body=struct(
            bytes=matching(
                r"([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?", "Base64", "use string"
            ),
            string=text(2**20, least=0),
        ).where(at_most_one("bytes string")),
        status=_STATUS,
    ),
    fault=_FAULT,
    headers=_HEADERS,
    match=list_of(_HTTP_MATCH),
    mirror=_DESTINATION,
    mirror_percent=integer(0, 100),
    mirrorPercent=integer(0, 100),
    mirrorPercentage=_PERCENTAGE,
    mirrors=list_of(struct("destination", destination=_DESTINATION, percentage=_PERCENTAGE)),
    name=TEXT,
    redirect=_REDIRECT,
    retries=_RETRIES,
    rewrite=_REWRITE,
    route=_build_backends(headers=_HEADERS),
    timeout=text_that(
        istio_values.is_whole,
        "duration",
        "use whole milliseconds with a unit, such as 30s, or omit it for no timeout",
    ),
).where(_check_actions, _check_rewrites)
_STREAM_MATCH = {
    **_SOURCE,
    "destinationSubnets": list_of(istio_values.SUBNET),
    "sourceNamespace": TEXT,
}
_TLS_MATCH = struct("sniHosts", **_STREAM_MATCH, sniHosts=list_of(_HOST, least=1))

VIRTUAL_SERVICE = kubernetes.build_object(
    struct(
        exportTo=istio_values.EXPORTS,
        gateways=_GATEWAYS,
        hosts=list_of(_HOST),
        http=list_of(_HTTP_RULE),
        tcp=list_of(_build_stream_rule("", list_of(struct(**_STREAM_MATCH, sourceSubnet=TEXT)))),
        tls=list_of(_build_stream_rule("match", list_of(_TLS_MATCH, least=1))),
    ).where(_check_hosts, _check_binding)
).where(istio_values.check_exports)
