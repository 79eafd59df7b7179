"""Follow a shift between predictors back to the URLs of the components that call them.

The routes of those URLs stay the same, although another model now answers their requests.
"""

from collections.abc import Iterable, Mapping
from functools import cache
from typing import NamedTuple

from ingressctl.api.records import replace
from ingressctl.core.model import Target, WeightedBackend
from ingressctl.plan.routing import cluster_dns, component_calls
from ingressctl.plan.routing.gateway_topology import MESH
from ingressctl.plan.traffic.model import Destination
from ingressctl.plan.traffic.routing_state import RoutingState


class CallShift(NamedTuple):
    """The backends of the requests that pass a component, before and after a change."""

    component: str
    old: Destination
    new: Destination


class CallShifts:
    """Compares the calls of components in two states, once for each backend."""

    def __init__(self, before: RoutingState, after: RoutingState) -> None:
        self._before, self._after = before, after
        self._may_shift = cache(self._has_shift)

    def has_any(self, backends: Iterable[WeightedBackend]) -> bool:
        """Return whether the calls of one of the backends may end elsewhere after the change."""
        return any(self._may_shift(backend.target) for backend in backends)

    def follow(self, old: Destination, new: Destination) -> CallShift | None:
        """Return both destinations with predictors in place of their callers, if those shift."""
        callers = (item.target for _, item in new.targets if self._may_shift(item.target))
        caller = next((item for item in callers if self._is_shifted(item, new.headers)), None)
        call = component_calls.find(caller, self._after.reader) if caller else None
        if call is None or old.match != new.match:
            return None
        old, new = _extend(old, self._before), _extend(new, self._after)
        return CallShift(call.component, old, new) if old.backends != new.backends else None

    def _has_shift(self, backend: Target) -> bool:
        """Return whether a backend's untagged calls shift, or it forwards tags that may do so."""
        call = component_calls.find(backend, self._after.reader)
        return call is not None and (bool(call.tag_header) or self._is_shifted(backend, {}))

    def _is_shifted(self, backend: Target, headers: Mapping[str, str]) -> bool:
        old, new = (_resolve(backend, headers, state) for state in (self._before, self._after))
        return bool(old and new and old.backends != new.backends)


def _resolve(
    backend: Target, headers: Mapping[str, str], state: RoutingState
) -> Destination | None:
    """Return where a backend's call ends, or None if it makes none or that is unknown."""
    if (call := component_calls.find(backend, state.reader)) is None:
        return None
    request = component_calls.build_request(call, "/", state.topology, headers)
    is_direct = request.entry == MESH and not call.may_use_mesh
    return state.resolve(request, provider=cluster_dns.PROVIDER if is_direct else "")


def _extend(destination: Destination, state: RoutingState) -> Destination:
    """Replace each backend that calls a predictor with the backends of that call."""
    own = dict(destination.targets)
    shares: dict[str, float] = {}
    targets: dict[str, WeightedBackend] = {}
    services = destination.services
    for name, share in destination.backends:
        called = _resolve(own[name].target, destination.headers, state) if name in own else None
        for final, percent in called.backends if called else ((name, 100),):
            shares[final] = round(shares.get(final, 0) + share * percent / 100, 4)
        targets.update(called.targets if called else own)
        services += called.services if called else ()
    return replace(
        destination,
        backends=tuple(sorted(shares.items())),
        targets=tuple(item for item in targets.items() if item[0] in shares),
        services=services,
        routed=destination,
    )
