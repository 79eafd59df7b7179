"""Remove the rules of a KIngress that visibility labels forbid.

A label normally reaches a KIngress through several writes: to the Knative Service, the Route and
the KIngress itself. Any of them can be late or denied, so the labels are read where users set them.

A user makes a whole service private by labeling it, and a single tag by labeling its placeholder:
the Kubernetes Service that Knative creates for the tag's cluster-local host. A client can select a
tag by its host or by the Knative-Serving-Tag header, so a private tag must lose both.

One edit can replace a service's API keys with the cluster-local label. If the KIngress waited for
that label, the host would be public without keys in between.
"""

from collections.abc import Iterator, Sequence, Set
from typing import TYPE_CHECKING

from ingressctl.api import service_hosts
from ingressctl.api.knative import ingresses, keys
from ingressctl.api.knative.ingresses import Path, Rule
from ingressctl.api.kserve import route_labels
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.status import private_tags, stored_routes
from ingressctl.extensions.serving.resources import KSERVICE, ROUTE, SERVICE
from ingressctl.sources.knative.common import direct_mappings

if TYPE_CHECKING:
    from ingressctl.extensions.graph_privacy import publication
else:
    publication = DeferredModule("ingressctl.extensions.graph_privacy.publication")

TAG_HEADER = "Knative-Serving-Tag"


def inherits_privacy(ingress: Raw, reader: Reader) -> bool:
    """Return whether the object that a Route's KIngress was generated for is cluster-local."""
    labels, namespace = labels_of(ingress), ref_of(ingress).namespace
    if keys.ROUTE not in labels:  # a DomainMapping is public whatever its target
        return False
    if keys.SERVICE in labels:
        parent = Ref(*KSERVICE.identity, namespace, labels[keys.SERVICE])
    else:
        parent = Ref(*ROUTE.identity, namespace, labels[keys.ROUTE])
    if has_own_privacy(reader.get_manifest(parent) or {}, reader):
        return True
    return publication.has_private_parent(ingress, reader)


def has_own_privacy(obj: Raw, reader: Reader) -> bool:
    """Return whether a Knative Service or Route has the label, or a user gave it a mistaken one."""
    if cluster_local.has_knative_local_label(obj):
        return True
    if not obj or route_labels.find_owner(obj) or not cluster_local.reads_parents(reader):
        return False
    return privacy_signs.has_knative_sign(obj, reader)


def remove(
    ingress: Raw, rules: Sequence[Rule], reader: Reader, *, is_private: bool
) -> tuple[Rule, ...]:
    """Remove each host and header match that lets a public client reach a private target.

    `is_private` says that the whole Route is private, and not only some of its tags.
    """
    kept: list[Rule] = []
    is_tag_private = False
    for rule in rules:  # a tag's public rule follows its cluster-local one
        if rule.is_local:
            is_tag_private = _has_private_placeholder(ingress, rule, reader)
            kept.append(rule)
        elif not (is_private or is_tag_private):
            kept.append(rule)
    tags = list_private_tags(ingress, rules, reader)
    if not tags:
        return tuple(kept)
    # Cluster-local rules keep their header matches, unless a public route forwards to them.
    is_forwarded = is_header_forwarded(ingress, rules[0].hosts, tags, reader)
    return tuple(
        remove_header_paths(rule, tags) if is_forwarded or not rule.is_local else rule
        for rule in kept
    )


def list_private_tags(ingress: Raw, rules: Sequence[Rule], reader: Reader) -> frozenset[str]:
    """Return the tags with a labeled placeholder, if a request header can select tags.

    The KIngress of a direct DomainMapping has the tags of the Route that it copies.
    """
    if not reader.is_enabled(Switch.HIDE_PRIVATE_TAGS):
        return frozenset()
    copied = direct_mappings.list_copied_routes(ingress, reader)
    routes = [(obj, ingresses.parse_rules(obj)) for obj in copied] or [(ingress, tuple(rules))]
    return frozenset(
        path.append_headers[TAG_HEADER]
        for route, route_rules in routes
        for rule in route_rules
        for path in rule.paths
        if TAG_HEADER in path.append_headers and _has_private_placeholder(route, rule, reader)
    )


