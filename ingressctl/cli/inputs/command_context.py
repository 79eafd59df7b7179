"""Build a command's snapshot, settings and providers from its flags.

Every invalid flag or input is raised as a CommandError.
"""

import copy
import os
from collections.abc import Callable, Generator, Iterable, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import msgspec

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.kserve import kserve_controller
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, ref_of, uid_of
from ingressctl.cli import options, templates
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import (
    assumptions,
    borrowed_inputs,
    change_notices,
    cluster_domain,
    cluster_reader,
    config_location,
    controller_setup,
    denials,
    git_base,
    git_reverts,
    input_files,
    knative_serving,
    manifest_files,
    model_config_maps,
    platforms,
    project_lookup,
    project_platform,
    release_selection,
    tls_secrets,
)
from ingressctl.cli.inputs.cluster_reader import BaseSnapshot
from ingressctl.cli.inputs.controller_setup import Layer, ResolvedSetup
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.cli.inputs.project_file import Project
from ingressctl.cli.output import hints
from ingressctl.cli.output.console import Printer, SilentPrinter
from ingressctl.cluster.client.kubeconfig.paths import list_search_paths
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import CONFIG_MAP, DEPLOYMENT, HTTP_ROUTE, KNATIVE_INGRESS, Resource
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Kind, Reader, Snapshot
from ingressctl.plan.coverage import duplicates
from ingressctl.plan.installation import controllers, declared, releases, setup_detection
from ingressctl.plan.installation.declared import DeclaredControllers
from ingressctl.plan.manifests import knative_operator, overlay, partial_config
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.repository.source_files import ChangedFiles
from ingressctl.plan.routing import knative_ingresses
from ingressctl.plan.simulate import config_overrides, directory_base
from ingressctl.reconcile.resources import kinds

if TYPE_CHECKING:
    from ingressctl.cli.inputs import installation_reader
else:
    installation_reader = DeferredModule("ingressctl.cli.inputs.installation_reader")

_NO_BASELINE = "an empty cluster (there is no kubeconfig; name a baseline with --against)"


class CommandContext(Record):
    """The inputs of a command. `texts` holds file contents for finding line numbers."""

    overlay: Overlay
    settings: Settings
    providers: Mapping[str, Provider]
    now: datetime
    texts: Mapping[str, bytes]
    namespace: str = "default"
    """The namespace from -n, or else from the kubeconfig."""
    on_cluster: bool = False
    """Whether the base snapshot was read from a cluster."""
    forbidden: frozenset[Kind] = frozenset()
    """The kinds that the user may not read."""
    uses_defaults: bool = False
    """Whether there is neither a base snapshot nor a KServe ConfigMap."""
    implied_namespaces: frozenset[str] = frozenset()
    """Without -n, the namespaces of the input objects other than ConfigMaps."""
    on_commit: bool = False
    """Whether the base snapshot holds the input paths at a git commit."""
    prune_notice: str = ""
    """Without --prune, the notice that counts the base objects missing from the input."""
    environment: str = ""
    """The environment of the input, or the installed release, if the command covers several."""
    findings: tuple[Finding, ...] = ()
    base_findings: tuple[Finding, ...] = ()
    """The findings from reading the input and the base."""
    has_broken_base: bool = False
    """Whether the base has a folder that could not be read, so that it only appears empty."""
    files: LoadedManifests = msgspec.field(default_factory=LoadedManifests)
    base_files: LoadedManifests | None = None
    """The manifests of the baseline, if it is a commit or a directory."""
    base_origins: Mapping[Ref, Origin] = msgspec.field(default_factory=dict)
    prunes: bool = False
    changed_files: ChangedFiles = msgspec.field(default_factory=lambda: ChangedFiles((), ()))
    other_setups: Mapping[str, Callable[[], CommandContext]] = msgspec.field(default_factory=dict)
    """If the set-up is a guess, a function for each possible one that builds its context."""
    read_crd: Callable[[Kind], Raw | None] = lambda _: None
    """Returns the CRD of a kind from the files or the cluster, if it can be read."""

    def read(self, snapshot: Snapshot) -> Reader:
        """Return a reader of a snapshot, with the command's settings and providers."""
        return Reader(snapshot, self.settings, providers=self.providers)


