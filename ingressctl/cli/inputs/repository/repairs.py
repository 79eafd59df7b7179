"""Find what is served of a unit that is broken in the baseline, and that the change repairs.

Its deployer still has the last version that built. If Git does not have that version, the sources
of the broken one are compared instead.
"""

from collections.abc import Callable, Collection, Iterable

from ingressctl.api.records import replace
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests, UnitIndex
from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.repository import unrendered
from ingressctl.plan.repository.layout import Unit


def list_paths(units: Iterable[Unit]) -> set[str]:
    """Return the files and directories whose edits can break or repair the units."""
    paths: set[str] = set()
    for unit in units:
        paths.update(unit.list_inputs(), unit.build.missing)
        if not unit.is_single_file:
            paths.add(unit.build.directory)
    return paths


def select_files(
    stale: Collection[Unit],
    baseline: Collection[Unit],
    earlier: Collection[Unit],
    is_edited: Callable[[str], bool],
) -> Callable[[str], bool]:
    """Return a test for the files of the baseline's `stale` units, in either version.

    A file that a working unit has deployed is left out if the change edits it again.
    """
    keys, former = {unit.key for unit in stale}, {unit.key for unit in earlier}
    if not keys <= former:  # a unit may have moved
        keys |= former - {unit.key for unit in baseline}
    paths = list_paths((*stale, *(unit for unit in earlier if unit.key in keys)))
    deployed = {path for unit in baseline if unit not in stale for path in unit.list_inputs()}

    def is_selected(path: str) -> bool:
        is_stale = path in paths or folder_filter.is_below(path, paths)
        return is_stale and not (path in deployed and is_edited(path))

    return is_selected


def compare_sources(
    unit: Unit, loaded: LoadedManifests, baseline: UnitIndex, origin: Origin
) -> None:
    """Describe a repaired unit like its broken version, so that only the difference counts."""
    old, item = baseline.unsynced[unit.key], unrendered.from_unit(unit, origin)
    listed = {resource.data for resource in old.build.resources}
    lacks_only_files = len(old.build.missing) == len(old.build.errors) > 0
    if lacks_only_files and _list_namespaces(old) == _list_namespaces(unit):
        # The repair may correct the name of a file that it does not edit.
        misnamed = baseline.contents - listed
        parts = {
            name: part
            for name, part in item.parts.items()
            if part.scope is None or part.data not in misnamed
        }
        item = replace(item, parts=parts)
    loaded.unrendered.append(item)
    if unit.key in baseline.failed:
        kept = (item for item in loaded.documents if loaded.texts.get(item.origin.file) in listed)
        loaded.repaired += kept


def edits_routing(unit: Unit, baseline: UnitIndex) -> bool:
    """Return whether a unit has a file with routes that the baseline has in another version."""
    names = tuple(f"/{name}" for name in baseline.names)
    return any(
        path.endswith(names) and data not in baseline.contents
        for path, data, _ in unit.build.resources
        if folder_filter.mentions_routing(data)
    )


def _list_namespaces(unit: Unit) -> list[object]:
    return list(
        filter(None, (item.get("namespace") for item in unit.build.kustomizations.values()))
    )
