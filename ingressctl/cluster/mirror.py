"""The picture of a cluster, kept up by informers, and who is to be woken by what they tell.

Also what may not be believed: kinds whose list is not whole, objects that rules cannot read,
a configuration that cannot be used. All of it is told to `Heard`.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Container, Iterable, Mapping
from dataclasses import replace
from typing import Protocol

from ingressctl.api.refs import Kind, Raw, Ref, annotations_of, labels_of
from ingressctl.cluster.informers import Informer, State
from ingressctl.cluster.queue import Urgency
from ingressctl.core import packing
from ingressctl.core.dependencies import Space
from ingressctl.core.outcome import Finding
from ingressctl.core.packing import Item, Packed
from ingressctl.core.picture import Picture
from ingressctl.core.settings import Settings
from ingressctl.core.world import Claimant
from ingressctl.plan import intake
from ingressctl.plan.kinds import Resource

_WAITED = ("starting", "failing")

MANY = 100
"""A change that wakes more objects than this is bulk work: edits by people go first."""

Wake = Callable[[Ref, Urgency], None]


class Heard(Protocol):
    """What else there is to tell."""

    def kind(self, resource: Resource, namespace: str, state: State, message: str) -> None:
        """A kind can be read from now on, or cannot."""
        ...

    def unreadable(self, ref: Ref, text: str) -> None:
        """An object is left out; "" when it is read again."""
        ...

    def configuration(self, obj: Raw | None, refused: tuple[Finding, ...], *, kept: bool) -> None:
        """A configuration cannot be used (none: was deleted), or can be again: () then.
        `kept`: the last good one stays in force."""
        ...

    def moved(self, ref: Ref) -> None:
        """A Service, or what stands behind it, changed."""
        ...


class Mirror:
    """The listener of all informers."""

    def __init__(
        self,
        settings: Settings,
        *,
        claimants: tuple[Claimant, ...],
        sources: Iterable[Kind],
        wake: Wake,
        heard: Heard,
    ) -> None:
        self.settings = settings
        self._left_out = settings.absent
        """Kinds that nobody follows: for rules they are not there."""
        self.picture = Picture(settings, claimants)
        self._sources = frozenset(sources)
        self._wake = wake
        self._heard = heard
        self._states: dict[tuple[Kind, str], State] = {}
        self.incomplete: frozenset[Space] = frozenset()
        """Where there may be more of a kind, or fewer, than the picture shows."""
        self._served: set[Kind] = set()
        self._missed: set[Kind] = set()
        """Kinds that were found absent: an outage does not bring them."""
        self._followed: dict[tuple[Kind, str], Informer] = {}
        self._offered: dict[Kind, frozenset[str]] = {}
        self._unreadable: set[Ref] = set()
        self._config = intake.config_map(settings)
        self._refused = False
        self.misconfigured = False
        """Whether what is in force cannot be used, for nothing else has been seen."""
        self._renewing: asyncio.Task[None] | None = None
        self._deferred: set[Ref] = set()
        self._deleted = False
        self.running = False

    @property
    def complete(self) -> bool:
        """Whether every kind has been listed, or is known to be absent or forbidden."""
        return all(state in ("live", "absent", "forbidden") for state in self._states.values())

    @property
    def unlisted(self) -> tuple[str, ...]:
        """The kinds that are waited for, as people name them."""
        waited = (kind for (kind, _), state in self._states.items() if state in _WAITED)
        return tuple(sorted({f"{name}.{group}" if group else name for group, name in waited}))

    @property
    def states(self) -> Mapping[tuple[Kind, str], State]:
        """By kind and namespace."""
        return self._states

    def knows_all(self, kinds: Container[Kind]) -> bool:
        """Whether the lists of these kinds are whole in every namespace."""
        return not any(space[:2] in kinds for space in self.incomplete)

    def expect(self, informer: Informer) -> None:
        """An informer that will tell."""
        place = (informer.resource.identity, informer.namespace)
        self._states[place], self._followed[place] = informer.now, informer
        self._note_gaps()

    async def begin(self) -> None:
        """From now on changes wake objects: the first picture is complete."""
        self._reconfigure()
        self.picture.claim_later()
        await self._renew()
        self.running = True
        self.wake_all()

    def wake_all(self) -> None:
        """Every object of a source is looked at again."""
        for kind in self._sources:
            for ref in self.picture.index.refs(kind, None):
                self._wake(ref, Urgency.BULK)

    def version(self, kind: Kind, rendered: str) -> str:
        """The version to write a kind in: the rendered one where it is served."""
        offered = self._offered.get(kind)
        if not offered or rendered in offered:
            return rendered or "v1"
        known = intake.versions(kind)
        return next((version for version in known if version in offered), rendered)

    def put(self, item: Item, *, whatever_was: bool = False) -> None:
        """As informers.Listener. An object that nothing can be made of harms no other."""
        ref, version, uid = packing.identity(item)
        stored = self.picture.packed(ref)
        if stored is not None and not (whatever_was or _is_news(version, uid, stored)):
            return
        try:
            if isinstance(item, Packed) and ref != self._config and ref not in self._unreadable:
                self._change(ref, stored, item)
            else:
                self._take(ref, packing.unpacked(item), stored)
        except Exception as fault:
            self._unreadable.add(ref)
            self._heard.unreadable(ref, f"{type(fault).__name__}: {fault}")
            if ref != self._config:  # without one, the shipped values would take over
                self._change(ref, stored, None)

    def _take(self, ref: Ref, obj: Raw, stored: Packed | None) -> None:
        """An object of which there may be something to tell."""
        good = self.picture.get(ref) if ref == self._config and not self.misconfigured else None
        taken = intake.take(obj, good, self.settings)
        self._tell(ref, obj, taken, good)
        if taken.obj is None:
            self._change(ref, stored, None)
        elif taken.obj is not good:
            self._change(ref, stored, packing.packed(taken.obj))

    def remove(self, ref: Ref, version: str) -> None:
        """As informers.Listener. The last good configuration stays in force.

        What was learned of an object after that version still holds: it is there again.
        """
        stored = self.picture.packed(ref)
        if stored is not None and _is_after(stored, version):
            return
        if ref in self._unreadable:
            self._unreadable.discard(ref)
            self._heard.unreadable(ref, "")
        if ref == self._config and self.running:
            if not self._deleted:
                self._refused = self._deleted = True
                self._heard.configuration(None, (), kept=True)
            return
        self._change(ref, stored, None)

    def learn(self, ref: Ref, obj: Item | None) -> None:
        """What the API server answered about one object, before a watch tells it.

        An answer may be later than the watch: an object that is not there any more as of a
        later version has been deleted since, and nobody would tell its end a second time.
        """
        stored, reached = self.picture.packed(ref), self._reached(ref)
        if obj is None:
            self._change(ref, stored, None)
        elif stored is not None or not reached or _is_after(obj, str(reached)):
            self.put(obj)

    def _reached(self, ref: Ref) -> int:
        """The version up to which its kind was told there; 0 where none is known."""
        kind = (ref.group, ref.kind)
        places = (self._followed.get((kind, place)) for place in (ref.namespace, ""))
        return max((informer.reached for informer in places if informer), default=0)

    def known(self, resource: Resource, namespace: str, label: str = "") -> tuple[Ref, ...]:
        """As informers.Listener."""
        refs = self.picture.index.refs(resource.identity, namespace or None)
        if label:
            refs = (ref for ref in refs if label in labels_of(self.picture.get(ref) or {}))
        return tuple(refs)

    def state(self, informer: Informer, state: State, message: str) -> None:
        """As informers.Listener."""
        kind = informer.resource.identity
        before = self._states.get((kind, informer.namespace))
        self._states[kind, informer.namespace] = state
        self._offered[kind] = informer.offered
        if state == "live":
            self._served.add(kind)
        elif state == "absent":
            self._missed.add(kind)
        self._note_gaps()
        self._heard.kind(informer.resource, informer.namespace, state, message)
        news = state in ("live", "absent") or before == "live"
        if self.running and before not in (None, "starting") and news:
            self._reconfigure()
            self.wake_all()

    def _note_gaps(self) -> None:
        self.incomplete = frozenset(
            (*kind, namespace or None)
            for (kind, namespace), state in self._states.items()
            if state in ("forbidden", "failing", "starting")
            or (state == "absent" and kind in self._served)
        )

    def _reconfigure(self) -> None:
        absent = self._left_out | (self._missed - self._served)
        if absent != self.settings.absent:
            self.settings = replace(self.settings, absent=absent)
            self.picture.reconfigure(self.settings)

    def _tell(self, ref: Ref, obj: Raw, taken: intake.Taken, good: Raw | None) -> None:
        if taken.unreadable or ref in self._unreadable:
            self._heard.unreadable(ref, taken.unreadable)
            (self._unreadable.add if taken.unreadable else self._unreadable.discard)(ref)
        if ref == self._config and (taken.refused or self._refused):
            self._deleted = False
            self._refused = bool(taken.refused)
            self.misconfigured = self._refused and (good is None)
            self._heard.configuration(obj, taken.refused, kept=not self.misconfigured)

    def _change(self, ref: Ref, before: Packed | None, after: Packed | None) -> None:
        """Into the picture with it; who looked is woken."""
        if not self.running and after is not None:
            self.picture.fill(after)
            return
        touched = self.picture.change([(ref, after)])
        if not self.running:
            return
        if (ref.group, ref.kind) in self._sources:
            self._wake(ref, _urgency(before, after))
        self._heard.moved(ref)
        others = {asker for asker in touched if isinstance(asker, Ref) and asker != ref}
        if self.picture.pending:
            self._deferred |= others
            if self._renewing is None:
                self._renewing = asyncio.create_task(self._renew())
        else:
            urgency = Urgency.CHANGE if len(others) <= MANY else Urgency.BULK
            for asker in others:
                self._wake(asker, urgency)

    async def _renew(self) -> None:
        """Renew claims a few at a time: a change of domains must not stop the world. Who was
        touched is woken when all are as they should be, so that each looks once."""
        while self.picture.pending:
            woken = self.picture.renew()
            self._deferred |= {asker for asker in woken if isinstance(asker, Ref)}
            await asyncio.sleep(0)
        self._renewing = None
        deferred, self._deferred = self._deferred, set()
        for asker in deferred if self.running else ():
            self._wake(asker, Urgency.BULK)


def _is_news(version: str, uid: str, stored: Packed) -> bool:
    """Whether an object is a later state than the stored one, or of another making."""
    if version == stored.version:
        return uid != stored.uid
    try:
        return int(version or 0) > int(stored.version or 0)
    except ValueError:  # versions are opaque in principle: then any other one counts
        return True


def _is_after(item: Item, version: str) -> bool:
    """Whether an object's version is later than that; opaque ones are never."""
    try:
        return int(packing.identity(item)[1] or 0) > int(version)
    except ValueError:
        return False


def _urgency(old: Packed | None, new: Packed | None) -> Urgency:
    """An edit by a person, or only a status."""
    if old is None or new is None:
        return Urgency.EDIT
    before, after = old.unpacked(), new.unpacked()
    same = (
        before.get("spec") == after.get("spec")
        and labels_of(before) == labels_of(after)
        and annotations_of(before) == annotations_of(after)
    )
    return Urgency.CHANGE if same else Urgency.EDIT
