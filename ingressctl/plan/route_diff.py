"""Condense a traffic report into a diff of each service's routes.

The report has an entry for every host, listener and rule, in the words of the provider's objects.
Here, hosts that change alike share their lines, rules are named by what a client sends, and
backends by their short names, so that a change reads the same on every provider.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Literal

from ingressctl.api.model_host import MODEL_HEADER
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core.model import HeaderMatch
from ingressctl.core.table import Request, TableMatch
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic import probes
from ingressctl.plan.traffic.model import ChangeKind, Destination, Shares, TrafficChange
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.plan.traffic.routing_state import RoutingState

Mark = Literal["+", "-", "~"]

HARMFUL_KINDS: tuple[ChangeKind, ...] = ("lost", "public", "unprotected", "shadowed")
ANY_REQUEST = "/*"

_FORWARDING_KINDS = ("backend", "weight", "new")
_GRPC = "gRPC"
_OPERATORS = {"exact": ": {}", "prefix": ": {}*", "regex": ": ~{}", "present": ""}


class RuleChange(Record):
    """A change to the handling of the requests that match one rule.

    A change of backends has `before` and `after`. Any other kind has the report's `detail`.
    """

    mark: Mark
    match: str
    kind: ChangeKind
    before: Shares = ()
    after: Shares = ()
    detail: str = ""


class HostGroup(Record):
    """Hosts that change alike. `rules` counts the hosts with each change; the first has all."""

    hosts: tuple[str, ...]
    rules: dict[RuleChange, int]
    is_new: bool


class Harm(Record):
    """A URL that stops answering, or that becomes more open."""

    kind: ChangeKind
    url: str
    detail: str


class RouteDiff(Record):
    """The effect of a change on the requests and pods of one owner."""

    harms: tuple[Harm, ...]
    groups: tuple[HostGroup, ...]
    restarts: tuple[TrafficChange, ...]
    waits_for: tuple[Ref, ...]


def group_by_owner(traffic: TrafficReport) -> dict[Ref, list[TrafficChange]]:
    """Return the changes of each object that a user wrote."""
    owners: dict[Ref, list[TrafficChange]] = {}
    for change in traffic.changes:
        owners.setdefault(traffic.after.find_owner(change.owner), []).append(change)
    return owners


def build(owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport) -> RouteDiff:
    """Return the diff of one owner's changes."""
    routed = drop_grpc_twins(change for change in changes if change.request)
    harmful = [change for change in routed if change.kind in HARMFUL_KINDS]
    others = [change for change in routed if change.kind not in HARMFUL_KINDS]
    others += drop_grpc_twins(_iter_silent_rules(others, traffic))
    return RouteDiff(
        _list_harms(harmful, traffic),
        _group_hosts(owner, others, traffic),
        tuple(change for change in changes if change.kind == "restart"),
        tuple(sorted({ref for change in changes for ref in change.waits_for})),
    )


def drop_grpc_twins(changes: Iterable[TrafficChange]) -> list[TrafficChange]:
    """Leave out the change of a gRPC rule if the same rule for HTTP changes in the same way.

    Some providers need a copy of each rule that sends gRPC to another port of the next hop.
    """
    changes = list(changes)
    if not any(map(_is_grpc, changes)):
        return changes

    def identify(change: TrafficChange) -> object:
        names = (
            _name_rule(side, with_grpc=False) for side in (change.before, change.after) if side
        )
        return (change.kind, change.owner, change.host, change.is_public, *names)

    plain = {identify(change) for change in changes if not _is_grpc(change)}
    return [change for change in changes if not (_is_grpc(change) and identify(change) in plain)]


def _is_grpc(change: TrafficChange) -> bool:
    headers = change.request.headers if change.request else {}
    return headers.get("content-type", "").startswith("application/grpc")


def _iter_silent_rules(
    changes: Sequence[TrafficChange], traffic: TrafficReport
) -> Iterator[TrafficChange]:
    """Yield the rules that a changed host gains or loses although their requests stay put.

    The tag of the stable revision is one: it keeps the backend that used to get every request.
    """
    examples = {
        (change.host, change.is_public, change.request.scheme, change.request.port): change
        for change in changes
        if change.request and change.before and change.after
    }
    for change in examples.values():
        assert change.request
        assert change.before
        assert change.after
        old, new = (_list_matches(state, change.host) for state in (traffic.before, traffic.after))
        differing = tuple(
            match for text, match in (old | new).items() if (text in old) != (text in new)
        )
        for probe in probes.list_probes(differing) if differing else ():
            request = replace(
                change.request, method=probe.method, path=probe.path, headers=probe.headers
            )
            before = _resolve(traffic.before, request, change.before)
            after = _resolve(traffic.after, request, change.after)
            if not (before and after) or before.backends != after.backends:
                continue
            if (after.match in old) != (before.match in new):
                yield replace(
                    change, kind="backend", detail="", request=request, before=before, after=after
                )


