"""Build the route tables for real requests, and check --gateway against them."""

from __future__ import annotations

from collections.abc import Sequence

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.plan.probing.addresses import GivenOrigin
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic.routing_state import RoutingState


def load(
    state: EffectiveState, context: CommandContext, given: Sequence[GivenOrigin]
) -> tuple[HostTables, RoutingState]:
    """Return the tables by host and as a whole. Raises CommandError."""
    # Anyone can write an address into a file, so only a cluster's own are trusted.
    if not context.on_cluster and not given:
        raise CommandError.of(
            "without a cluster, the gateway's address is unknown",
            "pass it with --gateway; for ingressctl up, that is --gateway 127.0.0.1:8080",
        )
    tables = HostTables(context.read(state.snapshot), state.extra_tables)
    return tables, RoutingState(tables.build_all(), tables.reader)


def check_names(given: Sequence[GivenOrigin], known: Sequence[str]) -> None:
    """Raise CommandError if --gateway names a gateway that serves none of the URLs."""
    for origin in given:
        if origin.gateway and origin.gateway not in known:
            names = ", ".join(sorted(set(filter(None, known)))) or "none"
            raise CommandError.of(
                "--gateway names an unknown gateway", f"omit the name, or use one of: {names}"
            )
