"""The schemas of Istio's authorization and authentication policies."""

import re
from collections.abc import Iterator

import orjson

from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import kubernetes
from ingressctl.api.schemas.acceptance.istio_values import DURATION, SELECTOR, STRINGS, SUBNET
from ingressctl.api.schemas.acceptance.schema import (
    BOOLEAN,
    TEXT,
    Problem,
    Schema,
    at_most_one,
    choice,
    list_of,
    map_of,
    matching,
    reject_if,
    struct,
    text,
    text_that,
)

_TARGETS = {
    "Gateway": ("gateway.networking.k8s.io",),
    "GatewayClass": ("gateway.networking.k8s.io",),
    "HTTPRoute": ("gateway.networking.k8s.io",),
    "Service": ("", "core"),
    "ServiceEntry": ("networking.istio.io",),
}
_INDEXED_KEY = r"(request\.headers|request\.auth\.claims|experimental\.envoy\.filters\.).*\[.+\]"
"""A condition key with an index, such as ``request.headers[x-team]``."""
_PATH_SEGMENT = r"[-a-zA-Z0-9._~%!$&'()+,;:@=]+"
_PORTS = range(65536)


def _is_port(value: str) -> bool:
    return re.fullmatch("[0-9]{1,10}", value) is not None and int(value) in _PORTS


def _is_path(path: str) -> bool:
    """Return whether a path or path template is valid, such as ``/v1/{*}/files/{**}``.

    A template has {*} or {**} as whole segments, and no operator after {**}.
    """
    if "{" not in path and "}" not in path:
        return bool(path)
    segments = path.strip("/").split("/")
    operators = [segment for segment in segments if not re.fullmatch(_PATH_SEGMENT, segment)]
    return set(operators[:-1]) <= {"{*}"} and operators[-1] in ("{*}", "{**}")


def _is_key_set(value: str) -> bool:
    try:
        parsed = orjson.loads(value or '{"keys": []}')
    except orjson.JSONDecodeError:
        return False
    return isinstance(parsed, dict) and bool(parsed.keys() & {"keys", "kty"})


def _check_target(target: Raw) -> Iterator[Problem]:
    kind, groups = target["kind"], _TARGETS.get(target["kind"])
    if groups and target.get("group", "") not in groups:
        yield Problem(f"has the wrong group for a {kind}", f"set group to {groups[0]!r}")
    if target.get("namespace"):
        yield Problem("has a namespace", "put the policy in the target's namespace instead")


def _check_condition(condition: Raw) -> Iterator[Problem]:
    key, values = condition["key"], [*condition.get("values", ()), *condition.get("notValues", ())]
    if not values:
        yield Problem("has no values", "set values or notValues")
    if re.fullmatch(_INDEXED_KEY, key):
        key = "connection.sni"  # any nonempty value is valid
    if key not in _CONDITIONS:
        remedy = f"use request.headers[NAME], request.auth.claims[NAME] or {', '.join(_CONDITIONS)}"
        yield Problem(f"has the unknown key {key!r}", remedy)
        return
    for value in values:
        for rule in _CONDITIONS[key].rules:
            yield from rule(value)


def _check_action(spec: Raw) -> Iterator[Problem]:
    """Check that an AuthorizationPolicy has the rules and the provider that its action needs."""
    action = spec.get("action", "ALLOW")
    if action in ("DENY", "CUSTOM") and not spec.get("rules"):
        yield Problem(f"has action {action} but no rules", "add {} to match every request")
    provider_remedy = "set provider.name together with action CUSTOM"
    if action != "CUSTOM":
        if "provider" in spec:
            yield Problem(f"has action {action} and a provider", provider_remedy)
        return
    if not spec.get("provider", {}).get("name"):
        yield Problem("has action CUSTOM but no provider", provider_remedy)
    for index, rule in enumerate(spec.get("rules", ())):
        for name in _list_identity_conditions(rule):
            remedy = "match the request's host, path or address instead"
            yield Problem(f"matches {name} with action CUSTOM", remedy, f"rules[{index}]")


def _list_target_kinds(spec: Raw) -> set[str]:
    targets = (spec.get("targetRef"), *spec.get("targetRefs", ()))
    return {target["kind"] for target in targets if target}


def _check_route_targets(spec: Raw) -> Iterator[Problem]:
    kinds, action = _list_target_kinds(spec), spec.get("action", "ALLOW")
    if "HTTPRoute" in kinds and len(kinds) > 1:
        yield Problem("targets an HTTPRoute beside another kind", "split the policy")
    if "HTTPRoute" in kinds and action not in ("ALLOW", "DENY"):
        yield Problem(f"targets an HTTPRoute with action {action}", "target its Gateway instead")


def _list_identity_conditions(rule: Raw) -> Iterator[str]:
    """Yield the fields and condition keys by which a rule matches the caller's identity."""
    for item in rule.get("from", ()):
        for field, values in item["source"].items():
            if values and "Blocks" not in field:  # ipBlocks and its variants match addresses
                yield field
    for key in (item["key"] for item in rule.get("when", ())):
        if key.startswith(("source.", "request.auth.")) and key != "source.ip":
            yield key


def _build_clause(part: str, **values: Schema) -> Schema:
    """Return the schema of a `from` or `to` entry, with notPorts beside ports and so on."""
    negated = {f"not{name[0].upper()}{name[1:]}": schema for name, schema in values.items()}
    is_empty = reject_if(
        lambda clause: not any(clause.values()), "is empty", "remove the entry to match any request"
    )
    return struct(part, **{part: struct(**values, **negated).where(is_empty)})