def _resolve(state: RoutingState, request: Request, like: Destination) -> Destination | None:
    port = request.port if state.is_public(like.gateway) else 0
    return state.resolve(replace(request, entry=like.gateway, port=port))


def _list_matches(state: RoutingState, host: str) -> dict[str, TableMatch]:
    """Return the matches of a host's rules, by the text that a `Destination` has for them."""
    return {
        route_rows.format_match(match): match
        for item in state.find_virtual_hosts(host)
        for rule in item.rules
        for match in rule.matches or (route_rows.MATCH_ALL,)
    }


def _list_harms(changes: Sequence[TrafficChange], traffic: TrafficReport) -> tuple[Harm, ...]:
    """Return a harm per URL, without the rules that a more general one of the same host covers."""
    found: dict[tuple[object, str], list[TrafficChange]] = {}
    for change in changes:
        is_old = change.kind in ("lost", "shadowed")
        destination = change.before if is_old else change.after
        assert destination
        effect = (change.kind, change.host, change.is_public, change.detail)
        found.setdefault((effect, _name_rule(destination)), []).append(change)
    harms = []
    for (key, rule), items in sorted(found.items(), key=lambda item: _rank_harm(item[1][0])):
        path = rule.partition(", ")[0]
        if any(one != rule and (key, one) in found for one in (ANY_REQUEST, path)):
            continue
        host = _name_host(items, traffic)
        url = host if rule == ANY_REQUEST else f"{host}{'' if rule[0] == '/' else ' '}{rule}"
        harms.append(Harm(items[0].kind, _add_visibility(url, items[0]), items[0].detail))
    return tuple(dict.fromkeys(harms))


def _rank_harm(change: TrafficChange) -> tuple[int, bool, int, str]:
    return (HARMFUL_KINDS.index(change.kind), not change.is_public, len(change.host), change.host)


def _name_host(changes: Sequence[TrafficChange], traffic: TrafficReport) -> str:
    """Return the host of equal changes, with the scheme or port if they leave out another one."""
    host = changes[0].host
    listeners = sorted({(one.request.scheme, one.request.port) for one in changes if one.request})
    if listeners == [("http", 80), ("https", 443)]:
        return host
    if listeners == [("http", 80)]:
        states = (traffic.before, traffic.after)
        served = (item for state in states for item in state.find_virtual_hosts(host))
        if not (changes[0].is_public and any({*item.ports} - {80} for item in served)):
            return host
    return " and ".join(
        f"{scheme}://{host}{'' if port in (80, 443) else f':{port}'}" for scheme, port in listeners
    )


def _add_visibility(text: str, change: TrafficChange) -> str:
    is_obvious = change.is_public or ".svc." in change.host
    return text if is_obvious else f"{text} (in the cluster)"


