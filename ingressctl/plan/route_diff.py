"""Condense a traffic report into a diff of each service's routes.

The report has an entry for every host, listener and rule, in the words of the provider's objects.
Here, hosts that change alike share their lines, rules are named by what a client sends, and
backends by their short names, so that a change reads the same on every provider.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.table import Request, TableMatch
from ingressctl.plan.describe import route_rows
from ingressctl.plan.traffic import graph_shares, llm_selectors, probes, rule_names
from ingressctl.plan.traffic.model import ChangeKind, Destination, Shares, TrafficChange
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.plan.traffic.rule_names import ANY_REQUEST, name_rule, shorten_backends
from ingressctl.plan.traffic.served_models import ModelChange

Mark = Literal["+", "-", "~"]

HARMFUL_KINDS: tuple[ChangeKind, ...] = ("lost", "public", "unprotected", "shadowed")

_FORWARDING_KINDS = ("backend", "weight", "new")
_HTTP, _HTTPS = ("http", 80), ("https", 443)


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
    is_summary: bool = False
    """Whether `match` stands for all the rules of a language model."""
    is_call: bool = False
    """Whether the backends are those that a transformer or an explainer calls."""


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
    models: Mapping[str, str]
    """The model or image of the backends whose share changes, by their name in `groups`."""
    served_meanwhile_by: tuple[Ref, ...] = ()


class _Host(NamedTuple):
    """A host as clients outside the cluster, or those inside it, reach it."""

    name: str
    is_public: bool

    @staticmethod
    def of(change: TrafficChange) -> _Host:
        return _Host(change.host, change.is_public)


class _Effect(NamedTuple):
    """One change to a host's traffic, with its kind and details."""

    host: _Host
    kind: ChangeKind
    detail: str


def group_by_owner(traffic: TrafficReport) -> dict[Ref, list[TrafficChange]]:
    """Return the changes of each object that a user wrote."""
    return group_by(traffic.changes, lambda change: traffic.after.find_owner(change.owner))


def build(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport, *, every_rule: bool
) -> RouteDiff:
    """Return the diff of one owner's changes. `every_rule` lists a language model's rules."""
    routed = drop_grpc_twins(change for change in changes if change.request)
    if every_rule:
        routed = [replace(change, selector="") for change in routed]
    harmful = [change for change in routed if change.kind in HARMFUL_KINDS]
    others = _keep_main_backends([change for change in routed if change.kind not in HARMFUL_KINDS])
    steps = [change for change in changes if change.kind == "step"]
    models = _collect_models(owner, (*others, *steps), traffic)
    others += drop_grpc_twins(_iter_silent_rules(others, traffic))
    return RouteDiff(
        harms=_list_harms(harmful, traffic),
        groups=(*_iter_nodes(owner, traffic), *_group_hosts(owner, others, traffic)),
        restarts=tuple(change for change in changes if change.kind == "restart"),
        waits_for=tuple(sorted({ref for change in changes for ref in change.waits_for})),
        models=models,
        served_meanwhile_by=tuple(
            sorted({ref for change in changes for ref in change.served_meanwhile_by})
        ),
    )


def drop_grpc_twins(changes: Iterable[TrafficChange]) -> list[TrafficChange]:
    """Leave out the change of a gRPC rule if the same rule for HTTP changes in the same way.

    Some providers need a copy of each rule that sends gRPC to another port of the next hop.
    """
    changes = list(changes)
    if not any(map(_is_grpc, changes)):
        return changes

    def identify(change: TrafficChange) -> object:
        sides = filter(None, (change.before, change.after))
        rules = tuple(name_rule(side, with_grpc=False) for side in sides)
        return (change.kind, change.owner, _Host.of(change), rules)

    plain = {identify(change) for change in changes if not _is_grpc(change)}
    return [change for change in changes if not (_is_grpc(change) and identify(change) in plain)]


def _is_grpc(change: TrafficChange) -> bool:
    headers = change.request.headers if change.request else {}
    return headers.get("content-type", "").startswith("application/grpc")


