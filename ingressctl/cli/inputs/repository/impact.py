"""Decide, without building the whole repository, whether a change can affect routing.

Only the units that changed, and those with deployers, are built. When in doubt the answer
is yes, and the change is then simulated as usual.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator
from itertools import zip_longest

from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.repository.reader import Repository
from ingressctl.plan.coverage import screening, unrendered
from ingressctl.plan.coverage.screening import Screen
from ingressctl.plan.manifests.values import iter_objects
from ingressctl.plan.repository import relevance
from ingressctl.plan.repository.layout import Unit, UnitKey
from ingressctl.plan.repository.unrendered import Unrendered

_VARIABLE = re.compile(r"\$\{(\w+)(?::?[=-]([^}]*))?\}")
"""Captures the name and the default of a Flux variable, as in ``${env:=prod}``."""


def may_affect_routing(old: Repository, new: Repository) -> bool:
    """Return False only if no check and no request can differ between two versions."""
    # Find the units whose input differs. One with deployers also reads files outside its own.
    old_digests, new_digests = _group_digests(old), _group_digests(new)
    keys = old_digests.keys() | new_digests.keys()
    changed = {key for key in keys if old_digests.get(key) != new_digests.get(key)}
    before, after = _render(old, changed), _render(new, changed)
    if _describe_problems(before) != _describe_problems(after):
        return True
    if any(_has_problems(side[key]) for side in (before, after) for key in changed & side.keys()):
        return True

    # Collect the objects, and the inputs without known objects, that differ.
    pairs = [
        pair
        for key in before.keys() | after.keys()
        for pair in _pair_changed(before.get(key), after.get(key))
    ]
    changes = unrendered.find_changes(
        _list_unrendered(old, before), _list_unrendered(new, after), prunes=True
    )
    items = [item for versions in changes for item in versions]
    pairs = [pair for pair in pairs if not screening.is_inert(*pair)]
    if not (pairs or items):
        return False
    if any(screening.is_evaluated(obj) for pair in pairs for obj in pair if obj):
        return True

    # Those that remain matter only if they name a model, or the routing objects name them.
    screen = Screen(
        _iter_model_objects(new),
        "\n".join(_iter_routing_texts(new)),
        new.settings.namespace or "default",
    )
    objects = (obj for pair in pairs for obj in pair if obj)
    return any(map(screen.may_relate, objects)) or any(map(screen.may_relate_unrendered, items))


def _group_digests(version: Repository) -> dict[UnitKey, list[bytes]]:
    """Return the digests of the units by key. The sources of one Application can share a key."""
    digests: dict[UnitKey, list[bytes]] = {}
    for unit in version.units:
        digests.setdefault(unit.key, []).append(unit.digest)
    return digests


def _render(version: Repository, changed: set[UnitKey]) -> dict[UnitKey, LoadedManifests]:
    """Build the changed units and those with deployers, and return their objects by key."""
    units = [
        unit
        for unit in version.units
        if unit.key in changed or version.deployments.has_deployers(unit)
    ]
    version.deployments.build_all(units)
    result: dict[UnitKey, LoadedManifests] = {}
    for unit in units:
        result.setdefault(unit.key, LoadedManifests()).extend(version.deployments.render(unit))
    return result


def _list_unrendered(
    version: Repository, rendered: dict[UnitKey, LoadedManifests]
) -> list[Unrendered]:
    """Return the inputs without known objects, inside the rendered units and outside of any."""
    of_units = [item for loaded in rendered.values() for item in loaded.unrendered]
    return [*of_units, *version.list_unrendered()]


def _has_problems(loaded: LoadedManifests) -> bool:
    return bool(
        loaded.problems or loaded.warnings or any(item.undefined for item in loaded.documents)
    )


def _describe_problems(side: dict[UnitKey, LoadedManifests]) -> set[object]:
    return {
        (item.code, item.refs, item.args) for loaded in side.values() for item in loaded.findings
    }


def _pair_changed(
    before: LoadedManifests | None, after: LoadedManifests | None
) -> Iterator[tuple[Raw | None, Raw | None]]:
    """Yield both versions of each object of a unit that differs."""
    old, new = _group_objects(before), _group_objects(after)
    for ref in old.keys() | new.keys():
        if old.get(ref) != new.get(ref):
            yield from zip_longest(old.get(ref, ()), new.get(ref, ()))


def _group_objects(loaded: LoadedManifests | None) -> dict[Ref, list[Raw]]:
    objects: dict[Ref, list[Raw]] = {}
    for item in loaded.documents if loaded else ():
        objects.setdefault(ref_of(item.obj), []).append(item.obj)
    return objects


def _iter_model_objects(version: Repository) -> Iterator[Raw]:
    """Yield the models and the objects beside them, from the files if a build keeps their names."""
    for unit in version.units:
        files = relevance.list_model_files(unit.build)
        if files and relevance.may_rename_models(unit.build):
            yield from (item.obj for item in version.deployments.render(unit).documents)
        else:
            texts = _substitute([data.decode(errors="replace") for data in files], unit)
            yield from (obj for text in texts for obj in iter_objects(text.encode()))


def _iter_routing_texts(version: Repository) -> Iterator[str]:
    """Yield the files of routing objects and their installers, and the settings applied to them."""
    for unit in version.units:
        build = unit.build
        contents = dict.fromkeys((*build.list_contents(), *(item.data for item in build.resources)))
        texts = [data.decode(errors="replace") for data in contents if screening.may_route(data)]
        if texts:
            settings = [*build.kustomizations.values(), unit.default_namespace]
            yield from _substitute([*texts, json.dumps(list(_list_names(settings)))], unit)


def _list_names(settings: Iterable[object]) -> Iterator[object]:
    """Yield the settings of kustomizations that can place or edit an object."""
    for item in settings:
        if isinstance(item, dict):
            yield [item.get(key) for key in ("namespace", "patches")]
        else:
            yield item


def _substitute(texts: list[str], unit: Unit) -> Iterator[str]:
    """Yield the texts with the unit's variables replaced. Unknown ones stay as they are."""
    values = unit.substitution.values if unit.substitution else {}
    for text in texts:
        yield _VARIABLE.sub(lambda found: values.get(found[1], found[2] or found[0]), text)
