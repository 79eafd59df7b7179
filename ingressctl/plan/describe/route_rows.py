"""Flatten route tables into one row per host, rule and backend.

The rows come from all routing objects in the snapshot, not only the generated ones.
"""

import re
from collections.abc import Callable, Iterable, Iterator

from ingressctl.api.knative import ingresses
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref, controller_ref
from ingressctl.core.model import HeaderMatch, Match, Redirect, Service, WeightedBackend
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import (
    MODEL_HEADER,
    NO_BACKEND,
    RejectedRoute,
    Table,
    TableMatch,
    TableRule,
    VirtualHost,
    header_matches,
    pattern_fault,
    sources,
)
from ingressctl.extensions.second_hop.envoy_hop import ENVOY
from ingressctl.plan.describe import backend_failures, ready_state
from ingressctl.plan.describe.tag_routes import TagRoute
from ingressctl.plan.routing import host_tables
from ingressctl.plan.routing.gateway_topology import MESH

NONE = "<none>"
UNKNOWN = "<unknown>"
MATCH_ALL_REGEXES = frozenset(("^/.*$", "/.*", ".*", "^.*$"))
"""Regular expressions that match every path."""
MATCH_ALL = TableMatch(Match())


_PORT = re.compile(r":\d")
HOST_HEADERS = frozenset((":authority", "host"))
"""Header matches to omit because they repeat the HOST column."""

ModelFinder = Callable[[WeightedBackend], str]


class RouteRow(Record):
    """One backend of a rule at a host. `weight` is None if nothing is forwarded.

    `ready` is the readiness that the route or its gateway reports.
    """

    source: Ref
    host: str
    rule: str
    backend: str
    weight: float | None
    provider: str
    ready: str
    gateways: tuple[str, ...]
    reason: str = ""
    """The reason the gateway rejected the route or cannot reach the backend."""
    model: str = ""
    """The backend's model or image, if it was looked up and is known."""
    is_backend_down: bool = False
    """Whether the route is served, but the backend's component answers no request."""

    @property
    def percent(self) -> str:
        """The weight formatted as a percentage."""
        return NONE if self.weight is None else f"{self.weight * 100:g}"


def build_tables(reader: Reader, extra_tables: tuple[Table, ...] = ()) -> tuple[Table, ...]:
    """Return all route tables of the snapshot, including the routes that Knative would add."""
    return (*extra_tables, *host_tables.read_with_predictions(reader))


def list_rows(
    route_tables: Iterable[Table],
    reader: Reader,
    *,
    include: Callable[[Ref], bool] = lambda _: True,
    find_model: ModelFinder | None = None,
) -> tuple[RouteRow, ...]:
    """Return the rows of included objects, sorted by namespace, host and rule order."""
    merged: dict[tuple[Ref, str, str, str], RouteRow] = {}
    for table in route_tables:
        for row in (
            *_list_accepted(table, reader, include, find_model),
            *_list_rejected(table, include),
            *_list_unread(table, include),
        ):
            key = (row.source, row.host, row.rule, row.backend)
            before = merged.get(key)
            merged[key] = row if before is None else _merge_rows(before, row)
    return tuple(sorted(merged.values(), key=_rank))


def _rank(row: RouteRow) -> tuple[str, str, bool]:
    """Return a row's sort key. Envoy comes last, because it may be a host's second hop."""
    return row.source.namespace, row.host, row.provider == ENVOY


def add_tag_rows(
    rows: tuple[RouteRow, ...],
    tags: Iterable[TagRoute],
    reader: Reader,
    find_model: ModelFinder | None = None,
) -> tuple[RouteRow, ...]:
    """Add the tag hosts that Knative serves, if no routing object in the snapshot lists them."""
    hosts = {row.host for row in rows}
    added = (
        RouteRow(
            tag.source,
            tag.host,
            "/*",
            format_backend(tag.backend, tag.source),
            1.0,
            "knative",
            _get_ready(tag.source, reader),
            (),
            model=find_model(tag.backend) if find_model else "",
        )
        for tag in tags
        if tag.source != tag.service and not tag.header and tag.host not in hosts
    )
    return tuple(sorted((*rows, *added), key=_rank))


