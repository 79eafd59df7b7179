"""Read VirtualServices into a route table, as gateways and sidecars evaluate them.

Each match becomes a separate rule, in the order written; Istio does not sort by specificity. A
gateway merges the VirtualServices of a host by age and moves catch-all routes last. A sidecar uses
only the oldest.

Only the most specific host applies: once example.com is declared, routes for ``*`` no longer
receive its requests. That also holds across Gateways with the same pods and port, which share a
route table. A VirtualService's hosts are first narrowed to those of each server.

Without the gateway's Deployment or Service, the namespace of its pods is unknown. They are then
assumed to see the routes that are exported to `istio-system` or to the Gateway's namespace.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import ISTIO_GATEWAY, VIRTUAL_SERVICE
from ingressctl.core.model import HeaderMatch, Match, Redirect
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import (
    AFTER_CATCH_ALL,
    RejectedRoute,
    Table,
    TableMatch,
    TableRule,
    VirtualHost,
    patterns,
)
from ingressctl.finding_codes import codes
from ingressctl.providers.istio import gateways, routes, workloads
from ingressctl.providers.istio.authorities import RulesByAuthority
from ingressctl.providers.istio.gateways import MESH, GatewayServer
from ingressctl.providers.istio.knative import aliases
from ingressctl.providers.istio.workloads import Workload


class GatewayPort(NamedTuple):
    """A port on gateway pods, shared by all Gateways with the same selector."""

    pods: str
    port: int
    scheme: Literal["", "http", "https"]


@dataclass(slots=True)
class _TableBuilder:
    """The state accumulated while reading VirtualServices."""

    reader: Reader
    rules: dict[tuple[GatewayPort, str], list[TableRule]] = field(default_factory=dict)
    redirects: dict[tuple[GatewayPort, str], str] = field(default_factory=dict)
    entries: dict[GatewayPort, dict[str, None]] = field(default_factory=dict)
    refusals: list[RejectedRoute] = field(default_factory=list)
    findings: dict[Finding, None] = field(default_factory=dict)
    holders: dict[str, Ref] = field(default_factory=dict)
    """The VirtualService that owns each host in the mesh."""
    hosts: dict[Ref, list[str]] = field(default_factory=dict)
    """The qualified hosts of each VirtualService."""
    parsed: dict[Ref, tuple[TableRule, ...]] = field(default_factory=dict)
    """The HTTP rules of each VirtualService for an unknown proxy."""


MESH_PORT = GatewayPort(MESH, 0, "")


def build_table(objects: Iterable[Raw], *, reader: Reader) -> Table:
    """Build a table from the VirtualServices among `objects`."""
    builder = _TableBuilder(reader, entries={MESH_PORT: {MESH: None}})
    known = tuple(dict.fromkeys(_get_entry(obj, reader) for obj in reader.list(ISTIO_GATEWAY)))
    bound: dict[str, list[Raw]] = {
        f"{ref.namespace}/{ref.name}": []
        for ref in map(ref_of, sorted(reader.list(ISTIO_GATEWAY), key=_rank_by_age))
    }
    virtual_services = [obj for obj in objects if kind_of(obj) == VIRTUAL_SERVICE]
    for obj in sorted(virtual_services, key=_rank_by_age):
        ref, spec = ref_of(obj), obj.get("spec") or {}
        builder.parsed[ref] = _read_rules(obj, builder)
        builder.hosts[ref] = [
            gateways.qualify_host(str(host), ref.namespace, reader)
            for host in spec.get("hosts") or ()
        ]
        named = (
            gateways.qualify_name(str(name), ref.namespace)
            for name in spec.get("gateways") or [MESH]
        )
        for name in dict.fromkeys(named) if spec.get("hosts") else ():
            bound.setdefault(name, []).append(obj)
    for name, members in bound.items():
        if name == MESH:
            _add_mesh(members, builder)
        else:
            _add_gateway(name, members, builder)
    hosts = tuple(
        _build_virtual_host(*key, builder)
        for key in builder.rules
        if not _is_superseded(*key, builder)
    )
    return Table("istio", hosts, tuple(builder.refusals), tuple(builder.findings), known)


def _read_rules(obj: Raw, builder: _TableBuilder) -> tuple[TableRule, ...]:
    """Parse an object once for the tables of all its hosts."""

    def parse(reader: Reader) -> tuple[tuple[TableRule, ...], routes.Findings]:
        findings: routes.Findings = {}
        return routes.read_rules(obj, reader=reader, findings=findings), findings

    rules, findings = builder.reader.derived_from(obj, "istio-rules", parse)
    builder.findings.update(findings)
    return rules


def _get_entry(gateway: Raw, reader: Reader) -> str:
    """Return the name under which a Gateway's servers appear in the table."""
    ref = ref_of(gateway)
    return aliases.find_configured_gateway(gateway, reader) or f"{ref.namespace}/{ref.name}"


