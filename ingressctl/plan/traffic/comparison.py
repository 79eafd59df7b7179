"""Compare two routing states by evaluating the same requests against both.

Only hosts whose rules differ at some hop are probed. A change is reported only with a request that
demonstrates it, so renaming or reordering rules without effect reports nothing.
"""

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ingressctl.api import service_hosts
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, controller_ref, is_alias
from ingressctl.core import naming
from ingressctl.core.access import policy
from ingressctl.core.kinds import (
    GATEWAY,
    ISTIO_GATEWAY,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    LLM_INFERENCE_SERVICE,
)
from ingressctl.core.model import PathMatch
from ingressctl.core.table import Request, TableRule, VirtualHost
from ingressctl.extensions.serving.resources import SERVERLESS_SERVICE
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.traffic import llm_selectors, probes
from ingressctl.plan.traffic.call_shifts import CallShifts
from ingressctl.plan.traffic.exposure import Exposure
from ingressctl.plan.traffic.host_gateways import HostGateways
from ingressctl.plan.traffic.model import (
    ChangeKind,
    Destination,
    Shares,
    TrafficChange,
    format_shares,
    format_shift,
)
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services

Answers = dict[str, Destination]
"""The destination of one request at each gateway that answers it."""


class Effect(NamedTuple):
    """One way in which a request is handled differently."""

    kind: ChangeKind
    detail: str = ""
    left_gateways: tuple[str, ...] = ()
    via: str = ""


class _Gateways(NamedTuple):
    """The public gateways of a host, or its private ones, before and after the change."""

    is_public: bool
    old: list[str]
    new: list[str]


class _ChangeKey(NamedTuple):
    """The key that groups the requests which demonstrate the same change."""

    effect: Effect
    owner: Ref
    old_match: str
    new_match: str
    model: str
    """The language model that the request names, since one rule may match several."""


_GATEWAY_PROVIDERS = ("istio", "gateway_api")
_MODEL_KINDS = frozenset({inferenceservices.KIND, inferencegraphs.KIND, KNATIVE_SERVICE})


def compare(before: RoutingState, after: RoutingState) -> tuple[TrafficChange, ...]:
    """Return the route changes, sorted by host."""
    comparison = _Comparison(before, after)
    changes = [
        change for host in comparison.list_hosts() for change in comparison.compare_host(host)
    ]
    return (*changes, *_iter_moved_from_guards(changes))


def _iter_moved_from_guards(changes: list[TrafficChange]) -> Iterator[TrafficChange]:
    """Yield the new, open public URLs that replace ones behind a gateway's policy."""
    guards = {
        change.owner: change.before.guard
        for change in changes
        if change.kind == "lost" and change.before and change.before.guard
    }
    for change in changes:
        if change.kind != "new" or not change.is_public or change.owner not in guards:
            continue
        if change.after and not change.after.rule.status and not change.after.is_closed:
            detail = f"not behind {guards[change.owner]}"
            yield replace(change, kind="unprotected", detail=detail)


def _describe_credentials(destination: Destination) -> str:
    """Return what a client needs to reach a destination, or "" if it needs nothing."""
    access = destination.rule.access
    if access and (access.api_keys or access.jwt):
        return f"{policy.describe(replace(access, limit=None, client_limit=None))} required"
    return f"behind {destination.guard}" if destination.guard else ""


def _find_namesakes(before: RoutingState, after: RoutingState) -> set[str]:
    """Return the public gateways that both VirtualServices and HTTPRoutes name."""
    bound: dict[str, set[str]] = defaultdict(set)
    for table in (*before.tables, *after.tables):
        bound[table.provider].update(entry for host in table.hosts for entry in host.entries)
    return set(filter(after.is_public, bound["istio"] & bound["gateway_api"]))


