"""Weights that somebody else steers: Argo Rollouts, Flagger, or a person (wish 9 of ux.md 7).

With ``ingressctl.dev/weights: external`` on the InferenceService, the weights that a stored
route has stay as they are for every rule that leads to the same backends as the wanted one.
Everything else of the route is still ours.

A canary that is not ready leaves the route all the same. So that it comes back with the weight
that it was steered to, the route carries a note of the weights meanwhile (F90).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Any

import msgspec

from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.ports import Emission
from ingressctl.core.steering import is_external
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.sources.kserve import views

NOTE = "ingressctl.dev/steered-weights"

Fields = Mapping[str, Any]
Weights = dict[str, int | None]
"""Those of one rule, by backend: the name of its Service, a dot, and what else tells it apart."""


def with_live_weights(owner: Raw, emission: Emission, reads: Reads) -> Emission:
    """The emission with the weights that stored objects have, where they are somebody else's."""
    if not emission.objects or not is_external(owner):
        return emission
    canaries = _canaries(owner, reads)
    return replace(emission, objects=tuple(_kept(obj, canaries, reads) for obj in emission.objects))


def _canaries(owner: Raw, reads: Reads) -> Collection[str]:
    """The names of the Services that may leave a route and come back."""
    if owner.get("kind") != "InferenceService":
        return ()
    service = views.of(owner, reads.world)
    return set(map(service.canary_name, service.canaries))


def _kept(wanted: Raw, canaries: Collection[str], reads: Reads) -> Raw:
    shape = _RULES.get(str(wanted.get("kind")))
    stored = reads.get(ref_of(wanted)) if shape else None
    if shape is None or stored is None:
        return wanted
    field, backends, identity = shape
    live = [
        {identity(item): item.get("weight") for item in rule.get(backends) or ()}
        for rule in (stored.get("spec") or {}).get(field) or ()
    ]
    noted, notes, rules = _noted(stored), [], []
    for rule in wanted["spec"].get(field) or ():
        names = [identity(item) for item in rule.get(backends) or ()]
        if names and reads.differs("F90"):
            weights, note = _steered(names, _take(live, names), _take(noted, names), canaries)
            notes += [note] if note else []
        else:
            weights = live.pop(0) if live else {}
        rules.append(_rule(rule, backends, names, weights))
    return _with_notes({**wanted, "spec": {**wanted["spec"], field: rules}}, notes)


def _take(rules: list[Weights], names: list[str]) -> Weights:
    """Take out the next rule with the same stable backend, else, as after its rename, with one
    of the canaries: places shift when rules are added."""
    places = (place for name in names for place, rule in enumerate(rules) if name in rule)
    place = next(places, None)
    return {} if place is None else {names[0]: 0, **rules.pop(place)}


def _steered(
    names: list[str], live: Weights, noted: Weights, canaries: Collection[str]
) -> tuple[Weights, Weights]:
    """The weights for these backends, the stable one first, and those to note, if any."""
    stable, known = names[0], live
    if noted and live:
        # Who has steered since has shared all traffic out among those that were there.
        untouched = _among(noted, live, stable) == live
        known = noted if untouched else {**dict.fromkeys(noted, 0), **live}
    away = [name for name in known if name not in names and name.partition(".")[0] in canaries]
    return _among(known, names, stable), _among(known, names + away, stable) if away else {}


def _among(weights: Weights, names: Collection[str], stable: str) -> Weights:
    """The weights of some backends; the stable one gets those of all others."""
    kept = {name: weight for name, weight in weights.items() if name in names}
    rest = sum(weight or 0 for name, weight in weights.items() if name not in names)
    return {**kept, stable: (kept[stable] or 0) + rest} if rest else kept


def _noted(stored: Raw) -> list[Weights]:
    text = annotations_of(stored).get(NOTE)
    try:
        return msgspec.json.decode(text, type=list[Weights]) if text else []
    except msgspec.DecodeError:  # anybody may have edited it
        return []


def _with_notes(route: Raw, notes: list[Weights]) -> Raw:
    if not notes:
        return route
    text = msgspec.json.encode(notes, order="sorted").decode()
    annotations = {**annotations_of(route), NOTE: text}
    return {**route, "metadata": {**route["metadata"], "annotations": annotations}}


def _rule(wanted: Fields, backends: str, names: list[str], weights: Weights) -> Fields:
    """The wanted rule with these weights, if they are of the same backends."""
    if not weights or set(names) != weights.keys():
        return wanted
    pairs = zip(wanted[backends], names, strict=True)
    return {**wanted, backends: [_weighted(item, weights[name]) for item, name in pairs]}


def _weighted(backend: Fields, weight: Any) -> Fields:
    if weight is None:
        return {key: value for key, value in backend.items() if key != "weight"}
    return {**backend, "weight": weight}


def _destination(route: Fields) -> str:
    found = route.get("destination") or {}
    port = (found.get("port") or {}).get("number")
    return f"{found.get('host')}:{port}/{found.get('subset') or ''}"


def _backend(ref: Fields) -> str:
    place = f"{ref.get('name')}.{ref.get('namespace') or ''}"
    return f"{place}:{ref.get('port')}/{ref.get('kind') or 'Service'}"


_RULES: Mapping[str, tuple[str, str, Callable[[Fields], str]]] = {
    "VirtualService": ("http", "route", _destination),
    "HTTPRoute": ("rules", "backendRefs", _backend),
}
"""By kind: where rules stand, where their backends, and what a backend is called."""