def build(
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    printer: Printer,
    *,
    need_files: bool = True,
    whole: bool = False,
    with_descendants: bool = False,
    reconciles_base: bool = False,
    as_written: bool = False,
    command: str = "",
) -> CommandContext:
    """Load the inputs and the base snapshot. Raises CommandError.

    Set `whole` if the command covers the entire base, not only the inputs. `with_descendants` also
    reads Pods, Revisions and similar kinds in the selected namespace. `reconciles_base` means that
    the command simulates a cluster's objects even if there are no inputs. A command that edits
    files needs them `as_written`, with no kustomization applied. `command` is the name of one that
    sets `provider_flags` itself, and so uses ingressctl's routes in any set-up.
    """
    input_flags, base = project_lookup.fill_baseline(input_flags, base)
    directory = project_lookup.find_directory(input_flags, base.against)
    project_lookup.report_unused(input_flags, directory, printer)
    project = project_lookup.load(
        directory,
        base.against,
        printer,
        has_input=input_flags.has_files,
        has_templates=bool(provider_flags.templates),
    )
    input_flags = project_lookup.fill_inputs(input_flags, project)
    flags = (input_flags, reconcile_flags, provider_flags, base)
    is_excerpt = as_written and bool(input_flags.filename) and not input_flags.recursive
    has_project = base.against == "none" and project_lookup.has_file(directory)
    contexts = build_each(
        *flags,
        printer,
        project=project,
        need_files=need_files,
        whole=whole,
        with_descendants=with_descendants,
        reconciles_base=reconciles_base,
        as_written=as_written,
        use_all=False,
        compares=False,
        command=command,
        platform=project_platform.read(input_flags, directory, printer)
        if is_excerpt and has_project
        else None,
    )
    with closing(contexts):
        return next(contexts)


build_whole = partial(build, need_files=False, whole=True)
"""`build` for a command that queries the entire base, and so needs no files."""


def build_each(
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    printer: Printer,
    *,
    need_files: bool = True,
    whole: bool = False,
    with_descendants: bool = False,
    reconciles_base: bool = False,
    as_written: bool = False,
    project: Project,
    use_all: bool = True,
    may_skip: bool = False,
    on_unchanged: Callable[[str], None] | None = None,
    compares: bool = True,
    command: str = "",
    platform: LoadedManifests | None = None,
) -> Generator[CommandContext]:
    """Yield a context like that of `build` for each environment, or each release of a cluster.

    With `may_skip`, yield none if the change from a commit cannot affect routing. The set-up line
    of a context is printed when the caller has finished with it, so that it can add to it.
    `compares` means that the command reports the change, and not only the state after it. If there
    are several environments, `on_unchanged` is called for those that need no context. `platform`
    has the settings and controllers of the project around the input.
    """
    from_flags = controller_setup.read_flags(reconcile_flags, provider_flags)
    from_flags = replace(from_flags, source=command or from_flags.source)
    from_project = project_lookup.to_layer(project)
    printer.hint_flags = hints.collect(input_flags, reconcile_flags, provider_flags, base)
    setup = controller_setup.resolve(reconcile_flags, from_flags, from_project)
    cluster_reader.parse_duration(base.request_timeout)  # validate it even when offline
    files = input_files.read(
        input_flags,
        base.against,
        printer,
        need_files=need_files,
        as_written=as_written,
        may_skip=may_skip and not reconcile_flags.set,
    )
    if files.current.is_unaffected:
        printer.print_notices(files.current.notices)
        return
    is_offline = not _uses_cluster(base)
    names = files.choose_environments(
        input_flags.environment, printer, use_all=use_all and is_offline
    )
    if names[1:]:
        printer.skip_repeated_notices()
    has_several = len(names) > 1
    names = files.skip_unchanged(names, None if reconcile_flags.set else on_unchanged)

    def finish(loader: _Loader, flags: Layer) -> CommandContext:
        loader.resolve_setup(flags, from_project)
        loader.adopt_installation(reconciles_base=reconciles_base)
        context = loader.build_context(whole=whole, compares=compares)
        return loader.mark_reverts(context) if compares else context

    def finish_as(unresolved: _Loader, candidate: str) -> CommandContext:
        loader = copy.copy(unresolved)
        loader.printer = SilentPrinter()
        return finish(loader, replace(from_flags, values={**from_flags.values, "setup": candidate}))

    try:
        for name in names:
            loader = _Loader(input_flags, base, printer, setup, setup.settings)
            selected = files.select(name, with_notices=name == names[0])
            loader.read(project_platform.add(selected, platform), with_descendants=with_descendants)
            parts = loader.split_by_release(use_all=use_all)
            for part in parts:
                unresolved = copy.copy(part)
                context = finish(part, from_flags)
                label = part.release.name if part.release else name
                is_one_of_several = has_several or len(parts) > 1
                context = replace(
                    context,
                    environment=label if is_one_of_several else "",
                    other_setups={
                        candidate: partial(finish_as, unresolved, candidate)
                        for candidate in part.setup.candidates
                    },
                )
                if compares and is_offline and not base.against:
                    printer.setup_line.assume(_NO_BASELINE)
                _report_setup(context, part.setup, (from_flags, from_project), printer)
                _report_assumptions(context, printer, is_served=bool(command))
                reader, overlaid = context.read(context.overlay.snapshot), context.overlay
                if command:
                    assumptions.report_served_routes(
                        command, reader, overlaid, from_project, printer
                    )
                elif not part.setup.sources:
                    assumptions.report_default_setup(reader, overlaid, printer)
                yield context
                printer.print_setup()
    finally:  # before an error, it shows which cluster was read
        printer.print_setup()


