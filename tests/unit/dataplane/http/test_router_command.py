"""`ingressctl router` as a process: startup, reloads, workers and shutdown."""

import asyncio
import json
import os
import signal
import socket
from pathlib import Path

import pytest

from tests import tiers
from tests.unit.dataplane.http import programs
from tests.unit.dataplane.http.programs import (
    RouterProcess,
    graph,
    graph_json,
    serve_model,
    start_router,
)
from tests.unit.dataplane.http.sockets import RawClient, post

pytestmark = pytest.mark.asyncio(loop_factories=["asyncio"])


REFUSED = 'ingressctl_router_reloads_total{result="refused"}'


async def refused(*flags: str, env: dict[str, str] | None = None) -> str:
    """Return the error of a router that fails to start with exit code 2."""
    process = await programs.run(*flags, env=env)
    out, stderr = await asyncio.wait_for(process.communicate(), 60)
    assert (process.returncode, out) == (2, b"")
    assert b"Traceback" not in stderr
    return stderr.decode()


async def test_invalid_graph_is_rejected_with_one_line_per_error() -> None:
    broken = {
        "nodes": {
            "root": {
                "routerType": "Sequence",
                "steps": [{"serviceUrl": "ftp://a/"}, {"nodeName": "nowhere"}],
            }
        }
    }
    message = await refused("--graph-json", json.dumps(broken))
    assert message.count("error: ") == message.count("help: ") == 2
    assert "spec.nodes" in message


@pytest.mark.parametrize(
    ("flags", "words"),
    tiers.sample(
        [
            ((), "--graph-json JSON or --graph-file FILE"),
            (("--graph-json", "{"), "not JSON"),
            (("--graph-json", '{"nodes": []}'), "cannot be read"),
            (("--graph-file", "/nowhere/graph.json"), "/nowhere/graph.json"),
            (("--graph-json", "{}", "--compat", "worse"), "--compat"),
        ]
    ),
)
async def test_invalid_flags_are_rejected(flags: tuple[str, ...], words: str) -> None:
    assert words in await refused(*flags)


async def test_a_port_that_is_taken() -> None:
    with socket.create_server(("0.0.0.0", 0)) as taken:
        port = str(taken.getsockname()[1])
        message = await refused("--port", port, "--metrics-port", "0", *graph_json(1))
    assert f"port {port}" in message


async def test_serves_counts_and_logs() -> None:
    async with serve_model() as port, start_router(*graph_json(port), "--access-log") as router:
        assert await router.ask(b"{}") == (200, b'{"path": "/", "body": "{}"}')
        assert (await router.get(b"/metrics"))[0] == 405
        assert (await router.get(b"/a b"))[0] == 400
        assert (await router.ask(b"{}", b"Host: again", b"X-Request-Id: r1"))[0] == 400
        assert await router.number('ingressctl_router_requests_total{code="200"}') == 1
        labels = 'node="root",step="a"'
        assert await router.number(f"ingressctl_router_step_seconds_count{{{labels}}}") == 1
        assert await router.number(f"ingressctl_router_step_in_flight{{{labels}}}") == 0
        router.signal(signal.SIGINT)
        code, out, stderr = await router.end()
    assert code == 0
    entry, other, broken, twice = map(json.loads, out.splitlines())
    assert (entry["method"], entry["path"], entry["status"]) == ("POST", "/", 200)
    assert (other["method"], other["path"], other["status"]) == ("GET", "/metrics", 405)
    assert other["cause"] == "only POST is allowed"
    assert (broken["status"], broken["cause"]) == (400, "the request is not well-formed HTTP/1.1")
    assert (twice["method"], twice["path"], twice["cause"]) == (
        "POST",
        "/",
        "exactly one Host header is required",
    )
    assert twice["request_id"] == "r1"
    assert all(json.loads(line)["level"] == "info" for line in stderr.splitlines())