class _Comparison:
    """Sends the requests that tell each host's rules apart to both states."""

    def __init__(self, before: RoutingState, after: RoutingState) -> None:
        self.before, self.after = before, after
        self.hosts = before.hosts.keys() | after.hosts.keys()
        self.exposure = Exposure(before, after)
        self.gateways = HostGateways(before, after)
        self.calls = CallShifts(before, after)
        self.namesakes = _find_namesakes(before, after)

    def list_hosts(self) -> list[str]:
        """Return the host patterns, and the hosts that rules single out below a wildcard."""
        authorities = {
            authority
            for state in (self.before, self.after)
            for host, items in state.hosts.items()
            if host.startswith("*")
            for authority in probes.list_authorities(host, items)
        }
        return sorted(
            host
            for host in self.hosts | authorities
            if not self.before.is_short_form(host) and not self.after.is_short_form(host)
            if not _is_internal(self.before, host) and not _is_internal(self.after, host)
        )

    def compare_host(self, host: str) -> Iterator[TrafficChange]:
        """Yield the changes for a host, at its public gateways and at its private ones."""
        # Skip a host whose rules, gateways and backends are the same at every hop.
        old, new = self.before.collect_hops(host), self.after.collect_hops(host)
        is_same = old == new and self.before.topology.private == self.after.topology.private
        if is_same and not self._has_changed_backends(new):
            return
        # Derive requests from the rules of both states.
        matches = probes.list_matches(old + new)
        model_paths = {*_iter_model_paths(self.before, old), *_iter_model_paths(self.after, new)}
        samples = probes.list_probes(matches, frozenset(model_paths))
        name = host.replace("*", probes.WILDCARD_LABEL)
        # Send them to each listener.
        for is_public in (True, False):
            old_hosts = self.gateways.group(self.before, host, is_public)
            new_hosts = self.gateways.group(self.after, host, is_public)
            if not (old_hosts or new_hosts):
                continue
            gateways = self._select_gateways(host, _Gateways(is_public, [*old_hosts], [*new_hosts]))
            listening = [
                *_iter_with_ports(self.before, old_hosts),
                *_iter_with_ports(self.after, new_hosts),
            ]
            guarded = self._list_guarded_requests(gateways, samples) if is_public else []
            for scheme, port in probes.list_listeners(listening, matches):
                requests = [
                    Request(probe.method, name, probe.path, probe.headers, "", scheme, port)
                    for probe in (*samples, *guarded)
                ]
                yield from self._compare_requests(host, requests, gateways)

    def _list_guarded_requests(
        self, gateways: _Gateways, samples: tuple[Request, ...]
    ) -> list[Request]:
        """Return further requests for the paths and methods that the gateways' policies name."""
        operations = [
            operation
            for state, names in ((self.before, gateways.old), (self.after, gateways.new))
            for name in names
            for operation in state.list_guarded_operations(name)
        ]
        return [
            Request(method or "GET", "", path)
            for method, named in dict.fromkeys(operations)
            for path in ([named] if named else dict.fromkeys(sample.path for sample in samples))
        ]

    def _select_gateways(self, host: str, found: _Gateways) -> _Gateways:
        """Drop the gateways that match a host only through a wildcard that does not publish it."""
        old, new = found.old, found.new
        # What a wildcard answers for a model's own host is no URL of the wildcard's owner.
        if self._is_models_host(self.after, self.before, host):
            old = []
        if self._is_models_host(self.before, self.after, host):
            new = []
        if host == "*":  # any host was only assumed for a Gateway that the files lacked
            old = [name for name in old if not self._is_newly_defined(name)]
        return _Gateways(found.is_public, old, new)

    def _has_changed_backends(self, items: list[VirtualHost]) -> bool:
        backends = self.after.backend_changes
        splits = [split for item in items for rule in item.rules for split in rule.splits]
        if self.calls.has_any(splits):
            return True
        return backends is not None and (
            backends.affects_policies or any(map(backends.is_changed, splits))
        )

    def _compare_requests(
        self, host: str, requests: list[Request], gateways: _Gateways
    ) -> Iterator[TrafficChange]:
        """Yield each change once, with the first request that demonstrates it."""
        found: dict[_ChangeKey, TrafficChange] = {}
        still_served: set[str] = set()
        still_taken: set[str] = set()
        for request in requests:
            before = self._resolve(self.before, request, gateways.old)
            after = self._resolve(self.after, request, gateways.new)
            if after:
                still_served.update(destination.match for destination in before.values())
            still_taken.update(
                old.match
                for old, new in _pair(before, after)
                if old and new and _is_same_rule(old.rule, new.rule)
            )
            for effect, old, new in self._compare_answers(request, before, after, gateways):
                key = _identify(effect, request, old, new)
                is_repeated = gateways.is_public and self._is_local_effect(effect, host, old, new)
                if key not in found and not is_repeated:
                    found[key] = TrafficChange(
                        kind=effect.kind,
                        owner=key.owner,
                        subject=_format_url(host, request, key.old_match, key.new_match),
                        detail=effect.detail,
                        host=host,
                        is_public=gateways.is_public,
                        request=request,
                        before=old,
                        after=new,
                        left_gateways=effect.left_gateways,
                        via=effect.via,
                    )
        # A rule is lost only in part if another of its requests is still answered.
        for key, change in found.items():
            if change.kind == "lost" and key.old_match in still_served:
                yield replace(change, detail=_describe_part(change))
            elif change.kind != "shadowed":
                yield change
            elif key.old_match not in still_taken:
                yield replace(change, is_whole_match=True)
            elif change.after and change.after.owner != change.owner:
                yield change  # within one route, a narrower rule is an ordinary edit

    def _is_local_effect(
        self, effect: Effect, host: str, old: Destination | None, new: Destination | None
    ) -> bool:
        """Return whether an effect at a gateway with both roles belongs to its local role."""
        return effect.kind != "public" and all(
            state.topology.exposes_local_host(destination.gateway, host)
            for state, destination in ((self.before, old), (self.after, new))
            if destination
        )

    def _compare_answers(
        self, request: Request, before: Answers, after: Answers, gateways: _Gateways
    ) -> Iterator[tuple[Effect, Destination | None, Destination | None]]:
        """Yield each effect on one request, with the destinations that show it."""
        for old, new in _pair(before, after):
            effects = list(self._iter_effects(request, old, new, gateways.is_public))
            if old and new and old.address != new.address and old.address in after:
                # An additional gateway takes no requests from the one that still answers.
                effects = [effect for effect in effects if effect.kind == "public"]
                if gateways.is_public:
                    effects += _find_bypass(after[old.address], new)
            elif old and new and (shift := self.calls.follow(old, new)):
                effect = _compare_backends(shift.old.backends, shift.new.backends)
                yield effect._replace(via=shift.component), shift.old, shift.new
            for effect in (*effects, *_compare_gateways(before, after)):
                yield effect, old, new

    def _is_newly_defined(self, gateway: str) -> bool:
        namespace, _, name = gateway.rpartition("/")
        refs = [Ref(*kind, namespace, name) for kind in (GATEWAY, ISTIO_GATEWAY)]
        old, new = (
            any(map(state.reader.snapshot.get, refs)) for state in (self.before, self.after)
        )
        return new and not old

    def _is_models_host(self, state: RoutingState, other: RoutingState, host: str) -> bool:
        """Return whether only one of the states names a host, and only in the routes of models."""
        if host in other.hosts or host.startswith("*"):
            return False
        rules = (rule for item in state.hosts.get(host, ()) for rule in item.rules)
        kinds = {state.find_owner(rule.source).group_kind for rule in rules}
        return (
            bool(kinds) and kinds <= _MODEL_KINDS and not self._has_own_wildcard(state, other, host)
        )

    def _has_own_wildcard(self, state: RoutingState, other: RoutingState, host: str) -> bool:
        """Return whether a wildcard in `other` leads to what serves the host in `state`."""
        own = {state.find_owner(rule.source) for item in state.hosts[host] for rule in item.rules}
        rules = [rule for item in other.find_virtual_hosts(host) for rule in item.rules]
        written = (rule for rule in rules if other.find_owner(rule.source) == rule.source)
        backends = (ref for rule in written for ref in iter_services(rule.splits))
        return any(other.find_owner(ref) in own for ref in backends)

    def _resolve(self, state: RoutingState, request: Request, gateways: list[str]) -> Answers:
        answers = {}
        for gateway in gateways:
            port = 0 if state.topology.ignores_ports(gateway, request.host) else request.port
            sent = Request(
                request.method,
                request.host,
                request.path,
                request.headers,
                gateway,
                request.scheme,
                port,
            )
            for provider in _GATEWAY_PROVIDERS if gateway in self.namesakes else ("",):
                destination = state.resolve(sent, self.hosts, provider)
                if destination and not _is_accidental(state, sent, destination):
                    answers[destination.address] = destination
        return answers

    def _iter_effects(
        self, request: Request, old: Destination | None, new: Destination | None, is_public: bool
    ) -> Iterator[Effect]:
        """Yield what changes for one request at one gateway."""
        # No route answers any longer.
        if new is None:
            if old and _is_called_directly(self.after, request, old):
                yield Effect("backend", f"{format_shares(old.backends)} -> the host itself")
            else:
                yield Effect("lost")
            return
        is_exposed = is_public and self._was_private(request, old, new)
        if is_exposed:
            yield Effect("public", _describe_credentials(new))
        # A route answers in both states.
        if old is not None:
            if old.owner != new.owner and self._is_still_defined(old, request):
                yield Effect("shadowed", f"by {new.owner}")
            elif self._is_overtaken(request, old, new):
                yield Effect("shadowed", f"by its {new.rule.name}")
            yield from _compare_destinations(old, new)
        # No route answered before.
        elif _is_called_directly(self.before, request, new):
            yield Effect("backend", f"the host itself -> {format_shares(new.backends)}")
        elif not is_exposed:
            yield Effect(
                "unprotected" if is_public and self._was_protected(request, new) else "new"
            )

    def _was_protected(self, request: Request, new: Destination) -> bool:
        """Return whether a host drops its credentials in the change that makes it answer again."""
        old_owner, new_owner = (
            state.reader.get(new.owner) or {} for state in (self.before, self.after)
        )
        had_keys, has_keys = map(policy.requires_credentials, (old_owner, new_owner))
        is_open = not (has_keys or new.is_closed)
        return had_keys and is_open and request.bare_host in self.before.hosts

    def _was_private(self, request: Request, old: Destination | None, new: Destination) -> bool:
        """Return whether a public request reaches something that was cluster-local."""
        # The URL was public already, but it may lead elsewhere now.
        if old is not None:
            return old.services != new.services and self.exposure.was_private(new, is_new_url=False)
        # The same URL answered inside the cluster. It was private unless another port was public.
        if any(
            private.owner == new.owner or private.backends == new.backends
            for private in self._iter_private_answers(request)
        ):
            public = list(self.gateways.group(self.before, request.host, True))
            return not self._resolve(self.before, replace(request, port=0), public)
        return self.exposure.was_private(new, is_new_url=True)

    def _iter_private_answers(self, request: Request) -> Iterator[Destination]:
        """Yield where a request ended at the private gateways, on any of their listeners."""
        for gateway in self.gateways.group(self.before, request.host, False):
            listeners = self.before.topology.service_ports.get(gateway)
            for port, scheme in (listeners or {request.port: request.scheme}).items():
                sent = replace(request, scheme=scheme, port=port)
                yield from self._resolve(self.before, sent, [gateway]).values()

    def _is_overtaken(self, request: Request, old: Destination, new: Destination) -> bool:
        """Return whether a user's rule is unchanged, but another of its route takes a request."""
        if old.owner != old.rule.source or old.rule.splits == new.rule.splits:
            return False
        rules = (
            rule for host in self.after.find_virtual_hosts(request.host) for rule in host.rules
        )
        return old.owner == new.owner and any(_is_same_rule(old.rule, rule) for rule in rules)

    def _is_still_defined(self, old: Destination, request: Request) -> bool:
        """Return whether the rule that used to answer a request still exists."""
        current = self.after.reader.snapshot.get(old.rule.source)
        previous = self.before.reader.snapshot.get(old.rule.source)
        if current and previous and current.get("spec") == previous.get("spec"):
            return True
        return any(
            rule.source == old.rule.source and rule.matches == old.rule.matches
            for virtual_host in self.after.find_virtual_hosts(request.host)
            for rule in virtual_host.rules
        )


