"""Requests to the model host, through `up` and a real Envoy."""

import asyncio
import gzip
import json
from collections import Counter

import pytest
import yaml

from ingressctl.api.model_host import INFERENCE_PATHS
from ingressctl.core.settings import Settings
from ingressctl.providers.envoy.models import scripts
from tests.envoy.fleet import wait_until
from tests.envoy.models.host import CHAT, serve
from tests.model_manifests import HOST, config, domain, knative_service, service, with_metadata

WITH_SERVING = frozenset({"routes", "workloads", "serving"})


@pytest.mark.parametrize("write", [frozenset({"routes"}), WITH_SERVING], ids=["beside", "serving"])
async def test_every_kind_of_service_has_affinity_and_usage(tmp_path, write):
    objects = (
        domain(),
        service("a", "standard", model_affinity="true"),
        service("b", "knative-mode", mode="Knative", model_affinity="true"),
        knative_service("c", "knative-service", model_affinity="true"),
    )
    backends = {
        "standard": "a-predictor",
        "knative-mode": "b-predictor-00001",
        "knative-service": "c-00001",
    }
    settings = Settings(provider="envoy", assume="ready", write=write)
    pods = dict.fromkeys(backends.values(), 4)
    async with serve(tmp_path, objects, pods, settings=settings) as host:
        assert await host.list_models() == sorted(backends)
        for model, backend in backends.items():
            assert len({await host.chat(model) for _ in range(8)}) == 1
            spread = {await host.chat(model, f"question {number}") for number in range(16)}
            assert {pod.partition("/")[0] for pod in spread} == {backend}
            assert len(spread) > 1
            assert "x-ingressctl-backend" not in host.last_headers
            tokens = await host.get_metric("envoy_model_input_tokens", model=model, backend=backend)
            assert tokens == 24 * 11