async def test_the_log_has_the_cause_where_no_step_has_answered() -> None:
    with socket.create_server(("127.0.0.1", 0)) as closed:
        port = closed.getsockname()[1]
    async with start_router(*graph_json(port), "--access-log") as router:
        status, body = await router.ask(b"{}", b"X-Request-Id: r1")
        router.signal(signal.SIGINT)
        _, out, _ = await router.end()
    entry = json.loads(out)
    assert (status, entry["status"], entry["request_id"]) == (502, 502, "r1")
    assert (
        entry["cause"]
        == json.loads(body)["cause"]
        == ('step "a" of node "root": the step cannot be reached: connection refused')
    )


async def test_a_yaml_object_is_a_graph_too(tmp_path: Path) -> None:
    async with serve_model() as port:
        file = tmp_path / "graph.yaml"
        file.write_text(
            "kind: InferenceGraph\nmetadata: {name: g}\nspec:\n  nodes:\n    root:\n"
            f"      routerType: Sequence\n      steps: [{{serviceUrl: 'http://127.0.0.1:{port}/y'}}]\n"
        )
        async with start_router("--graph-file", str(file)) as router:
            assert b'"/y"' in (await router.ask())[1]


@pytest.mark.slow
async def test_unknown_fields_are_logged_and_ignored(tmp_path: Path) -> None:
    file = tmp_path / "graph.json"
    spec = graph(1, timeout=3, timeuot="1s", minReplicas=1)
    file.write_text(json.dumps(spec))
    async with start_router("--graph-file", str(file)) as router:
        spec["nodes"]["root"]["steps"][0]["sevriceUrl"] = "http://a/"
        (tmp_path / "new").write_text(json.dumps(spec))
        os.replace(tmp_path / "new", file)
        await router.wait_for_log(b"steps[0]", b"sevriceUrl")
        router.signal(signal.SIGINT)
        _, _, stderr = await router.end()
    warnings = [line for line in map(json.loads, stderr.splitlines()) if line["level"] == "warning"]
    assert [line["field"] for line in warnings] == [
        "spec.timeuot: did you mean timeout?",
        "spec.nodes.root.steps[0].sevriceUrl: did you mean serviceUrl?",
        "spec.timeuot: did you mean timeout?",
    ]


@pytest.mark.slow
async def test_invalid_propagate_headers_is_reported() -> None:
    message = await refused(*graph_json(1), env={"PROPAGATE_HEADERS": '["x-a"'})
    assert (
        message.count("error: PROPAGATE_HEADERS is not a JSON list") == message.count("help: ") == 1
    )
    async with start_router(*graph_json(1), env={"PROPAGATE_HEADERS": '["(", "x-a"]'}) as router:
        router.signal(signal.SIGINT)
        _, _, stderr = await router.end()
    (line,) = [line for line in map(json.loads, stderr.splitlines()) if line["level"] == "warning"]
    assert line["pattern"] == "("
    assert line["msg"] == "ignoring invalid pattern in PROPAGATE_HEADERS"


@pytest.mark.slow
async def test_limits_of_the_graph_hold() -> None:
    async with serve_model(delay=30) as port:
        limits = {"timeout": 1, "maxRequestBytes": 10}
        async with start_router(*graph_json(port, **limits)) as router:
            assert (await router.ask(b"x" * 11))[0] == 413
            assert (await router.ask(b"{}"))[0] == 504


def write(folder: Path, port: int, path: str, generation: int) -> None:
    """Write as the kubelet writes a ConfigMap: a new directory, and an atomic symlink swap."""
    (folder / f"..{generation}").mkdir()
    text = json.dumps(graph(port, path)) if path else '{"nodes": {}}'
    (folder / f"..{generation}" / "graph.json").write_text(text)
    (folder / "..new").symlink_to(f"..{generation}")
    os.replace(folder / "..new", folder / "..data")