def _rank_by_age(obj: Raw) -> tuple[bool, str, str, str]:
    """Return a sort key: oldest first, then name. Objects not yet created come last."""
    meta = obj["metadata"]
    created = str(meta.get("creationTimestamp") or "")
    return (not created, created, str(meta.get("name")), str(meta.get("namespace")))


def _add_mesh(members: list[Raw], builder: _TableBuilder) -> None:
    for obj in members:
        ref = ref_of(obj)
        rules = _resolve_rules(builder.parsed[ref], MESH, 0)
        by_authority = RulesByAuthority(rules)
        for host in builder.hosts[ref] if rules else ():
            _bind_mesh(ref, host, by_authority, builder)


def _add_gateway(entry: str, members: list[Raw], builder: _TableBuilder) -> None:
    """Bind VirtualServices to each server of a Gateway in turn."""
    gateway = gateways.find(entry, builder.reader)
    if gateway is None:
        namespace, _, name = entry.partition("/")
        missing = Ref(*ISTIO_GATEWAY, namespace, name)
        builder.findings[Finding.of(codes.GATEWAY_NOT_IN_INPUT, missing, gateway=entry)] = None
    servers = tuple(gateways.parse_servers(gateway)) if gateway else gateways.ASSUMED_SERVERS
    selector = ((gateway or {}).get("spec") or {}).get("selector") or {}
    proxy = _find_proxy(selector if members else {}, builder.reader)
    visible = [obj for obj in members if _admit(obj, entry, servers, proxy, builder)]
    visible.sort(key=lambda obj: _rank_by_export(obj, proxy))
    pods = gateways.format_selector(gateway or {}) or entry
    shown = _get_entry(gateway, builder.reader) if gateway else entry
    for server in sorted(servers, key=lambda item: (item.section, item.scheme, item.port)):
        port = GatewayPort(pods, server.port, server.scheme)
        builder.entries.setdefault(port, {})[shown] = None
        bindings = [item for obj in visible for item in _bind(obj, entry, server, proxy, builder)]
        if server.redirects:  # applies even without a VirtualService
            bindings += [(host, []) for scope, host in server.hosts if scope == "*"]
            builder.redirects.update({(port, host): entry for host, _ in bindings})
        for host, rules in bindings:
            builder.rules.setdefault((port, host), []).extend(rules)


def _find_proxy(selector: Mapping[str, str], reader: Reader) -> Workload:
    """Look up the pods once for all Gateways that select them, such as one for each KIngress."""
    key = ("istio-proxy", *sorted(selector.items()))
    return reader.derived(key, lambda inner: workloads.find(selector, inner))


