"""Index NetworkPolicies by the pods that they select and the peers that their rules name.

A namespace can have a policy for each of a thousand jobs. With the index, a connection costs time
only for the rules that may concern it, and equal rules are evaluated once. Sets of policies are
ints, as in `selector_index`. The index reads no other object, so its caller supplies the labels of
a peer's namespace.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property, lru_cache
from typing import Any

import msgspec

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.formats.selectors import Requirement, Selector
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.routing.selector_index import Matches, SelectorIndex, iter_positions

_INJECTED_KEYS = (
    *("hash", "pod-name", "pod-index", "topology.kubernetes.io/"),
    *("istio.io/", "gateway-name", "envoyproxy.io/"),
)
_NAMESPACE_KEY = "/namespace"
"""The index treats a pod's namespace as a label. No real label can have this key."""
_UNKNOWABLE_KEY = "/unknowable"
_UNKNOWABLE = Selector((Requirement(_UNKNOWABLE_KEY, None, negated=False),))
"""May match any pod, because its label is never known."""
_MAX_CACHED = 64

NamespaceReader = Callable[[list[str]], tuple[Mapping[str, str], bool]]
"""Returns a namespace's labels with the given keys, and whether the others of them are absent."""


class Pods(Record):
    """The known namespace and labels of a set of pods. An unknown namespace is ""."""

    namespace: str = ""
    labels: Mapping[str, str] = msgspec.field(default_factory=dict)
    has_all_labels: bool = False
    namespace_labels: Mapping[str, str] = msgspec.field(default_factory=dict)
    """The labels that the platform puts on the namespace."""


class Port(Record):
    """A container port. Its number is 0, and its name None, if that is unknown."""

    number: int = 0
    name: str | None = None


class Policy(Record):
    """A NetworkPolicy's pod selector, and its ingress or egress rules."""

    ref: Ref
    pod_selector: Any
    rules: list[Raw]


class _Peer(Record):
    """One peer of a rule, with that rule's ports."""

    pods: Selector
    namespace_selector: Any
    ports: list[Any]


class PolicyIndex:
    """The policies that cover one direction."""

    def __init__(self, objects: Iterable[Raw], direction: str) -> None:
        self._policies = [found for obj in objects if (found := read_policy(obj, direction))]
        self._selectors = SelectorIndex(
            _compile_in(policy.ref.namespace, policy.pod_selector) for policy in self._policies
        )
        peers: dict[str, tuple[_Peer, int]] = {}
        for position, policy in enumerate(self._policies):
            for peer in _iter_peers(policy, direction):
                _, others = peers.get(key := repr(peer), (peer, 0))
                peers[key] = (peer, others | 1 << position)
        self._peers = list(peers.values())
        self._peer_selectors = SelectorIndex(peer.pods for peer, _ in self._peers)
        self._namespace_selectors = SelectorIndex(
            compile_selector(peer.namespace_selector) for peer, _ in self._peers
        )
        self._with_namespace_selector = 0
        self._peers_by_policy = [0] * len(self._policies)
        for position, (peer, policies) in enumerate(self._peers):
            self._with_namespace_selector |= (peer.namespace_selector is not None) << position
            for member in iter_positions(policies):
                self._peers_by_policy[member] |= 1 << position
        # Most services ask about the same gateway and port.
        self._match_ports = lru_cache(_MAX_CACHED)(self._match_ports_uncached)
        self._find_policies = lru_cache(_MAX_CACHED)(self._find_policies_uncached)
        self.list_bypassed = lru_cache(_MAX_CACHED)(self._list_bypassed_uncached)

    def select(self, pods: Pods) -> Matches:
        """Return the policies that select the pods."""
        return _match(self._selectors, pods)

    def find_admitting(
        self, among: int | None, pods: Pods, port: Port, read_namespace: NamespaceReader
    ) -> Matches:
        """Return at least those policies of a set, or of all, with a rule for a peer and port."""
        peers = _match(self._peer_selectors, pods).intersect(self._match_ports(port))
        if among is not None:
            own = 0
            for position in iter_positions(among):
                own |= self._peers_by_policy[position]
            peers = peers.intersect(Matches(own, own))
        if peers.possible & self._with_namespace_selector:
            keys = self._namespace_selectors.list_keys(peers.possible)
            labels, is_complete = read_namespace(keys)

            def is_known(key: str) -> bool:
                return key != _UNKNOWABLE_KEY and (is_complete or key in labels)

            peers = peers.intersect(self._namespace_selectors.match(labels, is_known))
        return Matches(*map(self._find_policies, peers))

    def _match_ports_uncached(self, port: Port) -> Matches:
        """Return the peers whose rule covers a port."""
        certain = possible = 0
        for position, (peer, _) in enumerate(self._peers):
            results = {_match_port(get_mapping(item), port) for item in peer.ports} or {True}
            certain |= (True in results) << position
            possible |= (results != {False}) << position
        return Matches(certain, possible)

    def _find_policies_uncached(self, peers: int) -> int:
        """Return the policies that name any of a set of peers."""
        policies = 0
        for position in iter_positions(peers):
            policies |= self._peers[position][1]
        return policies

    def list_refs(self, policies: int) -> tuple[Ref, ...]:
        """Return the references of a set of policies."""
        return tuple(self._policies[position].ref for position in iter_positions(policies))

    def _list_bypassed_uncached(self, to_proxy: Matches, to_server: Matches) -> tuple[Ref, ...]:
        """Return the policies whose pods reach a proxy with more certainty than its server."""
        bypassed = 0
        for position in iter_positions(to_proxy.possible):
            policy, selecting = 1 << position, self._overlaps[position]
            is_admitted = decide(selecting, to_server)
            if is_admitted is False or (is_admitted is None and policy & to_proxy.certain):
                bypassed |= policy & selecting.possible
        return self.list_refs(bypassed)

    @cached_property
    def _overlaps(self) -> list[Matches]:
        """For each policy, those that select the pods which have its `matchLabels`."""
        return [
            self.select(Pods(policy.ref.namespace, get_mapping(policy.pod_selector, "matchLabels")))
            for policy in self._policies
        ]


