"""``ingressctl release-rollouts``: hand the traffic of services with a plan back to KServe."""

import asyncio
from dataclasses import dataclass, field
from typing import Annotated

import typer

from ingressctl.api.formats.selectors import Selector
from ingressctl.cli import diagnostics, label_selector, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.output import console
from ingressctl.cluster.client import api_errors, connection, rest
from ingressctl.cluster.rollouts import (
    release_aliases,
    release_canaries,
    release_hook,
    release_pods,
)
from ingressctl.cluster.rollouts.release_hook import Release
from ingressctl.cluster.webhook import pin_configurations
from ingressctl.cluster.webhook.pin_configurations import PinConfiguration
from ingressctl.reconcile.resources import rbac


@dataclass(frozen=True, slots=True)
class ReleaseFlags:
    """Flags that select the services to release."""

    namespace: options.WatchedNamespaces = field(default_factory=list)
    selector: label_selector.SelectorFlag = ""
    webhook_configuration: Annotated[
        str,
        typer.Option(
            "--webhook-configuration",
            metavar="NAME",
            help="Do nothing while this MutatingWebhookConfiguration has the webhook for rollouts.",
        ),
    ] = ""
    only_pods: Annotated[
        bool,
        typer.Option("--only-pods", help="Restore the sizes of the pods, and unpin no Route."),
    ] = False
    only_aliases: Annotated[
        bool,
        typer.Option(
            "--only-aliases",
            help="Before an uninstall: have the controller point each alias at its predictor.",
        ),
    ] = False
    outage: Annotated[
        bool,
        typer.Option(
            "--outage",
            help="While the controller is down: also delete its webhooks for edits, and take "
            "Standard-mode canaries out of the routes.",
        ),
    ] = False


@options.command
def command(
    *,
    flags: ReleaseFlags,
    connection_flags: options.ConnectionFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Hand the traffic of services with a rollout plan back to KServe.

    The Helm chart runs it when it is uninstalled. Run it yourself after a helm rollback to a
    revision without rollouts. It unpins each Knative Route and restores the minimum size of each
    revision, which restarts no pod. With maxSurge: 0, it starts a stopped stable version, and
    stops the canary. Where the latest revision is not accepted, it first sets
    canaryTrafficPercent to 0, and prints a warning.

    With --outage, KServe alone decides on all traffic afterwards, so that a fix in Git takes
    effect. In a service with that warning, it does so once you remove the field. Run helm upgrade
    once the controller can start again.

    Examples:
      ingressctl release-rollouts
      ingressctl release-rollouts --namespace team-a
      ingressctl release-rollouts --outage
    """
    with diagnostics.handle_errors(output_flags):
        printer = console.Printer(output_flags)
        releases = _release(flags, connection_flags, printer)
        if failed := sum(item.has_failed for item in releases):
            problem = f"{console.pluralize(failed, 'service')} could not be updated"
            raise CommandError.of(problem, "fix the cause and run the command again")


def _release(
    flags: ReleaseFlags, connection_flags: options.ConnectionFlags, printer: console.Printer
) -> list[Release]:
    selector = label_selector.parse(flags.selector)

    async def release() -> list[Release]:
        async with rest.RestClient(
            cluster_reader.to_kubeconfig_selection(connection_flags)
        ) as client:
            if not flags.only_aliases:
                return await _release_plans(client, flags, selector, printer)
            moved = await release_aliases.release_all(client, flags.namespace, selector)
            _report(moved, printer)
            return moved

    try:
        return asyncio.run(release())
    except api_errors.ApiStatusError as error:
        remedy = "check that you may list inferenceservices, and the objects that they own"
        raise CommandError.of(f"cannot read the cluster: {error.message}", remedy) from None
    except (rest.TransportError, connection.ClusterAccessError) as error:
        raise CommandError.of(str(error), "check --kubeconfig and the network") from None


async def _release_plans(
    client: rest.RestClient, flags: ReleaseFlags, selector: Selector, printer: console.Printer
) -> list[Release]:
    name = flags.webhook_configuration
    if flags.outage:
        await _delete_edit_webhooks(client, flags, printer)
    if name and await release_hook.is_installed(client, name):
        printer.warn(f"nothing is released, because {name} still runs rollouts")
        return []
    kept = await _list_configurations(client, name, printer)
    if flags.only_pods:
        await _restore_pods(client, flags, selector, kept, printer)
        return []
    releases = await release_aliases.unmark_all(client, flags.namespace, selector)
    releases += await release_hook.release_all(client, flags.namespace, selector, kept)
    if flags.outage:
        releases += await release_canaries.release_all(client, flags.namespace, selector)
    _report(releases, printer)
    await _restore_pods(client, flags, selector, kept, printer)
    for configuration in kept:
        # It matches no Route now, and keeps the pins of a controller that returns.
        if not (configuration.runs_rollouts or flags.outage):
            await _delete_configuration(client, configuration, printer)
    return releases


def _report(releases: list[Release], printer: console.Printer) -> None:
    printer.print_lines(f"released {item.ref}" for item in releases if not item.problem)
    for item in releases:
        if item.problem:
            printer.warn(f"{item.ref}: {item.problem}")


async def _delete_edit_webhooks(
    client: rest.RestClient, flags: ReleaseFlags, printer: console.Printer
) -> None:
    """Delete the webhooks that refuse the edit of a plan's service while no replica responds."""
    if flags.namespace or flags.selector:
        problem = "--outage deletes webhooks that all services of a release share"
        remedy = "omit --namespace and --selector; select a release with --webhook-configuration"
        raise CommandError.of(problem, remedy)
    for name in await pin_configurations.delete_main(client, flags.webhook_configuration):
        printer.print_lines([f"deleted the webhook configurations {name}"])


async def _list_configurations(
    client: rest.RestClient, name: str, printer: console.Printer
) -> list[PinConfiguration]:
    """List the webhook configurations for pinned Routes, or warn if that is forbidden.

    A team may release its own namespace without permissions for the whole cluster.
    """
    try:
        found = await pin_configurations.list_all(client)
    except api_errors.ApiStatusError as error:
        if error.status != api_errors.FORBIDDEN:
            raise
        printer.warn(f"the webhook for Routes is not deleted: {error.message}")
        return []
    return [item for item in found if not name or item.name == name + rbac.ROUTE_PINS_SUFFIX]


async def _restore_pods(
    client: rest.RestClient,
    flags: ReleaseFlags,
    selector: Selector,
    kept: list[PinConfiguration],
    printer: console.Printer,
) -> None:
    try:
        restored = await release_pods.restore(client, flags.namespace, selector, kept)
    except api_errors.ApiStatusError as error:
        if error.status != api_errors.FORBIDDEN:
            raise
        printer.warn(
            f"a revision may keep the minimum size that a rollout has set: {error.message}"
        )
    else:
        printer.print_lines(f"restored {ref}" for ref in restored)


async def _delete_configuration(
    client: rest.RestClient, configuration: PinConfiguration, printer: console.Printer
) -> None:
    subject = f"MutatingWebhookConfiguration {configuration.name}"
    try:
        if await release_hook.delete_if_unused(client, configuration):
            printer.print_lines([f"deleted {subject}"])
        else:
            printer.warn(f"{subject} stays, because it keeps the remaining Routes pinned")
    except api_errors.ApiStatusError as error:
        printer.warn(f"{subject} is not deleted: {error.message}")
