"""A rollout's comparison calls real servers within its bounds, and reports no body."""

import asyncio
import base64
import contextlib
import gzip
import itertools
import json
import socket
from types import SimpleNamespace

import pytest
from aiohttp import web

from ingressctl.api.comparison import envelopes
from ingressctl.api.kserve.rollout_plans import Compare
from ingressctl.api.kserve.rollouts import ComparedBackend, ComparisonJob
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.cluster.client.api_errors import ApiStatusError
from ingressctl.cluster.rollouts import gate_comparer
from tests.cli.compare_servers import serve
from tests.unit.api.comparison.tensors import build_tensor_header

OWNER = Ref("serving.kserve.io", "InferenceService", "team", "m")
ROWS = '{"instances": ["private-input"]}\n' * 3


def answer(value="private-output", status=200, **headers):
    async def handle(request):
        return web.json_response({"predictions": [value]}, status=status, headers=headers)

    return handle


def build_job(stable, canary):
    def locate(name, address):
        ip, _, port = address.partition(":")
        return ComparedBackend(f"{name}.team.svc", int(port), ip, {"x-side": name}, {})

    sides = locate("stable", stable), locate("canary", canary)
    return ComparisonJob(Compare("requests"), *sides, {"": "/predict", "/": "/openai"})


@contextlib.asynccontextmanager
async def open_comparer(config_map=None, port=0, list_pods=None):
    async def get(path, query=None):
        if path == "/api/v1/namespaces/team/pods":
            return {"items": list_pods(query["labelSelector"])}
        assert path == "/api/v1/namespaces/team/configmaps/requests"
        return config_map or {"data": {"rows": ROWS}}

    comparer = gate_comparer.GateComparer(SimpleNamespace(get=get), 0, port)
    try:
        yield comparer
    finally:
        await comparer.close()


async def compare(stable, canary, config_map=None):
    async with serve(stable) as old, serve(canary) as new, open_comparer(config_map) as comparer:
        return await comparer.compare(OWNER, build_job(old, new))


@pytest.mark.parametrize(
    ("stable", "canary", "result", "text"),
    [
        (answer(), answer(), "Passed", "3 of 3 responses agree"),
        (answer(), answer("private-other"), "Failed", "first at rows:1 ($.predictions[0])"),
        (answer(0.5), answer(0.5087), "Failed", "only numbers differ; it would pass with"),
        (answer(), answer(status=500), "Failed", "failed only on the canary (status 500)"),
        (answer(status=404), answer(status=404), "Inconclusive", "set compare.path"),
        (answer(status=403), answer(status=403), "Inconclusive", "allow its ServiceAccount"),
        (answer(), answer(status=403), "Inconclusive", "the controller calls canary.team.svc:"),
        (answer(status=400), answer(status=400), "Inconclusive", "past any transformer"),
    ],
)
async def test_the_result_and_the_log_quote_no_body(stable, canary, result, text, caplog):
    caplog.set_level("INFO", "ingressctl")
    found = await compare(stable, canary)
    assert (found.result, text in found.summary) == (result, True), found
    logged = [record.keys for record in caplog.records if record.name == "ingressctl.run"]
    assert logged == [{"object": str(OWNER), "result": result, "summary": found.summary}]
    assert "private" not in found.summary


async def test_a_log_gives_only_the_requests_of_the_compared_component():
    event = {"specversion": "1.0", "type": "org.kubeflow.serving.inference.request", "data": {}}
    log = [{**event, "component": name} for name in ("transformer", "predictor")]
    found = await compare(answer(), answer(), {"data": {"log": json.dumps(log)}})
    assert found.summary == "1 of 1 responses agree"


async def test_a_redirect_is_not_followed():
    calls = []

    async def record(request):
        calls.append(request)
        return await answer()(request)

    async with serve(record) as other:
        found = await compare(answer(), answer(status=307, location=f"http://{other}/"))
    assert (found.result, calls) == ("Failed", [])


async def test_a_sidecar_gets_every_request_with_the_host_of_its_service():
    seen = set()

    async def proxy(request):
        seen.add((request.host, request.path, request.headers["x-side"]))
        return await answer()(request)

    async with serve(proxy) as address, open_comparer(port=int(address.split(":")[1])) as comparer:
        found = await comparer.compare(OWNER, build_job("127.0.0.1:80", "127.0.0.1:81"))
    assert found.result == "Passed"
    assert seen == {
        ("stable.team.svc:80", "/predict", "stable"),
        ("canary.team.svc:81", "/predict", "canary"),
    }