@dataclass(slots=True)
class _Loader:
    """Reads the inputs and the base, refining `settings` with what they contain."""

    input_flags: options.InputFlags
    base: options.BaselineFlags
    printer: Printer
    setup: ResolvedSetup
    settings: Settings
    now: datetime = field(default_factory=lambda: datetime.now(UTC))
    sources: manifest_files.LoadedManifests = field(init=False)
    baseline: BaseSnapshot = field(init=False)
    release: releases.Release | None = None
    in_input: DeclaredControllers = field(init=False)
    base_platform: Mapping[str, Any] = field(default_factory=dict)
    base_sources: LoadedManifests | None = None

    @property
    def reconcile_flags(self) -> options.SimulationFlags:
        return self.setup.reconcile_flags

    @property
    def providers(self) -> Mapping[str, Provider]:
        return self.setup.providers

    @property
    def on_commit(self) -> bool:
        return self.base.against.startswith(git_base.PREFIX)

    @property
    def on_cluster(self) -> bool:
        return not (self.baseline.is_directory or self.baseline.is_empty)

    @property
    def namespace(self) -> str:
        return self.input_flags.namespace or self.baseline.namespace or "default"

    def read(self, files: input_files.InputFiles, *, with_descendants: bool) -> None:
        """Load the base, which depends on the input's ConfigMap."""
        flags, printer, self.sources = self.input_flags, self.printer, files.current
        self.sources.documents = config_location.default_namespace(
            self.sources.documents, self.settings.config_namespace
        )
        settings = self._locate_input_config(self.settings)
        self.baseline = load_base(
            self.base,
            settings,
            printer,
            namespace=flags.namespace,
            with_descendants=with_descendants,
            files=files.base,
        )
        self.in_input = declared.read(self.sources.documents, self.sources.installers)
        self.sources.documents = partial_config.complete(
            self.sources.documents, self.baseline.snapshot
        )
        self.base_sources = files.base
        if self.baseline.is_empty and not flags.has_files:
            raise _build_no_input_error(self.base)

    def mark_reverts(self, context: CommandContext) -> CommandContext:
        """Return the context whose settings name the services that return to a recent commit."""
        if not self.on_commit:
            return context
        commits = input_files.iter_earlier(self.input_flags, self.base.against)
        current = overlay.default_namespaces(self.sources.documents, self.namespace)
        earlier = (overlay.default_namespaces(item.documents, self.namespace) for item in commits)
        reader = context.read(context.overlay.snapshot)
        reverted, withdrawn = git_reverts.find(context.overlay, reader, current, earlier)
        settings = replace(context.settings, reverted=reverted, withdrawn=withdrawn)
        return replace(context, settings=settings)

    def split_by_release(self, *, use_all: bool) -> list[_Loader]:
        """Return a copy for each release that the command covers, or else only this loader."""
        if not self.on_cluster:
            return [self]
        inputs = release_selection.assign_inputs(
            self.baseline.snapshot,
            self.sources.documents,
            self.printer,
            default_namespace=self.namespace,
            namespace_flag=self.input_flags.namespace,
            config_flag=self.reconcile_flags.config_namespace,
            use_all=use_all,
        )
        parts = [copy.copy(self) for _ in inputs]
        for part, (release, documents) in zip(parts, inputs.items(), strict=True):
            part.release, part.sources = release, replace(self.sources, documents=documents)
        return parts or [self]

    def resolve_setup(self, flags: Layer, project: Layer) -> None:
        """Decide which controllers run before and after the change."""
        self._hide_other_releases()
        has_ingresses = any(kind_of(item.obj) == KNATIVE_INGRESS for item in self.sources.documents)
        resolver = platforms.Resolver(self.setup, flags, project, self.printer, has_ingresses)
        # The input does not show which of several installed releases it upgrades.
        in_input = replace(self.in_input, ingressctl=None) if self.release else self.in_input
        before, self.setup = resolver.resolve(
            self.baseline.snapshot, self._read_base_controllers(), in_input
        )
        stated, self.settings = self.settings, self.setup.settings
        self.base_platform = platforms.list_differences(before.settings, self.settings)
        controller_setup.report_baseline(before, self.setup, self.printer)
        if self.on_cluster:
            self.baseline = cluster_reader.read_more(
                self.baseline, stated, self.settings, self.base, self.printer
            )

    def _read_base_controllers(self) -> DeclaredControllers:
        """Return what the baseline's files install. A mere set of models runs on the input's."""
        files = self.base_sources or LoadedManifests()
        manifests = [item for item in files.documents if not overlay.is_live(item.obj)]
        found = declared.read(manifests, files.installers)
        is_earlier_version = self.on_commit or self.sources.is_version_of(files)
        if found.kserve or found.ingressctl or is_earlier_version or self.on_cluster:
            return found
        return self.in_input

    def adopt_installation(self, *, reconciles_base: bool) -> None:
        """Find the installed controller's configuration, and decide on simulating Serving."""
        if self.on_cluster:
            self._hide_other_releases()
            self._adopt_controller()
        installed = controllers.find(self.baseline.snapshot)
        is_cluster_wide = any(not item.namespaces for item in installed)
        if is_cluster_wide and not any(item.has_prometheus for item in installed):
            self.settings = replace(self.settings, lacks_prometheus=True)
        if self.reconcile_flags.knative_serving is None:
            self._detect_serving(reconciles_base=reconciles_base)
            self._hide_other_releases()

    def _hide_other_releases(self) -> None:
        if self.release is not None:
            self.baseline = replace(
                self.baseline, snapshot=self.release.narrow(self.baseline.snapshot)
            )

    def _adopt_controller(self) -> None:
        installed = controllers.find(self.baseline.snapshot)
        self.settings = controllers.adopt_activator(self.settings, installed)
        if not self.reconcile_flags.cluster_domain:
            configured = next(filter(None, (item.cluster_domain for item in installed)), "")
            domain = configured or cluster_domain.detect_in_objects(self.baseline.snapshot)
            self.settings = replace(self.settings, cluster_domain=domain)
        has_config = config_location.has_config(self.sources.documents)
        has_config = has_config and not self._find_kserve_namespace()
        if not (self.reconcile_flags.config_namespace or has_config):
            inputs = overlay.default_namespaces(self.sources.documents, self.namespace)
            watched = {ref_of(item.obj).namespace for item in inputs} or {self.namespace}
            self.baseline, self.settings = installation_reader.use_controller_config(
                self.baseline, self.settings, self.base, self.printer, watched
            )

    def _find_kserve_namespace(self) -> str:
        """Return where KServe runs after the change, or "" if it does not write the routes."""
        if self.reconcile_flags.config_namespace or not self.settings.kserve_alone:
            return ""
        inputs = (item.obj for item in self.sources.documents if kind_of(item.obj) == DEPLOYMENT)
        stored = self.baseline.snapshot.list(DEPLOYMENT, None, kserve_controller.LABELS)
        return kserve_controller.find_namespace(inputs) or kserve_controller.find_namespace(stored)

    def _select_config(self, base_settings: Settings) -> Settings:
        """Select the namespace of the ConfigMap: KServe's if known, or else the input's."""
        located, namespace = self._locate_input_config(base_settings), self._find_kserve_namespace()
        ref = Ref(*CONFIG_MAP, namespace, config_location.CONFIG_MAP)
        if namespace and self.baseline.snapshot.get(ref):
            return replace(located, config_namespace=namespace)
        former = ref._replace(namespace=base_settings.config_namespace)
        if located.config_namespace != former.namespace and self.baseline.snapshot.get(former):
            self.printer.setup_line.assume(
                f"that the controller reads namespace {located.config_namespace} "
                f"(the baseline has {former}; see --config-namespace)"
            )
        elif not (namespace or self.reconcile_flags.config_namespace):
            objects = (
                *self.baseline.snapshot.list(CONFIG_MAP),
                *(item.obj for item in self.sources.documents),
            )
            candidates = config_location.list_candidates(objects)
            config_location.report_choice(located.config_namespace, candidates, self.printer)
        return located

    def _detect_serving(self, *, reconciles_base: bool) -> None:
        if not self.on_cluster:
            documents = overlay.default_namespaces(
                self._list_input_documents(), namespace=self.namespace
            )
            objects = (*self.baseline.snapshot, *(item.obj for item in documents))
            self.settings = knative_serving.detect_in_files(objects, self.settings, self.printer)
            if self.settings.replaces_serving and not setup_detection.detect(
                self.baseline.snapshot
            ):
                self._simulate_all_network_layers()
        elif reconciles_base or self.sources.documents or self.reconcile_flags.set:
            self.baseline, self.settings = knative_serving.detect_in_cluster(
                self.baseline, self.settings, self.base, self.printer, self.input_flags.namespace
            )

    def _simulate_all_network_layers(self) -> None:
        """Simulate the routes of every Knative ingress class.

        Files have no stored routes for the Knative classes that other controllers serve.
        """
        self.settings = replace(self.settings, ingress_classes=None)
        self.base_platform = omit_keys(self.base_platform, "ingress_classes")

    def build_context(self, *, whole: bool, compares: bool) -> CommandContext:
        has_cluster_config = self.on_cluster and CONFIG_MAP not in self.baseline.forbidden
        base_settings = config_location.select(
            replace(
                self.settings,
                absent=self.baseline.absent,
                forbidden=self.baseline.forbidden,
                listed=self.baseline.listed,
                has_serving_config=has_cluster_config and self.settings.replaces_serving,
            ),
            (
                *self.baseline.snapshot.list(CONFIG_MAP),
                *self.baseline.snapshot.list(DEPLOYMENT, None, kserve_controller.LABELS),
            ),
            flag=self.reconcile_flags.config_namespace,
        )
        self.settings = self._select_config(base_settings)
        platform = dict(self.base_platform)
        if self._has_moved_config(base_settings):
            platform["config_namespace"] = base_settings.config_namespace
        overlaid = replace(self._overlay_inputs(), base_platform=platform)
        overlaid = self._complete_base(overlaid, whole=whole, compares=compares)
        base = self.base_sources or LoadedManifests()
        changed_files = ChangedFiles(base.sources, self.sources.sources)
        notices = (*self.sources.notices, *overlaid.notices)
        change_notices.print_notices(notices, self.sources, changed_files, self.printer)
        is_assumed = not self.reconcile_flags.assume
        completes_rollouts = self.reconcile_flags.assume != "observed"
        exported = frozenset() if self.on_cluster else overlaid.exported
        settings = replace(self.settings, completes_rollouts=completes_rollouts, exported=exported)
        has_no_config = self.baseline.is_empty and not self.reconcile_flags.config_namespace
        base_documents = overlay.default_namespaces(base.documents, namespace=self.namespace)
        old_duplicates = overlay.find_old_duplicates(overlaid, base_documents)
        cluster = self.base if self.on_cluster else None
        return CommandContext(
            overlaid,
            replace(settings, fresh=overlaid.fresh) if is_assumed else settings,
            self.providers,
            self.now,
            self.sources.texts,
            namespace=self.namespace,
            on_cluster=self.on_cluster,
            on_commit=self.on_commit,
            findings=tuple(self.sources.findings),
            base_findings=(*base.findings, *old_duplicates),
            has_broken_base=bool(base.units.broken),
            files=self.sources,
            read_crd=cache(partial(installation_reader.read_crd, overlaid.snapshot, cluster)),
            base_files=self.base_sources,
            changed_files=changed_files,
            base_origins={ref_of(item.obj): item.origin for item in base_documents},
            forbidden=self.baseline.forbidden,
            uses_defaults=has_no_config and _is_config_missing(overlaid, self.settings),
            implied_namespaces=frozenset(
                item.ref.namespace
                for item in overlaid.inputs
                if not self.input_flags.namespace and item.ref.group_kind != CONFIG_MAP
            ),
        )

    def _has_moved_config(self, base_settings: Settings) -> bool:
        """Return whether the baseline's files have KServe's ConfigMap in another namespace."""
        namespace = base_settings.config_namespace
        if namespace == self.settings.config_namespace:
            return False
        config = self.baseline.snapshot.get(Ref(*CONFIG_MAP, namespace, config_location.CONFIG_MAP))
        return config is not None and not overlay.is_live(config)

    def _locate_input_config(self, settings: Settings) -> Settings:
        objects = (item.obj for item in self.sources.documents)
        return config_location.select(settings, objects, flag=self.reconcile_flags.config_namespace)

    def _list_input_documents(self) -> list[Document]:
        return knative_operator.add_config_maps(
            self.sources.documents, self.settings.knative_namespace, self.baseline.snapshot
        )

    def _overlay_inputs(self) -> Overlay:
        files = self._list_input_documents()
        documents = overlay.default_namespaces(
            (*files, *build_overrides(self.reconcile_flags, self.baseline, files, self.settings)),
            namespace=self.namespace,
        )
        if self.on_cluster:
            objects = [item.obj for item in documents]
            self.baseline = model_config_maps.add_to_baseline(self.baseline, objects, self.base)
            self.baseline = tls_secrets.add_to_baseline(
                self.baseline, objects, self.base, self.settings, self.printer
            )
            self.settings = replace(self.settings, listed=self.baseline.listed)
        overlaid = overlay.merge(self.baseline.snapshot, documents)
        return duplicates.drop_unrelated(overlaid, documents, self.settings)

    def _complete_base(self, overlaid: Overlay, *, whole: bool, compares: bool) -> Overlay:
        """Add the objects that files would generate, or mark what a cluster was not asked for."""
        overlaid = knative_ingresses.default_to_provider(overlaid, self.settings, self.providers)
        if self.on_cluster:
            return cluster_reader.mark_unread(overlaid, self.settings)
        if self.baseline.is_empty:
            return overlaid
        overlaid = directory_base.deploy_base(
            overlaid,
            self.settings,
            now=self.now,
            providers=self.providers,
            whole=whole,
            is_complete=self.on_commit,
            borrowed=() if self.on_commit else self._list_borrowed(overlaid, compares=compares),
        )
        borrowed_inputs.report(overlaid, self.printer)
        return overlaid

    def _list_borrowed(self, overlaid: Overlay, *, compares: bool) -> list[Raw]:
        if self.reconcile_flags.set:
            documents = overlay.default_namespaces(self._list_input_documents(), self.namespace)
            overlaid = overlay.merge(overlaid.base, documents)
        return borrowed_inputs.select(
            overlaid,
            self.settings,
            self.input_flags.filename,
            compares=compares,
            is_copy=self.sources.is_version_of(self.base_sources),
        )