def _group_hosts(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> tuple[HostGroup, ...]:
    """Put each host with the first host that has all of its changes, and is as new."""
    by_host: dict[str, dict[RuleChange, None]] = {}
    new_hosts = set()
    for (host, _, rule), items in _index_rules(owner, changes, traffic).items():
        name = _name_host(items, traffic)
        if rule not in by_host.get(name, ()):  # the mesh may repeat a public gateway's rule
            name = _add_visibility(name, items[0])
            by_host.setdefault(name, {})[rule] = None
        if rule.kind == "new" and host not in traffic.before.hosts:
            new_hosts.add(name)
    groups: list[HostGroup] = []
    for name in sorted(by_host, key=lambda name: -len(by_host[name])):
        rules, is_new = by_host[name], name in new_hosts
        for index, group in enumerate(groups):
            if group.is_new == is_new and rules.keys() <= group.rules.keys():
                counts = {rule: count + (rule in rules) for rule, count in group.rules.items()}
                groups[index] = HostGroup((*group.hosts, name), counts, is_new)
                break
        else:
            groups.append(
                HostGroup((name,), dict.fromkeys(sorted(rules, key=_rank_rule), 1), is_new)
            )
    return tuple(sorted(groups, key=lambda group: group.is_new))


def _rank_rule(rule: RuleChange) -> tuple[bool, str, bool]:
    return (rule.match != ANY_REQUEST, rule.match.lower(), rule.kind not in _FORWARDING_KINDS)


def _index_rules(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> dict[tuple[str, bool, RuleChange], list[TrafficChange]]:
    """Merge the listeners of each host. Public hosts come first, and then the shortest."""
    found: dict[tuple[str, bool, RuleChange], list[TrafficChange]] = {}
    first: dict[object, RuleChange] = {}
    for change in sorted(changes, key=lambda one: (not one.is_public, len(one.host), one.host)):
        assert change.request
        rule = _describe(owner, change, traffic)
        kind = "backend" if rule.kind in _FORWARDING_KINDS else rule.kind
        key = (change.host, change.is_public, change.request.port, rule.match, kind)
        if first.setdefault(key, rule) != rule:  # a later hop tells these requests apart
            rule = replace(rule, match=_name_request(change.request))
        found.setdefault((change.host, change.is_public, rule), []).append(change)
    return found


def _describe(owner: Ref, change: TrafficChange, traffic: TrafficReport) -> RuleChange:
    old, new = change.before, change.after
    sides = [side for side in (new, old) if side]
    match = max(map(_name_rule, sides), key=lambda text: (text != ANY_REQUEST, len(text)))
    if change.kind not in _FORWARDING_KINDS or (change.kind != "new" and not (old and new)):
        return RuleChange("~", match, change.kind, detail=shorten_names(change.detail, owner))
    assert new
    after = _shorten_shares(new.backends, owner)
    if old is None:
        return RuleChange("+", match, "new", after=after)
    if old.match != new.match:
        is_added = new.match not in _list_matches(traffic.before, change.host)
        is_removed = old.match not in _list_matches(traffic.after, change.host)
        if is_added != is_removed:
            mark: Mark = "+" if is_added else "-"
            return RuleChange(mark, _name_rule(new if is_added else old), "backend", after=after)
    return RuleChange("~", match, "backend", _shorten_shares(old.backends, owner), after)


def shorten_names(text: str, owner: Ref) -> str:
    """Omit the owner's namespace and port 80 from the backends in a text."""
    text = re.sub(rf"(?<![\w./-])([\w-]+)\.{re.escape(owner.namespace)}(?=[:(, ]|$)", r"\1", text)
    return re.sub(r"(?<=[\w-]):80(?=[(, ]|$)", "", text)


def _shorten_shares(shares: Shares, owner: Ref) -> Shares:
    short = tuple((shorten_names(name, owner), share) for name, share in shares)
    return short if len(dict(short)) == len(shares) else shares


def _name_rule(destination: Destination, *, with_grpc: bool = True) -> str:
    """Format the match that selected a destination, as in ``/v1/*, X-User: me``."""
    matches = destination.rule.matches
    found = next(
        (one for one in matches if route_rows.format_match(one) == destination.match), None
    )
    if found is None:
        return destination.match
    headers = [one for one in found.match.headers if one.name not in route_rows.HOST_HEADERS]
    is_grpc = any(map(route_rows.is_grpc_header, headers))
    path = "" if headers and headers[0].name == MODEL_HEADER else route_rows.format_path(found)
    method = found.match.method
    parts = [
        f"{method} {path}" if method else "" if path == ANY_REQUEST else path,
        *(_format_header(one) for one in headers if not route_rows.is_grpc_header(one)),
        *(f"?{one.name}{_OPERATORS[one.kind].format(one.value)}" for one in found.query),
        *(f"not {_format_header(one)}" for one in found.without),
        _GRPC if is_grpc and with_grpc else "",
    ]
    return ", ".join(filter(None, parts)) or ANY_REQUEST


def _name_request(request: Request) -> str:
    headers = (HeaderMatch(name, "exact", value) for name, value in request.headers.items())
    method = "" if request.method == "GET" else f"{request.method} "
    target = f"{method}{request.path}"
    parts = (*(() if target == "/" else (target,)), *map(_format_header, headers))
    return ", ".join(parts) or target


def _format_header(header: HeaderMatch) -> str:
    """Header names ignore case, and providers store them in different ones."""
    name = "model" if header.name == MODEL_HEADER else header.name.title()
    return name + _OPERATORS[header.kind].format(header.value)
