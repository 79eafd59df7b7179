"""The schemas of Gateway API's routes.

The cluster's release channel is unknown, so they reject only what both channels reject.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping

from ingressctl.api.formats.go import durations
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import kubernetes
from ingressctl.api.schemas.acceptance.kubernetes import (
    GROUP,
    HOSTNAME,
    KIND,
    NAMESPACE,
    PORT,
    SUBDOMAIN,
)
from ingressctl.api.schemas.acceptance.schema import (
    ANY,
    BOOLEAN,
    TEXT,
    Problem,
    Rule,
    Schema,
    at_most_one,
    choice,
    integer,
    list_of,
    map_of,
    matching,
    reject_if,
    struct,
    text,
    unique,
)
from ingressctl.api.schemas.route_limits import MAX_BACKEND_REFS

API_GROUP = "gateway.networking.k8s.io"

_DURATION_PATTERN = r"([0-9]{1,5}(h|m|s|ms)){1,4}"
_PATH_CHARACTERS = r"([-A-Za-z0-9/._~!$&'()*+,;=:@]|%[0-9a-fA-F]{2})+"
_METHODS = "GET HEAD POST PUT DELETE CONNECT OPTIONS TRACE PATCH"
_REDIRECT_STATUSES = (301, 302, 303, 307, 308)
_MAX_MATCHES = 128
_REPEATABLE_FILTERS = ("ExtensionRef", "ExternalAuth", "RequestMirror")


def _require_variant(fields: Mapping[str, str], discriminator: str = "type") -> Rule:
    """Return a rule that a union has the field of its type, and that of no other."""

    def check(union: Raw) -> Iterator[Problem]:
        kind = union[discriminator]
        if union.keys() == {discriminator, fields.get(kind)}:
            return
        for name, field in fields.items() if kind in fields else ():
            if name == kind and field not in union:
                yield Problem(f"has {discriminator} {kind} but no {field}", f"set {field}")
            elif name != kind and field in union:
                remedy = f"move {field} to an entry with {discriminator} {name}"
                yield Problem(f"has {discriminator} {kind} and also {field}", remedy)

    return check


def _build_union(**variants: Schema) -> Schema:
    """Return the schema of a `type` and the field of that name, which starts in lower case."""
    fields = {
        name: re.sub("^(URL|CORS|.)", lambda pair: pair[0].lower(), name) for name in variants
    }
    schemas = {fields[name]: schema for name, schema in variants.items()}
    union = struct("type", type=choice(" ".join(variants)), **schemas)
    return union.where(_require_variant(fields))


def _check_service_port(backend: Raw) -> Iterator[Problem]:
    is_service = not backend.get("group") and backend.get("kind", "Service") == "Service"
    if is_service and "port" not in backend:
        yield Problem(f"refers to Service {backend['name']} without a port", "set port")
    if backend.get("kind") == "XBackend" and "port" in backend:
        yield Problem(f"refers to XBackend {backend['name']} with a port", "remove port")


def _check_parents(parents: list[Raw]) -> Iterator[Problem]:
    """Report a parent that `parentRefs` names more than once, in an ambiguous way.

    Only the experimental channel lets the port distinguish two references to a parent.
    """
    if len(parents) < 2:
        return
    by_parent = defaultdict(list)
    for parent in parents:
        by_parent[parent["group"], parent["kind"], parent.get("namespace"), parent["name"]].append(
            parent
        )
    for fields in (("sectionName",), ("sectionName", "port")):
        ambiguous = [key[-1] for key, same in by_parent.items() if _is_ambiguous(same, fields)]
        if not ambiguous:
            return
    remedy = "give each reference to it a different sectionName"
    yield Problem(f"refers to {ambiguous[0]} more than once", remedy)


def _is_ambiguous(references: list[Raw], fields: tuple[str, ...]) -> bool:
    keys = [tuple(reference.get(field) for field in fields) for reference in references]
    return len(set(keys)) < len(keys) or len({tuple(map(bool, key)) for key in keys}) > 1


def _check_path_match(path: Raw) -> Iterator[Problem]:
    value = path["value"]
    if path["type"] not in ("Exact", "PathPrefix") or "${" in value:
        return
    if not re.fullmatch(_PATH_CHARACTERS, value):
        remedy = "use type RegularExpression for a pattern, and queryParams for a query"
        yield Problem(f"has characters in {value!r} that a path cannot have", remedy)
    elif not kubernetes.is_plain_path(value):
        remedy = "start it with a slash, and leave out //, dot segments and %2F"
        yield Problem(f"has the invalid path {value!r}", remedy)


def _check_method_match(match: Raw) -> Iterator[Problem]:
    if "service" not in match and "method" not in match:
        yield Problem("has neither a service nor a method", "set one, or remove the match")
    name = "[A-Za-z_][A-Za-z_0-9]*"
    for field, pattern in (("service", rf"\.?{name}(\.{name})*"), ("method", name)):
        if match["type"] == "Exact" and field in match and not re.fullmatch(pattern, match[field]):
            remedy = "use its name in the .proto file, or type RegularExpression"
            yield Problem(f"has the invalid {field} {match[field]!r}", remedy)


def _check_timeouts(timeouts: Raw) -> Iterator[Problem]:
    if "backendRequest" not in timeouts:
        return
    texts = [timeouts.get(name, "") for name in ("request", "backendRequest")]
    if all(re.fullmatch(_DURATION_PATTERN, text) for text in texts):
        request, backend = map(durations.parse_nanoseconds, texts)
        if 0 < request < backend:
            yield Problem("has a backendRequest longer than its request", "raise request")


def _check_filter_types(filters: list[Raw]) -> Iterator[Problem]:
    if {"RequestRedirect", "URLRewrite"} <= {rule_filter["type"] for rule_filter in filters}:
        problem = "has both a RequestRedirect filter and a URLRewrite filter"
        yield Problem(problem, "remove one of them, or split the rule")


def _check_http_rule(rule: Raw) -> Iterator[Problem]:
    backends = rule.get("backendRefs", ())
    if backends and any(
        "requestRedirect" in rule_filter for rule_filter in rule.get("filters", ())
    ):
        problem = "has both a RequestRedirect filter and backendRefs"
        yield Problem(problem, "remove one of them, or split the rule")
    # The CRD overlooks a replacement that several backends have.
    if [match["path"]["type"] for match in rule["matches"]] != ["PathPrefix"] and any(
        _count_prefix_replacements(holders, field) == 1
        for holders in ((rule,), backends)
        for field in ("requestRedirect", "urlRewrite")
    ):
        yield Problem(
            "uses ReplacePrefixMatch without exactly one match, of type PathPrefix",
            "give each PathPrefix match its own rule, or use ReplaceFullPath",
        )


def _count_prefix_replacements(holders: tuple[Raw, ...], field: str) -> int:
    return sum(
        "replacePrefixMatch" in rule_filter.get(field, {}).get("path", {})
        for holder in holders
        for rule_filter in holder.get("filters", ())
    )


def _build_wildcard_set(each: Schema, most: int) -> Schema:
    is_mixed = reject_if(
        lambda items: "*" in items and items[1:], "lists * beside other entries", "keep only *"
    )
    return list_of(each, most).where(unique("entry"), is_mixed)


def _build_value_matches(most: int) -> Schema:
    match = struct("name value", name=_HEADER_NAME, type=_MATCH_TYPE, value=text(most))
    return list_of(match, 16).where(unique("name"))


def _build_filters(**variants: Schema) -> Schema:
    return list_of(_build_union(**variants), 16).where(
        unique(
            "type",
            lambda rule_filter: (
                None if rule_filter["type"] in _REPEATABLE_FILTERS else rule_filter["type"]
            ),
        ),
        _check_filter_types,
    )


def _build_rule(filters: Schema, **fields: Schema) -> Schema:
    backend = struct("name", **_BACKEND.fields, filters=filters, weight=integer(0, 1_000_000))
    return struct(
        name=SUBDOMAIN,
        backendRefs=list_of(backend.where(_check_service_port), MAX_BACKEND_REFS),
        filters=filters,
        sessionPersistence=_SESSION_PERSISTENCE,
        **fields,
    )


def _check_rule_names(rules: list[Raw]) -> Iterator[Problem]:
    names = [rule.get("name") for rule in rules]
    for index, name in enumerate(names):
        if name and name in names[:index]:
            remedy = "give each rule its own name, as Gateway API 1.7 requires"
            yield Problem(f"repeats the name {name!r}", remedy, f"[{index}].name")


def _build_route(rules: Schema) -> Schema:
    has_too_many_matches = reject_if(
        lambda items: sum(len(rule.get("matches", ())) for rule in items) > _MAX_MATCHES,
        f"has more than {_MAX_MATCHES} matches in total",
        "split the route",
    )
    return kubernetes.build_object(
        struct(
            hostnames=list_of(HOSTNAME, 16),
            parentRefs=list_of(_PARENT, 32).where(_check_parents),
            rules=rules.where(has_too_many_matches, _check_rule_names),
            useDefaultGateways=choice("All None"),
        )
    )


REFERENCE = struct("name", group=GROUP, kind=KIND, name=text(253), namespace=NAMESPACE)
LOCAL_REFERENCE = struct("group kind name", group=GROUP, kind=KIND, name=text(253))
_BACKEND = struct("name", **REFERENCE.fields, port=PORT).where(_check_service_port)
_PARENT = struct(
    "name",
    group=GROUP.defaulting_to(API_GROUP),
    kind=KIND.defaulting_to("Gateway"),
    name=text(253),
    namespace=NAMESPACE,
    port=PORT,
    sectionName=SUBDOMAIN,
)
_DURATION = matching(
    _DURATION_PATTERN,
    "duration",
    "use whole numbers of up to 5 digits with h, m, s or ms, as in 90s",
)
_HEADER_NAME = matching(
    r"[-A-Za-z0-9!#$%&'*+.^_`|~]+", "name", "use a header name without spaces or colons", 256
)
_MATCH_TYPE = choice("Exact RegularExpression").defaulting_to("Exact")
_HEADERS = list_of(struct("name value", name=_HEADER_NAME, value=text(4096)), 16)
_HEADER_MODIFIER = struct(
    add=_HEADERS.where(unique("name")),
    set=_HEADERS.where(unique("name")),
    remove=list_of(TEXT, 16).where(unique("name")),
)
_PATH_MODIFIER = _build_union(
    ReplaceFullPath=text(1024, least=0), ReplacePrefixMatch=text(1024, least=0)
)
_FRACTION = struct("numerator", numerator=integer(0), denominator=integer(1).defaulting_to(100))
_MIRROR = struct(
    "backendRef",
    backendRef=_BACKEND,
    percent=integer(0, 100),
    fraction=_FRACTION.where(
        reject_if(
            lambda fraction: fraction["numerator"] > fraction["denominator"],
            "exceeds 1",
            "lower the numerator",
        )
    ),
).where(at_most_one("percent fraction"))
_REDIRECT = struct(
    hostname=SUBDOMAIN,
    path=_PATH_MODIFIER,
    port=PORT,
    scheme=choice("http https"),
    statusCode=integer().where(
        reject_if(
            lambda status: status not in _REDIRECT_STATUSES,
            "is not a redirect status",
            f"use one of {', '.join(map(str, _REDIRECT_STATUSES))}",
        )
    ),
)
_ORIGIN = matching(
    r"\*|https?://((\*\.)?[-a-zA-Z0-9]+(\.[-a-zA-Z0-9]+)*|\*)(:[0-9]{1,5})?",
    "origin",
    "use SCHEME://HOST[:PORT] without a path, or *",
    253,
)
_CORS = struct(
    allowCredentials=BOOLEAN,
    allowHeaders=_build_wildcard_set(_HEADER_NAME, 64),
    allowMethods=_build_wildcard_set(choice(f"{_METHODS} *"), 9),
    allowOrigins=_build_wildcard_set(_ORIGIN, 64),
    exposeHeaders=list_of(_HEADER_NAME, 64).where(unique("entry")),
    maxAge=integer(1),
)
_EXTERNAL_AUTH = struct(
    "backendRef protocol",
    backendRef=_BACKEND,
    protocol=choice("HTTP GRPC"),
    **dict.fromkeys(("forwardBody", "grpc", "http"), map_of(ANY)),
).where(_require_variant({"HTTP": "http", "GRPC": "grpc"}, "protocol"))
_COOKIE_LIFETIME = choice("Permanent Session")
# After Gateway API 1.6, `cookie` and `header` replace `cookieConfig` and `sessionName`. The version
# of the cluster's CRDs is unknown, so both forms are accepted.
_SESSION_PERSISTENCE = struct(
    absoluteTimeout=_DURATION,
    cookie=struct(lifetimeType=_COOKIE_LIFETIME, name=text(), path=text(1024, least=0)),
    cookieConfig=struct(lifetimeType=_COOKIE_LIFETIME),
    header=struct("name", name=text(256)),
    idleTimeout=_DURATION,
    sessionName=text(128, least=0),
    type=choice("Cookie Header").defaulting_to("Cookie"),
).where(
    reject_if(
        lambda session: "cookieConfig" in session and session["type"] != "Cookie",
        "has a cookieConfig for another type",
        "use type Cookie",
    ),
    reject_if(
        lambda session: ("header" if session["type"] == "Cookie" else "cookie") in session,
        "has the settings of another type",
        "use cookie with type Cookie, and header with type Header",
    ),
    reject_if(
        lambda session: (
            session.get("cookie", session.get("cookieConfig", {})).get("lifetimeType")
            == "Permanent"
            and "absoluteTimeout" not in session
        ),
        "has a permanent cookie without a lifetime",
        "set absoluteTimeout",
    ),
)
_COMMON_FILTERS = {
    "ExtensionRef": LOCAL_REFERENCE,
    "RequestHeaderModifier": _HEADER_MODIFIER,
    "RequestMirror": _MIRROR,
    "ResponseHeaderModifier": _HEADER_MODIFIER,
}
_PATH_MATCH = struct(
    type=choice("Exact PathPrefix RegularExpression").defaulting_to("PathPrefix"),
    value=text(1024, least=0).defaulting_to("/"),
).where(_check_path_match)
_HTTP_MATCH = struct(
    headers=_build_value_matches(4096),
    method=choice(_METHODS),
    path=_PATH_MATCH.defaulting_to({}),
    queryParams=_build_value_matches(1024),
)
_HTTP_RULE = _build_rule(
    _build_filters(
        CORS=_CORS,
        ExternalAuth=_EXTERNAL_AUTH,
        RequestRedirect=_REDIRECT,
        URLRewrite=struct(hostname=SUBDOMAIN, path=_PATH_MODIFIER),
        **_COMMON_FILTERS,
    ),
    matches=list_of(_HTTP_MATCH, 64).defaulting_to([{}]),
    retry=struct(
        attempts=integer(0, 2**63 - 1),
        backoff=_DURATION,
        codes=list_of(integer(400, 599)).where(unique("code")),
    ),
    timeouts=struct(backendRequest=_DURATION, request=_DURATION).where(_check_timeouts),
).where(_check_http_rule)
_GRPC_MATCH = struct(
    headers=_build_value_matches(4096),
    method=struct(method=text(1024, least=0), service=text(1024, least=0), type=_MATCH_TYPE).where(
        _check_method_match
    ),
)
_GRPC_RULE = _build_rule(_build_filters(**_COMMON_FILTERS), matches=list_of(_GRPC_MATCH, 64))

HTTP_ROUTE = _build_route(list_of(_HTTP_RULE, 16, least=1))
GRPC_ROUTE = _build_route(list_of(_GRPC_RULE, 16))