def _is_same_rule(old: TableRule, new: TableRule) -> bool:
    """Return whether two rules of one route are equal, apart from their position."""
    if (old.source, old.splits) != (new.source, new.splits):
        return False
    return [item.match for item in old.matches] == [item.match for item in new.matches]


def _identify(
    effect: Effect, request: Request, old: Destination | None, new: Destination | None
) -> _ChangeKey:
    """Return the key of an effect. It belongs to the owner that loses or gets the request."""
    affected = old if effect.kind in ("shadowed", "lost") or new is None else new
    assert affected is not None
    if effect.kind == "rewrite":  # its detail has the path of each request
        effect = Effect("rewrite")
    return _ChangeKey(
        effect=effect,
        owner=affected.owner,
        old_match=old.match if old else "",
        new_match=new.match if new else "",
        model=llm_selectors.find_named_model(affected, request),
    )


def _iter_with_ports(
    state: RoutingState, hosts_by_gateway: Mapping[str, list[VirtualHost]]
) -> Iterator[VirtualHost]:
    """Yield the virtual hosts of the gateways at which a request's port matters."""
    for gateway, virtual_hosts in hosts_by_gateway.items():
        if not state.topology.ignores_ports(gateway):
            yield from virtual_hosts


def _is_internal(state: RoutingState, host: str) -> bool:
    """Return whether the host is the private one that a revision's activator and autoscaler use."""
    if "-private." not in host:
        return False
    routes = {rule.source for item in state.hosts.get(host, ()) for rule in item.rules}
    owners = (controller_ref(state.reader.snapshot.get(ref) or {}) for ref in routes)
    return any(owner and owner.group_kind == SERVERLESS_SERVICE.identity for owner in owners)


