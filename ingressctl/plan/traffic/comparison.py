"""Compare two routing states by evaluating the same requests against both.

Only hosts whose rules differ at some hop are probed. A change is reported only with a request that
demonstrates it, so renaming or reordering rules without effect reports nothing.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Literal

from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, controller_ref, is_alias
from ingressctl.core.access import policy
from ingressctl.core.kinds import (
    GATEWAY,
    ISTIO_GATEWAY,
    KNATIVE_INGRESS,
    KNATIVE_SERVICE,
    LLM_INFERENCE_SERVICE,
)
from ingressctl.core.model import PathMatch
from ingressctl.core.table import Request, TableMatch, TableRule, VirtualHost, host_matches
from ingressctl.plan.describe.route_rows import HOST_HEADERS
from ingressctl.plan.routing import cluster_dns
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.traffic import probes
from ingressctl.plan.traffic.exposure import Exposure
from ingressctl.plan.traffic.host_gateways import HostGateways
from ingressctl.plan.traffic.model import ChangeKind, Destination, TrafficChange, format_shares
from ingressctl.plan.traffic.routing_state import RoutingState, iter_services

Listener = tuple[Literal["http", "https"], int]
Effect = tuple[ChangeKind, str]
Answers = dict[str, Destination]
"""The destination of one request at each gateway that answers it."""

_DEFAULT_LISTENERS: tuple[Listener, ...] = (("http", 80), ("https", 443))
_WILDCARD_LABEL = "any-host"
_MODEL_KINDS = frozenset({inferenceservices.KIND, inferencegraphs.KIND, KNATIVE_SERVICE})


def compare(before: RoutingState, after: RoutingState) -> tuple[TrafficChange, ...]:
    """Return the route changes, sorted by host."""
    comparison = _Comparison(before, after)
    changes = [one for host in comparison.list_hosts() for one in comparison.compare_host(host)]
    return (*changes, *_iter_moved_from_guards(changes))


def _iter_moved_from_guards(changes: list[TrafficChange]) -> Iterator[TrafficChange]:
    """Yield the new public URLs that replace ones behind a gateway's policy, and are not."""
    guards = {
        one.owner: one.before.guard
        for one in changes
        if one.kind == "lost" and one.before and one.before.guard
    }
    for change in changes:
        new = change.after if change.kind == "new" and change.is_public else None
        if new and change.owner in guards and not (new.rule.status or _is_closed(new)):
            detail = f"not behind {guards[change.owner]}"
            yield replace(change, kind="unprotected", detail=detail)


def _is_closed(destination: Destination) -> bool:
    access = destination.rule.access
    return bool(destination.guard or (access and access.requires_credentials))


