"""Decide whether NetworkPolicies admit a connection between two sets of pods.

Files rarely show a gateway's pods or the labels of every Namespace, so each test has three results:
True, False, or None if it depends on something that the input lacks.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import msgspec

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.formats.selectors import LabelSelector
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import NETWORK_POLICY
from ingressctl.core.missing_objects import namespace_selectors
from ingressctl.core.projections import Bound
from ingressctl.core.snapshot import Reader

_NAME_LABEL = "kubernetes.io/metadata.name"
_CERTAINTY = (False, None, True)
_INJECTED_KEYS = (
    *("hash", "pod-name", "pod-index", "topology.kubernetes.io/"),
    *("istio.io/", "gateway-name", "envoyproxy.io/"),
)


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


class Verdict(Record):
    """Whether a connection is admitted, and otherwise the policies that may isolate the pods."""

    is_admitted: bool | None
    policies: tuple[Ref, ...] = ()


def evaluate(client: Pods, server: Pods, port: Port, reader: Reader) -> Verdict:
    """Evaluate the server's ingress rules and the client's egress rules. Both must admit."""
    verdicts = (
        _evaluate_side(server, client, port, reader, "ingress"),
        _evaluate_side(client, server, port, reader, "egress"),
    )
    return min(verdicts, key=lambda verdict: _CERTAINTY.index(verdict.is_admitted))


def iter_bypassed_egress(
    proxy: tuple[Pods, Port], server: tuple[Pods, Port], reader: Reader
) -> Iterator[Ref]:
    """Yield the policies of all namespaces that let their pods reach a proxy but not its server."""
    for ref, clients, rules in reader.project_all(NETWORK_POLICY, None, _read_egress):
        to_proxy = match_any(
            _match_rule(rule, "egress", ref.namespace, *proxy, reader) for rule in rules
        )
        if to_proxy is not False:
            to_server = _evaluate_side(clients, *server, reader, "egress").is_admitted
            if _CERTAINTY.index(to_proxy) > _CERTAINTY.index(to_server):
                yield ref


def is_injected_label(key: str) -> bool:
    """Return whether controllers add a label to pods, so that no pod template shows it."""
    return any(part in key for part in _INJECTED_KEYS)


def _evaluate_side(own: Pods, peer: Pods, port: Port, reader: Reader, direction: str) -> Verdict:
    """Evaluate the ingress or egress policies of one end of a connection.

    Pods that no policy selects admit everything. Otherwise one matching rule in any selecting
    policy is enough.
    """
    selecting: dict[Ref, bool | None] = {}
    admissions = []
    read_rules = Bound(_read_rules, own, direction)
    policies = (
        reader.project_all(NETWORK_POLICY, own.namespace, read_rules) if own.namespace else ()
    )
    for ref, selects, rules in policies:
        selecting[ref] = selects
        admits = match_any(
            _match_rule(rule, direction, own.namespace, peer, port, reader) for rule in rules
        )
        admissions.append((selects, admits))
    if any(selects and admits for selects, admits in admissions):
        return Verdict(is_admitted=True)
    if all(admits for _, admits in admissions):  # so it does not matter which ones select the pods
        return Verdict(is_admitted=True)
    is_blocked = any(selecting.values()) and all(admits is False for _, admits in admissions)
    return Verdict(False if is_blocked else None, tuple(selecting))


def _read_rules(
    policy: Raw, pods: Pods, direction: str
) -> tuple[Ref, bool | None, list[Raw]] | None:
    """Return a policy, whether it selects the pods, and its rules. None means that it does not."""
    spec = get_mapping(policy, "spec")
    selects = _has_direction(spec, direction) and match_pods(spec.get("podSelector"), pods)
    if selects is False:
        return None
    return ref_of(policy), selects, list(map(get_mapping, get_list(spec, direction)))


def _read_egress(policy: Raw) -> tuple[Ref, Pods, list[Raw]] | None:
    """Return a policy, the pods that it selects and its egress rules, or None if it has none."""
    ref, labels = ref_of(policy), get_mapping(policy, "spec", "podSelector", "matchLabels")
    pods = Pods(ref.namespace, labels)
    found = _read_rules(policy, pods, "egress")
    return (ref, pods, found[2]) if found and found[2] else None


def _has_direction(spec: Raw, direction: str) -> bool:
    """Return whether a NetworkPolicy covers a direction.

    Without `policyTypes`, a policy covers ingress, and egress if it has such rules.
    """
    if types := get_list(spec, "policyTypes"):
        return direction.capitalize() in types
    return direction == "ingress" or bool(spec.get("egress"))


def _match_rule(
    rule: Raw, direction: str, home: str, pods: Pods, port: Port, reader: Reader
) -> bool | None:
    peers = get_list(rule, "from" if direction == "ingress" else "to")
    ports = get_list(rule, "ports")
    by_peer = (_match_peer(get_mapping(peer), home, pods, reader) for peer in peers)
    by_port = (_match_port(get_mapping(item), port) for item in ports)
    return match_all((not peers or match_any(by_peer), not ports or match_any(by_port)))


def _match_peer(peer: Raw, home: str, pods: Pods, reader: Reader) -> bool | None:
    if peer.get("ipBlock") is not None:  # whether it covers pod addresses depends on the CNI
        return None
    if (selector := peer.get("namespaceSelector")) is None:
        is_in_scope = pods.namespace == home if pods.namespace else None
    else:
        stored = namespace_selectors.read_labels(selector, pods.namespace, reader)
        name = {_NAME_LABEL: pods.namespace} if pods.namespace else {}
        labels = {**pods.namespace_labels, **(stored or {}), **name}
        is_in_scope = _match(selector, labels, is_complete=stored is not None)
    return match_all((is_in_scope, match_pods(peer.get("podSelector"), pods)))


def match_pods(selector: Any, pods: Pods) -> bool | None:
    """Return whether a label selector matches the pods, or None if that is unknown."""
    return _match(selector, pods.labels, is_complete=pods.has_all_labels)


def _match(selector: Any, labels: Mapping[str, str], *, is_complete: bool) -> bool | None:
    try:
        terms = msgspec.convert(selector or {}, LabelSelector).compile().terms
    except msgspec.ValidationError:
        return None
    return match_all(
        term.matches(labels)
        if term.key in labels or (is_complete and not is_injected_label(term.key))
        else None
        for term in terms
    )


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


def match_any(results: Iterable[bool | None]) -> bool | None:
    """Combine results with a three-valued OR."""
    found = set(results)
    if True in found:
        return True
    return None if None in found else False


def match_all(results: Iterable[bool | None]) -> bool | None:
    """Combine results with a three-valued AND."""
    found = set(results)
    if False in found:
        return False
    return None if None in found else True
