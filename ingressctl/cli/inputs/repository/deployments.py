"""Follow Flux's and Argo CD's objects from the units that contain them to those they deploy."""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property, partial
from itertools import chain, islice
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.repository import programs
from ingressctl.cli.inputs.repository.rendering import Renderer
from ingressctl.cli.output import progress
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import ARGO_APPLICATION, ARGO_APPLICATION_SET, FLUX_KUSTOMIZATION
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import flux_values, folder_filter, variables
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.plan.manifests.values import iter_objects
from ingressctl.plan.manifests.variables import Substitution
from ingressctl.plan.repository import deployers, relevance, unrendered
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.layout import Unit

if TYPE_CHECKING:
    from ingressctl.plan.repository import (
        application_sets,
        argo_sources,
        deployed_paths,
        source_repositories,
        value_holders,
    )
else:
    application_sets = DeferredModule("ingressctl.plan.repository.application_sets")
    deployed_paths = DeferredModule("ingressctl.plan.repository.deployed_paths")
    source_repositories = DeferredModule("ingressctl.plan.repository.source_repositories")
    value_holders = DeferredModule("ingressctl.plan.repository.value_holders")
    argo_sources = DeferredModule("ingressctl.plan.repository.argo_sources")

MAX_DEPLOYERS = 10_000
MAX_PROCESSES = 8

_APPLICATION_CHART = "argocd-apps"
"""Argo CD's chart that writes the Applications in its values."""
_PATH_DEPLOYERS = (FLUX_KUSTOMIZATION, ARGO_APPLICATION, ARGO_APPLICATION_SET)


class OwnPath(NamedTuple):
    """A deployer that deploys the directory in which it is defined."""

    deployer: str
    directory: str