class _Comparison:
    def __init__(self, before: RoutingState, after: RoutingState) -> None:
        self.before, self.after = before, after
        self.hosts = before.hosts.keys() | after.hosts.keys()
        self.exposure = Exposure(before, after)
        self.gateways = HostGateways(before, after)

    def list_hosts(self) -> list[str]:
        """Return the host patterns, and the hosts that rules single out below a wildcard."""
        authorities = {
            value.partition(":")[0]
            for state in (self.before, self.after)
            for host, items in state.hosts.items()
            if host.startswith("*")
            for match in _list_matches(items)
            for header in match.match.headers
            if header.name in HOST_HEADERS
            for value in probes.list_values(header)
            if host_matches(host, value)
        }
        return sorted(
            host
            for host in self.hosts | authorities
            if not self.before.is_short_form(host) and not self.after.is_short_form(host)
        )

    def compare_host(self, host: str) -> Iterator[TrafficChange]:
        old, new = _collect_hops(self.before, host), _collect_hops(self.after, host)
        is_same = old == new and self.before.topology.private == self.after.topology.private
        if is_same and not self._has_changed_backends(new):
            return
        matches = _list_matches(old + new)
        named = {*_iter_model_paths(self.before, old), *_iter_model_paths(self.after, new)}
        samples = probes.list_probes(matches, frozenset(named))
        for is_public in (True, False):
            sides = (
                self.gateways.group(self.before, host, is_public),
                self.gateways.group(self.after, host, is_public),
            )
            if not any(sides):
                continue
            listening = [
                item
                for state, side in zip((self.before, self.after), sides, strict=True)
                for name in side
                if not state.topology.ignores_ports(name)
                for item in side[name]
            ]
            for scheme, port in _list_listeners(listening, matches):
                name = host.replace("*", _WILDCARD_LABEL)
                requests = [
                    Request(probe.method, name, probe.path, probe.headers, "", scheme, port)
                    for probe in samples
                ]
                yield from self._compare_requests(host, is_public, requests, *map(list, sides))

    def _has_changed_backends(self, items: list[VirtualHost]) -> bool:
        backends = self.after.backend_changes
        splits = (split for item in items for rule in item.rules for split in rule.splits)
        return backends is not None and (
            backends.affects_policies or any(map(backends.is_changed, splits))
        )

    def _compare_requests(
        self,
        host: str,
        is_public: bool,
        requests: list[Request],
        old_gateways: list[str],
        new_gateways: list[str],
    ) -> Iterator[TrafficChange]:
        found: dict[object, TrafficChange] = {}
        still_served: set[str] = set()
        is_added = self._is_models_host(self.after, self.before, host)
        is_removed = self._is_models_host(self.before, self.after, host)
        # What a wildcard answers for a model's own host is no URL of the wildcard's owner.
        old_gateways = [] if is_added else old_gateways
        new_gateways = [] if is_removed else new_gateways
        if host == "*":  # any host was only assumed for a Gateway that the files lacked
            old_gateways = [name for name in old_gateways if not self._is_newly_defined(name)]
        for request in requests:
            before = self._resolve(self.before, request, old_gateways)
            after = self._resolve(self.after, request, new_gateways)
            if after:
                still_served.update(item.match for item in before.values())
            for old, new in _pair(before, after):
                effects = self._list_effects(request, old, new, is_public)
                if old and new and old.gateway != new.gateway and old.gateway in after:
                    # An additional gateway takes no requests from the one that still answers.
                    effects = (effect for effect in effects if effect[0] == "public")
                for kind, detail in (*effects, *_compare_gateways(before, after)):
                    main = (old if kind in ("shadowed", "lost") else new) or old
                    assert main is not None
                    texts = (old.match if old else "", new.match if new else "")
                    key = (kind, main.owner, texts, "" if kind == "rewrite" else detail)
                    if key not in found:
                        url = _format_url(host, request, texts)
                        found[key] = TrafficChange(
                            kind, main.owner, url, detail, host, is_public, request, old, new
                        )
        for change in found.values():
            is_partial = (
                change.kind == "lost" and change.before and change.before.match in still_served
            )
            yield replace(change, detail="some requests only") if is_partial else change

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
            port = 0 if state.topology.ignores_ports(gateway) else request.port
            sent = Request(
                request.method,
                request.host,
                request.path,
                request.headers,
                gateway,
                request.scheme,
                port,
            )
            destination = state.resolve(sent, self.hosts)
            if destination and not _is_accidental(state, sent, destination):
                answers[gateway] = destination
        return answers

    def _list_effects(
        self, request: Request, old: Destination | None, new: Destination | None, is_public: bool
    ) -> Iterator[Effect]:
        if new is None:
            if old and _is_called_directly(self.after, request, old):
                yield "backend", f"{format_shares(old.backends)} -> the host itself"
            else:
                yield "lost", ""
            return
        is_exposed = is_public and self._was_private(request, old, new)
        if is_exposed:
            yield "public", ""
        if old is not None:
            if old.owner != new.owner and self._is_still_defined(old, request):
                yield "shadowed", f"by {new.owner}"
            yield from _compare_destinations(old, new)
        elif _is_called_directly(self.before, request, new):
            yield "backend", f"the host itself -> {format_shares(new.backends)}"
        elif not is_exposed:
            yield "new", ""

    def _was_private(self, request: Request, old: Destination | None, new: Destination) -> bool:
        if old is not None:
            return old.services != new.services and self.exposure.was_private(new, is_new_url=False)
        if any(
            item.owner == new.owner or item.backends == new.backends
            for item in self._iter_private_answers(request)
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

    def _is_still_defined(self, old: Destination, request: Request) -> bool:
        stored = self.after.reader.snapshot.get(old.rule.source)
        previous = self.before.reader.snapshot.get(old.rule.source)
        return bool(stored and previous and stored.get("spec") == previous.get("spec")) or any(
            (rule.source, rule.matches) == (old.rule.source, old.rule.matches)
            for item in self.after.find_virtual_hosts(request.host)
            for rule in item.rules
        )


def _is_accidental(state: RoutingState, request: Request, found: Destination) -> bool:
    """Return whether a local gateway answers a Knative host that is meant for the public ones.

    net-istio matches cluster-local hosts by the prefix NAME.NAMESPACE, which public hosts share.
    """
    if state.is_public(request.entry) or ".svc" in request.host:
        return False
    owner = controller_ref(state.reader.snapshot.get(found.rule.source) or {})
    tests = (header for match in found.rule.matches for header in match.match.headers)
    is_prefix = any(one.kind == "prefix" and one.value != request.host for one in tests)
    return is_prefix and owner is not None and owner.group_kind == KNATIVE_INGRESS


def _is_called_directly(state: RoutingState, request: Request, routed: Destination) -> bool:
    """Return whether mesh clients reach the host in a state that has no route for it."""
    items = state.find_virtual_hosts(request.host)
    if routed.gateway != MESH or any(MESH in item.entries for item in items):
        return False
    ref = cluster_dns.parse_service_host(request.host, state.reader.settings.cluster_domain)
    if ref and (service := state.reader.snapshot.get(ref)):
        return not is_alias(service)
    # The Service behind a route that a user wrote is often not part of the input.
    return any(
        routed.owner.group_kind in provider.kinds for provider in state.reader.providers.values()
    )


def _collect_hops(state: RoutingState, host: str) -> list[VirtualHost]:
    """Return the virtual hosts of the host and of every host that it forwards to."""
    found, pending, seen = [], [host], {host}
    while pending:
        current = pending.pop()
        for item in state.find_virtual_hosts(current):
            found.append(item)
            names = {name for rule in item.rules for name in state.list_next_hosts(rule, current)}
            pending += sorted(names - seen)
            seen |= names
    return found


def _list_matches(items: list[VirtualHost]) -> tuple[TableMatch, ...]:
    return tuple({match: None for item in items for rule in item.rules for match in rule.matches})


def _iter_model_paths(state: RoutingState, items: list[VirtualHost]) -> Iterator[PathMatch]:
    """Yield the paths that KServe derives from the names of an LLMInferenceService or its model."""
    if state.reader.has_any(LLM_INFERENCE_SERVICE):
        for rule in (rule for item in items for rule in item.rules):
            owner, path = state.find_owner(rule.source), rule.matches and rule.matches[0].match.path
            own = (f"/{owner.namespace}/{owner.name}/", f"/publishers/{owner.namespace}/")
            if (
                owner.group_kind == LLM_INFERENCE_SERVICE
                and path
                and f"{path.value}/".startswith(own)
            ):
                yield path


def _list_listeners(items: list[VirtualHost], matches: tuple[TableMatch, ...]) -> list[Listener]:
    found: set[Listener] = {
        (item.scheme or ("https" if port == 443 else "http"), port)
        for item in items
        for port in item.ports
    }
    if not found:
        found = {("http", match.port) for match in matches if match.port}
        found.add(_DEFAULT_LISTENERS[0])
    return sorted(found)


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
    if new.error_percent > old.error_percent:
        yield "lost", ""
    yield from _compare_access(old.rule, new.rule)
    yield from _compare_guards(old, new)
    if old.backends != new.backends:
        is_shift = not dict(old.backends).keys().isdisjoint(dict(new.backends))
        is_replaced = all(
            dict(a.backends).keys() - dict(b.backends) for a, b in ((old, new), (new, old))
        )
        if is_shift and not is_replaced:
            yield "weight", _format_shift(dict(old.backends), dict(new.backends))
        else:
            yield "backend", f"{format_shares(old.backends)} -> {format_shares(new.backends)}"
    # A response from the gateway itself, such as a redirect, has no timeout.
    if old.timeout != new.timeout and not (old.rule.status or new.rule.status):
        yield "timeout", f"{_format_timeout(old.timeout)} -> {_format_timeout(new.timeout)}"
    if old.paths and new.paths and old.paths != new.paths:
        yield "rewrite", f"{', '.join(old.paths)} -> {', '.join(new.paths)}"
    if old.mirrors != new.mirrors:
        yield "mirror", f"{format_shares(old.mirrors)} -> {format_shares(new.mirrors)}"


def _compare_access(old: TableRule, new: TableRule) -> Iterator[Effect]:
    if old.access == new.access or old.status or new.status:  # a redirect needs no credentials
        return
    before, after = (policy.describe(one.access) if one.access else "none" for one in (old, new))
    was_closed = old.access and old.access.requires_credentials
    if was_closed and not (new.access and new.access.requires_credentials):
        yield "unprotected", ""
    else:
        yield "access", f"{before} -> {after}" if before != after else f"{after}, other settings"


def _compare_guards(old: Destination, new: Destination) -> Iterator[Effect]:
    if old.guard == new.guard or old.rule.status or new.rule.status:
        return
    if _is_closed(new):
        yield "access", f"{old.guard or 'none'} -> {new.guard or 'none'}"
    else:
        yield "unprotected", f"not behind {old.guard}"


def _compare_gateways(before: Answers, after: Answers) -> list[Effect]:
    if not before or not after or before.keys() == after.keys():
        return []
    names = (", ".join(sorted(name or "default" for name in side)) for side in (before, after))
    return [("gateway", " -> ".join(names))]


def _format_shift(old: dict[str, float], new: dict[str, float]) -> str:
    return ", ".join(
        f"{name} {old.get(name, 0):g}% -> {new.get(name, 0):g}%"
        for name in old | new
        if old.get(name) != new.get(name)
    )


def _format_timeout(seconds: float | None) -> str:
    if seconds is None:
        return "gateway default"
    return "none" if math.isinf(seconds) else f"{seconds:g}s"


def _format_url(host: str, request: Request, matches: tuple[str, str]) -> str:
    """Format the URL with the more specific of the old and new match."""
    old, new = matches
    match = max(new, old, key=lambda text: (bool(text), text != "/*", len(text.rstrip("/*"))))
    port = "" if (request.scheme, request.port) in _DEFAULT_LISTENERS else f":{request.port}"
    return f"{request.scheme}://{host}{port}{'' if match.startswith('/') else ' '}{match}"
