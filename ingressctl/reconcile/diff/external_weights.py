"""Preserve route weights that Argo Rollouts, Flagger or a user manages.

With ``ingressctl.dev/weights: external`` on an InferenceService, each rule keeps its live weights
as long as its backends match the desired ones. ingressctl still manages the rest of the route.

An unready canary is still removed from the route. Its weight is saved in an annotation and restored
when the canary returns.
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

import msgspec

from ingressctl.api import service_hosts
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.control_annotations import is_external
from ingressctl.core.provider import ProviderOutput
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.snapshot import Reader
from ingressctl.sources import registry

SAVED_WEIGHTS_ANNOTATION = "ingressctl.dev/steered-weights"

Fields = Mapping[str, Any]
Weights = dict[str, int | None]
"""The weights of one rule by backend key. A key starts with the Service name and a dot."""


def with_live_weights(owner: Raw, output: ProviderOutput, reader: Reader) -> ProviderOutput:
    """Copy the live weights into the emitted routes if they are managed externally."""
    if not output.objects or not is_external(owner):
        return output
    canaries = _list_canary_services(owner, reader)
    return replace(
        output, objects=tuple(_preserve_weights(obj, canaries, reader) for obj in output.objects)
    )


def _list_canary_services(owner: Raw, reader: Reader) -> Collection[str]:
    """Return the names of the Services that may be removed from a route temporarily."""
    source = registry.find_source(owner)
    if source is None or source.hosts.list_canary_services is None:
        return ()
    return source.hosts.list_canary_services(owner, reader)


def _preserve_weights(desired: Raw, canaries: Collection[str], reader: Reader) -> Raw:
    shape = _RULE_LAYOUTS.get(str(desired.get("kind")))
    stored = reader.get(ref_of(desired)) if shape else None
    if shape is None or stored is None:
        return desired
    field, backends, identity = shape
    is_pinned = get_format(stored, reader.providers).is_pinned
    live = [
        {identity(item): item.get("weight") for item in rule.get(backends) or ()}
        for rule in (stored.get("spec") or {}).get(field) or ()
        if not is_pinned(rule)
    ]
    saved, to_save, rules = _load_saved_weights(stored), [], []
    for rule in desired["spec"].get(field) or ():
        if is_pinned(rule):
            rules.append(rule)
            continue
        names = [identity(item) for item in rule.get(backends) or ()]
        if names and reader.is_enabled(Switch.UPDATE_UNREADY_WEIGHTS):
            weights, rule_to_save = _resolve_weights(
                names, _pop_matching_rule(live, names), _pop_matching_rule(saved, names), canaries
            )
            to_save += [rule_to_save] if rule_to_save else []
        else:
            weights = live.pop(0) if live else {}
        rules.append(_apply_weights(rule, backends, names, weights))
    return _save_weights({**desired, "spec": {**desired["spec"], field: rules}}, to_save)


def _pop_matching_rule(rules: list[Weights], names: list[str]) -> Weights:
    """Pop the next rule with the same stable backend or, failing that, the same canary.

    Positions shift when rules are added, and the stable backend may have been renamed.
    """
    indexes = (index for name in names for index, rule in enumerate(rules) if name in rule)
    index = next(indexes, None)
    return {} if index is None else {names[0]: 0, **rules.pop(index)}


def _resolve_weights(
    names: list[str], live: Weights, saved: Weights, canaries: Collection[str]
) -> tuple[Weights, Weights]:
    """Return the weights for `names` (stable backend first) and the weights to save."""
    stable, known = names[0], live
    if saved and live:
        # If the weights changed after they were saved, the live ones cover all traffic.
        untouched = _restrict_weights(saved, live, stable) == live
        known = saved if untouched else {**dict.fromkeys(saved, 0), **live}
    removed = [
        name for name in known if name not in names and service_hosts.get_name(name) in canaries
    ]
    to_save = _restrict_weights(known, names + removed, stable) if removed else {}
    return _restrict_weights(known, names, stable), to_save


def _restrict_weights(weights: Weights, names: Collection[str], stable: str) -> Weights:
    """Keep the weights of `names` and give the remainder to the stable backend."""
    kept = {name: weight for name, weight in weights.items() if name in names}
    rest = sum(weight or 0 for name, weight in weights.items() if name not in names)
    return {**kept, stable: (kept[stable] or 0) + rest} if rest else kept


def _load_saved_weights(stored: Raw) -> list[Weights]:
    text = annotations_of(stored).get(SAVED_WEIGHTS_ANNOTATION)
    try:
        return msgspec.json.decode(text, type=list[Weights]) if text else []
    except msgspec.DecodeError:  # users can edit the annotation
        return []


def _save_weights(route: Raw, to_save: list[Weights]) -> Raw:
    if not to_save:
        return route
    text = msgspec.json.encode(to_save, order="sorted").decode()
    annotations = {**annotations_of(route), SAVED_WEIGHTS_ANNOTATION: text}
    return {**route, "metadata": {**route["metadata"], "annotations": annotations}}


def _apply_weights(desired: Fields, backends: str, names: list[str], weights: Weights) -> Fields:
    """Return the rule with `weights` applied, if they cover exactly its backends."""
    if not weights or set(names) != weights.keys():
        return desired
    pairs = zip(desired[backends], names, strict=True)
    return {**desired, backends: [_with_weight(item, weights[name]) for item, name in pairs]}


def _with_weight(backend: Fields, weight: Any) -> Fields:
    if weight is None:
        return {key: value for key, value in backend.items() if key != "weight"}
    return {**backend, "weight": weight}


def _build_destination_key(route: Fields) -> str:
    found = route.get("destination") or {}
    port = (found.get("port") or {}).get("number")
    return f"{found.get('host')}:{port}/{found.get('subset') or ''}"


def _build_backend_ref_key(ref: Fields) -> str:
    service = f"{ref.get('name')}.{ref.get('namespace') or ''}"
    return f"{service}:{ref.get('port')}/{ref.get('kind') or 'Service'}"


_RULE_LAYOUTS: Mapping[str, tuple[str, str, Callable[[Fields], str]]] = {
    "VirtualService": ("http", "route", _build_destination_key),
    "HTTPRoute": ("rules", "backendRefs", _build_backend_ref_key),
}
"""For each kind: the rules field, the backends field and the backend key function."""