def add_cluster_objects(
    context: CommandContext,
    resources: Iterable[Resource],
    namespace: str,
    base: options.BaselineFlags,
    printer: Printer,
) -> CommandContext:
    """List more kinds in `namespace`, or in all if it is "". Raises CommandError."""
    if not (context.on_cluster and (resources := tuple(resources))):
        return context
    from ingressctl.cluster.client.lister import ListRequest

    queries = (ListRequest(item, (namespace,) if namespace else ()) for item in resources)
    result = cluster_reader.list_objects(queries, base, context.namespace)
    denials.report(result.refused, printer, are_required=True)
    # An object that an earlier list had may have been deleted since.
    stored = context.overlay.base
    earlier = (obj for item in resources for obj in stored.list(item.identity, namespace or None))
    rest = stored.overlay((), without=map(ref_of, earlier))
    known = BaseSnapshot(rest, absent=context.settings.absent)
    extended = cluster_reader.extend(known, result, printer)
    return replace(
        context,
        overlay=replace(context.overlay, base=extended.snapshot).with_inputs(
            context.overlay.inputs
        ),
        settings=replace(context.settings, absent=extended.absent),
        forbidden=context.forbidden | extended.forbidden,
    )


def _report_setup(
    context: CommandContext, setup: ResolvedSetup, stated: Iterable[Layer], printer: Printer
) -> None:
    """State the set-up, and report a missing configuration. Raises CommandError."""
    overlaid, settings = context.overlay, context.settings
    reconcile_flags, provider_flags = setup.reconcile_flags, setup.provider_flags
    if context.on_cluster or any(map(overlaid.snapshot.has_any, setup_detection.KSERVE_KINDS)):
        controller_setup.report(setup, {layer.source for layer in stated}, printer)
        printer.setup_line.is_detected |= context.on_cluster
    if not context.uses_defaults:
        is_forbidden = CONFIG_MAP in context.forbidden
        check_config_map(overlaid, settings, reconcile_flags, printer, is_forbidden=is_forbidden)
    report_unused_templates(overlaid, settings, provider_flags, printer)