def _is_accidental(state: RoutingState, request: Request, found: Destination) -> bool:
    """Return whether a local gateway answers a Knative host that is meant for the public ones.

    net-istio matches cluster-local hosts by the prefix NAME.NAMESPACE, which public hosts share.
    """
    domain = state.reader.settings.cluster_domain
    if state.is_public(request.entry) or naming.is_in_cluster(request.bare_host, domain):
        return False
    owner = controller_ref(state.reader.snapshot.get(found.rule.source) or {})
    headers = (header for match in found.rule.matches for header in match.match.headers)
    is_prefix = any(item.kind == "prefix" and item.value != request.host for item in headers)
    return is_prefix and owner is not None and owner.group_kind == KNATIVE_INGRESS


def _is_called_directly(state: RoutingState, request: Request, routed: Destination) -> bool:
    """Return whether pods reach the host in a state that has no route for it."""
    ref = service_hosts.parse_local(request.host, state.reader.settings.cluster_domain)
    if ref and cluster_dns.follow_alias(ref, state.reader) != ref:
        return True
    items = state.find_virtual_hosts(request.host)
    if routed.gateway != MESH or any(MESH in item.entries for item in items):
        return False
    if ref and (service := state.reader.snapshot.get(ref)):
        return not is_alias(service)
    # The Service behind a route that a user wrote is often not part of the input.
    return any(
        routed.owner.group_kind in provider.kinds for provider in state.reader.providers.values()
    )