def _has_two_identities(item: Raw) -> bool:
    names = {key.lower().removeprefix("not") for key in item["source"]}
    return "serviceaccounts" in names and bool(names & {"namespaces", "principals"})


def _has_ports_without_selector(spec: Raw) -> bool:
    return "portLevelMtls" in spec and not spec.get("selector", {}).get("matchLabels")


_VALUES = list_of(text())
_PORT = text_that(_is_port, "port", "use a number in quotes")
_ACCOUNT = matching(r"[^/*]+(/[^/*]+)?", "account", "use NAME or NAMESPACE/NAME", 320)
_TRUST_DOMAIN = matching(r"\*|\*?[^*/]+|[^*/]+\*", "trust domain", "use * only at the start or end")
_CONDITIONS = {
    **dict.fromkeys(("source.ip", "remote.ip", "destination.ip"), SUBNET),
    **dict.fromkeys(("connection.sni", "source.namespace", "source.principal"), text()),
    **{f"request.auth.{name}": text() for name in ("audiences", "presenter", "principal")},
    "destination.port": _PORT,
    "source.serviceAccount": _ACCOUNT,
    "source.trustDomain": _TRUST_DOMAIN,
}
_FROM = _build_clause(
    "source",
    ipBlocks=list_of(SUBNET),
    namespaces=_VALUES,
    principals=_VALUES,
    remoteIpBlocks=list_of(SUBNET),
    requestPrincipals=_VALUES,
    serviceAccounts=list_of(_ACCOUNT, 16),
    trustDomains=list_of(_TRUST_DOMAIN),
).where(
    reject_if(
        _has_two_identities,
        "has serviceAccounts beside namespaces or principals",
        "write NAMESPACE/NAME in serviceAccounts",
    )
)
_TO = _build_clause(
    "operation",
    hosts=_VALUES,
    methods=_VALUES,
    paths=list_of(text_that(_is_path, "path", "use {*} and a final {**} only as whole segments")),
    ports=list_of(_PORT),
)
_WHEN = struct("key", key=TEXT, notValues=STRINGS, values=STRINGS).where(_check_condition)
_RULE = struct(to=list_of(_TO), when=list_of(_WHEN), **{"from": list_of(_FROM, 512)})
_TARGET = struct(
    "kind name", group=TEXT, kind=choice(" ".join(_TARGETS)), name=text(253), namespace=TEXT
).where(_check_target)
_ATTACHMENT = {"selector": SELECTOR, "targetRef": _TARGET, "targetRefs": list_of(_TARGET, 16)}
_ONE_ATTACHMENT = at_most_one(" ".join(_ATTACHMENT))
_MTLS = struct(mode=choice("UNSET DISABLE PERMISSIVE STRICT"))
_JWKS_URI = matching(r"(?i)https?:\S*", "URL", "use an http or https URL", 2048)
_JWT_RULE = struct(
    audiences=_VALUES,
    forwardOriginalToken=BOOLEAN,
    fromCookies=_VALUES,
    fromHeaders=list_of(struct("name", name=text(), prefix=TEXT)),
    fromParams=_VALUES,
    issuer=text(),
    jwks=TEXT.where(  # not quoted, because it may be a private key
        reject_if(
            lambda value: not _is_key_set(value),
            "is not a JSON Web Key Set",
            "use jwksUri for a URL",
        )
    ),
    jwks_uri=_JWKS_URI,
    jwksUri=_JWKS_URI,
    outputClaimToHeaders=list_of(
        struct(
            "claim header",
            claim=text(),
            header=matching("[-_A-Za-z0-9]+", "header name", "use letters, digits and dashes"),
        )
    ),
    outputPayloadToHeader=TEXT,
    presence=choice("OPTIONAL REQUIRED"),
    spaceDelimitedClaims=list_of(text(), 64),
    timeout=DURATION,
).where(
    at_most_one("jwks jwksUri jwks_uri"),
    reject_if(
        lambda rule: not rule.keys() & {"issuer", "jwksUri", "jwks_uri"},
        "has no issuer",
        "set issuer",
    ),
)

AUTHORIZATION_POLICY = kubernetes.build_object(
    struct(
        **_ATTACHMENT,
        action=choice("ALLOW DENY AUDIT CUSTOM"),
        provider=struct(name=TEXT),
        rules=list_of(_RULE, 512),
    ).where(_ONE_ATTACHMENT, _check_action, _check_route_targets)
)
PEER_AUTHENTICATION = kubernetes.build_object(
    struct(
        mtls=_MTLS,
        portLevelMtls=map_of(
            _MTLS,
            keys=text_that(
                lambda port: _is_port(port) and int(port) > 0, "port", "use the pod's port number"
            ),
            least=1,
        ),
        selector=SELECTOR,
    ).where(
        reject_if(
            _has_ports_without_selector,
            "has portLevelMtls without a selector",
            "add spec.selector",
        )
    )
)
REQUEST_AUTHENTICATION = kubernetes.build_object(
    struct(**_ATTACHMENT, jwtRules=list_of(_JWT_RULE, 4096)).where(
        _ONE_ATTACHMENT,
        reject_if(
            lambda spec: "HTTPRoute" in _list_target_kinds(spec),
            "targets an HTTPRoute",
            "target its Gateway instead",
        ),
    )
)
