"""Tests of the case runner: error attribution, comparison and response framing."""

from __future__ import annotations

import asyncio
from typing import Any

import pytest

from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from tests.cases import comparison, field_state, input_errors
from tests.cases.case_loader import CaseRun
from tests.cases.router import case_client, field, stage
from tests.unit.sources.kserve.inferencegraph.builders import config, graph, service


def test_the_errors_of_a_graph_are_its_own() -> None:
    """The service that the graph calls is not required to report an error."""
    broken = graph({"serviceName": "iris"}, {"nodeName": "nowhere"})
    world = Snapshot.of([config(), service("iris"), broken])
    state = field_state.converge(
        "input", world, Settings(compat=Compat.parse("kserve,+F74")), workloads=True
    )
    ((title, texts),) = input_errors.collect_errors(state).items()
    assert title == "InferenceGraph team-a/pipe"
    assert any("nowhere" in text for text in texts)


@pytest.mark.parametrize(
    ("method", "status"),
    [("POST", "204 No Content"), ("POST", "304 Not Modified"), ("HEAD", "200 OK")],
)
async def test_an_answer_without_a_body_ends_with_its_head(method: str, status: str) -> None:
    """The client must not wait for a body, despite Content-Length and an open connection."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(f"HTTP/1.1 {status}\r\nContent-Length: 7\r\n\r\n".encode())
        await reader.read()
        writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server, asyncio.timeout(5):
        port = server.sockets[0].getsockname()[1]
        answered = await case_client.send_request(port, {"method": method})
        (seen,) = await field.send_requests({"send": {"method": method, "path": "/"}}, port)
    assert (answered.body, seen.body) == (b"", b"")


def test_unknown_router_type_runs_only_under_kserve() -> None:
    steps = [{"serviceUrl": "http://a/"}]
    plan = {
        "graph": {"nodes": {"root": {"routerType": "Chain", "steps": steps}}},
        "request": {"body": {}},
        "expect": {"status": 500},
    }
    assert stage.evaluate(CaseRun("graph-router", "", {"router": plan}, "kserve", {})) == []
    assert stage.evaluate(CaseRun("graph-router", "", {"router": plan}, "better", {})), (
        "the graph must be rejected"
    )


def test_empty_env_value_equals_an_absent_one() -> None:
    """An API server does not store an empty value."""

    def pod(**value: str) -> dict[str, Any]:
        return {"containers": [{"env": [{"name": "A", **value}]}]}

    assert comparison.diff_values(pod(), pod(value=""), "spec") == []
    assert comparison.diff_values(pod(value=""), pod(), "spec") == []
    assert comparison.diff_values(pod(value="x"), pod(), "spec")
    assert comparison.diff_values({"value": ""}, {}, "spec"), "applies only to env entries"
