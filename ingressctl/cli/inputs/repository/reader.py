"""Read the folders of -R: select what is deployed, and build the units that matter."""

import os.path
from collections.abc import Collection, Iterator, Mapping
from functools import partial

from ingressctl.api.records import replace
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests, UnitIndex, is_version
from ingressctl.cli.inputs.repository import repairs, roots
from ingressctl.cli.inputs.repository.deployments import Deployments
from ingressctl.cli.inputs.repository.rendering import Renderer
from ingressctl.core.results.outcome import Origin
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.repository import charts, layout, relevance, unrendered
from ingressctl.plan.repository.layout import ReadSettings, Unit
from ingressctl.plan.repository.source_files import SourceFiles
from ingressctl.plan.repository.tree import MixedTree, Tree
from ingressctl.plan.repository.unrendered import Part, Unrendered


class Repository:
    """One version of the input folders. Until `load`, only the units with deployers are built."""

    def __init__(
        self,
        files: Mapping[str, str],
        tree: Tree,
        settings: ReadSettings,
        baseline: UnitIndex | None,
    ) -> None:
        """Select the deployed units of a repository.

        `files` maps files to their folders. Raises CommandError.
        """
        self.files, self.tree, self.settings = files, tree, settings
        self._layout = layout.divide(files, tree, settings)
        self._names = {_get_name(path, folder) for path, folder in files.items()}
        if baseline and baseline.is_directory and not is_version(self._names, baseline.names):
            baseline = None  # the input is only an excerpt
        self.deployments = Deployments(
            files,
            Renderer(tree, settings.enable_helm),
            self._layout.units,
            baseline.paths if baseline else (),
        )
        self._selection = roots.select(self.deployments, settings.roots, baseline)
        self.units = {
            unit: top
            for unit, top in self._selection.units.items()
            if not self._is_dropped(unit, baseline)
        }
        """The units that are read, each with the unit of the input folders that it stems from."""
        self._used = {path for unit in self.units for path in unit.build.referenced}
        self.index = self._build_index()

    def _is_dropped(self, unit: Unit, baseline: UnitIndex | None) -> bool:
        """Return whether a unit is known to be undeployed, although others may be unknown."""
        if unit.deployer or unit in self._selection.deployed:
            return False
        was_deployed = baseline is not None and unit.key in baseline.deployed
        return was_deployed or folder_filter.is_below(unit.path, self.deployments.excluded)

    def _build_index(self) -> UnitIndex:
        """Record how the units were selected, so that a later version is read in the same way."""
        deployments = self.deployments
        managed = {top for unit in self.units for top in deployments.managed.get(unit, ())}
        index = UnitIndex(
            is_complete=self._selection.is_complete, paths=deployments.paths, names=self._names
        )
        for unit, top in self.units.items():
            if unit.deployer or unit in managed:
                index.managed_deployers |= deployments.list_deployers(unit)
            if top not in managed:
                index.roots.add(top.key)
        index.deployed = {
            top.key
            for top in self._layout.units
            if top in managed or (top not in self.units and top.path in self._used)
        }
        return index

    def load(self, baseline: UnitIndex | None) -> dict[str, LoadedManifests]:
        """Return what each folder deploys. What is broken in the `baseline` too is no error."""
        files, tree, deployments = self.files, self.tree, self.deployments
        result = {folder: LoadedManifests() for folder in files.values()}
        for top in self._list_undeployed():
            result[files[top.path]].notices += self._report_undeployed(top)
        # Render the units that can affect routing. The others can be rendered on demand.
        needed = _build_relevant(self.units, deployments)
        for unit, top in self.units.items():
            loaded = result[files[top.path]]
            loaded.units.digests[unit.key] = unit.digest
            render = partial(self._render, unit, baseline)
            if unit in needed:
                loaded.extend(render())
            else:
                loaded.extend(deployments.renderer.render_installers(unit))
                loaded.units.unbuilt[unit.key] = render
        # Record the files that yield no objects.
        for path in (name for name in self._layout.tool_files if name not in self._used):
            rank = relevance.rank_file(tree.read(path) or b"")
            result[files[path]].skipped[tree.format_path(path)] = rank
        generated = {path for unit in self.units for path in unit.build.plugin_inputs}
        for path in sorted(set(self._layout.unlisted) - self._used - generated):
            rank = relevance.rank_file(tree.read(path) or b"")
            result[files[path]].unlisted[tree.format_path(path)] = rank
        for folder, loaded in result.items():
            self._add_other_files(folder, loaded)
            loaded.units.update(self.index)
        return result

    def restore(self, stale: Collection[Unit], earlier: Repository, current: Tree) -> Repository:
        """Return this version with the files of some units as an earlier version has them."""
        is_earlier = repairs.select_files(
            stale,
            self.units,
            earlier.units,
            lambda path: current.read(path) != self.tree.read(path),
        )
        files = {path: folder for path, folder in self.files.items() if not is_earlier(path)}
        files |= {path: folder for path, folder in earlier.files.items() if is_earlier(path)}
        tree = MixedTree(self.tree, earlier.tree, is_earlier)
        return Repository(dict(sorted(files.items())), tree, self.settings, None)

    def list_unrendered(self) -> list[Unrendered]:
        """Return the templates and values, as `load` would, without building any unit."""
        found: list[Unrendered] = []
        for folder in dict.fromkeys(self.files.values()):
            parts = {
                _get_name(path, folder): part for path, part in self._list_files(folder).items()
            }
            skipped = {
                _get_name(path, folder)
                for path in self._layout.tool_files
                if path not in self._used
            }
            skipped.update(name for name, part in parts.items() if b"\nsops:" in part.data)
            skipped.update(
                _get_name(unit.path, folder)
                for unit in self.units
                if unit.is_single_file and self.deployments.render(unit).skipped
            )
            found += unrendered.survey(parts, skipped)
        return [*found, *self._iter_unused_values(list(self.files))]

    def _list_files(self, folder: str) -> dict[str, Part]:
        """Return a folder's manifests and templates by path, without those that are undeployed."""
        manifests = (path for path, own in self.files.items() if own == folder)
        templates = (
            path for path in self.tree.list_files(folder) if path.endswith(unrendered.SUFFIXES)
        )
        paths = [*manifests, *templates]
        if self._selection.is_complete:
            # Argo CD runs the Jsonnet in a path, which can import libraries from anywhere.
            directories = {unit.build.directory for unit in self.units if unit.deployer}
            paths = [
                path
                for path in paths
                if path in self._used
                or path.endswith(".libsonnet")
                or folder_filter.is_below(path, directories)
            ]
        return {
            path: Part(Origin(self.tree.format_path(path)), self.tree.read(path) or b"")
            for path in paths
        }

    def _add_other_files(self, folder: str, loaded: LoadedManifests) -> None:
        parts = self._list_files(folder)
        loaded.add_unrendered({_get_name(path, folder): part for path, part in parts.items()})
        own = [path for path in self.files if self.files[path] == folder]
        loaded.names.update(_get_name(path, folder) for path in own)
        loaded.unrendered += self._iter_unused_values(own)
        units = [unit for unit, top in self.units.items() if self.files[top.path] == folder]
        loaded.sources.append(SourceFiles(self.tree, folder, [*own, *parts], units))

    def _iter_unused_values(self, paths: list[str]) -> Iterator[Unrendered]:
        """Yield the values files that no release names, if a chart with models has no release."""
        without_release = [
            chart
            for unit in self.units
            for chart in unit.build.local_charts.values()
            if chart.uses_defaults and relevance.has_models(unit.build)
        ]
        if not without_release:
            return
        named = {
            path
            for unit in self.units
            for chart in unit.build.local_charts.values()
            for path in chart.value_files
        }
        candidates = {
            path: Part(Origin(self.tree.format_path(path)), self.tree.read(path) or b"")
            for path in paths
            if path not in named and charts.may_be_values(path, self.files[path], self.tree)
        }
        for chart in without_release:
            yield from unrendered.from_unused_values(chart, candidates)

    def report_undeployed_edits(self, baseline: Repository) -> list[Diagnostic]:
        """Return the notices for the skipped units with routes that differ from the baseline."""
        old = {top.digest for top in baseline.deployments.tops}
        edited = (top for top in self._list_undeployed() if top.digest not in old)
        return [notice for top in edited for notice in self._report_undeployed(top)]

    def _list_undeployed(self) -> list[Unit]:
        tops = self._layout.units
        used = self._used.union(*(unit.build.plugin_inputs for unit in self.units))
        return [top for top in tops if top not in self.units and top.path not in used]

    def _report_undeployed(self, top: Unit) -> Iterator[Diagnostic]:
        contents = (*top.build.list_contents(), *(item.data for item in top.build.resources))
        if any(map(folder_filter.mentions_routing, contents)):
            text = "skipped, because Flux or Argo CD does not deploy it"
            if self.settings.roots or not self._selection.deployed:
                text = "skipped, because no root reaches it"
            remedy = "if it is deployed in another way, declare it as a root"
            origin = Origin(self.tree.format_path(top.path))
            yield Diagnostic(text, remedy, origin, has_model=relevance.builds_model(top.build))

    def _render(self, unit: Unit, baseline: UnitIndex | None) -> LoadedManifests:
        """Return a unit's objects. Its problems are errors if the change can have caused them."""
        loaded, deployed = self.deployments.render(unit), self._selection.deployed
        # Record where the objects are deployed, and whether they include routes.
        loaded.units.built.add(unit.key)
        loaded.unrendered = [
            replace(item, location=unit.location, cluster=item.cluster or unit.cluster)
            for item in loaded.unrendered
        ]
        is_undeployed = bool(deployed) and unit not in deployed and not unit.deployer
        if is_undeployed:
            loaded.documents = [replace(item, is_undeployed=True) for item in loaded.documents]
        if chart := loaded.units.charts.get(unit.key):
            chart.documents = loaded.documents
        is_sample = unit not in deployed and not roots.SAMPLE_DIRECTORIES.isdisjoint(unit.location)
        self._record_sync(unit, loaded, None if is_sample else baseline)
        if relevance.has_routing(unit.build):
            loaded.units.with_routes.add(unit.key)
        elif unit.key in loaded.units.skipped and baseline and unit.key in baseline.with_routes:
            # The file that it now lacks had its routes. Nothing is deleted, because nothing builds.
            loaded.problems = [loaded.units.skipped[unit.key]]
            loaded.units.failed.add(unit.key)
        if not loaded.problems:
            return loaded
        # Excuse the problems of samples, of undeployed units, and of those that were broken.
        loaded.units.broken[unit.key] = loaded.problems
        if is_sample:
            _excuse(unit, loaded, "nothing deploys it")
            return loaded
        self.deployments.renderer.mark_unknown(unit, loaded)
        if is_undeployed:
            _excuse(unit, loaded, "nothing is known to deploy it")
        elif baseline is not None and _was_broken(unit, loaded, baseline):
            _excuse(unit, loaded, "it was already broken")
        return loaded

    def _record_sync(self, unit: Unit, loaded: LoadedManifests, baseline: UnitIndex | None) -> None:
        """Record that a unit cannot be deployed, or else that the change repairs it."""
        chart = loaded.units.charts.get(unit.key)
        lacks_path = any(item.code == codes.DEPLOYED_PATH_MISSING for item in loaded.findings)
        if loaded.problems or loaded.units.skipped or lacks_path or (chart and chart.has_failed):
            loaded.units.unsynced[unit.key] = unit
            loaded.units.contents = {self.tree.read(path) or b"" for path in self.files}
        elif baseline and unit.key in baseline.broken:
            origin = Origin(self.tree.format_path(unit.path))
            repairs.compare_sources(unit, loaded, baseline, origin)
        elif baseline and unit.key in baseline.skipped and repairs.edits_routing(unit, baseline):
            self.deployments.renderer.mark_unknown(unit, loaded)