async def test_a_new_graph_is_live_without_a_lost_request(tmp_path: Path) -> None:
    async with serve_model() as port:
        write(tmp_path, port, "/one", 1)
        (tmp_path / "graph.json").symlink_to("..data/graph.json")
        file = str(tmp_path / "graph.json")
        async with (
            start_router("--graph-file", file) as router,
            await RawClient.to(router.port) as client,
        ):

            async def path() -> str:
                client.send(post(b"{}"))
                status, body = await client.answer()
                assert status == 200
                return str(json.loads(body)["path"])

            assert await path() == "/one"
            write(tmp_path, port, "/two", 2)
            async with asyncio.timeout(30):
                while await path() != "/two":
                    await asyncio.sleep(0.01)
            write(tmp_path, port, "", 3)
            async with asyncio.timeout(30):
                while await router.number(REFUSED) != 1:
                    assert await path() == "/two"
            assert await path() == "/two", "the old graph stays"
            router.signal(signal.SIGINT)
            _, _, stderr = await router.end()
            assert b"new graph is invalid; keeping the current graph" in stderr


@pytest.mark.slow
async def test_missing_graph_file_is_logged_once(tmp_path: Path) -> None:
    file = tmp_path / "graph.json"
    file.write_text(json.dumps(graph(1)))
    async with start_router("--graph-file", str(file)) as router:
        file.rename(tmp_path / "away")
        await router.wait_for_log(b"graph file is missing; keeping the current graph")
        await asyncio.sleep(2.5)  # it is looked for again meanwhile
        (tmp_path / "away").rename(file)
        await router.wait_for_log(b"graph file is available again")
        router.signal(signal.SIGINT)
        _, _, stderr = await router.end()
    levels = [json.loads(line)["level"] for line in stderr.splitlines()]
    assert levels.count("warning") == 1
    assert "error" not in levels


@pytest.mark.slow
async def test_yaml_error_is_logged_on_reload(tmp_path: Path) -> None:
    file = tmp_path / "graph.yaml"
    file.write_text(json.dumps(graph(1)))
    async with start_router("--graph-file", str(file)) as router:
        file.write_text("nodes:\n  root:\n   - a\n  - b\n")
        await router.wait_for_log(f"{file}, line 4: the graph is not YAML".encode())


@pytest.mark.slow
async def test_reload_survives_any_invalid_file(tmp_path: Path) -> None:
    file = tmp_path / "graph.yaml"
    file.write_text(json.dumps(graph(1)))
    bad = ("[" * 200_000, "nodes: &a {root: *a}", "nodes: 2001-99-01")
    async with start_router("--graph-file", str(file)) as router:
        for count, text in enumerate(bad, 1):
            (tmp_path / "new").write_text(text)
            os.replace(tmp_path / "new", file)
            async with asyncio.timeout(30):
                while await router.number(REFUSED) != count:
                    await asyncio.sleep(0.05)
        file.unlink()
        os.mkfifo(file)
        await router.wait_for_log(b"is not a regular file")
        async with serve_model() as port:
            (tmp_path / "new").write_text(json.dumps(graph(port)))
            os.replace(tmp_path / "new", file)
            await router.wait_for_log(b"graph reloaded")
            assert (await router.ask())[0] == 200
        assert router.stderr.count(b"new graph is invalid") == len(bad) + 1


def drain(seconds: float) -> tuple[str, str]:
    return "--drain-seconds", str(seconds)


async def under_load(router: RouterProcess, until: asyncio.Event) -> list[int]:
    seen = []
    while not until.is_set():
        seen.append((await router.ask())[0])
    return seen


@pytest.mark.slow
async def test_sigterm_loses_no_request() -> None:
    """The router turns unready, keeps serving, finishes its requests and exits with 0."""
    async with serve_model(delay=0.3) as port, start_router(*graph_json(port), *drain(1)) as router:
        stop = asyncio.Event()
        load = [asyncio.create_task(under_load(router, stop)) for _ in range(8)]
        await asyncio.sleep(0.5)
        assert (await router.get(b"/readyz"))[0] == 200
        router.signal()
        await asyncio.sleep(0.1)
        assert await router.get(b"/readyz") == (503, b"shutting down\n")
        await asyncio.sleep(0.5)  # requests that come now are served
        stop.set()
        seen = [status for task in load for status in await task]
        assert (await router.end())[0] == 0
    assert len(seen) >= 24
    assert set(seen) == {200}


