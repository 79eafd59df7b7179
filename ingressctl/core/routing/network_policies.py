"""Decide whether NetworkPolicies admit a connection between two sets of pods.

Files rarely show a gateway's pods or the labels of every Namespace, so each test has three results:
True, False, or None if it depends on something that the input lacks.
"""

from collections.abc import Iterable
from functools import partial
from typing import Any

from ingressctl.api.formats import selectors
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import NETWORK_POLICY
from ingressctl.core.missing_objects import namespace_selectors
from ingressctl.core.projections import Bound
from ingressctl.core.routing.policy_index import (
    Pods,
    Policy,
    PolicyIndex,
    Port,
    decide,
    is_known_label,
    read_policy,
)
from ingressctl.core.routing.selector_index import Matches
from ingressctl.core.snapshot import Reader

_BUILDERS = {side: partial(PolicyIndex, direction=side) for side in ("ingress", "egress")}
_CERTAINTY = (False, None, True)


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


def evaluate_detour(
    client: Pods, proxy: tuple[Pods, Port], servers: Iterable[tuple[Pods, Port]], reader: Reader
) -> Verdict:
    """Evaluate the connection of clients that move from some servers to a proxy in front of them.

    Egress policies that may select a client leave no doubt if none of them admits those servers.
    Such a client could not call them before either.
    """
    verdict = evaluate(client, *proxy, reader)
    if verdict.is_admitted is not None:
        return verdict
    index = _read_index(client.namespace, client, "egress", reader)
    among = index.select(client).possible
    if any(_find_admitting(index, among, *server, reader).possible for server in servers):
        return verdict
    return _evaluate_side(proxy[0], client, proxy[1], reader, "ingress")


def list_bypassed_egress(
    proxy: tuple[Pods, Port], server: tuple[Pods, Port], reader: Reader
) -> tuple[Ref, ...]:
    """Return the policies of all namespaces that let pods reach a proxy but not its server."""
    index = _read_index(None, Pods(), "egress", reader)
    to_proxy = _find_admitting(index, None, *proxy, reader)
    if not to_proxy.possible:
        return ()
    return index.list_bypassed(to_proxy, _find_admitting(index, None, *server, reader))


def _evaluate_side(own: Pods, peer: Pods, port: Port, reader: Reader, direction: str) -> Verdict:
    """Evaluate the ingress or egress policies of one end of a connection."""
    if not own.namespace:
        return Verdict(is_admitted=True)
    index = _read_index(own.namespace, own, direction, reader)
    selecting = index.select(own)
    if not selecting.possible:
        return Verdict(is_admitted=True)
    is_admitted = decide(selecting, _find_admitting(index, selecting.possible, peer, port, reader))
    return Verdict(is_admitted, () if is_admitted else index.list_refs(selecting.possible))


def _read_index(namespace: str | None, pods: Pods, direction: str, reader: Reader) -> PolicyIndex:
    """Return an index of policies, and depend only on those that may select the pods."""
    projection, build = Bound(_read_selecting, pods, direction), _BUILDERS[direction]
    return reader.index_all(NETWORK_POLICY, namespace, projection, build)


def _read_selecting(obj: Raw, pods: Pods, direction: str) -> Policy | None:
    policy = read_policy(obj, direction)
    return policy if policy and match_pods(policy.pod_selector, pods) is not False else None


def _find_admitting(
    index: PolicyIndex, among: int | None, peer: Pods, port: Port, reader: Reader
) -> Matches:
    read = partial(namespace_selectors.read_labels, peer.namespace, reader, peer.namespace_labels)
    return index.find_admitting(among, peer, port, read)


def match_pods(selector: Any, pods: Pods) -> bool | None:
    """Return whether a label selector matches the pods, or None if that is unknown."""
    is_absent = partial(is_known_label, labels=pods.labels, is_complete=pods.has_all_labels)
    return selectors.match(selector, pods.labels, is_absent)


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