def _get_name(path: str, folder: str) -> str:
    return path.removeprefix(os.path.join(folder, ""))


def _build_relevant(units: Collection[Unit], deployments: Deployments) -> set[Unit]:
    """Build the units that can affect routing. Return them and those that need no build."""
    needed = {
        unit
        for unit in units
        if unit.build.is_plain or unit.build.errors or relevance.has_routing(unit.build)
    }
    deployments.build_all(needed)
    others = [unit for unit in units if unit not in needed]
    if not others:
        return needed
    # Another unit matters too if the objects of those may refer to it.
    references = relevance.References()
    for unit in needed:
        references.add(item.obj for item in deployments.render(unit).documents)
    related = list(filter(references.may_reach, others))
    deployments.build_all(related)
    return needed.union(related)


def _was_broken(unit: Unit, loaded: LoadedManifests, baseline: UnitIndex) -> bool:
    """Return whether a unit has no new problem, or fails to build in both versions."""
    causes = {item.cause for item in baseline.broken.get(unit.key, ())}
    is_same = causes.issuperset(item.cause for item in loaded.problems)
    return is_same or (unit.key in loaded.units.failed and unit.key in baseline.failed)


def _excuse(unit: Unit, loaded: LoadedManifests, reason: str) -> None:
    """Turn a unit's problems into warnings."""
    text = f"skipped because {reason}, so its objects are unknown"
    has_model = relevance.builds_model(unit.build)
    loaded.warnings += (
        Diagnostic(text, item.remedy, Origin(item.where), detail=item.cause, has_model=has_model)
        for item in loaded.problems
    )
    loaded.problems = []
