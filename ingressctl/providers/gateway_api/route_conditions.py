"""Read the failures that gateways report in a route's status. They beat any model of a gateway.

A failure counts for every implementation, and has this effect on `explain` and `preview`:

- `Accepted` or `Programmed` is False: the route serves no request at that parent.
- `ResolvedRefs` is False: a route's only backend responds with 500. Among several, `explain` says
  if it cannot tell which.
- `PartiallyInvalid` is True: the gateway has dropped some rules, so `explain` calls its result
  unknown.
- Any other condition is False, such as `kgateway.dev/Programmed` or GKE's `Reconciled`: `explain`
  calls its result unknown.

A type that names a problem, such as `Conflicted` or `Degraded`, fails when it is True. One that
only describes the route, such as `kuadrant.io/AuthPolicyAffected`, never fails. Envoy Gateway's
`BackendsAvailable` does not affect Ready, because the controller watches the pods itself.

A change to the route, its backends or a Gateway is assumed to fix the failure, with the warning
IC4607. A route that the gateway has accepted is never reported as rejected for a feature that its
implementation is known to lack.
"""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.core.kinds import POOLS
from ingressctl.core.results.outcome import Finding
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes

REJECTIONS = ("Accepted", "Programmed")
"""The conditions without which nothing is served. Kong accepts a route before it translates it."""

_PROBLEM_WORDS = ("Conflict", "Degraded", "Denied", "Error", "Fail", "Invalid", "NotImplemented")
"""A condition whose type has one of these words names a problem, so it is healthy when False."""
_INFORMATION_WORDS = ("Affected", "Deprecated", "Overlap", "Overridden", "Warning")
"""These describe a route that is served either way, as in `kuadrant.io/AuthPolicyAffected`."""
_NO_VERDICT_REASONS = ("NotApplicable", "NotChecked")
"""A vendor's condition with one of these reasons reports a check that did not run."""
_ENDPOINTS = "BackendsAvailable"
"""Envoy Gateway sets this to False while a backend has no ready pod."""
_LISTENER_FIELDS = ("sectionName", "port")


class Failure(NamedTuple):
    """A failed condition of the route at one of its parentRefs."""

    parent: Raw
    condition: Raw
    is_current: bool

    @property
    def is_rejection(self) -> bool:
        """Whether the parent serves none of the route's current rules."""
        return self.is_current and self.condition["type"] in REJECTIONS

    def __str__(self) -> str:
        condition = self.condition
        # Envoy Gateway repeats a line for each rule.
        message = " ".join(dict.fromkeys(str(condition.get("message") or "").splitlines()))
        parts = (f"{condition['type']}={condition['status']}", condition.get("reason"), message)
        return ": ".join(str(part) for part in parts if part)


def is_failure(condition: Raw) -> bool:
    """Return whether a condition says that the route is not served as it is written.

    Gateways add types of their own, such as `kgateway.dev/Programmed` and GKE's `Reconciled`, so
    any False condition counts unless its name or reason shows that it means something else.
    """
    vendor, _, name = str(condition.get("type") or "").rpartition("/")
    if vendor and condition.get("reason") in _NO_VERDICT_REASONS:
        return False
    if not name or any(word in name for word in _INFORMATION_WORDS):
        return False
    names_problem = any(word in name for word in _PROBLEM_WORDS)
    return condition.get("status") == ("True" if names_problem else "False")


def blocks_readiness(condition: Raw) -> bool:
    """Return whether a failure is the route's own. The controller watches the pods itself."""
    return is_failure(condition) and condition.get("type") != _ENDPOINTS


def is_current(condition: Raw, route: Raw) -> bool:
    """Return whether a condition describes the route's present spec."""
    generation = get_mapping(route, "metadata").get("generation")
    return generation is None or condition.get("observedGeneration") in (None, generation)


def list_failures(route: Raw, parent: Raw | None = None) -> list[Failure]:
    """Return the failures at one of the route's parentRefs, or at all of them."""
    if not route.get("status"):
        return []
    return [
        Failure(item, condition, is_current(condition, route))
        for item in ([parent] if parent else list_items(route.get("spec"), "parentRefs"))
        for entry in _list_entries(route, item)
        for condition in list_items(entry, "conditions")
        if is_failure(condition)
    ]


def is_accepted(route: Raw, parent: Raw) -> bool:
    """Return whether a real gateway, not a simulation, has accepted the route's present spec."""
    return any(
        (condition.get("type"), condition.get("status")) == ("Accepted", "True")
        and is_current(condition, route)
        for entry in _list_entries(route, parent)
        if entry.get("controllerName")
        for condition in list_items(entry, "conditions")
    )


def report(route: Raw) -> Iterator[Finding]:
    """Yield a finding for each failure."""
    for failure in list_failures(route):
        if failure.condition.get("reason") == "InvalidKind" and _has_pool(route):
            continue  # the checks of InferencePools report this with its remedy
        _, namespace, name = _identify(failure.parent, route)
        yield Finding.of(
            codes.ROUTE_FAILS_AT_GATEWAY if failure.is_current else codes.ROUTE_FAILED_AT_GATEWAY,
            *filter(None, (ref_of(route), controller_ref(route))),
            gateway=f"{namespace}/{name}",
            text=str(failure),
        )


def _has_pool(route: Raw) -> bool:
    rules = list_items(route.get("spec"), "rules")
    backends = (backend for rule in rules for backend in list_items(rule, "backendRefs"))
    return any((backend.get("group"), backend.get("kind")) in POOLS for backend in backends)


def _list_entries(route: Raw, parent: Raw) -> list[Raw]:
    """Return the status entries of a parentRef.

    A gateway need not repeat the parentRef exactly. Kong omits the port, and NGINX Gateway Fabric
    adds the name of a listener.
    """
    siblings = [item for item in list_items(route.get("spec"), "parentRefs") if item != parent]
    exact, similar = [], []
    for entry in list_items(route.get("status"), "parents"):
        reported = get_mapping(entry, "parentRef")
        if not reported or _is_same(reported, parent, route):
            exact.append(entry)
        elif _may_be_same(reported, parent, route) and not any(
            _is_same(reported, sibling, route) for sibling in siblings
        ):
            similar.append(entry)
    # A parentRef that selects several listeners is attached if any of them accepts the route.
    if any(conditions.get_status(entry, "Accepted") == "True" for entry in exact + similar):
        similar = [item for item in similar if conditions.get_status(item, "Accepted") != "False"]
    return exact + similar


def _is_same(reported: Raw, parent: Raw, route: Raw) -> bool:
    has_same_listener = all(reported.get(key) == parent.get(key) for key in _LISTENER_FIELDS)
    return has_same_listener and _identify(reported, route) == _identify(parent, route)


def _may_be_same(reported: Raw, parent: Raw, route: Raw) -> bool:
    shared = (key for key in _LISTENER_FIELDS if reported.get(key) and parent.get(key))
    has_same_listener = all(reported[key] == parent[key] for key in shared)
    return has_same_listener and _identify(reported, route) == _identify(parent, route)


def _identify(parent: Raw, route: Raw) -> tuple[object, ...]:
    namespace = parent.get("namespace") or ref_of(route).namespace
    return parent.get("kind") or "Gateway", namespace, parent.get("name")