def is_header_forwarded(obj: Raw, hosts: Sequence[str], tags: Set[str], reader: Reader) -> bool:
    """Return whether a public client's header for one of the tags can arrive at local hosts.

    `obj` is the Route or its KIngress. An InferenceService forwards every header. A DomainMapping
    overwrites those of private tags, but only once its gateway serves that version.
    """
    if route_labels.find_owner(obj):
        return True
    for other in reader.list(ingresses.KIND, ref_of(obj).namespace):
        paths = [path for path in _iter_public_paths(other) if path.rewrite_host in hosts]
        if not paths:
            if _still_forwards_to(other, hosts, reader):
                return True
            continue
        overwritten = {
            _get_matched_tag(path) for path in paths if TAG_HEADER in path.append_headers
        }
        if not tags <= overwritten or not _serves_only_its_spec(other):
            return True
    return False


def is_placeholder_private(obj: Raw, name: str, reader: Reader) -> bool:
    """Return whether a placeholder Service has a visibility label of any value, or will get one.

    `obj` is the Route or its KIngress.
    """
    ref = ref_of(obj)
    placeholder = reader.get(Ref(*SERVICE.identity, ref.namespace, name))
    route_name = labels_of(obj).get(keys.ROUTE) if ref.group_kind == ingresses.KIND else ref.name
    # It is deleted with its tag, so the InferenceService or else the Route records its label.
    parent = route_labels.find_owner(obj)
    if placeholder is None:
        if parent is None and reader.settings.replaces_serving:
            parent = Ref(*ROUTE.identity, ref.namespace, route_name or "")
        return parent is not None and name in private_tags.read(reader.get(parent) or {})
    labels = labels_of(placeholder)
    if labels.get(keys.ROUTE) != route_name:
        return False
    if labels.get(keys.VISIBILITY):
        return True
    if parent is None or name == route_name or reader.settings.replaces_serving:
        return False
    return private_tags.has_lost_label(reader.get(parent) or {}, placeholder)


def _has_private_placeholder(ingress: Raw, rule: Rule, reader: Reader) -> bool:
    """Return whether a Route's cluster-local rule belongs to a private placeholder Service.

    The rule's hosts start with the name of that Service.
    """
    if keys.ROUTE not in labels_of(ingress) or not (rule.is_local and rule.hosts):
        return False
    return is_placeholder_private(ingress, service_hosts.get_name(rule.hosts[0]), reader)


def _still_forwards_to(ingress: Raw, hosts: Sequence[str], reader: Reader) -> bool:
    """Return whether a DomainMapping's routes rewrite to hosts that its spec no longer names."""
    if keys.DOMAIN_MAPPING_NAMESPACE not in labels_of(ingress) or _serves_only_its_spec(ingress):
        return False
    backends = stored_routes.iter_backends(ingress, reader)
    return any(value in hosts for backend in backends for _, value in backend.headers)


def _serves_only_its_spec(ingress: Raw) -> bool:
    """Return whether no gateway can still be serving an earlier version of a KIngress."""
    if ingress["metadata"].get("generation", 1) == 1:  # it was never edited
        return True
    return ingresses.is_ready(ingress) and not is_paused(ingress)


def _iter_public_paths(ingress: Raw) -> Iterator[Path]:
    for rule in ingresses.parse_rules(ingress):
        if not rule.is_local:
            yield from rule.paths


def _get_matched_tag(path: Path) -> str:
    return path.headers[TAG_HEADER].exact if TAG_HEADER in path.headers else ""


def remove_header_paths(rule: Rule, tags: Set[str]) -> Rule:
    """Return a rule without the paths on which the header selects one of the tags."""
    paths = tuple(path for path in rule.paths if _get_matched_tag(path) not in tags)
    return replace(rule, http=ingresses.Http(paths))
