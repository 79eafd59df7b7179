"""The objects that were read from the input, and the messages about it."""

import os.path
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli.exit_status import Problem
from ingressctl.cli.inputs import project_file
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import folder_filter, helm_releases, kserve_chart, loader
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.plan.repository import relevance, unrendered
from ingressctl.plan.repository.layout import Unit, UnitKey
from ingressctl.plan.repository.source_files import SourceFiles
from ingressctl.plan.repository.unrendered import Part, Unrendered


@dataclass(slots=True)
class RenderedChart:
    """A unit that is one chart. `describe` stands for it if its objects are unknown."""

    has_failed: bool
    uses_defaults: bool
    describe: Callable[[], Unrendered]
    documents: list[Document] = field(default_factory=list)


@dataclass(slots=True)
class UnitIndex:
    """The units that -R built or skipped, for comparing two versions of a repository."""

    built: set[UnitKey] = field(default_factory=set)
    unbuilt: dict[UnitKey, Callable[[], LoadedManifests]] = field(default_factory=dict)
    """The units that cannot affect routing, each with a function that builds it on demand."""
    broken: dict[UnitKey, list[Problem]] = field(default_factory=dict)
    failed: set[UnitKey] = field(default_factory=set)
    """The broken units whose build failed, rather than one of their objects."""
    unsynced: dict[UnitKey, Unit] = field(default_factory=dict)
    """The units that cannot be deployed for any reason, so that an earlier version still serves."""
    contents: set[bytes] = field(default_factory=set)
    """The content of every file, if there are such units."""
    with_routes: set[UnitKey] = field(default_factory=set)
    """The built units whose files may define or patch a route."""
    skipped: dict[UnitKey, Problem] = field(default_factory=dict)
    """The failed builds that show no sign of routes, and so are only a notice."""
    digests: dict[UnitKey, bytes] = field(default_factory=dict)
    """A hash of each unit's input."""
    deployed: set[UnitKey] = field(default_factory=set)
    """The kustomizations and files that were read through a deployer."""
    charts: dict[UnitKey, RenderedChart] = field(default_factory=dict)
    is_complete: bool | None = None
    """Whether only what the roots reach was read, or None if no folder was read with -R."""
    is_directory: bool = False
    """Whether this is a baseline directory, of which the input may be an excerpt."""
    names: set[str] = field(default_factory=set)
    roots: set[UnitKey] = field(default_factory=set)
    paths: set[str] = field(default_factory=set)
    """The paths that deployers read, as they spell them."""
    managed_deployers: set[Ref] = field(default_factory=set)
    """The Kustomizations and Applications that another one creates, and so also prunes."""

    def update(self, other: UnitIndex) -> None:
        """Add the units of other input."""
        self.built |= other.built
        self.unbuilt |= other.unbuilt
        self.broken |= other.broken
        self.failed |= other.failed
        self.unsynced |= other.unsynced
        self.contents |= other.contents
        self.with_routes |= other.with_routes
        self.skipped |= other.skipped
        self.digests |= other.digests
        self.deployed |= other.deployed
        self.charts |= other.charts
        self.roots |= other.roots
        self.paths |= other.paths
        self.names |= other.names
        self.managed_deployers |= other.managed_deployers
        if other.is_complete is not None:
            self.is_complete = other.is_complete


