"""Find Istio's policies that may apply to the calls of an alias, or to those that it replaces.

Only hosts and ports are evaluated. Any other condition may match, and so counts as a restriction.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.refs import Kind, Raw, Ref, annotations_of, ref_of, without_status
from ingressctl.core.kinds import AUTHORIZATION_POLICY, PEER_AUTHENTICATION, REQUEST_AUTHENTICATION
from ingressctl.core.projections import Bound, Projection
from ingressctl.core.routing.istio_policy_index import IstioPolicyIndex
from ingressctl.core.routing.network_policies import match_all, match_any, match_pods
from ingressctl.core.routing.policy_index import Pods
from ingressctl.core.routing.required_tokens import list_required_tokens
from ingressctl.core.snapshot import Reader

_UNCHANGED_FIELDS = {"methods", "notMethods", "paths", "notPaths", "ports", "notPorts"}
"""The policy fields that match a request equally, whether or not it has passed the gateway."""


class Calls(NamedTuple):
    """The requests that a set of pods gets. `port` is 0 if it is unknown."""

    pods: Pods
    hosts: Sequence[str]
    port: int
    targets: Collection[tuple[str, str, str]]
    """The kind, namespace and name of each object by which a policy can attach to the requests."""
    is_passed_directly: bool = False
    """Whether direct calls reach these pods too."""


class _Effect(NamedTuple):
    """The effect of an AuthorizationPolicy on some calls."""

    policy: Ref
    is_allow: bool
    is_at_waypoint: bool
    """A waypoint and a sidecar each have their own policies, and a call must pass both."""
    matches_all: bool


def iter_restricting(calls: Calls, namespaces: Iterable[str], reader: Reader) -> Iterator[Ref]:
    """Yield the policies in these namespaces that may deny some calls, or require a token."""
    allowing: dict[bool, dict[Ref, bool]] = {}
    find_effect, find_login = Bound(_find_effect, calls), Bound(_find_login, calls)
    for namespace in dict.fromkeys(namespaces):
        yield from _project(REQUEST_AUTHENTICATION, namespace, calls.pods, find_login, reader)
        for effect in _project(AUTHORIZATION_POLICY, namespace, calls.pods, find_effect, reader):
            if effect.is_allow:
                allowing.setdefault(effect.is_at_waypoint, {})[effect.policy] = effect.matches_all
            else:
                yield effect.policy
    for policies in allowing.values():
        # One policy that admits every call is enough, unless its namespace may not be the root.
        admitting = {ref.namespace for ref, admits_all in policies.items() if admits_all}
        if calls.pods.namespace not in admitting:
            yield from (ref for ref in policies if ref.namespace not in admitting)


def _project[T](
    kind: Kind, namespace: str, pods: Pods, projection: Projection[T], reader: Reader
) -> list[T]:
    """Do what `Reader.project_all` does, without visiting the policies of other pods."""
    index = reader.index_all(kind, namespace, projection, IstioPolicyIndex)
    policies = index.list_candidates((namespace,), pods.labels, is_complete=pods.has_all_labels)
    return [result for result in map(projection, policies) if result is not None]


def _find_effect(policy: Raw, calls: Calls) -> _Effect | None:
    """Return the effect of a policy, or None if it makes no difference to the calls."""
    spec, applies = get_mapping(policy, "spec"), _match_target(policy, calls)
    action, rules = spec.get("action") or "ALLOW", list_items(spec, "rules")
    is_dry_run = annotations_of(policy).get("istio.io/dry-run") == "true"
    if applies is False or action == "AUDIT" or is_dry_run:
        return None
    is_at_waypoint = calls.is_passed_directly and bool(_list_targets(spec))
    matches = match_any(_match_rule(rule, calls) for rule in rules)
    effect = _Effect(ref_of(policy), action == "ALLOW", is_at_waypoint, bool(matches))
    if effect.is_allow:
        return effect if applies or not matches else None
    is_alike = calls.is_passed_directly and not is_at_waypoint and action == "DENY"
    if matches is False or (is_alike and all(map(_ignores_caller, rules))):
        return None
    return effect


def _find_login(policy: Raw, calls: Calls) -> Ref | None:
    """Return a RequestAuthentication if it may require a token at a gateway or a waypoint.

    The predictor's own sidecar asks for the token whether or not a call has passed the gateway.
    """
    if calls.is_passed_directly and not _list_targets(get_mapping(policy, "spec")):
        return None
    may_apply = _match_target(policy, calls) is not False
    return ref_of(policy) if may_apply and list_required_tokens(policy) else None


def iter_strict(pods: Pods, roots: Iterable[str], reader: Reader) -> Iterator[Ref]:
    """Yield the PeerAuthentications that demand mutual TLS of the pods' clients.

    The mode of a policy for these pods replaces their namespace's, and that replaces the mesh's.
    """
    keep = Bound(_keep_if_selecting, pods)
    own = _project(PEER_AUTHENTICATION, pods.namespace, pods, keep, reader)
    shared = (
        obj for root in roots for obj in _project(PEER_AUTHENTICATION, root, pods, keep, reader)
    )
    levels = (
        filter(_get_selector, own),
        (obj for obj in own if not _get_selector(obj)),
        (obj for obj in shared if not _get_selector(obj)),
    )
    for level in levels:
        is_decided = False
        for policy in level:
            applies, spec = match_pods(_get_selector(policy), pods), get_mapping(policy, "spec")
            settings = (spec.get("mtls"), *get_mapping(spec, "portLevelMtls").values())
            modes = [get_text(setting, "mode") for setting in settings]
            if "STRICT" in modes:
                yield ref_of(policy)
            is_decided |= bool(applies) and modes[0] in ("PERMISSIVE", "DISABLE")
        if is_decided:
            return


def _keep_if_selecting(policy: Raw, pods: Pods) -> Raw | None:
    return None if match_pods(_get_selector(policy), pods) is False else without_status(policy)


def _get_selector(policy: Raw) -> Raw:
    selector = get_mapping(policy, "spec", "selector")
    return selector if selector.get("matchLabels") else {}


def _list_targets(spec: Raw) -> list[Raw]:
    return [*list_items(spec, "targetRefs"), *filter(None, [get_mapping(spec, "targetRef")])]


def _match_target(policy: Raw, calls: Calls) -> bool | None:
    """Return whether a policy attaches to the calls, or None if that is unknown."""
    targets, namespace = _list_targets(get_mapping(policy, "spec")), ref_of(policy).namespace
    if not targets:
        return match_pods(_get_selector(policy), calls.pods)
    if any((item.get("kind"), namespace, item.get("name")) in calls.targets for item in targets):
        return True
    classes = {str(item.get("name")) for item in targets if item.get("kind") == "GatewayClass"}
    has_gateway = any(kind == "Gateway" for kind, _, _ in calls.targets)
    is_same_role = any(("waypoint" in name) == calls.is_passed_directly for name in classes)
    return None if has_gateway and is_same_role else False


def _ignores_caller(rule: Raw) -> bool:
    """Return whether a rule treats a call through the gateway exactly as a direct one."""
    operations = (get_mapping(item, "operation") for item in list_items(rule, "to"))
    return set(rule) <= {"to"} and all(set(item) <= _UNCHANGED_FIELDS for item in operations)


def _match_rule(rule: Raw, calls: Calls) -> bool | None:
    """Return whether a rule matches all the calls or none, or None if it may match some."""
    operations = [get_mapping(item, "operation") for item in list_items(rule, "to")]
    by_target = not operations or match_any(_match_operation(item, calls) for item in operations)
    return match_all((by_target, None if rule.get("from") or rule.get("when") else True))


def _match_operation(operation: Raw, calls: Calls) -> bool | None:
    hosts = [*calls.hosts, *(f"{host}:80" for host in calls.hosts)]
    values = {"hosts": hosts, "ports": [str(calls.port)] if calls.port else []}
    results = []
    for field in filter(operation.get, operation):
        patterns = [str(item).lower() for item in get_list(operation, field)]
        found = {
            any(_is_match(pattern, value) for pattern in patterns) != field.startswith("not")
            for value in values.get(field.removeprefix("not").lower(), ())
        }
        results.append(found.pop() if len(found) == 1 else None)
    return match_all(results)


def _is_match(pattern: str, value: str) -> bool:
    if pattern.startswith("*"):
        return value.endswith(pattern[1:])
    return value.startswith(pattern[:-1]) if pattern.endswith("*") else pattern == value