@pytest.mark.parametrize(
    ("size", "result"),
    [
        (gate_comparer.SMALL_RESPONSE_BYTES, "Passed"),
        pytest.param(gate_comparer.LARGE_RESPONSE_BYTES, "Inconclusive", marks=pytest.mark.slow),
    ],
)
async def test_a_large_response_is_compared_up_to_the_limit(size, result):
    assert (await compare(answer("x" * size), answer("x" * size))).result == result


@pytest.mark.slow
async def test_compressed_requests_are_limited_after_decompression():
    def pack(text):
        return {"binaryData": {"rows.gz": base64.b64encode(gzip.compress(text.encode())).decode()}}

    assert (await compare(answer(), answer(), pack(ROWS))).result == "Passed"
    found = await compare(answer(), answer(), pack(" " * (5 << 20) + ROWS))
    assert (found.result, "larger than 4 MiB" in found.summary) == ("Inconclusive", True), found


async def test_models_that_hang_delay_no_other_comparison():
    release = asyncio.Event()

    async def hang(request):
        await release.wait()
        return await answer()(request)

    async with serve(hang) as slow, serve(answer()) as fast, open_comparer() as comparer:
        waiting = asyncio.gather(
            *(comparer.compare(OWNER, build_job(fast, slow)) for _ in range(5))
        )
        assert (await comparer.compare(OWNER, build_job(fast, fast))).result == "Passed"
        assert not waiting.done()
        release.set()
        assert {found.result for found in await waiting} == {"Passed"}


@pytest.mark.parametrize(
    ("headers", "result"),
    [({}, "Inconclusive"), ({"x-envoy-upstream-service-time": "1"}, "Failed")],
)
async def test_only_a_503_from_a_pod_counts_against_the_canary(headers, result):
    canary_calls = itertools.count()

    async def proxy(request):
        has_failed = request.headers["x-side"] == "canary" and next(canary_calls) > 1
        return await answer(status=503 if has_failed else 200, **headers)(request)

    async with serve(proxy) as address, open_comparer(port=int(address.split(":")[1])) as comparer:
        found = await comparer.compare(OWNER, build_job(address, address))
    assert found.result == result, found


async def test_dropped_packets_are_reported_with_their_path_and_a_remedy(monkeypatch):
    monkeypatch.setattr(gate_comparer, "CONNECT_SECONDS", 0.05)
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as server,
        socket.create_connection(server.getsockname()),  # fills the backlog
    ):
        port = server.getsockname()[1]
        job = build_job(f"127.0.0.1:{port}", f"127.0.0.1:{port}")
        revision = replace(job.stable, headers={"knative-serving-revision": "stable"})
        async with open_comparer() as comparer:
            found = await comparer.compare(OWNER, replace(job, stable=revision))
    reason, path, remedy = found.summary.split("; ")
    assert reason == "neither version could be reached: connection timed out"
    assert path == f"the controller calls stable.team.svc:{port}, usually through the activator"
    assert (found.result, "NetworkPolicy" in remedy) == ("Inconclusive", True)


async def test_nothing_passes_without_the_permission_to_list_pods():
    def deny(selector):
        raise ApiStatusError(403, f"{selector} is forbidden")

    async with serve(answer()) as address, open_comparer(list_pods=deny) as comparer:
        job = build_job(address, address)
        job = replace(job, canary=replace(job.canary, selector={"app": "m"}))
        found = await comparer.compare(OWNER, job)
    assert found.result == "Inconclusive"
    assert found.summary.startswith("cannot list the pods of canary.team.svc: ")


async def test_a_log_is_replayed_with_binary_tensors_and_without_its_unusable_records():
    header, seen = build_tensor_header(2), set()

    async def record(request):
        length = int(request.headers["Inference-Header-Content-Length"])
        seen.add((request.content_type, (await request.read())[length:]))
        return await answer()(request)

    log = envelopes.wrap_binary(header + b"\xff\n") + envelopes.wrap_binary(b"{")
    found = await compare(record, record, {"data": {"log": log.decode()}})
    assert found.summary.startswith("1 of 1 responses agree; skipped 1 unusable log record")
    assert seen == {("application/octet-stream", b"\xff\n")}


@pytest.mark.parametrize(
    ("url", "path"), [("/classify", "/openai/classify"), ("/../a", "/predict")]
)
async def test_a_batch_line_goes_to_its_url_and_equal_scores_agree(url, path):
    paths = []

    async def score(request):
        paths.append(request.path)
        call = {"id": f"score-{len(paths)}", "created": len(paths), "object": "list"}
        return web.json_response({**call, "data": [{"index": 0, "score": 0.5}]})

    batch = envelopes.wrap_with_url(b"{}", url, "1").decode()
    found = await compare(score, score, {"data": {"batch": batch}})
    assert (found.result, set(paths)) == ("Passed", {path})