def _iter_model_paths(state: RoutingState, items: list[VirtualHost]) -> Iterator[PathMatch]:
    """Yield the paths that KServe derives from the names of an LLMInferenceService or its model."""
    if not state.reader.has_any(LLM_INFERENCE_SERVICE):
        return
    for rule in (rule for item in items for rule in item.rules):
        owner = state.find_owner(rule.source)
        path = rule.matches[0].match.path if rule.matches else None
        if owner.group_kind != LLM_INFERENCE_SERVICE or path is None:
            continue
        prefixes = (f"/{owner.namespace}/{owner.name}/", f"/publishers/{owner.namespace}/")
        if f"{path.value}/".startswith(prefixes):
            yield path


def _pair(
    before: Answers, after: Answers
) -> Iterator[tuple[Destination | None, Destination | None]]:
    """Pair answers by gateway. A URL that moves to another gateway is neither lost nor new."""
    added = [item for gateway, item in after.items() if gateway not in before]
    for gateway, old in before.items():
        yield old, after.get(gateway) or next(iter(added or after.values()), None)
    for new in added:
        yield next(iter(before.values()), None), new


def _compare_destinations(old: Destination, new: Destination) -> Iterator[Effect]:
    """Yield the differences between two destinations of one request."""
    if new.error_percent > old.error_percent:
        yield Effect("lost")
    # A response from the gateway itself, such as a redirect, has no credentials and no timeout.
    is_forwarded = not (old.rule.status or new.rule.status)
    if is_forwarded and old.rule.access != new.rule.access:
        yield _compare_access(old.rule, new.rule)
    if is_forwarded and old.guard != new.guard:
        yield _compare_guards(old, new)
    if old.backends != new.backends:
        yield _compare_backends(old.backends, new.backends)
    if is_forwarded and old.timeout != new.timeout:
        yield Effect("timeout", f"{_format_timeout(old.timeout)} -> {_format_timeout(new.timeout)}")
    if old.paths and new.paths and old.paths != new.paths:
        yield Effect("rewrite", f"{', '.join(old.paths)} -> {', '.join(new.paths)}")
    if old.mirrors != new.mirrors:
        yield Effect("mirror", f"{format_shares(old.mirrors)} -> {format_shares(new.mirrors)}")