def _keep_main_backends(changes: list[TrafficChange]) -> list[TrafficChange]:
    """Keep, for each language model, the effect on the backends that most of its rules have.

    KServe sends the inference APIs to the InferencePool, and the other paths to the pods' Service.
    """
    summed_up: dict[tuple[_Host, str], list[TrafficChange]] = {}
    kept = []
    for change in changes:
        if change.selector and change.kind in _FORWARDING_KINDS:
            summed_up.setdefault((_Host.of(change), change.selector), []).append(change)
        else:
            kept.append(change)
    for group in summed_up.values():
        main, _ = Counter(map(_get_backends, group)).most_common(1)[0]
        kept += (change for change in group if _get_backends(change) == main)
    return kept


def _get_backends(change: TrafficChange) -> Shares:
    return change.after.backends if change.after else ()


def compare_models(
    changes: Iterable[TrafficChange], traffic: TrafficReport
) -> dict[str, ModelChange]:
    """Return the models of the backends that any of the changes alters, by name."""
    return {
        name: model for change in changes for name, model in traffic.models.compare(change).items()
    }


def _collect_models(
    owner: Ref, changes: Iterable[TrafficChange], traffic: TrafficReport
) -> dict[str, str]:
    """Return the backends' models under their full and their short names."""
    models = {name: str(model) for name, model in compare_models(changes, traffic).items()}
    return models | {shorten_backends(backend, owner): model for backend, model in models.items()}


def _iter_nodes(owner: Ref, traffic: TrafficReport) -> Iterator[HostGroup]:
    """Yield the changed nodes of a graph, each like a host with a rule for each branch."""
    nodes: dict[str, dict[RuleChange, int]] = {}
    for shift in graph_shares.list_shifts(owner, traffic.before.reader, traffic.after.reader):
        mark: Mark = "+" if shift.after and not shift.before else "~"
        rule = RuleChange(mark, shift.match, "step", shift.before, shift.after, shift.detail)
        nodes.setdefault(shift.subject, {})[rule] = 1
    return (HostGroup((name,), rules, is_new=False) for name, rules in nodes.items())


def _iter_silent_rules(
    changes: Sequence[TrafficChange], traffic: TrafficReport
) -> Iterator[TrafficChange]:
    """Yield the rules that a changed host gains or loses although their requests stay put.

    The tag of the stable revision is one: it keeps the backend that used to get every request.
    """
    # One change for each listener of a host shows which gateways to ask.
    examples = {
        (_Host.of(change), change.request.scheme, change.request.port): change
        for change in changes
        if change.request and change.before and change.after
    }
    for example in examples.values():
        assert example.request
        assert example.before
        assert example.after
        # Only the matches that one of the states lacks need a request.
        old = _list_matches(traffic.before, example.host)
        new = _list_matches(traffic.after, example.host)
        differing = tuple(
            match for text, match in (old | new).items() if (text in old) != (text in new)
        )
        if not differing:
            continue
        for probe in probes.list_probes(differing):
            request = replace(
                example.request, method=probe.method, path=probe.path, headers=probe.headers
            )
            before = _resolve(traffic.before, request, example.before)
            after = _resolve(traffic.after, request, example.after)
            # The report already has the requests that end elsewhere.
            if not (before and after) or before.backends != after.backends:
                continue
            is_added, is_removed = after.match not in old, before.match not in new
            if is_added != is_removed:
                yield replace(
                    example,
                    kind="backend",
                    detail="",
                    request=request,
                    before=before,
                    after=after,
                    selector="",
                    via="",
                )


def _resolve(state: RoutingState, request: Request, like: Destination) -> Destination | None:
    """Resolve a request at the gateway of another destination."""
    port = request.port if state.is_public(like.gateway) else 0
    return state.resolve(replace(request, entry=like.gateway, port=port), provider=like.provider)


def _list_matches(state: RoutingState, host: str) -> dict[str, TableMatch]:
    """Return the matches of a host's rules, by the text that a `Destination` has for them."""
    return {
        route_rows.format_match(match): match
        for virtual_host in state.find_virtual_hosts(host)
        for rule in virtual_host.rules
        for match in rule.matches or (route_rows.MATCH_ALL,)
    }


