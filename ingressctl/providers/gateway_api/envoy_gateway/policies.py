"""Find the Envoy Gateway policies that apply to a rule or a listener.

Of each kind, only the policy with the most specific target applies: a rule, its route, the
listener, the ListenerSet, the Gateway. The oldest wins a tie. With `mergeType`, the next one
applies as well.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kinds import ENVOY_GATEWAY_GROUP, ENVOY_GATEWAY_POLICIES
from ingressctl.api.refs import Kind, Raw, Ref, labels_of, ref_of
from ingressctl.core.kinds import GATEWAY
from ingressctl.core.missing_objects import namespace_selectors
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_age_key, get_spec
from ingressctl.providers.gateway_api import backends, route_attachment

SECURITY: Kind = (ENVOY_GATEWAY_GROUP, "SecurityPolicy")
BACKEND_TRAFFIC: Kind = (ENVOY_GATEWAY_GROUP, "BackendTrafficPolicy")
CLIENT_TRAFFIC: Kind = (ENVOY_GATEWAY_GROUP, "ClientTrafficPolicy")
KINDS = tuple((ENVOY_GATEWAY_GROUP, kind) for kind in ENVOY_GATEWAY_POLICIES)

_ATTACHMENT_FIELDS = frozenset({"targetRef", "targetRefs", "targetSelectors", "mergeType"})
_ACCESS_FIELDS = frozenset({"apiKeyAuth", "authorization", "basicAuth", "extAuth", "jwt", "oidc"})


class Target(NamedTuple):
    """An object, or its rule or listener named `section`, to which a policy can attach."""

    obj: Raw
    section: str = ""


def list_listener_targets(attached: route_attachment.Attachment, reader: Reader) -> list[Target]:
    """Return the targets that cover a listener, most specific first."""
    gateway = Ref(*GATEWAY, *attached.entry.partition("/")[::2])
    parents = dict.fromkeys((attached.owner or gateway, gateway))
    targets = [Target(obj) for ref in parents if (obj := reader.get(ref))]
    return [Target(targets[0].obj, attached.listener), *targets] if targets else []


def list_rule_targets(
    route: Raw, rule: str, attached: route_attachment.Attachment, reader: Reader
) -> list[Target]:
    """Return the targets that cover a table rule on a listener, most specific first."""
    section = rule.partition(".matches[")[0]
    return [Target(route, section), Target(route), *list_listener_targets(attached, reader)]


def find(kind: Kind, targets: Sequence[Target], reader: Reader) -> list[Raw]:
    """Return the policies of a kind that apply, most specific first."""
    found: list[Raw] = []
    for target in targets if reader.has_any(kind) else ():
        attached = (
            candidate
            for candidate in _list_candidates(kind, target, reader)
            if candidate not in found
        )
        policy = min(attached, key=get_age_key, default=None)
        if policy is not None:
            found.append(policy)
            if not get_spec(policy).get("mergeType"):
                break
    return found


def list_features(policy: Raw) -> list[str]:
    """Return the fields of a policy's spec that do more than attach it."""
    return sorted(get_spec(policy).keys() - _ATTACHMENT_FIELDS)


def is_access_control(policy: Raw) -> bool:
    """Return whether a SecurityPolicy refuses some clients. One for CORS alone does not."""
    return not _ACCESS_FIELDS.isdisjoint(get_spec(policy))


def list_access_controls(route: Raw, reader: Reader) -> list[Raw]:
    """Return the SecurityPolicies that may refuse clients at any rule or listener of a route.

    Unlike `find`, this needs no Gateway, which the controller may not be allowed to read.
    """
    own = ref_of(route)
    parents = list_items(get_spec(route), "parentRefs")
    gateways = (
        Ref(*GATEWAY, parent.get("namespace") or own.namespace, str(parent.get("name")))
        for parent in parents
        if parent.get("kind", "Gateway") == "Gateway"
    )
    wide = reader.derived((SECURITY, "cross-namespace"), lambda inner: _list_wide(SECURITY, inner))
    found: dict[Ref, Raw] = {}
    for ref in (own, *gateways):
        for policy in filter(is_access_control, (*reader.list(SECURITY, ref.namespace), *wide)):
            target = route if ref == own else reader.get_manifest(ref)
            names = {(item.get("kind"), item.get("name")) for item in _list_target_refs(policy)}
            is_named = (ref.kind, ref.name) in names and ref_of(policy).namespace == ref.namespace
            if is_named or (target and is_selected(policy, Target(target), reader)):
                found[ref_of(policy)] = policy
    return list(found.values())


def _list_target_refs(policy: Raw) -> tuple[Raw, ...]:
    spec = get_spec(policy)
    return (spec.get("targetRef") or {}, *(spec.get("targetRefs") or ()))


def _list_candidates(kind: Kind, target: Target, reader: Reader) -> Iterator[Raw]:
    ref = ref_of(target.obj)
    for policy in reader.list(kind, ref.namespace):
        if _is_named(policy, ref, target.section) or is_selected(policy, target, reader):
            yield policy
    for policy in reader.derived((kind, "cross-namespace"), lambda inner: _list_wide(kind, inner)):
        if ref_of(policy).namespace != ref.namespace and is_selected(policy, target, reader):
            yield policy


def _list_wide(kind: Kind, reader: Reader) -> tuple[Raw, ...]:
    """Return the policies that select targets in other namespaces."""
    return tuple(
        policy
        for policy in reader.list(kind)
        if any(
            selector.get("namespaces") for selector in get_spec(policy).get("targetSelectors") or ()
        )
    )


def _is_named(policy: Raw, ref: Ref, section: str) -> bool:
    return any(
        (target.get("kind"), target.get("name"), target.get("sectionName") or "")
        == (ref.kind, ref.name, section)
        for target in _list_target_refs(policy)
    )


def is_selected(policy: Raw, target: Target, reader: Reader) -> bool:
    """Return whether one of a policy's `targetSelectors` selects the target."""
    ref = ref_of(target.obj)
    return not target.section and any(
        selector.get("kind") == ref.kind
        and _has_labels(target.obj, selector)
        and _covers_namespace(selector, ref_of(policy), ref, reader)
        for selector in get_spec(policy).get("targetSelectors") or ()
    )


def _covers_namespace(selector: Raw, policy: Ref, target: Ref, reader: Reader) -> bool:
    namespaces = get_mapping(selector, "namespaces")
    scope = namespaces.get("from") or "Same"
    if scope == "Same":
        return policy.namespace == target.namespace
    is_in_scope = scope == "All" or _may_select(
        get_mapping(namespaces, "selector"), target.namespace, reader
    )
    return is_in_scope and backends.may_refer(policy, target, reader)


def _may_select(selector: Raw, namespace: str, reader: Reader) -> bool:
    is_valid = _compile(selector) is not None
    return is_valid and namespace_selectors.match(selector, namespace, reader) is not False


def _has_labels(obj: Raw, selector: Raw) -> bool:
    compiled = _compile(selector)
    return compiled is not None and compiled.selects(labels_of(obj))


def _compile(selector: Raw) -> Selector | None:
    fields = {key: selector.get(key) for key in ("matchLabels", "matchExpressions")}
    return selectors.convert(fields)  # Envoy Gateway selects nothing with an invalid one either
