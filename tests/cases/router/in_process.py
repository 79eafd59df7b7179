"""Run the router in the test process, assembled as the `router` command does it."""

import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import orjson

from ingressctl.api.admission import graphs as admission
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.inferencegraphs import Spec
from ingressctl.core.compat.differences import Compat
from ingressctl.dataplane.http.client.http_client import HttpClient
from ingressctl.dataplane.http.server.http_server import HttpServer
from ingressctl.dataplane.router import graph_settings
from ingressctl.dataplane.router.execution import engine
from ingressctl.dataplane.router.messages import propagation
from ingressctl.dataplane.router.runtime import graph_loader


def _parse_spec(graph: dict[str, Any]) -> Spec:
    """Parse leniently; `list_errors` reports unknown router types."""
    return inferencegraphs.parse_lenient({"spec": graph}) or inferencegraphs.parse_spec(graph)


def list_errors(graph: dict[str, Any], compat: Compat) -> list[str]:
    """Return the errors that prevent the router from starting with this graph."""
    try:
        graph_loader.parse(orjson.dumps(graph), compat, name="graph")
    except graph_loader.InvalidGraphError as error:
        return [text for text, _ in error.problems]
    return []


def list_warnings(graph: dict[str, Any], compat: Compat) -> list[str]:
    """Return the warnings that the router logs at startup."""
    spec = _parse_spec(graph)
    return [warning.message for warning in admission.warnings(spec, differs=compat.is_enabled)]


@asynccontextmanager
async def run_router(
    graph: dict[str, Any],
    environment: dict[str, str],
    compat: Compat,
    *,
    client: HttpClient | None = None,
) -> AsyncIterator[int]:
    """Serve the graph and yield the port."""
    unknown = set(environment) - {"PROPAGATE_HEADERS"}
    assert not unknown, f"env: unknown names {sorted(unknown)}"
    spec = _parse_spec(graph)
    client = client or HttpClient()
    graph_engine = engine.build(
        spec,
        propagate=propagation.parse_env_patterns(environment.get("PROPAGATE_HEADERS"), compat),
        upstream=client,
        compat=compat,
    )
    server = HttpServer(
        graph_engine, graph_settings.from_graph(spec, compat, max_request_bytes=None)
    )
    sock = socket.socket()
    sock.bind(("127.0.0.1", 0))
    await server.listen(sock)
    try:
        yield sock.getsockname()[1]
    finally:
        await server.drain(within=5)
        client.close()