def _admit(
    obj: Raw,
    entry: str,
    servers: tuple[GatewayServer, ...],
    proxy: Workload,
    builder: _TableBuilder,
) -> bool:
    """Record what the gateway rejects, and return whether its pods may see the object."""
    ref = ref_of(obj)
    hosts = builder.hosts[ref]
    if proxy.namespaces and not gateways.list_exports(obj) & {"*", *proxy.namespaces}:
        namespaces = " or ".join(sorted(proxy.namespaces))
        reason = f"exportTo does not include {namespaces}, where the pods of {entry} run"
        builder.refusals.append(RejectedRoute(ref, entry, tuple(hosts), reason))
        return False
    if aliases.is_generated_binding(obj, gateways.find(entry, builder.reader)):
        return True
    for host in hosts:
        matching = [server for server in servers if server.can_bind(host, ref.namespace)]
        if any(not server.port or _select_section(obj, server) for server in matching):
            continue
        reason = f"Gateway {entry} admits no host {host} from namespace {ref.namespace}"
        suffix = " on a server with the protocol of these routes" if matching else ""
        builder.refusals.append(RejectedRoute(ref, entry, (host,), reason + suffix))
    return True


def _select_section(obj: Raw, server: GatewayServer) -> str:
    """Return the list of routes that the server takes from the object, or ""."""
    if obj["spec"].get(server.section):
        return server.section
    terminates_tls = (server.section, server.scheme) == ("tcp", "https")
    return "tls" if (terminates_tls or not server.port) and obj["spec"].get("tls") else ""


def _rank_by_export(obj: Raw, proxy: Workload) -> tuple[bool, bool]:
    """Sort objects private to the pods' namespace first, and those exported everywhere last."""
    is_public = "*" in gateways.list_exports(obj)
    return is_public, is_public or ref_of(obj).namespace not in proxy.namespaces


def _bind(
    obj: Raw, entry: str, server: GatewayServer, proxy: Workload, builder: _TableBuilder
) -> Iterator[tuple[str, list[TableRule]]]:
    """Yield the hosts that a VirtualService gets on a server, with their rules."""
    ref, reader, section = ref_of(obj), builder.reader, _select_section(obj, server)
    hosts = [host for host in builder.hosts[ref] if server.can_bind(host, ref.namespace)]
    if not hosts or not section:
        return
    if section != "http":
        found = routes.read_stream_rules(
            obj, section, reader=reader, findings=builder.findings, proxy=proxy
        )
        groups: list[tuple[Iterable[TableRule], list[str]]] = [
            ([rule], sni or hosts) for rule, sni in found
        ]
    elif any(rule.matches[0].undecided for rule in builder.parsed[ref]):
        groups = [
            (routes.read_rules(obj, reader=reader, findings=builder.findings, proxy=proxy), hosts)
        ]
    else:
        groups = [(builder.parsed[ref], hosts)]
    for parsed, names in groups:
        rules = _resolve_rules(parsed, entry, server.port)
        if not proxy.namespaces:
            rules = _guess_export(obj, entry, rules, builder)
        narrowed = (host for name in names for host in server.intersect(name, ref.namespace))
        by_authority = RulesByAuthority(rules)
        yield from ((host, by_authority.select(host)) for host in dict.fromkeys(narrowed))


def _guess_export(
    obj: Raw, entry: str, rules: list[TableRule], builder: _TableBuilder
) -> list[TableRule]:
    """Apply exportTo to unknown pods, which usually run in the Gateway's or Istio's namespace."""
    exports, ref = gateways.list_exports(obj), ref_of(obj)
    if "*" in exports:
        return rules
    if exports & {entry.partition("/")[0], workloads.ROOT_NAMESPACE}:
        what = f"exportTo (the namespace of the pods of {entry} is unknown)"
        builder.findings[Finding.of(codes.NOT_EVALUATED, ref, what=what)] = None
        return rules
    builder.findings[Finding.of(codes.ROUTE_NOT_EXPORTED, ref, entry=entry)] = None
    reason = "applies only if exportTo includes the namespace of the gateway's pods"
    return [
        replace(rule, matches=(routes.mark_undecided(rule.matches[0], reason),)) for rule in rules
    ]


def _is_superseded(port: GatewayPort, host: str, builder: _TableBuilder) -> bool:
    """Return whether a wildcard gets the host's requests because the host has no route.

    Istio omits such a host. Without a wildcard it is kept, to show why its rules do not apply.
    """
    matches = (rule.matches[0] for rule in builder.rules[port, host])
    if (port, host) in builder.redirects or any(
        not item.never or item.undecided for item in matches
    ):
        return False
    return any(other != host and (port, other) in builder.rules for other in patterns(host))


