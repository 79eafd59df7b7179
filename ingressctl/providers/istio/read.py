"""Read VirtualServices into a route table, as gateways and sidecars evaluate them.

Each match becomes a separate rule, in the order written; Istio does not sort by specificity. A
gateway merges the VirtualServices of a host by age and moves catch-all routes last. A sidecar uses
only the oldest.

Only the most specific host applies: once example.com is declared, routes for ``*`` no longer
receive its requests. That also holds across Gateways with the same pods and port, which share a
route table. Delegates, source labels and fault injection are reported but not evaluated.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Literal, NamedTuple

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.model import HeaderMatch, Match, Redirect
from ingressctl.core.outcome import Finding
from ingressctl.core.table import Refusal, Table, TableMatch, TableRule, VirtualHost
from ingressctl.core.world import Reads
from ingressctl.providers.istio import gateways, routes
from ingressctl.providers.istio.gateways import MESH, GatewayServer

VIRTUAL_SERVICE = ("networking.istio.io", "VirtualService")


class GatewayPort(NamedTuple):
    """A port on gateway pods, shared by all Gateways with the same selector."""

    pods: str
    port: int
    scheme: Literal["", "http", "https"]


@dataclass(slots=True)
class _TableBuilder:
    """The state accumulated while reading VirtualServices."""

    reads: Reads
    rules: dict[tuple[GatewayPort, str], list[TableRule]] = field(default_factory=dict)
    redirects: dict[tuple[GatewayPort, str], str] = field(default_factory=dict)
    entries: dict[GatewayPort, dict[str, None]] = field(default_factory=dict)
    refusals: list[Refusal] = field(default_factory=list)
    findings: dict[Finding, None] = field(default_factory=dict)
    holders: dict[str, Ref] = field(default_factory=dict)
    """The VirtualService that owns each host in the mesh."""
    servers: dict[str, tuple[tuple[GatewayPort, GatewayServer], ...]] = field(default_factory=dict)


MESH_PORT = GatewayPort(MESH, 0, "")


def build_table(objects: Iterable[Raw], *, reads: Reads) -> Table:
    """Build a table from the VirtualServices among `objects`."""
    builder = _TableBuilder(reads, entries={MESH_PORT: {MESH: None}})
    known = tuple(
        f"{ref.namespace}/{ref.name}" for ref in map(ref_of, reads.list(gateways.GATEWAY))
    )
    for name in known:
        _load_gateway_ports(name, builder)
    virtual_services = [obj for obj in objects if ref_of(obj)[:2] == VIRTUAL_SERVICE]
    for obj in sorted(virtual_services, key=_rank_by_age):
        _add_virtual_service(obj, builder)
    hosts = tuple(_build_virtual_host(*host_key, builder) for host_key in builder.rules)
    return Table("istio", hosts, tuple(builder.refusals), tuple(builder.findings), known)


def _rank_by_age(obj: Raw) -> tuple[bool, str, str]:
    """Return a sort key: oldest first, then name. Objects not yet created come last."""
    meta = obj["metadata"]
    created = str(meta.get("creationTimestamp") or "")
    return (not created, created, f"{meta.get('name')}.{meta.get('namespace')}")


def _add_virtual_service(obj: Raw, builder: _TableBuilder) -> None:
    ref, spec = ref_of(obj), obj.get("spec") or {}
    http = routes.read_rules(obj, reads=builder.reads, findings=builder.findings)
    hosts = [
        _qualify_host(str(host), ref.namespace, builder.reads) for host in spec.get("hosts") or ()
    ]
    named = spec.get("gateways") or [MESH]
    for name in dict.fromkeys(
        gateways.qualify_name(str(gateway), ref.namespace) for gateway in named
    ):
        if not _is_exported(spec, ref, name):
            reason = f"exportTo does not include the namespace of {name}"
            builder.refusals.append(Refusal(ref, name, tuple(hosts), reason))
            continue
        rules = _resolve_rules(http, name)
        for host in hosts:
            if name == MESH:
                _bind_mesh(ref, host, rules, builder)
            else:
                _bind(ref, name, host, rules, builder)


def _qualify_host(host: str, namespace: str, reads: Reads) -> str:
    """Expand a host without dots to an FQDN. Istio expands no other short names."""
    host = host.lower()
    if "." in host or host == "*":
        return host
    return f"{host}.{namespace}.svc.{reads.settings.cluster_domain}"


def _is_exported(spec: Mapping[str, Any], ref: Ref, entry: str) -> bool:
    to = spec.get("exportTo") or ["*"]
    namespace = entry.partition("/")[0]
    reached = {ref.namespace if item == "." else item for item in to}
    return entry == MESH or "*" in reached or namespace in reached


def _bind(ref: Ref, entry: str, host: str, rules: list[TableRule], builder: _TableBuilder) -> None:
    matching = [
        (gateway_port, server)
        for gateway_port, server in _load_gateway_ports(entry, builder)
        if server.can_bind(host, ref.namespace)
    ]
    if not matching:
        reason = f"Gateway {entry} admits no host {host} from namespace {ref.namespace}"
        builder.refusals.append(Refusal(ref, entry, (host,), reason))
    for gateway_port, server in matching:
        builder.rules.setdefault((gateway_port, host), []).extend(
            _resolve_port_match(rule, gateway_port.port) for rule in rules
        )
        if server.redirects:
            builder.redirects.setdefault((gateway_port, host), entry)


def _load_gateway_ports(
    entry: str, builder: _TableBuilder
) -> tuple[tuple[GatewayPort, GatewayServer], ...]:
    """Return a Gateway's servers, each with the pod port that it listens on."""
    if entry not in builder.servers:
        gateway = gateways.find(entry, builder.reads)
        servers = gateways.ASSUMED_SERVERS if gateway is None else gateways.list_servers(gateway)
        pods = entry if gateway is None else gateways.format_selector(gateway) or entry
        builder.servers[entry] = tuple(
            (GatewayPort(pods, server.port, server.scheme), server) for server in servers
        )
        for gateway_port, _ in builder.servers[entry]:
            builder.entries.setdefault(gateway_port, {})[entry] = None
        if gateway is None:
            namespace, _, name = entry.partition("/")
            missing = Ref(*gateways.GATEWAY, namespace, name)
            builder.findings[Finding.of("IC5002", missing, gateway=entry)] = None
    return builder.servers[entry]