def drop_mesh_copies(rows: Iterable[RouteRow], reader: Reader) -> tuple[RouteRow, ...]:
    """Keep one of the rows that a KIngress has once for its gateways and once for the mesh."""
    unique: dict[RouteRow, RouteRow] = {}
    for row in rows:
        owner = controller_ref(reader.get(row.source) or {})
        if owner is not None and owner.group_kind == ingresses.KIND:
            unique.setdefault(replace(row, source=owner, gateways=()), row)
        else:
            unique[row] = row
    return tuple(unique.values())


def _merge_rows(first: RouteRow, other: RouteRow) -> RouteRow:
    """Merge one rule's rows from two gateways, preferring an accepted row."""
    kept = other if first.reason and not other.reason else first
    entries = tuple(dict.fromkeys((*first.gateways, *other.gateways)))
    return replace(kept, gateways=entries)


def _list_accepted(
    table: Table, reader: Reader, include: Callable[[Ref], bool], find_model: ModelFinder | None
) -> Iterator[RouteRow]:
    for virtual_host in table.hosts:
        for rule in virtual_host.rules:
            if include(rule.source) and not any(map(is_knative_probe, rule.matches)):
                yield from _expand_rule(table.provider, virtual_host, rule, reader, find_model)


def is_knative_probe(match: TableMatch) -> bool:
    """Return whether a match is for Knative's readiness probes.

    They have a copy of every rule, which serves no user request.
    """
    return any(item.name.lower() == ingresses.HASH_HEADER.lower() for item in match.match.headers)


def is_grpc_header(header: HeaderMatch) -> bool:
    """Return whether a header match selects gRPC requests."""
    is_grpc = header.value.lstrip("^").startswith("application/grpc")
    return is_grpc and header.name.lower() == "content-type"


def _expand_rule(
    provider: str,
    virtual_host: VirtualHost,
    rule: TableRule,
    reader: Reader,
    find_model: ModelFinder | None,
) -> Iterator[RouteRow]:
    ready = _get_ready(rule.source, reader)
    rejected = {item.split: item for item in rule.refused}
    entries = _list_entries(virtual_host, rule)
    for host in virtual_host.hosts:
        if rule.matches and all(_is_for_other_host(match, host) for match in rule.matches):
            continue
        prefix = (rule.source, host or "*", format_matches(rule))
        for split, share in rule.shares():
            rejection = rejected.get(split)
            name = format_backend(split, rule.source)
            yield RouteRow(
                *prefix,
                name,
                share,
                provider,
                "False" if rejection else ready,
                entries,
                rejection.reason if rejection else "",
                find_model(split) if find_model else "",
                backend_failures.find(split.target, reader) is not None,
            )
        if not rule.shares():
            yield RouteRow(*prefix, _format_direct_response(rule), None, provider, ready, entries)


def _list_entries(virtual_host: VirtualHost, rule: TableRule) -> tuple[str, ...]:
    """Return the host's gateways, or none if the rule cannot match there."""
    is_unused = rule.matches and all(match.never and not match.undecided for match in rule.matches)
    return () if is_unused else virtual_host.entries


def _is_for_other_host(match: TableMatch, host: str) -> bool:
    """Return whether a match's authority condition excludes this host.

    A VirtualService lists every rule under each of its hosts, and then tests the authority.
    """
    if not host or "*" in host or pattern_fault(match):
        return False
    tests = (item for item in match.match.headers if item.name == ":authority")
    return any(not (header_matches(item, host) or _PORT.search(item.value)) for item in tests)


