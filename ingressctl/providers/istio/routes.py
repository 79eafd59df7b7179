"""Convert a VirtualService's routes into table rules, one per match."""

from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import (
    External,
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    Service,
    SetHeaders,
    Target,
    WeightedBackend,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_config
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableMatch, TableRule
from ingressctl.finding_codes import codes
from ingressctl.providers.istio import delegates, gateways, subsets
from ingressctl.providers.istio.workloads import Workload

_CLAIM_PREFIX = "@request.auth.claims"
_PSEUDO_HEADERS = ("authority", "method", "scheme")
_KINDS = ("exact", "prefix", "regex")
_NOT_EVALUATED = ("fault", "mirror")

Findings = dict[Finding, None]


def read_rules(
    obj: Raw, *, reader: Reader, findings: Findings, proxy: Workload | None = None
) -> tuple[TableRule, ...]:
    """Return a rule for each HTTP match. `proxy` describes the pods that evaluate the rules."""
    ref, proxy = ref_of(obj), proxy or Workload()
    return tuple(
        subsets.resolve(rule if origin == ref else replace(rule, source=ref), reader, findings)
        for name, route, origin in delegates.expand(obj, reader, findings)
        for rule in _read_route(route, name, origin, reader, findings, proxy=proxy)
    )


def read_stream_rules(
    obj: Raw, section: str, *, reader: Reader, findings: Findings, proxy: Workload
) -> Iterator[tuple[TableRule, list[str]]]:
    """Yield a rule for each match of the `tcp` or `tls` routes, with its SNI hosts."""
    ref = ref_of(obj)
    for index, route in enumerate((obj.get("spec") or {}).get(section) or ()):
        splits = tuple(_read_splits(route, ref, reader, findings))
        for raw in route.get("match") or [{}]:
            match = _restrict_source(_read_match(raw, False, ref.namespace), raw, proxy)
            rule = TableRule(ref, f"{section}[{index}]", (match,), splits)
            hosts = [str(host).lower() for host in raw.get("sniHosts") or ()]
            yield subsets.resolve(rule, reader, findings), hosts


def _read_route(
    route: Mapping[str, Any],
    name: str,
    ref: Ref,
    reader: Reader,
    findings: Findings,
    *,
    proxy: Workload,
) -> Iterator[TableRule]:
    policy = route.get("retries")
    retries = mesh_config.read_retries(reader) if policy is None else policy.get("attempts")
    matches = route.get("match") or [{}]
    shared = TableRule(
        source=ref,
        name=name,
        matches=(),
        splits=tuple(_read_splits(route, ref, reader, findings)),
        filters=tuple(_read_filters(route)),
        timeout=str(route.get("timeout") or ""),
        retries=int(retries or 0),
        direct_status=int((route.get("directResponse") or {}).get("status") or 0),
        direct_text=get_text(route, "directResponse", "body", "string"),
        note=", ".join(filter(route.get, _NOT_EVALUATED)),
        mirrors=tuple(_read_mirrors(route, ref, reader, findings)),
        cors_origins=_read_cors_origins(route.get("corsPolicy") or {}),
    )
    for index, raw in enumerate(matches):
        match = _read_match(raw, bool(route.get("rewrite")), ref.namespace)
        match = _restrict_source(_drop_claims(match), raw, proxy)
        if route.get("delegate"):
            match = mark_undecided(match, "uses a delegate that is not in the input")
        own_name = f"{name}.match[{index}]" if len(matches) > 1 else name
        yield replace(shared, name=own_name, matches=(match,))


def mark_undecided(match: TableMatch, reason: str) -> TableMatch:
    """Record that the match depends on something unknown, unless it is already ruled out."""
    return match if match.never else replace(match, never=reason, undecided=True)


def _drop_claims(match: TableMatch) -> TableMatch:
    """Remove conditions on JWT claims, which Istio writes as headers."""
    if not any(item.name.startswith(_CLAIM_PREFIX) for item in match.match.headers + match.without):
        return match
    headers, without = (
        tuple(item for item in items if not item.name.startswith(_CLAIM_PREFIX))
        for items in (match.match.headers, match.without)
    )
    rest = replace(match, match=Match(match.match.path, headers), without=without)
    return mark_undecided(rest, "matches JWT claims, which are not evaluated")


def _restrict_source(match: TableMatch, raw: Raw, proxy: Workload) -> TableMatch:
    """Compare source conditions with the proxy. Istio ignores them if gateways are named."""
    labels, namespace = raw.get("sourceLabels"), raw.get("sourceNamespace")
    if match.entries or not (labels or namespace):
        return match
    results = {proxy.match_labels(labels or {})}
    if namespace:
        results.add(namespace in proxy.namespaces if proxy.namespaces else None)
    keys = " and ".join(key for key in ("sourceLabels", "sourceNamespace") if raw.get(key))
    reason = f"applies only to clients matching {keys}"
    if False in results:
        return replace(match, never=reason, undecided=False)
    return mark_undecided(match, reason) if None in results else match


def _read_match(raw: Mapping[str, Any], rewrites: bool, namespace: str) -> TableMatch:
    headers = [
        _read_string_match(f":{part}", raw[part]) for part in _PSEUDO_HEADERS if raw.get(part)
    ]
    headers += _read_headers(raw.get("headers"))
    path = _read_path(raw.get("uri"))
    if path is None and rewrites:
        path = PathMatch("prefix", "/")
    without, query = _read_headers(raw.get("withoutHeaders")), _read_headers(raw.get("queryParams"))
    named = raw.get("gateways") or ()
    return TableMatch(
        match=Match(path, tuple(headers)),
        prefix="character",
        ignore_case=bool(raw.get("ignoreUriCase")),
        without=without,
        query=query,
        entries=tuple(gateways.qualify_name(str(name), namespace) for name in named),
        port=int(raw.get("port") or 0),
    )


def _read_path(uri: Mapping[str, Any] | None) -> PathMatch | None:
    for kind in _KINDS:
        if uri and uri.get(kind) is not None:
            return PathMatch(kind, str(uri[kind]))  # type: ignore[arg-type]
    return None


def _read_headers(raw: Mapping[str, Any] | None) -> tuple[HeaderMatch, ...]:
    if not raw:
        return ()
    return tuple(_read_string_match(name, value or {}) for name, value in raw.items())


def _read_string_match(name: str, value: Mapping[str, Any]) -> HeaderMatch:
    if value.get("exact") is not None:
        return HeaderMatch(name, "exact", str(value["exact"]))
    if value.get("prefix") is not None:
        return HeaderMatch(name, "prefix", str(value["prefix"]))
    if value.get("regex") not in (None, "*"):
        return HeaderMatch(name, "regex", str(value["regex"]))
    return HeaderMatch(name, "present")


def _read_cors_origins(policy: Mapping[str, Any]) -> tuple[HeaderMatch, ...]:
    """Return the allowed origins. Istio ignores the deprecated list if the new one is set."""
    deprecated = [{"exact": origin} for origin in policy.get("allowOrigin") or ()]
    allowed = policy.get("allowOrigins") or deprecated
    return tuple(_read_string_match("origin", origin) for origin in allowed if origin)


def _read_filters(route: Mapping[str, Any]) -> Iterator[Filter]:
    request = (route.get("headers") or {}).get("request") or {}
    rewrite = route.get("rewrite") or {}
    redirect = route.get("redirect")
    regex = rewrite.get("uriRegexRewrite")
    if redirect:
        yield _read_redirect(redirect)
        if redirect.get("prefixRewrite"):
            yield RewritePath("prefix", str(redirect["prefixRewrite"]))
    if rewrite.get("authority"):
        yield RewriteHost(str(rewrite["authority"]))
    if regex:
        yield RewritePath("regex", str(regex.get("rewrite") or ""), str(regex.get("match") or ""))
    elif rewrite.get("uri"):
        yield RewritePath("prefix", str(rewrite["uri"]))
    if request:
        yield SetHeaders(
            _read_header_pairs(request.get("set")),
            tuple(request.get("remove") or ()),
            _read_header_pairs(request.get("add")),
        )


def _read_header_pairs(values: Mapping[str, Any] | None) -> tuple[tuple[str, str], ...]:
    """Read header names and values, and unescape `%%` as Envoy does."""
    pairs = (values or {}).items()
    return tuple((str(name), str(value).replace("%%", "%")) for name, value in pairs)


def _read_redirect(raw: Mapping[str, Any]) -> Redirect:
    return Redirect(
        scheme=str(raw.get("scheme") or ""),
        host=str(raw.get("authority") or ""),
        port=int(raw.get("port") or 0),
        status=int(raw.get("redirectCode") or 301),
        path=str(raw.get("uri") or ""),
    )


def _read_splits(
    route: Mapping[str, Any], ref: Ref, reader: Reader, findings: Findings
) -> Iterator[WeightedBackend]:
    backends = route.get("route") or ()
    for backend in backends:
        destination = backend.get("destination") or {}
        target = _resolve_target(str(destination.get("host") or ""), ref, reader, findings)
        port = int((destination.get("port") or {}).get("number") or 0)
        request = (backend.get("headers") or {}).get("request") or {}
        yield WeightedBackend(
            target,
            port or _get_single_port(target, reader),
            None if len(backends) == 1 else int(backend.get("weight") or 0),
            _read_header_pairs(request.get("set")),
            subset=str(destination.get("subset") or ""),
        )


def _read_mirrors(
    route: Mapping[str, Any], ref: Ref, reader: Reader, findings: Findings
) -> Iterator[tuple[WeightedBackend, float]]:
    for mirror in route.get("mirrors") or ():
        backend = {"destination": mirror.get("destination")}
        (split,) = _read_splits({"route": [backend]}, ref, reader, findings)
        percentage = mirror.get("percentage")
        yield split, 1.0 if percentage is None else (percentage.get("value") or 0) / 100


def _resolve_target(host: str, ref: Ref, reader: Reader, findings: Findings) -> Target:
    """Resolve a destination host. Istio expands only names without dots."""
    suffix = f".svc.{reader.settings.cluster_domain}"
    if host and "." not in host:
        return Service(ref.namespace, host)
    if host.endswith(suffix):
        name, namespace, rest = service_hosts.split(host.removesuffix(suffix))
        return Service(namespace, name) if namespace and not rest else External(host)
    name, namespace, rest = service_hosts.split(host.removesuffix(".svc"))
    if not rest and reader.get(Ref("", "Service", namespace, name)) is not None:
        full = f"{name}.{namespace}{suffix}"
        findings[Finding.of(codes.DESTINATION_NOT_QUALIFIED, ref, host=host, full=full)] = None
    return External(host)


def _get_single_port(target: Target, reader: Reader) -> int:
    """Return the port of a single-port Service, otherwise 0."""
    if not isinstance(target, Service):
        return 0
    ports = list_ports(reader.get(Ref("", "Service", target.namespace, target.name)))
    return int(ports[0].get("port") or 0) if len(ports) == 1 else 0