def _compare_backends(old: Shares, new: Shares) -> Effect:
    """Describe a change of backends.

    It counts as a shift of weights if backends are only added or only removed.
    """
    old_names, new_names = dict(old).keys(), dict(new).keys()
    has_common = not old_names.isdisjoint(new_names)
    if has_common and (old_names <= new_names or new_names <= old_names):
        return Effect("weight", format_shift(old, new))
    return Effect("backend", f"{format_shares(old)} -> {format_shares(new)}")


def _compare_access(old: TableRule, new: TableRule) -> Effect:
    was_closed = old.access and old.access.requires_credentials
    is_closed = new.access and new.access.requires_credentials
    if was_closed and not is_closed:
        return Effect("unprotected")
    before, after = (policy.describe(rule.access) if rule.access else "none" for rule in (old, new))
    if before == after:
        return Effect("access", f"{after}, other settings")
    return Effect("access", f"{before} -> {after}")


def _compare_guards(old: Destination, new: Destination) -> Effect:
    if new.is_closed:
        return Effect("access", f"{old.guard or 'none'} -> {new.guard or 'none'}")
    return Effect("unprotected", f"not behind {old.guard}")


def _compare_gateways(before: Answers, after: Answers) -> list[Effect]:
    if not before or not after or before.keys() == after.keys():
        return []
    old, new = (sorted(name or "default" for name in side) for side in (before, after))
    left = tuple(name for name in old if name not in new)
    parts = (f"{', '.join(old)} -> {', '.join(new)}", *_describe_added(before, after))
    return [Effect("gateway", "; ".join(parts), left)]


def _describe_added(before: Answers, after: Answers) -> Iterator[str]:
    """Yield what changes for a client that moves from a remaining gateway to an added one."""
    kept = next((answer for gateway, answer in after.items() if gateway in before), None)
    if kept is None:
        return
    for gateway in sorted(after.keys() - before.keys() - {MESH}):
        for effect in _compare_destinations(kept, after[gateway]):
            if effect.detail and effect.kind != "unprotected":
                yield f"{effect.kind} at {gateway}: {effect.detail}"


def _find_bypass(kept: Destination, added: Destination) -> Iterator[Effect]:
    """Report an added gateway that admits the clients which a remaining one keeps out."""
    if kept.is_closed and not added.is_closed and not added.rule.status:
        guard = f"not behind {kept.guard} " if kept.guard else ""
        yield Effect("unprotected", f"{guard}at {added.address}")


def _format_timeout(seconds: float | None) -> str:
    if seconds is None:
        return "gateway default"
    return "none" if math.isinf(seconds) else f"{seconds:g}s"


def _describe_part(change: TrafficChange) -> str:
    headers = " and ".join(change.list_unmatched_headers())
    return f"only for some values of the header {headers}" if headers else "some requests only"


def _format_url(host: str, request: Request, old_match: str, new_match: str) -> str:
    """Format the URL with the more specific of the old and new match."""
    match = max(new_match, old_match, key=_rank_specificity)
    port = "" if (request.scheme, request.port) in probes.DEFAULT_LISTENERS else f":{request.port}"
    separator = "" if match.startswith("/") else " "
    return f"{request.scheme}://{host}{port}{separator}{match}"


def _rank_specificity(match: str) -> tuple[bool, bool, int]:
    """Rank no match lowest, then the match for any request, then the others by their length."""
    return (bool(match), match != "/*", len(match.rstrip("/*")))
