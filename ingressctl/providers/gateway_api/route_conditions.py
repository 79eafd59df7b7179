"""Read the failures that gateways report in a route's status. They beat any model of a gateway."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.core.kinds import POOLS
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes

_FAILURES = (
    ("Accepted", "False"),
    ("Programmed", "False"),  # Kong accepts a route before it translates it
    ("ResolvedRefs", "False"),
    ("PartiallyInvalid", "True"),
)


class Failure(NamedTuple):
    """A failed condition of the route at one of its parentRefs."""

    parent: Raw
    condition: Raw
    is_current: bool

    @property
    def is_rejection(self) -> bool:
        """Whether the parent serves none of the route's current rules."""
        return self.is_current and self.condition["type"] in ("Accepted", "Programmed")

    def __str__(self) -> str:
        condition = self.condition
        # Envoy Gateway repeats a line for each rule.
        message = " ".join(dict.fromkeys(str(condition.get("message") or "").splitlines()))
        parts = (f"{condition['type']}={condition['status']}", condition.get("reason"), message)
        return ": ".join(str(part) for part in parts if part)


def is_failure(condition: Raw) -> bool:
    """Return whether a condition says that the route is not served as it is written."""
    return (condition.get("type"), condition.get("status")) in _FAILURES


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
        for entry in _iter_entries(route, item)
        for condition in list_items(entry, "conditions")
        if is_failure(condition)
    ]


def is_accepted(route: Raw, parent: Raw) -> bool:
    """Return whether a real gateway, not a simulation, has accepted the route's present spec."""
    return any(
        (condition.get("type"), condition.get("status")) == ("Accepted", "True")
        and is_current(condition, route)
        for entry in _iter_entries(route, parent)
        if entry.get("controllerName")
        for condition in list_items(entry, "conditions")
    )


def report(route: Raw) -> Iterator[Finding]:
    """Yield a finding for each failure."""
    for failure in list_failures(route):
        if failure.condition.get("reason") == "InvalidKind" and _has_pool(route):
            continue  # the checks of InferencePools report this with its remedy
        _, namespace, name, *_ = _identify(failure.parent, route)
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


def _iter_entries(route: Raw, parent: Raw) -> Iterator[Raw]:
    for entry in list_items(route.get("status"), "parents"):
        reported = get_mapping(entry, "parentRef")
        has_same_port = reported.get("port") in (None, parent.get("port"))
        if has_same_port and _identify(reported, route) == _identify(parent, route):
            yield entry


def _identify(parent: Raw, route: Raw) -> tuple[object, ...]:
    namespace = parent.get("namespace") or ref_of(route).namespace
    return parent.get("kind") or "Gateway", namespace, parent.get("name"), parent.get("sectionName")
