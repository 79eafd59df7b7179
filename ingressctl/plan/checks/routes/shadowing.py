"""Check for routes that shadow each other on the same host.

Routes compete only within a virtual host of the route table, which also decides their order.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.kserve import llm_services
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, labels_of
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import (
    HTTP_ROUTE,
    INFERENCE_SERVICE,
    INGRESS,
    LLM_INFERENCE_SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.model import Target
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext, get_age_key, get_spec
from ingressctl.core.table import Table, TableRule, VirtualHost, patterns
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import match_order, rule_coverage
from ingressctl.providers.ingress import read as ingresses
from ingressctl.providers.istio.gateways import MESH, qualify_name

_MODEL_PATHS = ("/v1/", "/v2/models/", "/openai/")

_MAX_HIDDEN_ROUTES = 10
"""The wildcard routes that are reported for one host. The newest are chosen."""

_SAME_MATCH = (
    "change the host or match of {loser}; deleting {winner} instead would move its requests"
)
_GENERATED_MATCH = "change the host or match of {winner}, because {loser} is generated from {owner}"
_SAME_MODEL = (
    "give the LLMInferenceServices different model and adapter names or rules, or let them share "
    "the requests with spec.router.route.group and weight"
)
_SAME_GROUP = (
    "both are in one traffic group, but KServe shares requests only among ready members with the "
    "same model name and the same adapters; list the same adapters in both, or give the services "
    "different model and adapter names"
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each pair of routes in which one receives the other's requests."""
    istio = route_tables.load("istio", context)
    hosts = [
        host
        for host in istio.hosts
        if MESH not in host.entries
        and host.rules
        and host.rules[0].source.group_kind == VIRTUAL_SERVICE
    ]
    yield from _check_hidden_wildcards(hosts, context)
    table = route_tables.load("gateway_api", context)
    conflicts = (*_check_shadowed_rules(hosts, context), *_check_gateway_api(table, context))
    yield from conflicts
    reported = {finding.refs for finding in conflicts}
    unreachable = _check_unreachable_rules((*istio.hosts, *table.hosts), context)
    yield from (finding for finding in unreachable if finding.refs not in reported)
    ingress = sorted(_list_ingress_matches(context), key=lambda claim: claim.age)
    yield from _check_duplicate_matches(ingress, context)


def _check_hidden_wildcards(hosts: list[VirtualHost], context: CheckContext) -> Iterator[Finding]:
    """Report hosts with only path rules, whose other paths no longer reach a wildcard."""
    index = {(host.entries, host.ports, host.hosts[0]): host for host in hosts}
    wildcards = {
        key: list(dict.fromkeys(rule.source for rule in host.rules if not rule.matches[0].never))
        for key, host in index.items()
        if key[2].startswith("*")
    }
    for (entries, ports, name), host in index.items():
        sources = {rule.source for rule in host.rules}
        others = (
            (pattern, source)
            for pattern in dict.fromkeys(patterns(name))
            for source in reversed(wildcards.get((entries, ports, pattern), ()))
            if source not in sources
        )
        hidden = list(islice(others, _MAX_HIDDEN_ROUTES))
        matches = list(rule_coverage.list_applicable(host)) if hidden else []
        if any(rule_coverage.is_unconditional(match) for _, match in matches):
            continue
        for source in dict.fromkeys(rule.source for rule, _ in matches):
            gateway = _find_gateway(source, host, context)
            for star, other in hidden:
                yield Finding.of(
                    codes.WILDCARD_ROUTE_HIDDEN,
                    source,
                    other,
                    path="spec.hosts",
                    host=name,
                    gateway=gateway,
                    star=star,
                    hidden=str(other),
                    by=str(source),
                    remedy=remedies.offer(
                        context.settings.controller,
                        remedies.SET_PATH_HOSTS,
                        "use a dedicated domain",
                    ),
                )


def _check_shadowed_rules(hosts: list[VirtualHost], context: CheckContext) -> Iterator[Finding]:
    """Report VirtualServices whose requests another VirtualService matches first."""
    seen: set[tuple[Ref, Ref, str]] = set()
    for host in (item for item in hosts if _has_several_owners(item, context)):
        for late, early, path in rule_coverage.list_covered(rule_coverage.list_applicable(host)):
            loser, winner, name = late.source, early.source, host.hosts[0]
            if (
                context.get_owner(winner) == context.get_owner(loser)
                or (winner, loser, name) in seen
            ):
                continue
            if path and (late.splits, late.filters) == (early.splits, early.filters):
                continue
            seen.add((winner, loser, name))
            is_older = _get_age(winner, context) < _get_age(loser, context)
            yield Finding.of(
                codes.RULES_SHADOWED_BY_PREFIX,
                loser,
                winner,
                host=name,
                gateway=_find_gateway(loser, host, context),
                winner=str(winner),
                loser=str(loser),
                broad=f"path {path.kind} {path.value}" if path else "every path",
                rank="is older" if is_older else "takes precedence",
            )