def _report_assumptions(context: CommandContext, printer: Printer, *, is_served: bool) -> None:
    """State what is assumed of a cluster. Routes that are served locally need none."""
    overlaid, settings = context.overlay, context.settings
    if is_served:
        return
    if context.uses_defaults:  # offline, a missing ConfigMap is normal
        printer.setup_line.assume("KServe's defaults")
    elif not _is_config_missing(overlaid, settings):
        assumptions.report_domain(context.read(overlaid.snapshot), printer)
    if not context.on_cluster:
        assumptions.report_writers(overlaid, printer)
    if any(ref.group_kind == kinds.INFERENCE_SERVICE for ref in settings.fresh):
        printer.setup_line.assume("ready workloads", is_routine=not printer.reports_readiness)


def _build_no_input_error(base: options.BaselineFlags) -> CommandError:
    if os.environ.get("KUBECONFIG") and not base.against:
        return CommandError.of(
            f"no input specified, and no kubeconfig found at {', '.join(list_search_paths())}",
            "correct KUBECONFIG, or pass files with -f",
        )
    return CommandError.of(
        "no input specified", "pass files with -f, or use --against or a kubeconfig"
    )


def report_unused_templates(
    overlaid: Overlay, settings: Settings, provider_flags: options.ProviderFlags, printer: Printer
) -> None:
    """Print a notice if no provider from --templates is selected."""
    if not provider_flags.templates or provider_flags.provider:
        return
    config_ref = Ref("", "ConfigMap", settings.config_namespace, config_location.CONFIG_MAP)
    ingress = str(((overlaid.snapshot.get(config_ref) or {}).get("data") or {}).get("ingress"))
    names = tuple(templates.map_names(Path(provider_flags.templates)))
    if not any(f'"{name}"' in ingress for name in names):
        found = " or ".join(names)
        printer.info(
            f"notice: --templates {provider_flags.templates} is not used: nothing selects {found} "
            f"(pass --provider {names[0]}, or set provider in the ingress configuration)"
        )