def _list_rejected(table: Table, include: Callable[[Ref], bool]) -> Iterator[RouteRow]:
    """Yield a row for each host of a route that the gateways rejected.

    A gateway accepts a route for a host if any of its listeners does. A route may also list several
    gateways, each of which accepts only some of its hosts.
    """
    served: dict[Ref, dict[str, set[str]]] = {}
    for host in table.hosts if table.refusals else ():
        for source in {rule.source for rule in host.rules}:
            for entry in host.entries:
                served.setdefault(source, {}).setdefault(entry, set()).update((*host.hosts, "*"))
    for refusal in table.refusals:
        by_entry = served.get(refusal.source, {})
        accepted = by_entry.get(refusal.entry, set())
        if accepted and refusal.hosts and refusal.entry != MESH:
            accepted = accepted.union(*(by_entry[entry] for entry in by_entry.keys() - {MESH}))
        if include(refusal.source) and not accepted.issuperset(refusal.hosts or ("*",)):
            yield from _expand_rejection(table.provider, refusal)


def _list_unread(table: Table, include: Callable[[Ref], bool]) -> Iterator[RouteRow]:
    """Yield a row for each object of which no rule is known."""
    read = sources((table,)) if table.unknown else ()
    for item in table.unknown:
        if include(item.source) and item.source not in read:
            cells = (UNKNOWN, UNKNOWN, UNKNOWN, None, table.provider, UNKNOWN)
            yield RouteRow(item.source, *cells, (), item.reason)


def _expand_rejection(provider: str, refusal: RejectedRoute) -> Iterator[RouteRow]:
    entries = (refusal.entry,) if refusal.entry else ()
    for host in refusal.hosts or ("*",):
        yield RouteRow(
            refusal.source, host, NONE, NONE, None, provider, "False", entries, refusal.reason
        )


def _get_ready(source: Ref, reader: Reader) -> str:
    obj = reader.get(source)
    return (ready_state.get_state(obj).status if obj is not None else "") or UNKNOWN


def _format_direct_response(rule: TableRule) -> str:
    if rule.status == NO_BACKEND and any(match.undecided for match in rule.matches):
        return UNKNOWN
    redirect = next((item for item in rule.filters if isinstance(item, Redirect)), None)
    return f"redirect:{redirect.status}" if redirect else f"status:{rule.status}"


def format_backend(split: WeightedBackend, source: Ref) -> str:
    """Return ``name:port``, adding the namespace if it differs from the route's."""
    target = split.target
    port = f":{split.port}" if split.port else ""
    port += f"({split.subset})" if split.subset else ""
    if not isinstance(target, Service):
        return f"{target.host}{port}"
    namespace_suffix = "" if target.namespace == source.namespace else f".{target.namespace}"
    return f"{target.name}{namespace_suffix}{port}"


def format_matches(rule: TableRule) -> str:
    """Format a rule's first match and the number of additional ones."""
    first, *rest = rule.matches or (None,)
    text = format_match(first) if first else "/*"
    return f"{text}+{len(rest)}" if rest else text


def format_match(table_match: TableMatch) -> str:
    """Format a match without spaces, as in ``POST:/v1/models/*,x-user=me`` or ``model=llama``."""
    inner = table_match.match
    method = f"{inner.method}:" if inner.method else ""
    parts = [
        _format_header(item)
        for item in (*inner.headers, *table_match.query)
        if item.name not in HOST_HEADERS
    ]
    parts += [f"!{_format_header(item)}" for item in table_match.without]
    if inner.headers and inner.headers[0].name == MODEL_HEADER:  # all models have the same paths
        return "".join(",".join(parts).removeprefix(":").split())
    return "".join(f"{method}{','.join([format_path(table_match), *parts])}".split())


def format_path(table_match: TableMatch) -> str:
    """Format a match's path: ``/exact``, ``/prefix/*`` or ``~regex``."""
    path = table_match.match.path
    if path is None:
        return "/*"
    if path.kind == "regex":
        return "/*" if path.value in MATCH_ALL_REGEXES else f"~{path.value}"
    if path.kind == "exact":
        return path.value
    if path.value.endswith("/") or table_match.prefix == "character":
        return f"{path.value}*"
    return f"{path.value}/*"


def _format_header(item: HeaderMatch) -> str:
    operator = {"exact": "=", "regex": "~", "prefix": "^", "present": ""}[item.kind]
    return f"{item.name}{operator}{item.value}"