def _list_harms(changes: Sequence[TrafficChange], traffic: TrafficReport) -> tuple[Harm, ...]:
    """Return a harm per URL, without the rules that a more general one of the same host covers."""
    # Merge the listeners of each rule.
    rules_by_effect: dict[_Effect, dict[str, list[TrafficChange]]] = {}
    for change in sorted(changes, key=_rank_harm):
        destination = change.before if change.kind in ("lost", "shadowed") else change.after
        assert destination
        # "Some requests only" is about a rule that other adapters share, not about the model.
        effect = _Effect(_Host.of(change), change.kind, "" if change.selector else change.detail)
        rule = change.selector or name_rule(destination)
        rules_by_effect.setdefault(effect, {}).setdefault(rule, []).append(change)

    harms = []
    for effect, rules in rules_by_effect.items():
        for rule, equal in rules.items():
            # "/v1/*, X-User: me" is covered by "/v1/*" and by "/*".
            more_general = {ANY_REQUEST, rule.partition(", ")[0]} - {rule}
            if more_general.isdisjoint(rules):
                harms.append(Harm(effect.kind, _name_url(rule, equal, traffic), effect.detail))
    return tuple(dict.fromkeys(harms))


def _rank_harm(change: TrafficChange) -> tuple[int, tuple[bool, int, str], bool]:
    """Sort by severity, then by host, and put models before paths."""
    is_model = llm_selectors.is_model(change)
    return (HARMFUL_KINDS.index(change.kind), _rank_host(change), not is_model)


def _rank_host(change: TrafficChange) -> tuple[bool, int, str]:
    """Sort public hosts first, and then the shortest."""
    return (not change.is_public, len(change.host), change.host)


def _name_url(rule: str, changes: Sequence[TrafficChange], traffic: TrafficReport) -> str:
    """Format ``a.example.com/v1/*``, ``a.example.com X-User: me`` or ``model qwen at ...``."""
    host = _name_host(changes, traffic)
    if changes[0].selector:
        url = f"{rule} at {host}"
    elif rule == ANY_REQUEST:
        url = host
    elif rule.startswith("/"):
        url = host + rule
    else:
        url = f"{host} {rule}"
    return _add_visibility(url, changes[0])


def _name_host(changes: Sequence[TrafficChange], traffic: TrafficReport) -> str:
    """Return the host of equal changes, with the scheme or port if they leave out another one."""
    first, host = changes[0], changes[0].host
    if first.selector and host == "*":
        return " and ".join(dict.fromkeys(map(llm_selectors.format_location, changes)))
    requests = filter(None, (change.request for change in changes))
    listeners = sorted({(request.scheme, request.port) for request in requests})
    if listeners == [_HTTP, _HTTPS]:
        return host
    if listeners == [_HTTP] and not (first.is_public and _has_other_ports(host, traffic)):
        return host
    origins = (
        f"{scheme}://{host}" if port in (80, 443) else f"{scheme}://{host}:{port}"
        for scheme, port in listeners
    )
    return " and ".join(origins)


def _has_other_ports(host: str, traffic: TrafficReport) -> bool:
    """Return whether a host is served on a port other than 80, before or after the change."""
    return any(
        port != 80
        for state in (traffic.before, traffic.after)
        for virtual_host in state.find_virtual_hosts(host)
        for port in virtual_host.ports
    )


def _add_visibility(text: str, change: TrafficChange) -> str:
    is_obvious = change.is_public or naming.is_service_host(change.host)
    return text if is_obvious else f"{text} (in the cluster)"