def load_base(
    base: options.BaselineFlags,
    settings: Settings,
    printer: Printer,
    *,
    namespace: str = "",
    with_descendants: bool = False,
    files: manifest_files.LoadedManifests | None = None,
) -> BaseSnapshot:
    """Load the base that --against selects, from `files` if they are read. Raises CommandError."""
    against = base.against or _choose_default_base(base, printer)
    if against == "none":
        return BaseSnapshot(Snapshot({}), is_empty=True)
    if against == "cluster":
        return cluster_reader.read(
            base, settings, printer, namespace=namespace, with_descendants=with_descendants
        )
    sources = files or manifest_files.read_base_directory(against)
    return _build_file_base(sources, settings, printer, namespace)


def _build_file_base(
    sources: manifest_files.LoadedManifests, settings: Settings, printer: Printer, namespace: str
) -> BaseSnapshot:
    files = knative_operator.add_config_maps(
        partial_config.complete(sources.documents), settings.knative_namespace
    )
    documents = overlay.default_namespaces(
        tuple(config_location.default_namespace(files, settings.config_namespace)),
        namespace=namespace or "default",
    )
    found = ((item.obj, item.origin) for item in documents)
    snapshot = Snapshot.of(cluster_reader.skip_malformed(found, printer))
    return BaseSnapshot(snapshot, is_directory=True)