async def test_a_model_follows_the_canaries_and_tags_of_its_service(tmp_path):
    member = service("a", "llm", canary=50)
    member["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    async with serve(tmp_path, [member], {"a-predictor": 1, "a-next-predictor": 1}) as host:
        assert {await host.chat("llm") for _ in range(40)} == set(host.pods)
        tag = {"Knative-Serving-Tag": "next"}
        assert {await host.chat("llm", **tag) for _ in range(10)} == {"a-next-predictor/0"}


async def test_only_inference_requests_for_public_models_are_forwarded(tmp_path):
    private = with_metadata(
        service("p", "private"), labels={"networking.kserve.io/visibility": "cluster-local"}
    )
    objects = (service("a", "llm", model_path_prefix="/openai"), private)
    async with serve(tmp_path, objects, {"a-predictor": 1, "p-predictor": 1}) as host:
        assert await host.list_models() == ["llm"]
        assert await host.chat("private") == 404
        for method, path in (
            ("POST", "/v1/load_lora_adapter"),
            ("POST", f"{CHAT}/x"),
            ("POST", "/v1/models"),
            ("GET", CHAT),
            ("GET", "/metrics"),
        ):
            status, reply = await host.send({"model": "llm"}, path, method)
            assert (status, reply["error"]["type"]) == (404, "invalid_request_error")
        assert not host.take_received()

        for spelling in (HOST, HOST.upper(), f"{HOST}.localhost:80"):
            headers = {"Host": spelling, "x-ingressctl-affinity": "mine"}
            assert await host.list_models(**headers) == ["llm"]
            assert await host.chat("other", **headers) == 404
            assert (await host.send({"model": "llm"}, f"{CHAT}?v=1", **headers))[0] == 200
            [received] = host.take_received()
            assert received.path == f"/openai{CHAT}?v=1"
            assert received.headers["host"] == "a-ns.example.com"
            assert "x-ingressctl-affinity" not in received.headers


async def test_bad_bodies_get_a_clear_error_and_reach_no_backend(tmp_path):
    objects = [service("a", "llm"), service("b", "down")]
    async with serve(tmp_path, objects, {"a-predictor": 1}, modelMaxRequestMiB=3) as host:

        def build_body(size):
            return json.dumps({"model": "llm", "prompt": "x" * size}).encode()

        async def send_chunked(data):
            yield data

        for body, status, text in (
            (b"", 400, "not a valid JSON object"),
            (b'{"model": "llm"', 400, "not a valid JSON object"),
            (b'{"model": "llm", "model": "llm"}', 400, "more than one"),
            (b'{"model": "llm", "M\\u006fdel": "x"}', 400, "more than one"),
            (gzip.compress(b'{"model": "llm"}'), 400, "has the encoding gzip"),
            (b'{"model": 1}', 400, "needs a string"),
            (b'{"model": "llm", "a": %s}' % (b"[" * 200 + b"]" * 200), 400, "128 levels"),
            (b'{"model": "llm", "a": [%s1]}' % (b"1," * 10**6), 400, "1000000 values"),
            (build_body(3 << 20), 413, "larger than 3 MiB"),
            (send_chunked(build_body(3 << 20)), 413, "larger than 3 MiB"),
            (b'{"model": "down"}', 503, "no healthy upstream"),
        ):
            found, reply = await host.send(body)
            assert (found, text in reply["error"]["message"]) == (status, True), (
                host.envoy.tail_log()
            )
        _, reply = await host.send(b"\x0b\x02", **{"Content-Encoding": "br"})
        assert "has the encoding br" in reply["error"]["message"]
        assert not host.take_received()

        labels = {"model": "down", "backend": "b-predictor", "code": 503}
        assert await host.get_metric("envoy_model_requests", **labels) == 1

        large = build_body(5 << 19)
        assert (await host.send(send_chunked(large)))[0] == 200
        assert [item.body for item in host.take_received()] == [large]
        assert "script log" not in host.envoy.log.read_text()


async def test_a_long_list_of_models_is_complete(tmp_path):
    names = [[f"org/model-{group}-{number:02}" for number in range(100)] for group in range(8)]
    objects = [service(f"s{group}", ",".join(own)) for group, own in enumerate(names)]
    async with serve(tmp_path, objects, {"s7-predictor": 1}) as host:
        assert await host.list_models() == [name for own in names for name in own]
        assert await host.chat("org/model-7-99") == "s7-predictor/0"


async def test_a_script_error_reaches_no_backend(tmp_path, monkeypatch):
    load = scripts.load
    fault = "local fields, problem = find_fields(request.body)"
    monkeypatch.setattr(scripts, "load", lambda name: load(name).replace(fault, 'error("bug")'))
    async with serve(tmp_path, [service("a", "llm")], {"a-predictor": 1}) as host:
        status, reply = await host.send({"model": "llm"})
        assert (status, reply["error"]["code"]) == (500, "gateway_error")
        assert not host.take_received()


async def test_affinity_keeps_conversations_together(tmp_path):
    objects = [service("a", "llm", model_affinity="true")]
    async with serve(tmp_path, objects, {"a-predictor": 4}) as host:

        async def get_key(system, *turns, **fields):
            roles = ("user", "assistant") * len(turns)
            messages = [{"role": "system", "content": system}]
            messages += ({"content": text, "role": role} for text, role in zip(turns, roles))  # noqa: B905
            body = {"model": "llm", "messages": messages, **fields}
            await host.send(body, **{"x-ingressctl-affinity": "mine"})
            return host.take_received()[0].headers["x-ingressctl-affinity"]

        long = "rules " * 400
        assert await get_key("short", "q1") == await get_key("short", "q1", "a1", "q2")
        assert await get_key("short", "q1") != await get_key("short", "q2")
        assert await get_key(long, "q1") == await get_key(long, "q2")
        second_turn = await get_key(long, "q1", "a1", "q2")
        assert second_turn == await get_key(long, "q1", "a1", "q2", "a2", "q3")
        assert second_turn != await get_key(long, "other", "a1", "q2")
        given = await get_key("a", "b", prompt_cache_key="k")
        assert given == await get_key("c", "d", prompt_cache_key="k")
        assert given != await get_key("a", "b", prompt_cache_key="other")


async def test_affinity_bounds_the_load_of_a_popular_prompt(tmp_path):
    objects = [service("a", "llm", model_affinity="true")]
    async with serve(tmp_path, objects, {"a-predictor": 4}) as host:
        pods, tasks = host.pods.values(), []
        for pod in pods:
            pod.resume.clear()
        for _ in range(24):  # one by one, as Envoy counts only requests that have a connection
            tasks.append(asyncio.create_task(host.chat("llm")))
            await wait_until(lambda: sum(len(pod.received) for pod in pods) == len(tasks))
        for pod in pods:
            pod.resume.set()
        served = Counter(await asyncio.gather(*tasks))
        assert set(served) <= set(host.pods)
        assert 9 <= max(served.values()) <= 10  # 1.5 times the mean, and the one that exceeds it


async def test_plain_http_is_redirected_within_the_model_host(tmp_path):
    async with serve(tmp_path, [service("a", "llm")], {}, httpsRedirect=True) as host:
        reply = await host.session.post(CHAT, json={"model": "llm"}, allow_redirects=False)
        reply.release()
        assert (reply.status, reply.headers["location"]) == (308, f"https://{HOST}{CHAT}")


async def test_browsers_get_the_cors_headers_on_every_response(tmp_path):
    origin = "https://chat.example.com"
    cors = {"allowOrigins": ["https://a.org", "https://*.example.com"], "allowCredentials": True}
    options = {"cors": cors, "modelMaxRequestMiB": 1}
    async with serve(tmp_path, [service("a", "llm")], {"a-predictor": 1}, **options) as host:
        preflight = {"Origin": origin, "Access-Control-Request-Method": "POST"}
        async with host.session.options(CHAT, headers=preflight) as response:
            assert (response.status, response.headers["access-control-allow-origin"]) == (
                200,
                origin,
            )
        for request in (
            host.list_models(Origin=origin),
            host.chat("llm", Origin=origin),
            host.chat("other", Origin=origin),
        ):
            await request
            assert host.last_headers["access-control-allow-origin"] == origin
        large = "x" * (1 << 20)
        for sender in (origin, "https://a.org"):
            assert await host.chat("llm", large, Origin=sender) == 413
            assert host.last_headers["access-control-allow-origin"] == sender
            assert host.last_headers["access-control-allow-credentials"] == "true"
        for sender in ("https://example.com", "http://a.example.com", "https://a.org.net"):
            assert await host.chat("llm", large, Origin=sender) == 413
            assert "access-control-allow-origin" not in host.last_headers


async def test_an_administrator_adds_exact_paths(tmp_path):
    extra = ["/v2/re.rank", *(f"/{'x' * 60}/{number}" for number in range(31))]
    objects = [service("a", "llm")]
    async with serve(tmp_path, objects, {"a-predictor": 1}, modelExtraPaths=extra) as host:
        for path in (*INFERENCE_PATHS, *extra):
            assert (await host.send({"model": "llm"}, path))[0] == 200
            assert [item.path for item in host.take_received()] == [path]
        for path in ("/v2/reXrank", "/v2/re.rank/x", "/tokenize/../sleep", "/x/tokenize"):
            status, reply = await host.send({"model": "llm"}, path)
            assert (status, "ingress.modelExtraPaths" in reply["error"]["message"]) == (404, True)


async def test_up_serves_the_model_host_at_its_own_address(tmp_path):
    async with serve(tmp_path, [service("a", "llm")], {"a-predictor": 1}) as host:
        address = f"127.0.0.1:{host.run.port}"
        assert await host.list_models(Host=address) == ["llm"]
        assert await host.chat("llm", Host=address) == "a-predictor/0"
        for models, status in ((None, 404), ("other", 200)):
            host.run.lines.clear()
            objects = [config(modelHost="new.example.com"), service("a", models)]
            host.run.path.write_text(yaml.safe_dump_all(objects))
            await host.run.wait_for_log("serving")
            await host.run.up._gateway.server.wait_for_acks()
            async with host.session.get("/v1/models", headers={"Host": address}) as response:
                assert response.status == status
        assert not [line for line in host.run.lines if "rejected" in line]


async def test_each_canary_and_revision_gets_the_name_that_it_expects(tmp_path):
    revisions = knative_service("c", "code", model_rewrite="code=new, code=old on c-00001")
    revisions["spec"]["traffic"] = [
        {"revisionName": name, "percent": 50} for name in ("c-00001", "c-00002")
    ]
    rewrite = "chat=org/model-1\nchat = m2 on a-next-predictor"
    objects = (
        domain(),
        service("a", "chat,own", canary=50, model_rewrite=rewrite),
        service(
            "b", "cold", mode="Knative", model_rewrite="cold=org/revision on b-predictor-00001"
        ),
        revisions,
    )
    expected = {
        "chat": {"a-predictor": "org/model-1", "a-next-predictor": "m2"},
        "own": {"a-predictor": "own", "a-next-predictor": "own"},
        "cold": {"b-predictor-00001": "org/revision"},
        "code": {"c-00001": "old", "c-00002": "new"},
    }
    pods = {backend: 1 for names in expected.values() for backend in names}

    async def send_in_pieces(data):
        for start in range(0, len(data), 1 << 16):
            yield data[start : start + (1 << 16)]

    async with serve(tmp_path, objects, pods) as host:
        for model, names in expected.items():
            found = {}
            for number in range(30):
                prompt = {"prompt": "x" * (number if number > 3 else 3 << 20)}
                # With the model first, its chunk passes the hop before the rest has arrived.
                body = {"model": model, **prompt} if number < 2 else {**prompt, "model": model}
                data = json.dumps(body).encode()
                _, reply = await host.send(send_in_pieces(data) if number % 2 else data)
                backend = reply["choices"][0]["message"]["content"].partition("/")[0]
                [received] = host.take_received()
                found[backend] = json.loads(received.body)["model"]
                assert json.loads(received.body) == {**body, "model": names[backend]}
                assert "x-ingressctl-model-field" not in received.headers
            assert found == names
        assert await host.get_metric("envoy_model_requests", model="chat") == 30

        forged = {"Host": "b.ns.example.com", "x-ingressctl-model-field": "json 1 5 cold"}
        await host.send({"model": "cold"}, **forged)
        assert host.take_received()[0].body == b'{"model": "cold"}'