@pytest.mark.slow
async def test_in_flight_request_finishes_after_the_listener_closes() -> None:
    async with (
        serve_model(delay=1.5) as port,
        start_router(*graph_json(port), *drain(0.2)) as router,
    ):
        asking = asyncio.create_task(router.ask())
        await asyncio.sleep(0.3)
        router.signal()
        assert (await asking)[0] == 200
        assert (await router.end())[0] == 0


async def test_a_second_signal_ends_the_drain_at_once() -> None:
    async with serve_model() as port, start_router(*graph_json(port), *drain(3600)) as router:
        router.signal()
        await router.wait_for_log(b'"another_signal":"ends the drain at once"')
        router.signal()
        assert (await router.end())[0] == 0


@pytest.mark.slow
async def test_several_processes_share_a_port_and_their_numbers() -> None:
    async with serve_model() as port:
        flags = ("--workers", "2", "--drain-seconds", "0.5")
        async with start_router(*graph_json(port), *flags) as router:
            for _ in range(40):
                assert (await router.ask())[0] == 200
            name = 'ingressctl_router_requests_total{code="200"}'
            async with asyncio.timeout(30):
                while await router.number(name) != 40:
                    await asyncio.sleep(0.1)
            await one_dies(router)
            for _ in range(40):
                assert (await router.ask())[0] == 200
            async with asyncio.timeout(30):
                while await router.number(name) != 80:  # what the dead one had counted is there
                    await asyncio.sleep(0.1)
            router.signal()
            code, _, stderr = await router.end()
    assert code == 0
    assert stderr.count(b"restarting it") == 1


@pytest.mark.slow
@pytest.mark.parametrize("then", ["is invalid", "is missing"])
async def test_replacement_worker_serves_the_last_valid_graph(tmp_path: Path, then: str) -> None:
    """The file is invalid by then, and the graph from startup is outdated."""
    file = tmp_path / "graph.json"
    async with serve_model() as port:
        file.write_text(json.dumps(graph(port, "/one")))
        async with start_router("--graph-file", str(file), "--workers", "2") as router:
            put(file, json.dumps(graph(port, "/two")))
            await router.wait_for_log(b"graph reloaded")
            await until_all(router, b"/two")
            if then == "is missing":
                file.unlink()
            else:
                put(file, '{"nodes": {}}')
            await router.wait_for_log(b"keeping the current graph")
            await one_dies(router)
            await until_ready(router, 3)
            assert await paths(router) == {b"/two"}
            put(file, json.dumps(graph(port, "/three")))
            await until_all(router, b"/three")
            router.signal(signal.SIGINT)
            assert (await router.end())[0] == 0


def put(file: Path, text: str) -> None:
    (file.parent / "new").write_text(text)
    os.replace(file.parent / "new", file)


async def paths(router: RouterProcess) -> set[bytes]:
    answers = [await router.ask() for _ in range(30)]
    assert {status for status, _ in answers} == {200}
    return {json.loads(body)["path"].encode() for _, body in answers}


async def until_all(router: RouterProcess, path: bytes) -> None:
    async with asyncio.timeout(30):
        while await paths(router) != {path}:
            await asyncio.sleep(0.05)


async def until_ready(router: RouterProcess, starts: int) -> None:
    """Wait until this many workers have started serving, including those that have since died."""
    async with asyncio.timeout(30):
        while router.stderr.count(b"router started") < starts:
            await asyncio.sleep(0.02)


async def one_dies(router: RouterProcess) -> None:
    children = children_of(router.process.pid)
    assert len(children) == 2
    os.kill(children[0], signal.SIGKILL)
    async with asyncio.timeout(30):
        while len(children_of(router.process.pid)) != 2 or children[0] in children_of(
            router.process.pid
        ):
            await asyncio.sleep(0.05)


def children_of(pid: int) -> list[int]:
    found = Path(f"/proc/{pid}/task/{pid}/children").read_text()
    return [int(child) for child in found.split()]