def _uses_cluster(base: options.BaselineFlags) -> bool:
    if base.against:
        return base.against == "cluster"
    return bool(base.kubeconfig or base.context or manifest_files.has_kubeconfig())


def _choose_default_base(base: options.BaselineFlags, printer: Printer) -> str:
    if _uses_cluster(base):
        printer.setup_line.add(f"using {cluster_reader.describe_target(base)}")
        return "cluster"
    return "none"


def build_overrides(
    reconcile_flags: options.SimulationFlags,
    baseline: BaseSnapshot,
    documents: Iterable[Document],
    settings: Settings,
) -> tuple[Document, ...]:
    """Return the ConfigMaps changed by --set. Raises CommandError."""
    if not reconcile_flags.set:
        return ()
    maps = [item.obj for item in documents if ref_of(item.obj).kind == "ConfigMap"]
    try:
        return config_overrides.build_documents(
            reconcile_flags.set, baseline.snapshot.overlay(maps), settings
        )
    except config_overrides.OverrideError as error:
        raise CommandError.of(
            f"--set {error}",
            "for example, use --set inferenceservice-config.ingress.ingressDomain=example.org "
            "or --set config-domain.data.example.org=",
        ) from None


def check_config_map(
    overlaid: Overlay,
    settings: Settings,
    reconcile_flags: options.SimulationFlags,
    printer: Printer,
    *,
    is_forbidden: bool,
) -> None:
    """Handle a missing or forbidden inferenceservice-config.

    It is an error if --config-namespace was set. Otherwise KServe's defaults apply.
    """
    if not _is_config_missing(overlaid, settings):
        return
    ref = Ref("", "ConfigMap", settings.config_namespace, config_location.CONFIG_MAP)
    state = f"no permission to read {ref}" if is_forbidden else f"{ref} not found"
    if reconcile_flags.config_namespace:
        raise CommandError.of(
            f"--config-namespace: {state}",
            "pass the ConfigMap with -f, or specify the namespace that contains it",
        )
    remedy = "pass it with -f, or set --config-namespace"
    if is_forbidden:  # the real configuration exists, so the defaults are probably wrong
        printer.print_denial(f"inputs: {state}; using KServe's defaults ({remedy})")
        return
    printer.setup_line.assume(f"KServe's defaults ({state})")
    if not settings.provider and _has_generated_http_routes(overlaid.snapshot):
        printer.warn(
            "warning: the stored HTTPRoutes cannot come from KServe's defaults, so the predicted "
            f"routes are unreliable; add {ref} to the baseline"
        )


def _has_generated_http_routes(snapshot: Snapshot) -> bool:
    stored = (route for route in snapshot.list(HTTP_ROUTE) if uid_of(route))
    owners = filter(None, map(controller_ref, stored))
    return any(owner.group_kind == kinds.INFERENCE_SERVICE for owner in owners)


def _is_config_missing(overlaid: Overlay, settings: Settings) -> bool:
    ref = Ref("", "ConfigMap", settings.config_namespace, config_location.CONFIG_MAP)
    return overlaid.snapshot.get(ref) is None and bool(
        overlaid.snapshot.list(kinds.INFERENCE_SERVICE)
    )
