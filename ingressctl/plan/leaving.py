"""What of an owner's objects may go now, and what traffic may still be sent to.

A route goes at once, for what it served is to be served no longer: what became private, or was
renamed, not a moment more. It stays only where another provider's routes take its place, until
gateways accept and follow those. What traffic pointed to goes when gateways have let go of it.
While a list that was looked at is not whole nothing goes: what it lacks would look unwanted.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.refs import Kind, Raw, Ref, owner_of, ref_of, uid_of
from ingressctl.core import conditions
from ingressctl.core.dependencies import Space
from ingressctl.core.pausing import is_paused
from ingressctl.core.settings import Settings
from ingressctl.core.values import Value
from ingressctl.core.world import World
from ingressctl.plan import settle, settling
from ingressctl.plan.cascade import Step
from ingressctl.plan.settling import Bearings


class Delete(Value, frozen=True):
    """An object to delete, if it still is the one with that uid.

    `first`: before anything is written, and whatever becomes of that: what it serves is not
    to be served any more.
    """

    ref: Ref
    uid: str
    first: bool = False


def _stays(obj: Raw) -> bool:
    """Whether an object is there until somebody else lets go of it."""
    return is_paused(obj) or bool((obj.get("metadata") or {}).get("deletionTimestamp"))


class Leaving:
    """The objects that one reconcile wants deleted, as far as they are there."""

    def __init__(
        self, obj: Raw, step: Step, world: World, settings: Settings, kinds: tuple[Kind, ...]
    ) -> None:
        found = (world.get(ref) for ref in step.settlement.deleted)
        self._step = step
        self._objects = {ref_of(gone): gone for gone in found if gone is not None}
        self._routes = {
            ref: gone for ref, gone in self._objects.items() if settle.is_routing(gone, kinds)
        }
        self._domain = settings.cluster_domain
        kept = settings.compat.differs("F89")  # KServe lets them lead nowhere
        self._left = self._left_alone(obj, world, kinds) if kept else ()
        said = conditions.stored_status(step.status or {}, step.outcome.answers_for)
        self._unserved = kept and said in ("False", "Unknown")

    def routes(self, idle: frozenset[Ref], bearings: Bearings, quiet_in: float) -> frozenset[Ref]:
        """The routes that go now: gateways have to follow their end as well. `quiet_in` are the
        seconds until they follow the routes that are wanted; `idle` ones are left alone."""
        if self.is_blind(bearings):
            return frozenset(self._hidden(idle))
        early = quiet_in > 0 or self._unserved
        return frozenset(
            ref
            for ref, stored in self._routes.items()
            if not (ref in idle or _stays(stored))
            if not (early and self._is_replaced(ref, stored))
        )

    def sorted(
        self, going: frozenset[Ref], idle: frozenset[Ref], bearings: Bearings, quiet_in: float
    ) -> tuple[tuple[Delete, ...], tuple[Ref, ...]]:
        """What goes now, these routes first, and what later: when gateways follow, `going`
        routes included."""
        now = [Delete(ref, uid_of(self._objects[ref]), first=True) for ref in sorted(going)]
        later: list[Ref] = []
        for ref, stored in {} if self.is_blind(bearings) else self._objects.items():
            if ref in going or ref in idle or _stays(stored):
                continue
            if ref in self._routes or self._is_led_to(ref, bearings, quiet_in):
                later.append(ref)
            else:
                now.append(Delete(ref, uid_of(stored)))
        return tuple(now), tuple(later)

    def is_blind(self, bearings: Bearings) -> bool:
        """Whether it cannot be said what goes, for a list is not whole."""
        return bool(bearings.incomplete) and any(map(bearings.is_incomplete, looked_at(self._step)))

    def _hidden(self, idle: frozenset[Ref]) -> Iterator[Ref]:
        """What shows an owner outside that asked to be hidden: that is known without lists."""
        if not self._step.outcome.keep.hidden:
            return
        for ref, stored in self._routes.items():
            if ref not in idle and not _stays(stored) and settle.shows(stored, self._domain):
                yield ref

    def _is_led_to(self, ref: Ref, bearings: Bearings, quiet_in: float) -> bool:
        """Whether traffic may still be sent to an object."""
        held = (ref.namespace, ref.name) in bearings.held or ref.name in self._step.outcome.serving
        return quiet_in > 0 or held or settling.lead_to(self._left, ref.name)

    def _left_alone(self, obj: Raw, world: World, kinds: tuple[Kind, ...]) -> tuple[Raw, ...]:
        """Stored routes of the owner that stay as they are: while the component that they are to
        lead to is not ready (Q36), while they are paused, or while somebody's finalizer holds
        them."""
        if not self._objects:
            return ()
        wanted = {ref_of(made) for made in self._step.emission.objects}
        changing = {*wanted, *self._objects}
        return tuple(
            one
            for one in world.owned(owner_of(obj))
            if settle.is_routing(one, kinds) and (ref_of(one) not in changing or _stays(one))
        )

    def _is_replaced(self, ref: Ref, stored: Raw) -> bool:
        """Whether routes of other kinds are wanted for every public host of a stored route."""
        kinds = {ref_of(obj)[:2] for obj in self._step.emission.objects}
        if not (kinds or self._step.emission.routes) or ref[:2] in kinds:
            return False
        wanted = {
            host.name
            for route in self._step.outcome.routes
            for host in route.hosts()
            if host.reach == "public"
        }
        if settle.shows(stored, self._domain) and not wanted:
            return False
        return settle.public_hosts(stored, self._domain) <= wanted


def looked_at(step: Step) -> set[Space]:
    """The kinds that a reconcile asked for, and where."""
    found: set[Space] = set()
    for lookup in step.lookups:
        if lookup.what in ("get", "list", "exists", "holds"):
            found.add(lookup.key[:3])
        elif lookup.what == "config":
            found.add(("", "ConfigMap", lookup.key[0]))
    return found
