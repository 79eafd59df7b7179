"""Withdraw the public hosts of a Route that became private while it cannot be reconciled.

An error normally leaves the KIngress as it is. That must not keep a private Route public, so this
module edits the stored KIngress and relies on neither the targets nor config-network.
"""

from collections.abc import Iterator, Sequence

import msgspec

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, labels_of, ref_of, version_of
from ingressctl.core.results.outcome import Patch
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.visibility import Visibility
from ingressctl.sources.knative.common import child_ingress, private_rules
from ingressctl.sources.knative.common.reconciliation import Reconciliation


def withdraw_private_hosts(state: Reconciliation) -> None:
    """Patch the KIngress if config-domain makes the Route cluster-local."""
    try:
        is_private = knative_hosts.is_local(labels_of(state.obj), reader=state.reader)
    except ConfigError:  # the visibility label is checked before config-domain is parsed
        return
    if is_private:
        state.patches += _build_patches(state.obj, state.reader, is_route_private=True)


def find_visibility(route: Raw, reader: Reader) -> Visibility:
    """Return the patch that labels and policies call for, even if no ConfigMap can be read."""
    is_private = labels_of(route).get(keys.VISIBILITY) == knative_hosts.CLUSTER_LOCAL or bool(
        child_ingress.find_unprotected(route, reader)
    )
    return Visibility(withdrawals=tuple(_build_patches(route, reader, is_route_private=is_private)))


def _build_patches(route: Raw, reader: Reader, *, is_route_private: bool) -> Iterator[Patch]:
    stored = child_ingress.get_stored(route, reader)
    if stored is None:
        return
    rules = ingresses.parse_rules(stored)
    kept = private_rules.remove(stored, rules, reader, is_private=is_route_private)
    if kept == rules:
        return
    removed = _list_hosts(rules) - _list_hosts(kept)
    entries = list_items(stored["spec"], "tls")
    tls = [entry for entry in entries if not removed.issuperset(entry.get("hosts") or ())]
    changes = {"rules": msgspec.json.decode(msgspec.json.encode(kept)), "tls": tls or None}
    yield Patch(ref_of(stored), {"spec": changes}, version=version_of(stored))


def _list_hosts(rules: Sequence[ingresses.Rule]) -> set[str]:
    return {host for rule in rules for host in rule.hosts}
