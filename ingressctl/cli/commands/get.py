"""``ingressctl get``: list routes or the objects of a kind."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Annotated, Any

import typer

from ingressctl.api.formats.selectors import Selector
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, owner_of, ref_of
from ingressctl.cli import command_state, diagnostics, label_selector, options, targets
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output import printer_columns, table_format
from ingressctl.cli.output.console import Printer, wrap_in_list
from ingressctl.cli.output.printer_columns import TextTable
from ingressctl.cli.output.progress import Progress
from ingressctl.cli.parsing import name_completion
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE, Resource
from ingressctl.core.snapshot import Kind
from ingressctl.plan.describe import route_rows, tag_routes
from ingressctl.plan.describe.route_rows import RouteRow
from ingressctl.plan.explain import no_route_hints
from ingressctl.plan.manifests.loader import Diagnostic
from ingressctl.plan.routing import host_tables, predicted_routes
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.reconcile import registry
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry as source_registry

ROUTES = "routes"
"""A pseudo-kind that selects the routes of every provider."""

HTML = "html"

NOT_ROUTES: frozenset[Kind] = frozenset({SERVICE})
"""Kinds that providers write but that are not routes."""


@dataclass(frozen=True, slots=True)
class ListFlags:
    """Flags that select the objects and the output format."""

    all_namespaces: Annotated[
        bool, typer.Option("-A", "--all-namespaces", help="List across all namespaces.")
    ] = False
    selector: label_selector.SelectorFlag = ""
    form: Annotated[
        str,
        typer.Option(
            "-o",
            "--output",
            metavar="wide|name|json|yaml|html|jsonpath=",
            autocompletion=options.complete_from(*table_format.FORMS, HTML),
            help="Output format [default: a table].",
        ),
    ] = ""
    no_headers: Annotated[
        bool, typer.Option("--no-headers", help="Do not print column headers.")
    ] = False


@options.command
def command(
    *,
    kind: Annotated[
        str,
        typer.Argument(
            metavar="KIND[/NAME]",
            help="routes, a kind such as httproutes or isvc, or a service's name.",
            autocompletion=name_completion.complete_kinds,
        ),
    ],
    name: Annotated[
        str, typer.Argument(metavar="NAME", show_default=False, help="List only this object.")
    ] = "",
    table: ListFlags,
    input_flags: options.InputFlags,
    reconcile_flags: options.SimulationFlags,
    provider_flags: options.ProviderFlags,
    base: options.BaselineFlags,
    output_flags: options.OutputFlags,
) -> None:
    """List routes or the objects of a kind.

    Routes are listed with one line per host, rule and backend, whether or not ingressctl created
    them. With -f, the files are treated as if they had been applied.

    Exits with 0 even if the list is empty, and with 2 if an input object is rejected or fails to
    reconcile.

    Examples:
      ingressctl get routes                      # needs a kubeconfig
      ingressctl get httproutes -A -o wide       # needs a kubeconfig
      ingressctl get routes -f models/ -R --against none
      ingressctl get isvc -f models/ -R -o 'jsonpath={.items[*].status.url}'
      ingressctl get isvc/model -f model.yaml -o yaml --against none
    """
    with diagnostics.handle_errors(output_flags) as printer:
        printer.reports_readiness = True
        if table.form != HTML:
            table_format.validate_format(table.form)
        elif kind != ROUTES:
            raise CommandError.of(
                "-o html only applies to routes", "run ingressctl get routes -o html"
            )
        selector = label_selector.parse(table.selector)
        is_service_name = not (
            name or "/" in kind or kind == ROUTES or targets.resembles_kind(kind)
        )
        requested_kinds, object_name = ((), "") if is_service_name else _parse_arguments(kind, name)
        with Progress("Reading objects", quiet=printer.quiet) as progress:
            context = command_context.build_whole(
                input_flags, reconcile_flags, provider_flags, base, printer
            )
            namespace = _select_namespace(input_flags, context, table.all_namespaces)
            if is_service_name:
                requested_kinds, object_name = _find_service_kind(kind, context), kind
            unlisted = _find_unlisted(requested_kinds, context)
            context = command_context.add_cluster_objects(
                context, unlisted, namespace, base, printer
            )
            progress.step = "Reconciling"
            state = command_state.predict(context)
        failed = diagnostics.report_failures(state, context, printer)
        query = _Query(context, state, requested_kinds, object_name, selector, namespace)
        if object_name and not query.objects:
            raise _build_not_found_error(kind.partition("/")[0], object_name, namespace, context)
        if not requested_kinds and not state.extra_tables:
            printer.print_notices(_report_unrouted(context, state))
        _print(query, table, printer)
        diagnostics.exit_command(failed=failed, findings=(), exit_flags=options.ExitFlags())


def _parse_arguments(word: str, name: str) -> tuple[tuple[Kind, ...], str]:
    """Return the requested kinds, empty for routes, and the object name if any."""
    kind, _, inline_name = word.partition("/")
    if inline_name and name:
        raise CommandError.of(f"{word!r} already includes a name", "pass the name only once")
    object_name = inline_name or name
    if kind != ROUTES:
        return tuple(item.identity for item in targets.resolve_kind(kind)), object_name
    if object_name:
        raise CommandError.of(
            "routes cannot be selected by name", "use a kind, such as httproutes or vs"
        )
    return (), ""


def _find_service_kind(name: str, context: CommandContext) -> tuple[Kind, ...]:
    """Return the kind of the service with this name. Raises CommandError."""
    for resource in targets.split(name)[0]:
        services = context.overlay.snapshot.list(resource.identity)
        if any(ref_of(obj).name == name for obj in services):
            return (resource.identity,)
    return _parse_arguments(name, "")[0]  # which reports it as an unknown kind


def _find_unlisted(requested: tuple[Kind, ...], context: CommandContext) -> set[Resource]:
    """Return the requested resources that are not read for routing."""
    on_demand = (*kind_names.DESCENDANT_RESOURCES, *kind_names.SERVING_RESOURCES)
    missing = set(requested) - context.settings.listed
    return {resource for resource in on_demand if resource.identity in missing}


def _build_not_found_error(
    kind: str, object_name: str, namespace: str, context: CommandContext
) -> CommandError:
    if error := targets.build_forbidden_error(
        targets.resolve_kind(kind), f"{kind} {object_name}", namespace, context
    ):
        return error
    where = f" in namespace {namespace}" if namespace else ""
    return CommandError.of(
        f"{kind} {object_name} not found{where}", "select a namespace with -n, or use -A"
    )


def _report_unrouted(context: CommandContext, state: EffectiveState) -> Iterator[Diagnostic]:
    """Yield a notice for each input service or graph that has no route."""
    reader = context.read(state.snapshot)
    for ref, origin in no_route_hints.list_unrouted(
        context.overlay, state.snapshot, context.providers
    ):
        children = state.snapshot.owned(owner_of(state.snapshot.get(ref) or {}))
        knative = (obj for obj in children if kind_of(obj) == KNATIVE_SERVICE)
        if any(host_tables.is_only_entry(obj, reader) for obj in knative):
            continue
        where = kind_names.format_arguments(ref)
        yield Diagnostic(
            f"{ref} has no route",
            f"run ingressctl describe {where} with the same input to see why",
            origin,
        )


def _select_namespace(
    input_flags: options.InputFlags, context: CommandContext, all_namespaces: bool
) -> str:
    """Return the namespace to list, or "" for all, which is the default offline."""
    if all_namespaces or not (input_flags.namespace or context.on_cluster):
        return ""
    return context.namespace


class _Query:
    """The objects that match the command's arguments."""

    def __init__(
        self,
        context: CommandContext,
        state: EffectiveState,
        requested_kinds: tuple[Kind, ...],
        object_name: str,
        selector: Selector,
        namespace: str,
    ) -> None:
        written = registry.list_routing_kinds(context.providers)
        routing = tuple(kind for kind in written if kind not in NOT_ROUTES)
        self.context = context
        self.state = state
        self.reader = context.read(state.snapshot)
        self.selector = selector
        self.lists_all_routes = not requested_kinds
        self.namespace = namespace
        self.namespaces = {"", namespace, *context.implied_namespaces}
        self.kinds = requested_kinds or routing
        self.are_routes = all(kind in routing for kind in self.kinds)
        is_simulated = bool(context.overlay.inputs) or not context.on_cluster
        if requested_kinds and self.are_routes and is_simulated:
            # Knative would add route objects of its own, which `explain` also names.
            self.reader = predicted_routes.complete(self.reader).reader
        self.objects = tuple(
            obj
            for kind in self.kinds
            for obj in self.reader.snapshot.list(kind)
            if selector.selects(labels_of(obj))
            and self.is_in_scope(ref_of(obj))
            and object_name in ("", ref_of(obj).name)
        )

    def is_in_scope(self, ref: Ref) -> bool:
        """Return whether the object is in one of the listed namespaces."""
        return not self.namespace or ref.namespace in self.namespaces

    @cached_property
    def tags(self) -> tuple[tag_routes.TagRoute, ...]:
        """The tags of the selected services, if all kinds of routes are listed."""
        refs = (
            ref_of(obj)
            for obj in self.state.snapshot.list(inferenceservices.KIND)
            if self.lists_all_routes
            and self.is_in_scope(ref_of(obj))
            and self.selector.selects(labels_of(obj))
        )
        return tag_routes.find_in_snapshot(
            refs, self.reader, now=self.context.now, predicted=self.state.simulation
        )

    def list_rows(self) -> tuple[RouteRow, ...]:
        """Return the route rows of the objects, and of the routes that no object defines."""
        find_model = command_state.find_models(self.state.snapshot, self.context).find
        refs = {ref_of(obj) for obj in self.objects}
        if not self.lists_all_routes:
            stored = host_tables.read_all(self.reader)
            return route_rows.list_rows(
                stored, self.reader, include=refs.__contains__, find_model=find_model
            )

        def is_included(ref: Ref) -> bool:
            if ref.group_kind in self.kinds:
                return ref in refs
            # A predicted route, or one that only a proxy has, counts as part of its owner.
            labels = labels_of(self.state.snapshot.get(ref) or {})
            return self.is_in_scope(ref) and self.selector.selects(labels)

        tables = route_rows.build_tables(self.reader, self.state.extra_tables)
        rows = route_rows.list_rows(tables, self.reader, include=is_included, find_model=find_model)
        return route_rows.add_tag_rows(rows, self.tags, self.reader, find_model)

    def has_chosen_gateways(self) -> bool:
        """Return whether a listed service or graph is limited to some of the public gateways."""
        with suppress(configmaps.ConfigError):
            return any(
                source.restrictions.find_allowed_gateways(obj, self.reader)
                for kind, source in source_registry.BY_KIND.items()
                if source.restrictions.find_allowed_gateways
                for obj in self.state.snapshot.list(kind)
                if self.is_in_scope(ref_of(obj))
            )
        return False