def decide(selecting: Matches, admitting: Matches) -> bool | None:
    """Return whether policies admit a connection, or None if that is unknown.

    Pods that no policy selects admit everything. Otherwise one matching rule in any selecting
    policy is enough.
    """
    if selecting.certain & admitting.certain:
        return True
    if not selecting.possible & ~admitting.certain:  # so it does not matter which ones select
        return True
    is_blocked = selecting.certain and not selecting.possible & admitting.possible
    return False if is_blocked else None


def read_policy(obj: Raw, direction: str) -> Policy | None:
    """Return a policy, or None if it does not cover the direction.

    Without `policyTypes`, a policy covers ingress, and egress if it has such rules.
    """
    spec = get_mapping(obj, "spec")
    if types := get_list(spec, "policyTypes"):
        is_covered = direction.capitalize() in types
    else:
        is_covered = direction == "ingress" or bool(spec.get("egress"))
    rules = list(map(get_mapping, get_list(spec, direction)))
    return Policy(ref_of(obj), spec.get("podSelector"), rules) if is_covered else None


def compile_selector(selector: Any) -> Selector:
    """Return a label selector. Whether an invalid one matches is never known."""
    compiled = selectors.convert(selector or {})
    return _UNKNOWABLE if compiled is None else compiled


def is_injected_label(key: str) -> bool:
    """Return whether controllers add a label to pods, so that no pod template shows it."""
    return any(part in key for part in _INJECTED_KEYS)


def is_known_label(key: str, labels: Mapping[str, str], *, is_complete: bool) -> bool:
    """Return whether the labels show a key's value or its absence."""
    if key == _UNKNOWABLE_KEY:
        return False
    return key in labels or (is_complete and not is_injected_label(key))


def _iter_peers(policy: Policy, direction: str) -> Iterator[_Peer]:
    for rule in policy.rules:
        peers = get_list(rule, "from" if direction == "ingress" else "to")
        ports = get_list(rule, "ports")
        if not peers:
            yield _Peer(Selector(), None, ports)
        for peer in map(get_mapping, peers):
            if peer.get("ipBlock") is not None:  # the CNI decides whether it covers pods
                yield _Peer(_UNKNOWABLE, None, ports)
                continue
            namespace_selector = peer.get("namespaceSelector")
            namespace = policy.ref.namespace if namespace_selector is None else ""
            yield _Peer(_compile_in(namespace, peer.get("podSelector")), namespace_selector, ports)


def _compile_in(namespace: str, selector: Any) -> Selector:
    """Return a selector that also requires the namespace, unless that is ""."""
    terms = compile_selector(selector).terms
    if namespace:
        terms += (Requirement(_NAMESPACE_KEY, frozenset({namespace}), negated=False),)
    return Selector(terms)


def _match(index: SelectorIndex, pods: Pods) -> Matches:
    def is_known(key: str) -> bool:
        if key == _NAMESPACE_KEY:
            return bool(pods.namespace)
        return is_known_label(key, pods.labels, is_complete=pods.has_all_labels)

    return index.match({**pods.labels, _NAMESPACE_KEY: pods.namespace}, is_known)


def _match_port(item: Raw, port: Port) -> bool | None:
    allowed, last = item.get("port"), item.get("endPort")
    if (item.get("protocol") or "TCP") != "TCP":
        return False
    if allowed is None:
        return True
    if isinstance(allowed, str):
        return None if port.name is None else allowed == port.name
    if not (port.number and isinstance(allowed, int)):
        return None
    return allowed <= port.number <= (last if isinstance(last, int) else allowed)
