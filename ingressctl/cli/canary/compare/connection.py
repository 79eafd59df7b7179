"""Choose between the tags and the API server's proxy, and open the connection."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager

from yarl import URL

from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.api.refs import annotations_of
from ingressctl.cli import options
from ingressctl.cli.canary.compare import endpoints
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.canary.target import Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.output.console import Printer
from ingressctl.cluster import api_proxy
from ingressctl.cluster.client.connection import ClusterAccessError
from ingressctl.cluster.client.rest import RestClient
from ingressctl.cluster.rollouts.comparison.sender import Endpoint, Sender
from ingressctl.plan.describe.inspector import Description

CONNECT_SECONDS = 3.0


def choose(
    target: Target,
    state: Description,
    pair: tuple[Side, Side],
    flags: CompareFlags,
    printer: Printer,
) -> tuple[Side, Side]:
    """Return sides that both use their tags, or both the API server. Raises CommandError."""
    if untagged := next((side for side in pair if side.route.proxy_path), None):
        reason = f"no tag leads to {untagged.tag}"
        if flags.gateway or not target.context.on_cluster:
            raise CommandError.of(f"{target.ref}: {reason}", _suggest_access(target, untagged))
    elif flags.gateway or not target.context.on_cluster:
        return pair
    else:
        origins = {endpoints.build(target, side, state, flags).origin for side in pair}
        if not (unreachable := asyncio.run(_find_unreachable(sorted(origins)))):
            return pair
        reason = f"{unreachable} cannot be reached from here"
    printer.info(f"notice: {reason}; calling the pods through the API server")
    for name in filter(api_proxy.is_for_api_server, endpoints.parse_headers(flags)):
        printer.info(f"notice: the API server does not pass the header {name} on to pods")
    first, second = (replace(side, route=side.proxied) for side in pair)
    return first, second


def _suggest_access(target: Target, side: Side) -> str:
    """Return how to reach a version that has no tag."""
    remedy = "omit -f and --gateway to call the cluster's pods through the API server"
    has_routing = side.is_revision or target.context.settings.controller.routes.routes_standard_tags
    if not target.is_inference_service:
        return f"give both targets a tag in spec.traffic, or {remedy}"
    if has_routing and TAG_ANNOTATION not in annotations_of(target.obj):
        return f'add the annotation {TAG_ANNOTATION}: "true", or {remedy}'
    return remedy


async def _find_unreachable(origins: Sequence[URL]) -> URL | None:
    """Return the first address that does not accept a connection."""
    for origin in origins:
        try:
            async with asyncio.timeout(CONNECT_SECONDS):
                _, writer = await asyncio.open_connection(origin.raw_host, origin.port)
        except OSError, UnicodeError:
            return origin
        writer.close()
    return None


@asynccontextmanager
async def open_sender(
    addresses: Sequence[Endpoint], base: options.BaselineFlags, response_seconds: float | None
) -> AsyncIterator[Sender]:
    """Yield the sender for the endpoints. Raises CommandError."""
    if addresses[0].origin.absolute:
        async with Sender(addresses, response_seconds) as sender:
            yield sender
        return
    try:
        async with (
            RestClient(cluster_reader.to_kubeconfig_selection(base)) as client,
            api_proxy.ProxySender(client, addresses, response_seconds) as sender,
        ):
            yield sender
    except ClusterAccessError as error:
        raise CommandError.of(str(error), error.remedy or "check the kubeconfig") from None
