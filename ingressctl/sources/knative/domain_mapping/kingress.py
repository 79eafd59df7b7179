"""Build the KIngress of a DomainMapping, and withdraw it if it is unprotected."""

from ingressctl.api.knative import ingresses, keys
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
from ingressctl.sources.knative.domain_mapping.reference import Backend, get_target

UID_LABEL = keys.DOMAIN_MAPPING_UID

_PORT = 80
_NO_TAG = "-"
"""No tag can have this name, because it is not a DNS label."""


def build_spec(mapping: Raw, backend: Backend, reader: Reader, tls: Tls = NO_TLS) -> Raw:
    """Return a spec that forwards the domain to the backend. Raises HttpOptionError."""
    ref = ref_of(mapping)
    split = ingresses.build_split(ref.namespace, backend.service, _PORT)
    split["appendHeaders"] = {"K-Original-Host": ref.name}
    challenges = child_ingress.group_challenge_paths(tls)
    path = {"rewriteHost": backend.host, "splits": [split]}
    # The target's cluster-local host would honor the header of a private tag.
    untagged = (
        {**path, "headers": {TAG_HEADER: {"exact": tag}}, "appendHeaders": {TAG_HEADER: _NO_TAG}}
        for tag in _list_private_tags(ref.namespace, backend, reader)
    )
    paths = {ref.name: [*reversed(challenges.pop(ref.name, [])), *untagged, path], **challenges}
    rules = [ingresses.build_rule([host], EXTERNAL, paths[host]) for host in paths]
    return child_ingress.build_spec(mapping, rules, tls, reader)


def build_labels(mapping: Raw, reader: Reader) -> dict[str, str]:
    """Return the labels of the KIngress, with that of the InferenceService or graph it leads to."""
    own = {UID_LABEL: uid_of(mapping), keys.DOMAIN_MAPPING_NAMESPACE: ref_of(mapping).namespace}
    if reader.is_enabled(Switch.LABEL_ROUTES):
        target = get_target(mapping)
        inherited = route_labels.select(labels_of(reader.get(target) or {}))
        own |= route_labels.build(target) or inherited
    return {**labels_of(mapping), **own}


def find_visibility(mapping: Raw, reader: Reader) -> Visibility:
    """Withdraw the host of a DomainMapping that cannot be reconciled and would be unprotected.

    The stored rules become cluster-local, because a KIngress must have at least one.
    """
    stored = child_ingress.find_unprotected(mapping, reader)
    if stored is None:
        return PUBLIC
    rules = [{**rule, "visibility": ingresses.CLUSTER_LOCAL} for rule in stored["spec"]["rules"]]
    body = {"spec": {"rules": rules, "tls": None}}
    return Visibility(withdrawals=(Patch(ref_of(stored), body, version=version_of(stored)),))


def _list_private_tags(namespace: str, backend: Backend, reader: Reader) -> list[str]:
    target = reader.get(Ref(*ingresses.KIND, namespace, backend.service))
    if target is None:
        return []
    return sorted(private_rules.list_private_tags(target, ingresses.parse_rules(target), reader))
