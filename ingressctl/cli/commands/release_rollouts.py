"""``ingressctl release-rollouts``: hand the traffic of services with a plan back to KServe."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from typing import Annotated

import typer

from ingressctl.cli import diagnostics, label_selector, options
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.output import console
from ingressctl.cluster import rollout_release
from ingressctl.cluster.client import api_errors, connection, rest
from ingressctl.cluster.rollout_release import Release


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


@options.command
def command(
    *,
    flags: ReleaseFlags,
    connection_flags: options.ConnectionFlags,
    output_flags: options.OutputFlags,
) -> None:
    """Hand the traffic of services with a rollout plan back to KServe.

    Run it once no controller has rollouts in --write; the Helm chart does so when it is
    uninstalled. It removes canaryTrafficPercent wherever the latest revision is an accepted one,
    which restarts no pod. Elsewhere it sets the field to 0, and prints a warning.

    Examples:
      ingressctl release-rollouts
      ingressctl release-rollouts --namespace team-a
    """
    with diagnostics.handle_errors(output_flags):
        printer = console.Printer(output_flags)
        releases = _release(flags, connection_flags, printer)
        printer.print_lines(f"released {item.ref}" for item in releases if not item.problem)
        for item in releases:
            if item.problem:
                printer.warn(f"{item.ref}: {item.problem}")
        if failed := sum(item.has_failed for item in releases):
            problem = f"{console.pluralize(failed, 'service')} could not be updated"
            raise CommandError.of(problem, "fix the cause and run the command again")


def _release(
    flags: ReleaseFlags, connection_flags: options.ConnectionFlags, printer: console.Printer
) -> list[Release]:
    selector, name = label_selector.parse(flags.selector), flags.webhook_configuration

    async def release() -> list[Release]:
        async with rest.RestClient(
            cluster_reader.to_kubeconfig_selection(connection_flags)
        ) as client:
            if name and await rollout_release.is_installed(client, name):
                printer.warn(f"nothing is released, because {name} still runs rollouts")
                return []
            return await rollout_release.release_all(client, flags.namespace, selector)

    try:
        return asyncio.run(release())
    except api_errors.ApiStatusError as error:
        remedy = "check that you may list and patch inferenceservices, and get revisions"
        raise CommandError.of(f"cannot read the cluster: {error.message}", remedy) from None
    except (rest.TransportError, connection.ClusterAccessError) as error:
        raise CommandError.of(str(error), "check --kubeconfig and the network") from None
