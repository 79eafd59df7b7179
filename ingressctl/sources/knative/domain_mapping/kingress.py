"""Build the KIngress of a DomainMapping, and withdraw it if it is unprotected."""

import msgspec

from ingressctl.api.knative import ingresses, keys, names
from ingressctl.api.knative.ingresses import EXTERNAL
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of, uid_of, version_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Patch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.visibility import PUBLIC, Visibility
from ingressctl.sources.knative.common import child_ingress, private_rules
from ingressctl.sources.knative.common.child_ingress import NO_TLS, Tls
from ingressctl.sources.knative.common.private_rules import TAG_HEADER
from ingressctl.sources.knative.domain_mapping.reference import Backend, get_target, is_direct

UID_LABEL = keys.DOMAIN_MAPPING_UID

_PORT = 80
_NO_TAG = "-"
"""No tag can have this name, because it is not a DNS label."""


class MissingPathsError(Exception):
    """The target of a direct DomainMapping has no paths to copy yet."""


def build_spec(mapping: Raw, backend: Backend, reader: Reader, tls: Tls = NO_TLS) -> Raw:
    """Return a spec that serves the backend. Raises HttpOptionError or MissingPathsError."""
    ref = ref_of(mapping)
    build_paths = _copy_paths if is_direct(mapping, reader) else _build_forwarding_paths
    traffic = build_paths(ref, backend, reader)
    for path in traffic:
        for split in path["splits"]:
            split.setdefault("appendHeaders", {})["K-Original-Host"] = ref.name
    challenges = child_ingress.group_challenge_paths(tls)
    paths = {ref.name: [*reversed(challenges.pop(ref.name, [])), *traffic], **challenges}
    rules = [ingresses.build_rule([host], EXTERNAL, paths[host]) for host in paths]
    return child_ingress.build_spec(mapping, rules, tls, reader)


def _build_forwarding_paths(ref: Ref, backend: Backend, reader: Reader) -> list[Raw]:
    split = ingresses.build_split(ref.namespace, backend.service, _PORT)
    path = {"rewriteHost": backend.host, "splits": [split]}
    target = _get_target_ingress(ref, backend, reader)
    tags = private_rules.list_private_tags(target, ingresses.parse_rules(target), reader)
    # The target's cluster-local host would honor the header of a private tag.
    untagged = (
        {**path, "headers": {TAG_HEADER: {"exact": tag}}, "appendHeaders": {TAG_HEADER: _NO_TAG}}
        for tag in sorted(tags)
    )
    return [*untagged, path]


def _copy_paths(ref: Ref, backend: Backend, reader: Reader) -> list[Raw]:
    """Return the paths of the target's cluster-local host, except those of private tags."""
    target = _get_target_ingress(ref, backend, reader)
    rules = ingresses.parse_rules(target)
    rule = next((rule for rule in rules if rule.is_local and backend.host in rule.hosts), None)
    if rule is None or labels_of(target).get(keys.ROUTE) != backend.service:
        route = f"{ref.namespace}/{backend.service}"
        raise MissingPathsError(f"Waiting for target Route {route} to configure its Ingress.")
    tags = private_rules.list_private_tags(target, rules, reader)
    return _to_json(private_rules.remove_header_paths(rule, tags).paths)


def build_labels(mapping: Raw, reader: Reader) -> dict[str, str]:
    """Return the labels of the KIngress, with that of the InferenceService or graph it leads to."""
    own = {UID_LABEL: uid_of(mapping), keys.DOMAIN_MAPPING_NAMESPACE: ref_of(mapping).namespace}
    if reader.is_enabled(Switch.LABEL_ROUTES):
        target = get_target(mapping)
        inherited = route_labels.select(labels_of(reader.get(target) or {}))
        own |= route_labels.build(target) or inherited
    return {**labels_of(mapping), **own}


def find_visibility(mapping: Raw, reader: Reader) -> Visibility:
    """Withdraw an unprotected host or a private tag, even if the DomainMapping is not reconciled.

    The rules of such a host become cluster-local, because a KIngress must have at least one.
    """
    stored = child_ingress.get_stored(mapping, reader)
    if stored is None:
        return PUBLIC
    changes: Raw
    if child_ingress.find_unprotected(mapping, reader):
        local = [
            {**rule, "visibility": ingresses.CLUSTER_LOCAL} for rule in stored["spec"]["rules"]
        ]
        changes = {"rules": local, "tls": None}
    else:
        rules = ingresses.parse_rules(stored)
        kept = private_rules.remove(stored, rules, reader, is_private=False)
        if kept == rules:
            return PUBLIC
        changes = {"rules": _to_json(kept)}
    patch = Patch(ref_of(stored), {"spec": changes}, version=version_of(stored))
    return Visibility(withdrawals=(patch,))


def _get_target_ingress(ref: Ref, backend: Backend, reader: Reader) -> Raw:
    name = names.build_child_name(backend.service, "")
    return reader.get(Ref(*ingresses.KIND, ref.namespace, name)) or {}


def _to_json(items: tuple[msgspec.Struct, ...]) -> list[Raw]:
    return list(msgspec.json.decode(msgspec.json.encode(items)))