def _bind_mesh(ref: Ref, host: str, rules: list[TableRule], builder: _TableBuilder) -> None:
    """Bind a host and its short forms in the mesh, where the oldest object wins."""
    names = naming.with_short_forms(host, builder.reads.settings.cluster_domain)
    for name in names:
        holder = builder.holders.setdefault(name, ref)
        if holder == ref:  # assign, since the object may also list the short forms
            builder.rules[MESH_PORT, name] = list(rules)
        else:
            reason = f"an older VirtualService already defines {name}; sidecars do not merge them"
            builder.refusals.append(Refusal(ref, MESH, (name,), reason))


def _resolve_rules(http: Iterable[TableRule], entry: str) -> list[TableRule]:
    """Return an object's rules at a gateway, marking any after a catch-all unreachable."""
    kept: list[TableRule] = []
    after_catch_all = False
    for rule in http:
        match = _resolve_gateway_match(rule.matches[0], entry)
        if after_catch_all:
            match = replace(match, never="follows a catch-all rule in the same object")
        kept.append(replace(rule, matches=(match,)))
        after_catch_all = after_catch_all or is_catch_all(kept[-1])
    return kept


def _resolve_gateway_match(match: TableMatch, entry: str) -> TableMatch:
    """Evaluate the match's gateway restriction ahead of time."""
    if not match.entries:
        return match
    never = "" if entry in match.entries else f"is for {', '.join(match.entries)} only"
    return replace(match, entries=(), never=never or match.never)


def _resolve_port_match(rule: TableRule, port: int) -> TableRule:
    """Evaluate the rule's port restriction ahead of time, unless `port` is unknown (0)."""
    match = rule.matches[0]
    if not match.port or not port:
        return rule
    never = "" if match.port == port else f"is for port {match.port} only"
    return replace(rule, matches=(replace(match, port=0, never=match.never or never),))


def is_catch_all(rule: TableRule) -> bool:
    """Return whether Istio treats the rule as a catch-all: prefix / and nothing else."""
    match = rule.matches[0]
    if match.never or match.port:
        return False
    path = match.match.path
    if path is not None and (path.kind, path.value) not in (("prefix", "/"), ("regex", "*")):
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
    ordered = sorted(rules, key=is_catch_all)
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
        source=Ref(*gateways.GATEWAY, namespace, name),
        name="httpsRedirect",
        matches=(plain,),
        splits=(),
        filters=(Redirect("https"),),
    )