def _check_unreachable_rules(
    hosts: tuple[VirtualHost, ...], context: CheckContext
) -> Iterator[Finding]:
    """Report rules that a user wrote and whose requests all go somewhere else."""
    written = {
        ref
        for ref in {rule.source for host in hosts for rule in host.rules}
        if ref.group_kind in (VIRTUAL_SERVICE, HTTP_ROUTE)
        and (obj := context.snapshot.get(ref))
        and not controller_of(obj)
    }
    relevant = [host for host in hosts if any(rule.source in written for rule in host.rules)]
    for late, early in rule_coverage.list_unreachable(relevant):
        if late.source in written and _get_action(late) != _get_action(early):
            refs = dict.fromkeys((late.source, early.source))
            entries = (entry for host in relevant if late in host.rules for entry in host.entries)
            is_assumed = any(
                match_order.is_assumed(early, late, entry, context.reader) for entry in entries
            )
            code = codes.RULE_ORDER_UNKNOWN if is_assumed else codes.UNREACHABLE_RULE
            finding = Finding.of(code, *refs, rule=late.name, winner=f"{early.source} {early.name}")
            is_foreign = is_assumed and context.get_owner(early.source) != late.source
            yield replace(finding, failed_urls=_list_model_paths(late)) if is_foreign else finding


def _list_model_paths(rule: TableRule) -> frozenset[str]:
    """Return a rule's paths that models serve. If it wins, it takes those requests from them."""
    paths = (item.match.path.value for item in rule.matches if item.match.path)
    return frozenset(
        path
        for path in paths
        if any(path.startswith(prefix) or prefix.startswith(path) for prefix in _MODEL_PATHS)
    )


def _get_action(rule: TableRule) -> tuple[object, ...]:
    return rule.splits, rule.filters, rule.status


def _has_several_owners(host: VirtualHost, context: CheckContext) -> bool:
    return len({context.get_owner(rule.source) for rule in host.rules}) > 1


def _get_age(ref: Ref, context: CheckContext) -> tuple[bool, str, str, str]:
    return get_age_key(context.snapshot.get(ref) or {})


def _find_gateway(ref: Ref, host: VirtualHost, context: CheckContext) -> str:
    """Return the Gateway that binds the object to a virtual host shared by several."""
    listed = get_spec(context.snapshot.get(ref) or {}).get("gateways") or ()
    names = (qualify_name(str(name), ref.namespace) for name in listed)
    return next((name for name in names if name in host.entries), host.entries[0])


class RouteMatch(NamedTuple):
    """One match of a route at a host and gateway, serialized for comparison."""

    ref: Ref
    age: tuple[bool, str, str, str]
    entry: str
    host: str
    match: bytes
    group_backends: frozenset[Target] = frozenset()
    """The backends of a rule that the members of a traffic group repeat in their routes."""

    @property
    def created(self) -> tuple[bool, str]:
        """The part of `age` that orders by time, without the name that breaks ties."""
        is_uncreated, timestamp, _, _ = self.age
        return is_uncreated, timestamp


def _check_gateway_api(table: Table, context: CheckContext) -> Iterator[Finding]:
    for host in table.hosts:
        if _has_several_owners(host, context):
            yield from _check_duplicate_matches(_list_route_matches(host, context), context)


def _list_route_matches(host: VirtualHost, context: CheckContext) -> Iterator[RouteMatch]:
    entry, name = host.entries[0], host.hosts[0]
    if entry == MESH:
        service, namespace, _ = service_hosts.split(name)
        entry, name = ":".join((f"Service {namespace}/{service}", *map(str, host.ports))), "*"
    for rule, match in rule_coverage.list_applicable(host):
        obj = context.snapshot.get(rule.source) or {}
        is_grouped = llm_services.GROUP_LABEL in labels_of(obj)
        shared = frozenset(split.target for split in rule.splits if is_grouped)
        for listener in [""] if host.ports else _list_named_listeners(obj, entry):
            key = repr((listener, match)).encode()
            yield RouteMatch(rule.source, get_age_key(obj), entry, name, key, shared)