@dataclass(slots=True)
class LoadedManifests:
    """The objects that were read, in argument order, with notices and problems."""

    documents: list[Document] = field(default_factory=list)
    notices: list[Diagnostic] = field(default_factory=list)
    problems: list[Problem] = field(default_factory=list)
    texts: dict[str, bytes] = field(default_factory=dict)
    skipped: dict[str, int] = field(default_factory=dict)
    """The files in folders that are not manifests, each with its rank in the notice."""
    unlisted: dict[str, int] = field(default_factory=dict)
    """The manifests below a kustomization that none lists, each with its rank in the notice."""
    warnings: list[Diagnostic] = field(default_factory=list)
    """The ways in which the objects may differ from those that are deployed."""
    findings: list[Finding] = field(default_factory=list)
    units: UnitIndex = field(default_factory=UnitIndex)
    unrendered: list[Unrendered] = field(default_factory=list)
    installers: list[Unrendered] = field(default_factory=list)
    """The Helm releases and remote bases of the selected environment, including shared ones."""
    names: set[str] = field(default_factory=set)
    """The paths of the files in folders, relative to their folder."""
    local_releases: set[tuple[Origin, str]] = field(default_factory=set)
    """The origin and name of each HelmRelease whose chart is in the repository."""
    shadowed: list[Document] = field(default_factory=list)
    """The objects of an environment that were left out, because it has another version of them."""
    repaired: list[Document] = field(default_factory=list)
    """The objects that the baseline has too, in a build that fails there."""
    sources: list[SourceFiles] = field(default_factory=list)
    is_unaffected: bool = False
    """Whether reading ended early, because the change from the baseline cannot affect routing."""

    def is_version_of(self, other: LoadedManifests | None) -> bool:
        """Return whether both were read from folders that have most paths in common."""
        return other is not None and is_version(self.names, other.names)

    def add_unrendered(self, files: Mapping[str, Part]) -> None:
        """Record a folder's templates, after its manifests have been read."""
        skipped = set(self.skipped)
        self.names.update(files)
        self.unrendered += unrendered.survey(
            files, {name for name, part in files.items() if part.origin.file in skipped}
        )

    def add_problem(self, where: str, cause: str, remedy: str) -> None:
        """Record an error for one path."""
        self.problems.append(Problem(cause, remedy, where))

    def add_file(
        self,
        data: bytes,
        name: str,
        *,
        in_directory: bool = False,
        is_built: bool = False,
        prepare: Callable[[Raw], Raw] | None = None,
    ) -> None:
        """Parse a file. One that was only found `in_directory` need not be a manifest.

        If it `is_built` by kustomize when it is deployed, a duplicate key is an error.
        """
        if in_directory and folder_filter.is_other_json(data):
            self.skipped[name] = relevance.rank_file(data)
            return
        is_optional = folder_filter.is_optional if in_directory else None
        parsed = loader.parse(data, name, prepare=prepare, is_optional=is_optional)
        has_errors = any(item.text != loader.EMPTY_FILE_MESSAGE for item in parsed.errors)
        is_invalid = has_errors or (parsed.notices and not parsed.documents)
        if in_directory and is_invalid and not folder_filter.is_broken_manifest(data):
            self.skipped[name] = relevance.rank_file(data)
            return
        self.texts[name] = data
        self.documents.extend(parsed.documents)
        for notice in parsed.notices:
            if is_built and notice.duplicate_key:
                self.findings.append(_report_duplicate_key(notice, parsed.documents))
            else:
                self.notices.append(notice)
        for failure in parsed.errors:
            if in_directory and failure.text == loader.EMPTY_FILE_MESSAGE:
                self.notices.append(failure)
                continue
            where = f"{failure.origin}: {failure.path}" if failure.path else str(failure.origin)
            self.add_problem(where, failure.text, failure.remedy)

    def add_releases(self, releases: Iterable[helm_releases.Release], installer: Document) -> None:
        """Record an installer's releases, and add the ConfigMap that KServe's chart renders."""
        for release in releases:
            if not release.is_local:
                self.unrendered.append(unrendered.from_release(release, installer))
            if not kserve_chart.is_kserve(release):
                continue
            self.notices += (
                Diagnostic(kserve_chart.UNKNOWN_VALUES, "", installer.origin, detail=name)
                for name in release.unknown
            )
            if config_map := kserve_chart.build_config_map(release):
                self.documents.append(replace(installer, obj=config_map, undefined=()))

    def extend(self, other: LoadedManifests) -> None:
        """Append everything that was read from other input."""
        self.documents += other.documents
        self.notices += other.notices
        self.problems += other.problems
        self.findings += other.findings
        self.texts |= other.texts
        self.skipped |= other.skipped
        self.unlisted |= other.unlisted
        self.warnings += other.warnings
        self.units.update(other.units)
        self.unrendered += other.unrendered
        self.names |= other.names
        self.local_releases |= other.local_releases
        self.repaired += other.repaired
        self.sources += other.sources

    def report_skipped(self) -> Iterator[Diagnostic]:
        """Yield one notice for each sort of skipped file."""
        ranks = {name: rank for name, rank in self.skipped.items() if not _is_own_file(name)}
        if names := list(ranks):
            count = f"{len(names)} files that are not manifests"
            count = count if names[1:] else "1 file that is not a manifest"
            has_kustomization = any(name.endswith(folder_filter.KUSTOMIZATIONS) for name in names)
            remedy = "use -R or -k to build a kustomization" if has_kustomization else ""
            text = f"skipped {count}: {_format_files(ranks)}"
            is_routine = not remedy and relevance.MODEL_RANK not in ranks.values()
            yield Diagnostic(text, remedy, Origin("inputs"), is_routine=is_routine)
        if self.unlisted:
            text = f"skipped what no kustomization lists: {_format_files(self.unlisted)}"
            yield Diagnostic(text, "add it to resources, or pass it with -f", Origin("inputs"))


def _is_own_file(name: str) -> bool:
    """Return whether a file is the project's settings, or the body that printed requests send."""
    return os.path.basename(name) in (project_file.NAME, "input.json")


def _format_files(ranks: Mapping[str, int]) -> str:
    """List the most relevant files, including every one with a model, and count the others."""
    models = sum(rank == relevance.MODEL_RANK for rank in ranks.values())
    names = sorted(ranks, key=ranks.__getitem__)
    return format_list(names, limit=max(models, 3))


def is_version(names: set[str], baseline: set[str]) -> bool:
    """Return whether a folder has at least half of a baseline's files."""
    return 2 * len(names & baseline) >= len(baseline) > 0


def _report_duplicate_key(notice: Diagnostic, documents: Iterable[Document]) -> Finding:
    above = [item for item in documents if item.origin.line <= notice.origin.line]
    refs = [ref_of(item.obj) for item in above[-1:]]
    finding = Finding.of(codes.DUPLICATE_KEY_BREAKS_BUILD, *refs, key=notice.duplicate_key)
    return replace(finding, origin=notice.origin)