def _print(query: _Query, table: ListFlags, printer: Printer) -> None:
    output_format = table.form
    if output_format in ("", "wide"):
        namespaces = {ref_of(obj).namespace for obj in query.objects if ref_of(obj).namespace}
        all_namespaces = table.all_namespaces or len(namespaces) > 1
        is_wide = output_format == "wide"
        found = tuple(_build_tables(query, all_namespaces=all_namespaces, wide=is_wide))
        if not found:
            where = f" in {query.namespace} namespace" if query.namespace else ""
            printer.info(f"No resources found{where}.")
        for index, text_table in enumerate(found):
            separator = [""] if index else []
            lines = table_format.format_lines(text_table, titles=not table.no_headers)
            printer.print_lines([*separator, *lines])
        for line in tag_routes.format_sections(query.tags):  # stdout stays a plain table
            printer.info(line)
    elif output_format == HTML:
        with Progress("Checking routes", quiet=printer.quiet):
            text = _render_route_map(query)
        printer.print_raw(text)
    elif output_format == "name":
        printer.print_lines(kind_names.format_name(ref_of(obj)) for obj in query.objects)
    else:
        table_format.print_structured(
            wrap_in_list(map(_strip_managed_fields, query.objects)), output_format, printer
        )


def _render_route_map(query: _Query) -> str:
    from ingressctl.cli.output.route_map import content, page
    from ingressctl.plan.checks import runner
    from ingressctl.plan.simulate import prediction
    from ingressctl.plan.traffic import snapshots

    def is_included(ref: Ref) -> bool:
        objects = (state.reader.snapshot.get(item) or {} for item in (ref, state.find_owner(ref)))
        return query.is_in_scope(ref) and query.selector.selects(
            {key: value for obj in objects for key, value in labels_of(obj).items()}
        )

    context = query.context
    state = snapshots.read_state(query.reader, query.state.extra_tables)
    simulation = prediction.predict(
        context.overlay, context.settings, now=context.now, providers=context.providers, whole=True
    ).simulation
    found = runner.collect_findings(
        simulation, base=context.overlay.snapshot, settings=context.settings
    )
    selected = (item for item in found if any(map(is_included, item.refs)))
    findings = diagnostics.prepare_findings(selected, context, options.ExitFlags())
    return page.render(
        content.build(state, tags=query.tags, findings=findings, include=is_included)
    )


def _build_tables(query: _Query, *, all_namespaces: bool, wide: bool) -> Iterable[TextTable]:
    """Yield one table of routes, or one table per kind."""
    if query.are_routes:
        rows = query.list_rows()
        if not wide:
            rows = route_rows.drop_mesh_copies(rows, query.reader)
        if rows:
            yield printer_columns.build_route_table(
                rows,
                all_namespaces=all_namespaces,
                wide=wide,
                with_gateways=query.has_chosen_gateways(),
            )
        return
    for kind in query.kinds:
        objects = [obj for obj in query.objects if kind_of(obj) == kind]
        if objects:
            yield printer_columns.build_object_table(
                objects, now=query.context.now, all_namespaces=all_namespaces, wide=wide
            )


def _strip_managed_fields(obj: Raw) -> Mapping[str, Any]:
    """Omit `managedFields`, as kubectl does."""
    metadata = {key: item for key, item in obj["metadata"].items() if key != "managedFields"}
    return {**obj, "metadata": metadata}
