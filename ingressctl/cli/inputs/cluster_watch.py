"""Keep a command's snapshot current by watching one object's namespace."""

from collections.abc import Callable

from ingressctl.api.refs import Ref, ref_of
from ingressctl.cli import options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader, denials
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    HTTP_PROXY,
    HTTP_ROUTE,
    INGRESS,
    SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.snapshot import Kind, Snapshot
from ingressctl.core.source import scaling
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources import registry

WATCHED_KINDS: frozenset[Kind] = frozenset(
    (
        SERVICE,
        DEPLOYMENT,
        *registry.BY_KIND,
        VIRTUAL_SERVICE,
        HTTP_ROUTE,
        INGRESS,
        HTTP_PROXY,
        *(resource.identity for resource in kind_names.DESCENDANT_RESOURCES),
    )
)
"""Kinds whose changes can make an object ready or explain why it is not."""


def watch(
    ref: Ref,
    context: CommandContext,
    base: options.BaselineFlags,
    printer: Printer,
    handle: Callable[[Snapshot], bool],
    *,
    seconds: float,
    recheck_seconds: float | None = None,
) -> None:
    """Pass each new snapshot to `handle` until it returns True. Raises CommandError.

    A snapshot that lasts for `recheck_seconds` is passed a second time.
    """
    from ingressctl.cluster.client import connection, watcher
    from ingressctl.cluster.client.lister import CURRENT_NAMESPACE, ListRequest

    kinds = {*WATCHED_KINDS, ref.group_kind}
    if "workloads" in context.settings.write:
        kinds |= {CONFIG_MAP, *scaling.KINDS}
    reported: set[str] = set()

    def handle_update(update: watcher.WatchSnapshot) -> bool:
        refused = [item for item in update.refused if str(item) not in reported]
        denials.report(refused, printer)
        reported.update(map(str, refused))
        forbidden = {item.resource.identity for item in update.refused if item.verb == "list"}
        present = {ref_of(obj): obj for obj in cluster_reader.filter_readable(update.objects)}
        before = context.overlay.snapshot
        known = (obj for kind in kinds - forbidden for obj in before.list(kind, ref.namespace))
        deleted = [item for item in map(ref_of, known) if item not in present]
        return handle(before.overlay(present.values(), without=deleted))

    queries = (
        ListRequest(resource, (CURRENT_NAMESPACE,) if resource.namespaced else ())
        for resource in kind_names.ALL_RESOURCES
        if resource.identity in kinds
    )
    selection = cluster_reader.to_kubeconfig_selection(base)
    try:
        watcher.watch_until(
            queries,
            selection,
            handle_update,
            seconds=seconds,
            default_namespace=ref.namespace,
            recheck_seconds=recheck_seconds,
        )
    except connection.ClusterAccessError as error:
        raise CommandError.of(str(error), error.remedy or "check kubeconfig and network") from None
