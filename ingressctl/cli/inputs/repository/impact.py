"""Decide, without building the whole repository, whether a change can affect routing.

A unit is a file, kustomization or chart. Only the units that changed are built, and those with
deployers, such as an Argo CD Application. When in doubt, the change is simulated as usual.
"""

import json
import re
from collections.abc import Iterator
from itertools import zip_longest

from ingressctl.api.formats.mappings import group_by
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
    changed = _find_changed_units(old, new)
    before, after = _render(old, changed), _render(new, changed)

    # Only the full run reports problems in the input.
    if _collect_findings(before) != _collect_findings(after):
        return True
    for key, loaded in (*before.items(), *after.items()):
        if key in changed and _has_problems(loaded):
            return True

    # Collect both versions of what differs: objects, and inputs that could not be rendered.
    objects = list(_iter_changed_objects(before, after))
    changes = unrendered.find_changes(
        _list_unrendered(old, before), _list_unrendered(new, after), prunes=True
    )
    unrendered_inputs = [version for versions in changes for version in versions]
    if not objects and not unrendered_inputs:
        return False
    if any(screening.is_evaluated(obj) for obj in objects):
        return True

    # Anything else matters only if it names a model, or a routing object names it.
    screen = Screen(
        _iter_model_objects(new),
        "\n".join(_iter_routing_texts(new)),
        new.settings.namespace or "default",
    )
    if any(screen.may_relate(obj) for obj in objects):
        return True
    return any(screen.may_relate_unrendered(item) for item in unrendered_inputs)


def _find_changed_units(old: Repository, new: Repository) -> set[UnitKey]:
    """Return the units that were added or removed, or whose input differs."""
    old_digests, new_digests = _group_digests(old), _group_digests(new)
    keys = old_digests.keys() | new_digests.keys()
    return {key for key in keys if old_digests.get(key) != new_digests.get(key)}


def _group_digests(version: Repository) -> dict[UnitKey, list[bytes]]:
    """Return the digests of the units by key. The sources of one Application can share a key."""
    digests: dict[UnitKey, list[bytes]] = {}
    for unit in version.units:
        digests.setdefault(unit.key, []).append(unit.digest)
    return digests


def _render(version: Repository, changed: set[UnitKey]) -> dict[UnitKey, LoadedManifests]:
    """Build the changed units and those with deployers, which read files of other units too."""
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


def _collect_findings(rendered: dict[UnitKey, LoadedManifests]) -> set[object]:
    return {
        (item.code, item.refs, item.args)
        for loaded in rendered.values()
        for item in loaded.findings
    }


def _iter_changed_objects(
    before: dict[UnitKey, LoadedManifests], after: dict[UnitKey, LoadedManifests]
) -> Iterator[Raw]:
    """Yield the old and the new version of each object whose change may have an effect."""
    for key in before.keys() | after.keys():
        for old, new in _pair_changed(before.get(key), after.get(key)):
            if not screening.is_inert(old, new):
                yield from (obj for obj in (old, new) if obj)


def _pair_changed(
    before: LoadedManifests | None, after: LoadedManifests | None
) -> Iterator[tuple[Raw | None, Raw | None]]:
    """Yield both versions of each object of a unit that differs."""
    old, new = _group_objects(before), _group_objects(after)
    for ref in old.keys() | new.keys():
        if old.get(ref) != new.get(ref):
            yield from zip_longest(old.get(ref, ()), new.get(ref, ()))


def _group_objects(loaded: LoadedManifests | None) -> dict[Ref, list[Raw]]:
    return group_by((item.obj for item in loaded.documents), ref_of) if loaded else {}


def _iter_model_objects(version: Repository) -> Iterator[Raw]:
    """Yield the models, and the other objects in their files.

    Parsing the files is cheaper than a build, so a unit is built only if that may rename a model.
    """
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
            # These settings of a kustomization can place or edit an object.
            settings = [
                [content.get("namespace"), content.get("patches")]
                for content in build.kustomizations.values()
            ]
            yield from _substitute([*texts, json.dumps([*settings, unit.default_namespace])], unit)


def _substitute(texts: list[str], unit: Unit) -> Iterator[str]:
    """Yield the texts with the unit's variables replaced. Unknown ones stay as they are."""
    values = unit.substitution.values if unit.substitution else {}

    def resolve(variable: re.Match[str]) -> str:
        name, default = variable.groups()
        return values.get(name, default or variable[0])

    for text in texts:
        yield _VARIABLE.sub(resolve, text)
