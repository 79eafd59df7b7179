"""Read HTTPRoutes and GRPCRoutes into a route table, with Gateway API's precedence.

Each match becomes a separate rule. Rules are ordered by path (exact, then longest prefix), method,
header count, query parameter count, route age, route name and rule position. Regex precedence is
implementation-specific: Envoy Gateway tries regexes before prefixes, and Istio after all prefixes,
including the catch-all /. Envoy Gateway also prefers exact header and query matches to regexes.

Any other implementation is assumed to rank regexes first. Where that decides between a user's rule
and another, the trace says `unknown`, and `check` reports IC2205.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import partial

from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.core.kinds import GRPC_ROUTE
from ingressctl.core.matching.normalization import Normalization
from ingressctl.core.model import MESH, Match, PathMatch, Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import mesh_config
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import checks
from ingressctl.core.table import RejectedRoute, Table, TableMatch, TableRule, VirtualHost
from ingressctl.providers.gateway_api import (
    implementations,
    rejections,
    route_attachment,
    route_conditions,
    route_rules,
)
from ingressctl.providers.gateway_api.envoy_gateway import behavior
from ingressctl.providers.gateway_api.route_attachment import GATEWAY, GROUP, Attachment

HTTP_ROUTE = (GROUP, "HTTPRoute")

ListenerHostKey = tuple[str, int, str, str]
"""(gateway, port, scheme, host)"""


class ImplementationProfile(Record):
    """An implementation's path precedence."""

    ranks: Mapping[str, int]
    prefers_exact: bool = False
    """Whether the method counts as a header, and the number of exact matches breaks a tie."""


ENVOY = ImplementationProfile({"exact": 0, "regex": 1, "prefix": 2})
ENVOY_GATEWAY = ImplementationProfile(ENVOY.ranks, prefers_exact=True)
ISTIO = ImplementationProfile({"exact": 0, "prefix": 1, "regex": 2})
_MESH = ImplementationProfile(ISTIO.ranks)
_ANY = TableMatch(Match())


@dataclass(slots=True)
class _RuleGroup:
    """Rules that are sorted together. Groups of one host are tried in order of `rank`."""

    rank: tuple[bool, str]
    rules: list[TableRule] = field(default_factory=list)


@dataclass(slots=True)
class _HostBuilder:
    groups: dict[str, _RuleGroup] = field(default_factory=dict)
    listeners: dict[str, None] = field(default_factory=dict)
    owner: Ref | None = None
    normalization: Normalization | None = None


@dataclass(slots=True)
class _TableBuilder:
    reader: Reader
    hosts: dict[ListenerHostKey, _HostBuilder] = field(default_factory=dict)
    profiles: dict[str, ImplementationProfile] = field(default_factory=dict)
    listeners: route_attachment.ListenerCache = field(default_factory=dict)
    refusals: list[RejectedRoute] = field(default_factory=list)
    findings: dict[Finding, None] = field(default_factory=dict)

    def get_profile(self, entry: str) -> ImplementationProfile:
        """Return a gateway's profile."""
        if entry not in self.profiles:
            self.profiles[entry] = detect_profile(entry, self.reader)
        return self.profiles[entry]

    def ensure_host(self, attached: Attachment, host: str) -> _HostBuilder:
        """Return the builder of a host on the attachment's port."""
        key = (attached.entry, attached.port, attached.scheme, host)
        return self.hosts.setdefault(key, _HostBuilder(owner=attached.owner))


def build_table(objects: Iterable[Raw], *, reader: Reader) -> Table:
    """Build a table from the HTTPRoutes and GRPCRoutes among `objects`."""
    builder = _TableBuilder(reader)
    routes = [obj for obj in objects if kind_of(obj) in (HTTP_ROUTE, GRPC_ROUTE)]
    for obj in sorted(routes, key=checks.get_age_key):
        builder.findings.update(dict.fromkeys(route_conditions.report(obj)))
        for parent in checks.get_spec(obj).get("parentRefs") or ():
            _add_route(obj, parent, builder)
    hosts = tuple(
        _build_host(key, builder.hosts[key], builder.get_profile(key[0]))
        for key in sorted(builder.hosts, key=lambda key: key[1:3])
    )
    known = tuple(f"{ref.namespace}/{ref.name}" for ref in map(ref_of, reader.list(GATEWAY)))
    return Table("gateway_api", hosts, tuple(builder.refusals), tuple(builder.findings), known)


def detect_profile(entry: str, reader: Reader) -> ImplementationProfile:
    """Return a Gateway's implementation profile, based on its class's controllerName."""
    if entry == MESH.name:
        return _MESH
    if implementations.is_istio(entry, reader):
        return ISTIO
    return ENVOY_GATEWAY if behavior.is_serving(entry, reader) else ENVOY


def has_known_order(entry: str, reader: Reader) -> bool:
    """Return whether it is known how a Gateway ranks regular expressions against other paths."""
    return detect_profile(entry, reader) is not ENVOY


def _add_route(obj: Raw, parent: Raw, builder: _TableBuilder) -> None:
    by_entry: dict[str, tuple[TableRule, ...]] = {}
    for result in route_attachment.attach_route(
        obj, reader=builder.reader, cache=builder.listeners, only=parent
    ):
        if isinstance(result, RejectedRoute):
            builder.refusals.append(result)
        elif isinstance(result, Finding):
            builder.findings[result] = None
        elif error := _find_error(obj, builder.get_profile(result.entry)):
            builder.refusals.append(RejectedRoute(ref_of(obj), result.entry, result.hosts, error))
        elif reason := rejections.find_reason(obj, parent, result.entry, builder.reader):
            builder.refusals.append(
                RejectedRoute(ref_of(obj), result.entry, result.hosts, reason, has_listener=True)
            )
        else:
            if result.entry not in by_entry:
                read = partial(_read_rules, obj, result.entry, builder.get_profile(result.entry))
                rules = builder.reader.derived_from(obj, ("route-rules", result.entry), read)
                by_entry[result.entry] = rejections.refuse_unresolved(rules, obj, parent)
            _add_attachment(obj, result, by_entry[result.entry], builder)


