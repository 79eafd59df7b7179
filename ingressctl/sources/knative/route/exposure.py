"""Withdraw the public hosts of a Route that became private while it cannot be reconciled.

An error normally leaves the KIngress as it is. That must not keep a private Route public, so this
module edits the stored KIngress and relies on neither the targets nor config-network.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, labels_of, ref_of, version_of
from ingressctl.core.results.outcome import Patch
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common import child_ingress
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.route import hosts
from ingressctl.sources.knative.route.kingress import TAG_HEADER


def withdraw_private_hosts(state: Reconciliation) -> None:
    """Patch the KIngress if config-domain makes the Route cluster-local."""
    if _is_route_private(state):
        state.patches += _build_patches(state.obj, state.reader, is_route_private=True)


def withdraw(route: Raw, reader: Reader) -> tuple[Patch, ...]:
    """Return the patch that labels and policies call for, even if no ConfigMap can be read."""
    is_private = labels_of(route).get(keys.VISIBILITY) == knative_hosts.CLUSTER_LOCAL or bool(
        child_ingress.find_unprotected(route, reader)
    )
    return tuple(_build_patches(route, reader, is_route_private=is_private))


def _build_patches(route: Raw, reader: Reader, *, is_route_private: bool) -> Iterator[Patch]:
    stored = child_ingress.get_stored(route, reader)
    if stored is None:
        return
    spec = stored.get("spec") or {}
    rules = spec.get("rules") or ()
    kept, withdrawn = _partition(route, rules, reader, is_route_private=is_route_private)
    if not withdrawn:
        return
    tags = {_get_tag(path) for rule in withdrawn for path in _list_paths(rule)}
    names = {host for rule in withdrawn for host in rule.get("hosts") or ()}
    tls = [tls for tls in spec.get("tls") or () if not names.issuperset(tls.get("hosts") or ())]
    changes = {"rules": [_drop_header_paths(rule, tags) for rule in kept], "tls": tls or None}
    yield Patch(ref_of(stored), {"spec": changes}, version=version_of(stored))


def _partition(
    route: Raw, rules: Sequence[Raw], reader: Reader, *, is_route_private: bool
) -> tuple[list[Raw], list[Raw]]:
    """Return the rules to keep and to withdraw. A tag's public rule follows its local one."""
    kept: list[Raw] = []
    withdrawn: list[Raw] = []
    is_private = is_route_private
    for rule in rules:
        if _is_local(rule):
            service = next(iter(rule.get("hosts") or ()), "").partition(".")[0]
            is_private = is_route_private or hosts.is_placeholder_private(route, service, reader)
        (withdrawn if is_private and not _is_local(rule) else kept).append(rule)
    return kept, withdrawn


def _is_route_private(state: Reconciliation) -> bool:
    try:
        return knative_hosts.is_local(labels_of(state.obj), reader=state.reader)
    except ConfigError:  # the visibility label is checked before config-domain is parsed
        return False


def _drop_header_paths(rule: Raw, tags: Collection[str]) -> Raw:
    if _is_local(rule):
        return rule
    paths = [
        path
        for path in _list_paths(rule)
        if (path.get("headers") or {}).get(TAG_HEADER, {}).get("exact") not in tags
    ]
    return {**rule, "http": {"paths": paths}}


def _get_tag(path: Raw) -> str:
    return str((path.get("appendHeaders") or {}).get(TAG_HEADER, ""))


def _list_paths(rule: Raw) -> Sequence[Raw]:
    return (rule.get("http") or {}).get("paths") or ()


def _is_local(rule: Raw) -> bool:
    return rule.get("visibility") == ingresses.CLUSTER_LOCAL
