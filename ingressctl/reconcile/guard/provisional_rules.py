"""Add the new hosts of a held change to the KIngress of a Knative Route.

A KIngress is ready only if all its hosts answer, and rollouts wait for that. So unlike the routes
in `provisional`, it gets no host that may fail: one in a new domain needs a gateway that admits it.
"""

from collections.abc import Collection
from datetime import datetime
from itertools import pairwise

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.passes import tenancy
from ingressctl.core.results.outcome import Child, Outcome
from ingressctl.core.routing import knative_gateways
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.table import host_matches
from ingressctl.extensions.kingress import classes
from ingressctl.providers.istio import gateways as istio_gateways


def find_renames(
    old: Outcome, new: Outcome, domains: tuple[str, ...], reader: Reader
) -> dict[str, str]:
    """Return the new name of each public host, if it is free and will answer, as in `domains`."""
    before, after = _find_kingress(old), _find_kingress(new)
    if before is None or after is None or before.body["spec"].get("tls"):
        return {}  # a new host would have no certificate
    renamed = _list_public_hosts(after.body)
    return {
        host: name
        for local, host in _list_public_hosts(before.body).items()
        if (name := renamed.get(local, host)) != host
        if name.endswith(domains) or _is_admitted(name, before.body, reader)
        if _is_free(name, before.body, reader)
    }


def extend_source(source: Reconcile, old: Outcome, renames: dict[str, str]) -> Reconcile:
    """Return a reconciler whose KIngress has a copy of each public rule under its new name."""
    kingress = _find_kingress(old)

    def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
        # The Route is ready only if the stored KIngress has the spec that the source builds.
        if kingress and (stored := reader.get(kingress.ref)):
            reader = reader.over([_remove_copies(stored, renames.values())])
        outcome = source(obj, reader=reader, now=now)
        children = (_add_copies(child, renames) for child in outcome.children)
        return replace(outcome, children=tuple(children))

    return reconcile


def _find_kingress(outcome: Outcome) -> Child | None:
    return next((item for item in outcome.children if item.ref.group_kind == ingresses.KIND), None)


def _list_public_hosts(kingress: Raw) -> dict[str, str]:
    """Return the public host of each tag by its cluster-local one, whose rule comes first."""
    pairs = pairwise(ingresses.parse_rules(kingress))
    return {local.hosts[0]: rule.hosts[0] for local, rule in pairs if not rule.is_local}


def _is_admitted(host: str, kingress: Raw, reader: Reader) -> bool:
    """Return whether the stored gateways evidently serve a host. Other layers serve every host."""
    ingress_class, namespace = ingresses.get_class(kingress), ref_of(kingress).namespace
    public = knative_gateways.find_for_class(ingress_class, reader).public
    if ingress_class == knative_gateways.ISTIO_CLASS:
        found = (istio_gateways.find(name, reader) or {} for name, _ in public)
        return all(
            any(server.can_bind(host, namespace) for server in istio_gateways.list_servers(gateway))
            for gateway in found
        )
    if ingress_class == knative_gateways.GATEWAY_API_CLASS:
        found = (
            reader.get_manifest(Ref(*GATEWAY, *name.partition("/")[::2])) or {}
            for name, _ in public
        )
        return all(
            any(
                item.get("protocol") == "HTTP" and host_matches(item.get("hostname") or "*", host)
                for item in list_items(gateway.get("spec"), "listeners")
            )
            for gateway in found
        )
    return True


def _is_free(host: str, kingress: Raw, reader: Reader) -> bool:
    ref = ref_of(kingress)
    claims = reader.claims(classes.get_claim_key(ingresses.get_class(kingress), host))
    is_taken = bool(claims) and claims[0].holder != ref
    return not is_taken and tenancy.can_claim(host, ref.namespace, reader)


def _add_copies(child: Child, renames: dict[str, str]) -> Child:
    """Add a copy of each renamed KIngress rule, with the new host.

    A copy follows its original, because the order shows which tag a public rule belongs to.
    """
    if child.ref.group_kind != ingresses.KIND:
        return child
    rules = []
    for rule in child.body["spec"]["rules"]:
        rules.append(rule)
        if name := renames.get(rule["hosts"][0]):
            rules.append({**rule, "hosts": [name]})
    return replace(child, body=_with_rules(child.body, rules))


def _remove_copies(stored: Raw, names: Collection[str]) -> Raw:
    copies = [[name] for name in names]
    rules = list_items(stored.get("spec"), "rules")
    return _with_rules(stored, [rule for rule in rules if rule.get("hosts") not in copies])


def _with_rules(kingress: Raw, rules: list[Raw]) -> Raw:
    return {**kingress, "spec": {**kingress["spec"], "rules": rules}}
