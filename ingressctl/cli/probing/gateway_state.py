"""Build the route tables for real requests, and check --gateway against them."""

from collections.abc import Sequence
from typing import NamedTuple

from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.probe.addresses import Address, GivenOrigin
from ingressctl.plan.probe.discovery import Discovery
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.routing.host_tables import HostTables
from ingressctl.plan.traffic.routing_state import RoutingState


class GatewayState(NamedTuple):
    """The route tables by host and as a whole, and the addresses of their gateways."""

    tables: HostTables
    routing: RoutingState
    discovery: Discovery


def load(
    state: EffectiveState, context: CommandContext, given: Sequence[GivenOrigin]
) -> GatewayState:
    """Read the routes of a state. Raises CommandError."""
    if not context.on_cluster and not given:
        raise CommandError.of(
            "without a cluster, the gateway's address is unknown",
            "pass it with --gateway; for ingressctl up: --gateway 127.0.0.1:8080 --provider envoy",
        )
    tables = HostTables(context.read(state.snapshot), state.extra_tables)
    routing = RoutingState(tables.build_all(), tables.reader)
    stored = context.overlay.base if context.on_cluster else Snapshot.of(())
    return GatewayState(tables, routing, Discovery(routing, context.read(stored)))


def check_names(given: Sequence[GivenOrigin], known: Sequence[Address]) -> None:
    """Raise CommandError if --gateway names a gateway that serves none of the URLs."""
    for name in filter(None, (origin.gateway for origin in given)):
        if not any(address.has_gateway(name) for address in known):
            names = sorted({str(gateway) for address in known for gateway in address.gateways})
            remedy = f"omit the name, or use one of: {', '.join(names) or 'none'}"
            raise CommandError.of("--gateway names an unknown gateway", remedy)