def _list_named_listeners(route: Raw, entry: str) -> list[str]:
    """Return the listeners that a route selects on a parent that is not in the snapshot."""
    return [
        str(parent.get("sectionName") or parent.get("port") or "")
        for parent in get_spec(route).get("parentRefs") or ()
        if parent.get("name") == entry.rpartition("/")[2]
    ]


def _list_ingress_matches(context: CheckContext) -> Iterator[RouteMatch]:
    """Yield the class, host and path of each Ingress rule.

    Canary Ingresses of ingress-nginx are skipped, because they repeat the main Ingress's match by
    design.
    """
    for ref, obj in context.list_objects(INGRESS):
        nginx = ingresses.read_nginx_annotations(obj, context.reader)
        if nginx and nginx.is_on("canary"):
            continue
        name = f"ingress class {ingresses.resolve_class(obj, context.reader)!r}"
        for rule in get_spec(obj).get("rules") or ():
            for path in (rule.get("http") or {}).get("paths") or ():
                key = repr((path.get("path"), path.get("pathType"))).encode()
                host = str(rule.get("host") or "*")
                yield RouteMatch(ref, get_age_key(obj), name, host, key)


def _check_duplicate_matches(
    claims: Iterable[RouteMatch], context: CheckContext
) -> Iterator[Finding]:
    """Report routes that lose to an earlier route with the same host and match."""
    by_slot: dict[tuple[str, str, bytes], list[RouteMatch]] = defaultdict(list)
    for claim in claims:
        by_slot[claim.entry, claim.host, claim.match].append(claim)
    # The finding does not name the match, so two routes get one for each host.
    found = (
        _report_duplicate(loser, winner, context)
        for winner, *losers in by_slot.values()
        for loser in losers
        if _is_rival(loser, winner, context)
    )
    yield from dict.fromkeys(found)


def _is_rival(loser: RouteMatch, winner: RouteMatch, context: CheckContext) -> bool:
    """Return whether two routes with the same match conflict.

    Routes of one owner or of one traffic group repeat a match on purpose.
    """
    has_same_owner = context.get_owner(loser.ref) == context.get_owner(winner.ref)
    return not has_same_owner and winner.group_backends.isdisjoint(loser.group_backends)


def _report_duplicate(loser: RouteMatch, winner: RouteMatch, context: CheckContext) -> Finding:
    refs = [loser.ref, winner.ref]
    owners = [context.get_owner(ref) for ref in refs]
    if all(owner.group_kind == LLM_INFERENCE_SERVICE for owner in owners):
        remedy = _select_model_remedy(loser.ref, winner.ref, context)
        refs = [*owners, *refs]
    elif all(_has_shared_catch_all(ref, winner.host, context) for ref in refs):
        remedy = remedies.offer(context.settings.controller, *remedies.WAYS_TO_PATH_ROUTES)
    elif owners[0] != loser.ref and owners[1] == winner.ref:
        remedy = _GENERATED_MATCH.format(owner=owners[0], loser=loser.ref, winner=winner.ref)
    else:
        remedy = _SAME_MATCH.format(loser=loser.ref, winner=winner.ref)
    is_older = winner.created < loser.created
    return Finding.of(
        codes.ROUTE_SHADOWED,
        *refs,
        host=winner.host,
        entry=winner.entry,
        winner=str(winner.ref),
        loser=str(loser.ref),
        rank="is older than" if is_older else "sorts before",
        remedy=remedy,
    )


def _has_shared_catch_all(route: Ref, host: str, context: CheckContext) -> bool:
    """Return whether a route is a service's own HTTPRoute, with the host of pathTemplate added."""
    service = Ref(*INFERENCE_SERVICE, route.namespace, route.name)
    step = context.steps.get(service)
    if step is None or route.group_kind != HTTP_ROUTE:
        return False
    hosts = (item for desired in step.outcome.routes for item in desired.hosts())
    return any(item.origin == "shared" and item.name == host for item in hosts)


def _select_model_remedy(loser: Ref, winner: Ref, context: CheckContext) -> str:
    def get_group(route: Ref) -> str | None:
        return labels_of(context.snapshot.get(route) or {}).get(llm_services.GROUP_LABEL)

    has_same_group = get_group(loser) == get_group(winner) and loser.namespace == winner.namespace
    return _SAME_GROUP if get_group(loser) and has_same_group else _SAME_MODEL