def _find_error(obj: Raw, profile: ImplementationProfile) -> str:
    """Return why the implementation rejects the whole route, or ""."""
    rules = route_rules.list_specs(obj) if profile is ISTIO else ()
    return next((error for rule in rules for error in implementations.iter_istio_errors(rule)), "")


def _read_rules(
    obj: Raw, entry: str, profile: ImplementationProfile, reader: Reader
) -> tuple[TableRule, ...]:
    rules = route_rules.read(
        obj,
        reader,
        is_mesh=profile is _MESH,
        is_istio=profile is ISTIO,
        alias_refuser=implementations.find_external_name_refuser(entry, reader),
    )
    retries = mesh_config.read_retries(reader) if profile is ISTIO else 0
    return tuple(
        replace(rule, retries=retries) if retries and rule.retries is None else rule
        for rule in rules
    )


def _add_attachment(
    obj: Raw, attached: Attachment, rules: tuple[TableRule, ...], builder: _TableBuilder
) -> None:
    profile, namespace = builder.get_profile(attached.entry), ref_of(obj).namespace
    if profile is _MESH and attached.owner and attached.owner.namespace != namespace:
        never = f"applies only to clients in namespace {namespace}"
        rules = tuple(
            replace(rule, matches=(replace(rule.matches[0], never=never),)) for rule in rules
        )
    normalization = None
    if profile is ENVOY_GATEWAY:
        rules = tuple(behavior.adapt_rule(rule, obj, attached, builder.reader) for rule in rules)
        normalization = behavior.read_normalization(attached, builder.reader)
    for name, key in _iter_group_keys(obj, attached, profile):
        host = builder.ensure_host(attached, name)
        host.normalization = normalization
        group = host.groups.setdefault(key, _RuleGroup(checks.get_age_key(obj)[:2]))
        group.rules.extend(rules)
        host.listeners[attached.listener] = None
    for name in attached.excluded_hosts:
        builder.ensure_host(attached, name)


def _iter_group_keys(
    obj: Raw, attached: Attachment, profile: ImplementationProfile
) -> Iterator[tuple[str, str]]:
    """Yield each host with its rule group. Istio merges routes by the hostname as written."""
    if profile is not ISTIO:
        yield from ((host, "") for host in attached.hosts)
        return
    # Groups of equal age are ordered by the name of istiod's internal VirtualService.
    owner = f"{attached.owner.namespace}~{attached.owner.name}" if attached.owner else ""
    for written in obj["spec"].get("hostnames") or ("*",):
        names = () if written == "*" else (written.lower(),)
        for host in route_attachment.intersect_hostnames(attached.hostname, names):
            if host in attached.hosts:
                yield host, f"{owner}~{attached.listener}~{written}"


def _build_host(
    key: ListenerHostKey, host: _HostBuilder, profile: ImplementationProfile
) -> VirtualHost:
    entry, port, scheme, name = key
    rules, owner = _sort_rules(host, profile), host.owner
    if profile is _MESH and owner and all(rule.matches[0].never for rule in rules):
        # Clients in namespaces without a route of their own reach the Service directly.
        split = WeightedBackend(Service(owner.namespace, owner.name), port)
        rules += (TableRule(owner, "default", (_ANY,), (split,)),)
    listener = f"listener {' and '.join(host.listeners)} of Gateway {entry}"
    return VirtualHost(
        (entry,),
        (name,),
        rules,
        (port,) if port else (),
        scheme=scheme,  # type: ignore[arg-type]
        listener="the mesh route" if profile is _MESH else listener,
        normalization=host.normalization,
    )


def _sort_rules(host: _HostBuilder, profile: ImplementationProfile) -> tuple[TableRule, ...]:
    """Sort rules by match precedence. The stable sort keeps age, name and rule order.

    A group's catch-all rule, and the rules that it hides, follow the rules of all other groups.
    """
    first: list[TableRule] = []
    last: list[TableRule] = []
    for _, group in sorted(host.groups.items(), key=lambda item: (item[1].rank, item[0])):
        rules = sorted(group.rules, key=lambda rule: _rank_rule(rule, profile))
        end = next((i for i, rule in enumerate(rules) if rule.matches[0] == _ANY), len(rules))
        first += rules[:end]
        last += rules[end:]
    return tuple(dict.fromkeys((*first, *last)))


def _rank_rule(rule: TableRule, profile: ImplementationProfile) -> tuple[int, ...]:
    match = rule.matches[0].match
    path = match.path or PathMatch("prefix", "/")
    rank, length = profile.ranks[path.kind], len(path.value)
    if rule.source.group_kind == GRPC_ROUTE:
        rank = ISTIO.ranks[path.kind] if match.path else len(ISTIO.ranks)
    elif profile.ranks is ISTIO.ranks and path.kind == "prefix":
        length = len(path.value.removesuffix("/"))
    query = rule.matches[0].query
    if not profile.prefers_exact:
        return (rank, -length, not match.method, -len(match.headers), -len(query))
    headers = [item.kind for item in match.headers] + (["exact"] if match.method else [])
    parameters = [item.kind for item in query]
    counts = (len(headers), headers.count("exact"), len(parameters), parameters.count("exact"))
    return (rank, -length, *(-count for count in counts))