@dataclass
class Deployments:
    """Renders the units of one tree, and finds the units that they deploy."""

    files: Mapping[str, str]
    renderer: Renderer
    tops: Sequence[Unit]
    """The units of the input folders."""
    known_paths: Collection[str] = ()
    """The paths that deployers read in the baseline, which shows that they mean this repository."""
    paths: set[str] = field(default_factory=set)
    """The paths that were followed, as their deployers spell them."""
    managed: dict[Unit, list[Unit]] = field(default_factory=dict)
    """The tops that a unit deploys unchanged from around itself, as Flux's bootstrap does."""
    excluded: list[str] = field(default_factory=list)
    """The directories that an ApplicationSet excludes."""
    _rendered: dict[Unit, LoadedManifests] = field(default_factory=dict)
    _children: dict[Unit, list[Unit]] = field(default_factory=dict)
    _own_paths: dict[Unit, list[OwnPath]] = field(default_factory=dict)
    _unfollowed: set[Unit] = field(default_factory=set)
    _followed: int = 0

    def render(self, unit: Unit) -> LoadedManifests:
        """Return the objects of a unit."""
        if unit not in self._rendered:
            self._rendered[unit] = self.renderer.render(unit)
        return self._rendered[unit]

    def build_all(self, units: Iterable[Unit]) -> None:
        """Run kustomize or Helm for several units in parallel."""
        pending = [unit for unit in units if not (unit.build.is_plain or unit in self._rendered)]
        if not pending:
            return
        from concurrent.futures import ThreadPoolExecutor

        pool = ThreadPoolExecutor(min(os.cpu_count() or 1, MAX_PROCESSES))
        try:
            list(progress.track("Building", pool.map(self.render, pending), len(pending)))
        finally:
            with programs.cancel():  # builds remain only after an error or a signal
                pool.shutdown(cancel_futures=True)

    def resolve(self, units: Sequence[Unit]) -> dict[Unit, Unit]:
        """Replace the units that a deployer covers. Map each result to the unit it stems from."""
        self.build_all(filter(self.has_deployers, units))
        # Find the units below each one, and the paths that those read.
        below = {top: list(self._walk(top, ())) for top in units}
        reach = {top: _list_covered(below[top]) for top in units}
        covered = {path for top in units for path in reach[top] if path != top.path}
        resolved: dict[Unit, Unit] = {}
        reached: set[str] = set()
        # The covered units come last. They remain if their deployer is itself never deployed.
        first = [top for top in units if top.path not in covered]
        last = [top for top in units if top.path in covered]
        for top in (*first, *sorted(last, key=lambda top: -len(reach[top]))):
            if top.path not in reached:
                is_replaced = any(top.path in unit.build.referenced for unit in below[top])
                resolved |= dict.fromkeys(below[top] if is_replaced else (top, *below[top]), top)
                reached |= reach[top]
        return resolved

    def _walk(self, unit: Unit, ancestors: tuple[Unit, ...]) -> Iterator[Unit]:
        """Yield the units below one. A deployer that deploys itself is followed once."""
        seen = {_identify(item) for item in (*ancestors, unit)}
        children = [child for child in self.list_children(unit) if _identify(child) not in seen]
        for child in children:
            if not unit.deployer and unit.path in child.build.referenced:
                children = [child]  # it has the other deployers too
                break
        if nested := list(filter(self.has_deployers, children)):
            self.build_all(nested)
        for child in children:
            yield child
            yield from self._walk(child, (*ancestors, unit))

    def list_children(self, unit: Unit) -> list[Unit]:
        """Return the units that the deployers among a unit's objects deploy."""
        if unit not in self._children:
            self._children[unit] = (
                list(self._iter_children(unit)) if self.has_deployers(unit) else []
            )
        return self._children[unit]

    def has_deployers(self, unit: Unit) -> bool:
        """Return whether a unit's files may contain a deployer that reads this repository."""
        build = unit.build
        contents = [*(item.data for item in build.resources), *build.list_chart_contents()]
        if any(map(deployers.is_mentioned, contents)):
            return True
        if any(b"chartRef" in data for data in contents) and self._repositories.charts:
            return True
        paths = {
            path
            for data in (*contents, *build.files.values())
            for path in deployers.list_chart_paths(data)
        }
        return any(map(self._may_be_local_chart, paths))

    def _may_be_local_chart(self, path: str) -> bool:
        deployer, tree = Deployer("", "", path), self.renderer.tree
        if "$" in path or path in self.known_paths:
            return True
        return bool(deployed_paths.locate(deployer, tree)) or deployed_paths.is_misspelled(
            deployer, tree
        )

    def list_deployers(self, unit: Unit) -> set[Ref]:
        """Return the Kustomizations, Applications and ApplicationSets among a unit's objects."""
        documents = self.render(unit).documents if self.has_deployers(unit) else ()
        refs = (ref_of(item.obj) for item in documents)
        return {ref for ref in refs if ref.group_kind in _PATH_DEPLOYERS}

    def list_own_paths(self, unit: Unit) -> list[OwnPath]:
        """Return the deployers of a unit that deploy themselves."""
        self.list_children(unit)
        return self._own_paths.get(unit, [])

    def deploys_paths(self, unit: Unit) -> bool:
        """Return whether a Kustomization or an Application of a unit reads this repository."""
        found = (child for child in self.list_children(unit) if child.build.referenced)
        is_followed = any(item.deployer and not item.deployer.helm_release for item in found)
        return is_followed or bool(self.list_own_paths(unit))

    def may_hide_deployers(self, unit: Unit) -> bool:
        """Return whether a unit may deploy paths that are unknown."""
        if not self.has_deployers(unit):
            return False
        self.list_children(unit)
        loaded = self.render(unit)
        is_unknown = any(
            item.form in ("Chart", "Unit") or _APPLICATION_CHART in item.source
            for item in loaded.unrendered
        )
        uses_defaults = any(chart.uses_defaults for chart in unit.build.local_charts.values())
        return is_unknown or uses_defaults or bool(loaded.problems) or unit in self._unfollowed

    def _iter_children(self, unit: Unit) -> Iterator[Unit]:
        tree = self.renderer.tree
        paths = {tree.format_path(item.path): item.path for item in unit.build.resources}
        for chart in unit.build.local_charts.values():
            paths |= {tree.format_path(path): path for path in chart.paths.values()}
        for document in list(self.render(unit).documents):
            for deployer in self._iter_deployers(document, unit):
                self._count(document)
                path = paths.get(document.origin.file, unit.path)
                if self._repositories.has(deployer):
                    for item in self._expand_path(deployer, unit, document):
                        if deployed_paths.locate(item, tree):
                            self.paths.add(item.path)
                        yield from self._follow(item, path, unit, document)
                elif assumed := self._list_renamed(deployer, unit, document):
                    for item in assumed:
                        yield from self._follow(item, path, unit, document)
                elif deployer.helm_release is None:
                    yield from self._follow_patches(deployer, path, unit, document)

    def _list_renamed(self, deployer: Deployer, unit: Unit, document: Document) -> list[Deployer]:
        """Return a deployer of another URL for each folder with routing that it may mean here.

        Git hosts redirect the URL of a renamed repository, so a URL alone rules out no folder.
        """
        if not self._repositories.may_have(deployer) or deployer.path in self.known_paths:
            return []
        candidates = (replace(deployer, path=name) for name in self._list_paths(deployer))
        found = [item for item in candidates if self._has_routing(item)]
        if found:
            text = f"assuming that {deployer.repository} is another name of this repository"
            notice = Diagnostic(text, "", document.origin, detail=deployer.path)
            self.render(unit).notices.append(notice)
        return found

    def _has_routing(self, deployer: Deployer) -> bool:
        tree = self.renderer.tree
        if (located := deployed_paths.locate(deployer, tree)) is None:
            return False
        found = deployed_paths.follow(deployer, *located, tree, ignore="", enable_helm=False)
        return relevance.has_routing(found.build)

    def _iter_deployers(self, document: Document, unit: Unit) -> Iterator[Deployer]:
        kind = kind_of(document.obj)
        applications: Iterable[application_sets.Generated] = ()
        if kind == ARGO_APPLICATION_SET:
            matches_here = cache(partial(self._generates_routing, document.obj))
            applications = application_sets.Generator(
                document.obj,
                self.renderer.tree,
                lambda url: not self._repositories.is_other(url) or matches_here(),
                self.excluded,
            ).generate()
        else:
            neighbors = (item.obj for item in self.render(unit).documents)
            charts = chain(neighbors, self._repositories.charts)
            yield from deployers.read(deployers.resolve_chart_reference(document.obj, charts))
        if kind == ARGO_APPLICATION:
            self._add_releases(document, unit)
        for generated in applications:
            self._count(document)
            self._add_releases(replace(document, obj=generated.application), unit)
            yield from generated.list_deployers()

    def _generates_routing(self, application_set: Raw) -> bool:
        """Return whether a generator of another URL would find folders with routing here."""
        generator = application_sets.Generator(
            application_set, self.renderer.tree, lambda _: True, []
        )
        applications = islice(generator.generate(), MAX_DEPLOYERS)
        found = (deployer for item in applications for deployer in item.list_deployers())
        return any(map(self._has_routing, filter(self._repositories.may_have, found)))

    def _count(self, document: Document) -> None:
        self._followed += 1
        if self._followed > MAX_DEPLOYERS:
            cause = f"more than {MAX_DEPLOYERS:,} Kustomizations and Applications are deployed"
            raise CommandError.of(cause, "pass narrower paths", str(document.origin))

    def _add_releases(self, application: Document, unit: Unit) -> None:
        tree = self.renderer.tree

        def read(name: str) -> list[bytes]:
            for root in tree.list_roots():
                pattern = os.path.normpath(f"{root}/{name}")
                if paths := argo_sources.list_matches(pattern, root, tree):
                    return [tree.read(path) or b"" for path in paths]
            return []

        installer = replace(application, cluster=deployers.get_cluster(application.obj))
        self.render(unit).add_releases(deployers.list_releases(application.obj, read), installer)

    def _expand_path(self, deployer: Deployer, unit: Unit, document: Document) -> list[Deployer]:
        """Read every directory that a path with an unknown parameter can stand for."""
        if deployers.UNRESOLVED not in deployer.path:
            return [deployer]
        text = "a generator's parameters are unknown, and so is the path that is deployed"
        self.render(unit).notices.append(
            Diagnostic(text, "", document.origin, detail=deployer.path)
        )
        names = self._list_paths(deployer)
        if not names:
            self._unfollowed.add(unit)
        return [replace(deployer, path=name) for name in names]

    def _list_paths(self, deployer: Deployer) -> list[str]:
        if deployers.UNRESOLVED not in deployer.path:
            return [deployer.path]
        tree = self.renderer.tree
        pattern = os.path.normpath(application_sets.replace_placeholders(deployer.path))
        roots = () if pattern.startswith("*") else tree.list_roots()
        matches = (application_sets.list_directories(tree, root, pattern) for root in roots)
        return next(filter(None, matches), [])

    def _follow(
        self, deployer: Deployer, path: str, parent: Unit, document: Document
    ) -> Iterator[Unit]:
        """Yield the unit that a deployer deploys. `path` is the file that defines the deployer."""
        tree = self.renderer.tree
        # Find the deployed directory in the tree.
        located = deployed_paths.locate(deployer, tree)
        if located is None:
            if self._is_missing(deployer):
                finding = Finding.of(
                    codes.DEPLOYED_PATH_MISSING, ref_of(document.obj), directory=deployer.path
                )
                origin = self._find_path_origin(deployer, parent, document)
                self.render(parent).findings.append(replace(finding, origin=origin))
                parent.build.missing.append(deployed_paths.join(tree.list_roots()[0], deployer))
            if deployer.helm_release is None:
                yield from self._follow_patches(deployer, path, parent, document)
            return
        root, directory = located
        here = str(Path.cwd())
        if root == directory and self.files.get(path) == here and not self._repositories.is_remote:
            root = directory = here  # the enclosing Git repository may be an unrelated one
        is_argo = deployer.argo_source is not None
        if is_argo:
            self._report_jsonnet(deployer, directory, parent, document.origin)
        # Read it with the deployer's settings, variables and values.
        ignore = self._repositories.ignore_rules.get(deployer.repository, "")
        found = deployed_paths.follow(
            deployer, root, directory, tree, ignore=ignore, enable_helm=self.renderer.enable_helm
        )
        deployer, location = found.deployer, (*found.location, *parent.location)
        substitution = None
        if deployer.variables is not None:
            referrer = self._locate(document, parent, found.location)
            substitution = self._find_variables(deployer, referrer)
            unread = self._find_unread_variables(deployer.variables, found, referrer)
            deployer = replace(deployer, unread=unread)
        if deployer.helm_release is not None:
            overrides = self._add_release_values(found, parent, document)
            deployer = replace(deployer, unread={**deployer.unread, **overrides})
        # Other deployers usually read the subdirectories of the root.
        is_root = root == directory and is_argo
        excluded = {name for name in found.excluded if not is_root or os.path.dirname(name) == root}
        # A deployer that deploys its own directory unchanged adds no unit.
        changes = (deployer.overlay, deployer.components, deployer.metadata, substitution, excluded)
        has_effect = (any(changes) or deployer.default_namespace) and not deployer.unsupported
        if path in found.build.referenced and deployer.helm_release is None:
            self._own_paths.setdefault(parent, []).append(OwnPath(deployer.name, directory))
            if not has_effect and (tops := self._find_equal_tops(found)) is not None:
                self.managed.setdefault(parent, []).extend(tops)
                return
        cluster = deployer.cluster or ("" if is_argo else parent.cluster)
        yield Unit(
            path, found.build, location, deployer, cluster, substitution, frozenset(excluded)
        )

    def _find_path_origin(self, deployer: Deployer, parent: Unit, document: Document) -> Origin:
        """Return the deployer's own manifest, or else the overlay that changes its path."""
        written = self.render(parent).texts.get(document.origin.file, b"").decode(errors="replace")
        overlay = parent.build.directory
        if parent.is_single_file or re.search(rf"{re.escape(deployer.path)}(?![\w/.-])", written):
            return document.origin
        return Origin(self.renderer.tree.format_path(overlay))

    def _report_jsonnet(
        self, deployer: Deployer, directory: str, parent: Unit, origin: Origin
    ) -> None:
        tree, loaded = self.renderer.tree, self.render(parent)
        paths = tree.list_files(directory)
        if any(path.endswith(".jsonnet") for path in paths):
            text = "Jsonnet is not rendered, so its objects are unknown"
            loaded.notices.append(
                Diagnostic(text, "", origin, detail=deployer.path, is_routine=True)
            )
            programs = [tree.read(path) or b"" for path in paths if path.endswith("sonnet")]
            loaded.unrendered.append(unrendered.from_jsonnet(deployer, programs, origin))

    def _is_missing(self, deployer: Deployer) -> bool:
        """Return whether a path that the tree lacks is certainly meant to be in it."""
        repositories = self._repositories
        is_own = repositories.is_remote and not repositories.is_other(deployer.repository)
        return (
            deployer.path in self.known_paths
            or (is_own and repositories.identify(deployer.repository) == repositories.own)
            or deployed_paths.is_misspelled(deployer, self.renderer.tree)
        )

    def _find_equal_tops(self, found: deployed_paths.DeployedPath) -> list[Unit] | None:
        """Return the tops that consist of a path's files, or None if no such tops exist."""
        referenced = found.build.referenced
        tops = [top for top in self.tops if top.path in referenced]
        covered = {path for top in tops for path in (top.path, *top.build.referenced)}
        is_equal = referenced <= covered and not (found.build.errors or found.build.local_charts)
        return tops if is_equal else None

    def _add_release_values(
        self, found: deployed_paths.DeployedPath, parent: Unit, document: Document
    ) -> dict[str, Any]:
        """Give a HelmRelease's chart its values. Return the unread overrides of its ConfigMaps."""
        loaded, obj = self.render(parent), document.obj
        loaded.local_releases.add((document.origin, ref_of(obj).name))
        referrer = self._locate(document, parent, found.location)
        names = (get_text(entry, "name") for entry in get_list(obj.get("spec"), "valuesFrom"))
        config_maps = (self._holders.find_config_map(name, referrer) for name in names)
        references = flux_values.read_references(obj, list(filter(None, config_maps)))
        (chart,) = found.build.local_charts.values()
        chart.add_flux_values(references, get_mapping(obj, "spec", "values"))
        unknown = [item for item in references if item.text is None]
        if unknown and relevance.has_models(found.build):
            text = "the chart is rendered without the values that are not in the repository"
            detail = ", ".join(item.holder for item in unknown)
            loaded.notices.append(Diagnostic(text, "", document.origin, detail=detail))
            definitions = {
                repr(item): self._holders.list_unread(
                    item.kind, item.name, [item.key], referrer.namespace
                )
                for item in unknown
            }
            loaded.unrendered.append(
                unrendered.from_unknown_values(found.deployer, definitions, document.origin)
            )
        return {
            f"the overrides of {item.holder}": self._holders.list_overrides(item.name, referrer)
            for item in references
            if item.text is not None
        }

    def _follow_patches(
        self, deployer: Deployer, path: str, parent: Unit, document: Document
    ) -> Iterator[Unit]:
        """Record a path in another repository, and read its patches for routing ConfigMaps."""
        origin = Origin(self.renderer.tree.format_path(path))
        self.render(parent).unrendered.append(unrendered.from_deployer(deployer, origin))
        if folder_filter.mentions_routing_config(repr(deployer.overlay).encode()):
            build = deployed_paths.collect_patches(
                deployer, os.path.dirname(path), self.renderer.tree
            )
            substitution = self._find_variables(deployer, self._locate(document, parent, ()))
            cluster = deployer.cluster or parent.cluster
            yield Unit(path, build, parent.location, deployer, cluster, substitution)

    @cached_property
    def _repositories(self) -> source_repositories.Repositories:
        tree = self.renderer.tree
        contents = filter(
            source_repositories.is_mentioned, filter(None, map(tree.read, self.files))
        )
        return source_repositories.survey(
            (obj for data in contents for obj in iter_objects(data)), tree
        )

    @cached_property
    def _holders(self) -> value_holders.ValueHolders:
        return value_holders.ValueHolders(self.files, self.tops, self.renderer.tree)

    def _locate(
        self, document: Document, parent: Unit, location: tuple[str, ...]
    ) -> value_holders.Referrer:
        neighbors = [item.obj for item in self.render(parent).documents]
        return value_holders.Referrer(
            ref_of(document.obj).namespace, (*location, *parent.location), neighbors
        )

    def _find_variables(
        self, deployer: Deployer, referrer: value_holders.Referrer
    ) -> Substitution | None:
        if deployer.variables is None:
            return None
        values: dict[str, str] = {}
        is_partial = False
        for kind, name in deployer.variables.sources:
            if data := self._read_variables(kind, name, referrer):
                values |= {key: get_text(data, key) for key in data}
            else:
                is_partial = True
        values |= deployer.variables.inline
        is_applied = values or is_partial or deployer.variables.is_always_applied
        return Substitution(values, is_partial) if is_applied else None

    def _read_variables(
        self, kind: str, name: str, referrer: value_holders.Referrer
    ) -> Mapping[str, Any]:
        if kind != "ConfigMap":
            return {}
        return get_mapping(self._holders.find_config_map(name, referrer), "data")

    def _find_unread_variables(
        self,
        settings: deployers.Variables,
        found: deployed_paths.DeployedPath,
        referrer: value_holders.Referrer,
    ) -> dict[str, Any]:
        """Return the unread sources that may define a variable in the files of a path's models."""
        text = b"\n".join(relevance.list_model_files(found.build)).decode(errors="replace")
        mentioned = {match["name"] for match in variables.VARIABLE.finditer(text)}
        used = mentioned - settings.inline.keys()
        if not used:
            return {}
        unread = {}
        for kind, name in settings.sources:
            if self._read_variables(kind, name, referrer):
                definitions = self._holders.list_overrides(name, referrer)
            else:
                written = self._holders.list_unread(kind, name, used, referrer.namespace)
                definitions = [name, *written]
            unread[f"the variables of {kind} {name}"] = definitions
        return unread


def _identify(unit: Unit) -> tuple[str, str, str]:
    return unit.path, unit.build.directory, unit.deployer.name if unit.deployer else "/"


def _list_covered(units: Iterable[Unit]) -> set[str]:
    return {path for unit in units for path in (*unit.build.referenced, *unit.excluded)}