def _group_hosts(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> tuple[HostGroup, ...]:
    """Put each host with the first host that has all of its changes, and is as new."""
    # List the changes under the name that each host is shown with.
    rules_by_host: dict[str, dict[RuleChange, None]] = {}
    new_hosts = set()
    for (host, rule), equal in _merge_listeners(owner, changes, traffic).items():
        name = _name_host(equal, traffic)
        if rule not in rules_by_host.get(name, ()):  # the mesh may repeat a public gateway's rule
            name = _add_visibility(name, equal[0])
            rules_by_host.setdefault(name, {})[rule] = None
        if rule.kind == "new" and host.name not in traffic.before.hosts:
            new_hosts.add(name)

    # The hosts with the most changes start the groups, and the others join them.
    groups: list[HostGroup] = []
    for name in sorted(rules_by_host, key=lambda name: -len(rules_by_host[name])):
        rules, is_new = rules_by_host[name], name in new_hosts
        for index, group in enumerate(groups):
            if group.is_new == is_new and rules.keys() <= group.rules.keys():
                counts = {rule: count + (rule in rules) for rule, count in group.rules.items()}
                groups[index] = HostGroup((*group.hosts, name), counts, is_new)
                break
        else:
            counts = dict.fromkeys(sorted(rules, key=_rank_rule), 1)
            groups.append(HostGroup((name,), counts, is_new))
    return tuple(sorted(groups, key=_rank_group))


def _rank_group(group: HostGroup) -> tuple[bool, bool]:
    """Sort new hosts last. Clients call a transformer's hosts, and not those of its predictor."""
    return (group.is_new, not any(rule.is_call for rule in group.rules))


def _rank_rule(rule: RuleChange) -> tuple[bool, bool, str, bool]:
    """Sort the rule for any request first, then models, and a rule's backends before the rest."""
    is_model = rule.is_summary and not rule.match.startswith("/")
    is_forwarding = rule.kind in _FORWARDING_KINDS
    return (rule.match != ANY_REQUEST, not is_model, rule.match.lower(), not is_forwarding)


class _Line(NamedTuple):
    """The key of a line in the diff. Two lines with the same key would look identical."""

    host: _Host
    port: int
    match: str
    topic: ChangeKind


def _merge_listeners(
    owner: Ref, changes: Sequence[TrafficChange], traffic: TrafficReport
) -> dict[tuple[_Host, RuleChange], list[TrafficChange]]:
    """Return the changes that make up each rule change of a host, one for each listener."""
    merged: dict[tuple[_Host, RuleChange], list[TrafficChange]] = {}
    first_by_line: dict[_Line, RuleChange] = {}
    for change in sorted(changes, key=_rank_host):
        assert change.request
        host, rule = _Host.of(change), _describe(owner, change, traffic)
        topic = "backend" if rule.kind in _FORWARDING_KINDS else rule.kind
        line = _Line(host, change.request.port, rule.match, topic)
        # One rule has two effects if a later hop tells its requests apart.
        if first_by_line.setdefault(line, rule) != rule:
            rule = replace(rule, match=rule_names.name_request(change.request), is_summary=False)
        merged.setdefault((host, rule), []).append(change)
    return merged


def _describe(owner: Ref, change: TrafficChange, traffic: TrafficReport) -> RuleChange:
    """Convert an entry of the report to a line of the diff."""
    old, new = change.before, change.after
    is_summary = bool(change.selector)
    names = [name_rule(side) for side in (new, old) if side]
    match = change.selector or max(names, key=lambda name: (name != ANY_REQUEST, len(name)))
    if change.via:
        match += f" via {change.via}"

    # A rule answers requests that used to fail.
    if change.kind == "new" and new:
        after = _shorten_shares(new.backends, owner)
        return RuleChange("+", match, "new", after=after, is_summary=is_summary)
    # The report's own words describe everything but a move between backends.
    if change.kind not in _FORWARDING_KINDS or not (old and new):
        detail = shorten_backends(change.detail, owner)
        return RuleChange("~", match, change.kind, detail=detail, is_summary=is_summary)
    # A rule is added or removed, so that another one loses or gains its requests.
    before, after = _shorten_shares(old.backends, owner), _shorten_shares(new.backends, owner)
    if old.match != new.match and not is_summary:
        is_added = new.match not in _list_matches(traffic.before, change.host)
        is_removed = old.match not in _list_matches(traffic.after, change.host)
        if is_added and not is_removed:
            return RuleChange("+", name_rule(new), "backend", after=after)
        if is_removed and not is_added:
            return RuleChange("-", name_rule(old), "backend", after=after)
    is_call = bool(change.via)
    return RuleChange("~", match, "backend", before, after, is_summary=is_summary, is_call=is_call)


def _shorten_shares(shares: Shares, owner: Ref) -> Shares:
    """Shorten the names of the backends, unless two of them would become the same."""
    short = tuple((shorten_backends(name, owner), share) for name, share in shares)
    return short if len(dict(short)) == len(shares) else shares