def _bind_mesh(ref: Ref, host: str, rules: RulesByAuthority, builder: _TableBuilder) -> None:
    """Bind a host and its short forms in the mesh, where the oldest object wins."""
    names = naming.with_short_forms(host, builder.reader.settings.cluster_domain)
    for name in names:
        holder = builder.holders.setdefault(name, ref)
        if holder == ref:  # assign, since the object may also list the short forms
            builder.rules[MESH_PORT, name] = list(rules.select(name))
        else:
            reason = f"an older VirtualService already defines {name}; sidecars do not merge them"
            builder.refusals.append(RejectedRoute(ref, MESH, (name,), reason))


def _resolve_rules(http: Iterable[TableRule], entry: str, port: int) -> list[TableRule]:
    """Return an object's rules at a gateway, marking any after a catch-all unreachable."""
    kept: list[TableRule] = []
    after_catch_all = False
    for rule in http:
        match = _resolve_gateway_match(rule.matches[0], entry)
        if after_catch_all:
            match = replace(match, never=AFTER_CATCH_ALL, undecided=False)
        resolved = rule if match is rule.matches[0] else replace(rule, matches=(match,))
        kept.append(_resolve_port_match(resolved, port))
        after_catch_all = after_catch_all or is_catch_all(kept[-1])
    return kept


def _resolve_gateway_match(match: TableMatch, entry: str) -> TableMatch:
    """Evaluate the match's gateway restriction ahead of time."""
    if not match.entries:
        return match
    if entry in match.entries:
        return replace(match, entries=())
    never = f"is for {', '.join(match.entries)} only"
    return replace(match, entries=(), never=never, undecided=False)


def _resolve_port_match(rule: TableRule, port: int) -> TableRule:
    """Evaluate the rule's port restriction ahead of time, unless `port` is unknown (0)."""
    match = rule.matches[0]
    if not match.port or not port:
        return rule
    if match.port != port:
        match = replace(match, never=f"is for port {match.port} only", undecided=False)
    return replace(rule, matches=(replace(match, port=0),))


def is_catch_all(rule: TableRule) -> bool:
    """Return whether Istio treats the rule as a catch-all: only prefix / or regex .*."""
    match = rule.matches[0]
    if match.never or match.port:
        return False
    path = match.match.path
    if path is not None and (path.kind, path.value) not in (("prefix", "/"), ("regex", ".*")):
        return False
    return not (match.match.headers or match.match.method or match.without or match.query)


def _build_virtual_host(
    gateway_port: GatewayPort, host: str, builder: _TableBuilder
) -> VirtualHost:
    """Return the virtual host on a port. Gateways move catch-all rules last."""
    rules, entries = builder.rules[gateway_port, host], tuple(builder.entries[gateway_port])
    if gateway_port == MESH_PORT:
        matched = tuple(dict.fromkeys(rule.matches[0].port for rule in rules))
        return VirtualHost(entries, (host,), tuple(rules), matched if all(matched) else ())
    has_repeats = len({(rule.source, rule.name) for rule in rules}) < len(rules)
    ordered = sorted(dict.fromkeys(rules) if has_repeats else rules, key=is_catch_all)
    redirecting = builder.redirects.get((gateway_port, host))
    first = [_build_https_redirect(redirecting)] if redirecting else []
    ports = (gateway_port.port,) if gateway_port.port else ()
    listener = f"the server of Gateway {' and '.join(entries)}"
    return VirtualHost(
        entries, (host,), (*first, *ordered), ports, scheme=gateway_port.scheme, listener=listener
    )


def _build_https_redirect(entry: str) -> TableRule:
    namespace, _, name = entry.partition("/")
    plain = TableMatch(Match(headers=(HeaderMatch(":scheme", "exact", "http"),)))
    return TableRule(
        source=Ref(*ISTIO_GATEWAY, namespace, name),
        name="httpsRedirect",
        matches=(plain,),
        splits=(),
        filters=(Redirect("https"),),
    )
