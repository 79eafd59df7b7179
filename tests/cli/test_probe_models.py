"""`probe` and `explain --send` judge who answered, and quote only a cause that fits."""

# ruff: noqa: F811 - the tests' parameters are imported fixtures

import json
from itertools import cycle

import pytest
from aiohttp import web

from tests import builders
from tests.cli.compare_servers import serve
from tests.cli.probe_commands import (  # noqa: F401
    HOST,
    HOSTS,
    NGINX,
    PASSWORD,
    PREDICTOR,
    PRIVATE,
    READY,
    TAGS,
    URL,
    WEIGHTS,
    build_custom,
    build_service,
    build_split,
    command,
    list_flagged,
    probe,
    quick_retry,
    respond_as,
)
from tests.cli.probe_gateways import describe_model, respond, route
from tests.repros import commands

SETTING = "--set=inferenceservice-config.ingress"
PATHS = SETTING + ".pathTemplate=/serving/{{ .Namespace }}/{{ .Name }}"
DOMAINS = SETTING + '.additionalIngressDomains=["example.org"]'
V2 = {"protocolVersion": "v2"}
MISSING = respond(404, '{"error": "Model with name iris does not exist."}')
PAGE = respond(200, "<html>Sign in</html>")


def of_format(name, **fields):
    return {"modelFormat": {"name": name}, **fields}


@pytest.mark.parametrize(
    ("model", "response", "is_accepted"),
    [
        ({}, MISSING, False),
        ({}, PAGE, False),
        ({}, respond(200), False),
        ({}, respond(200, '{"name": "fraud", "ready": true}'), False),
        ({}, respond(200, '{"name": "iris", "ready": "False"}'), False),
        ({}, respond(200, '{"data": [1], "model_version_status": 2}'), False),
        ({}, respond(200, "[" * 50_000), False),
        (V2, respond(200), True),
        (V2, respond(400), False),
        ({"runtime": "kserve-mlserver"}, respond(200), True),
        ({"args": ["--model_name=rose"]}, respond(200, '{"name": "rose"}'), True),
        ({"args": ["--model_name=$(NAME)"]}, MISSING, True),
        ({"image": "acme/trees:1"}, PAGE, True),
        ({"runtime": "acme-trees"}, MISSING, True),
        (of_format("onnx", **V2), respond(400), True),
        (of_format("onnx", **V2), PAGE, False),
        (
            of_format("tensorflow"),
            respond(200, '{"model_version_status": [{"state": "AVAILABLE"}]}'),
            True,
        ),
        (
            of_format("tensorflow"),
            respond(200, '{"model_version_status": [{"state": "END"}]}'),
            False,
        ),
        (of_format("vLLM"), respond(200, '{"data": [{"id": "iris"}]}'), True),
        (of_format("vLLM"), respond(200, '{"data": [{"id": "fraud"}]}'), False),
    ],
)
async def test_a_known_server_must_confirm_its_model(probe, model, response, is_accepted):
    gateway = route((), dict.fromkeys(HOSTS, response))
    codes, _ = await probe(gateway, objects=[build_service(**model)])
    assert codes == ([] if is_accepted else ["IC9012"])


async def test_the_hugging_face_server_may_lack_the_openai_api(probe):
    gateway = route((), dict.fromkeys(HOSTS, respond(404, '{"detail": "Not Found"}')))
    objects = [build_service(**of_format("huggingface"))]
    codes, report = await probe(gateway, "--setup=kserve", objects=objects)
    assert (codes, report["probes"][0]["path"]) == ([], "/openai/v1/models")


async def test_a_runtime_with_another_image_is_neither_judged_nor_asked_to_predict(probe):
    runtime, gateway = builders.runtime(), route(HOSTS, {HOST: MISSING})
    runtime["spec"]["containers"][0]["image"] = "acme/trees:1"
    assert (await probe(gateway, objects=[build_service(), runtime]))[0] == []
    assert not any(request.path.endswith(":predict") for request in gateway.requests)


async def test_a_transformer_may_answer_anything(probe):
    obj = build_service()
    obj["spec"]["transformer"] = build_custom()["spec"]["predictor"]
    hosts = (*HOSTS, "iris-transformer-demo.example.com")
    _, report = await probe(route((), dict.fromkeys(hosts, MISSING)), WEIGHTS, objects=[obj])
    assert list_flagged(report) == {f"http://{PREDICTOR}"}


@pytest.mark.parametrize(("percent", "size"), [(0, 1), (50, 7), (80, 21), (5, 90), (1, 100)])
async def test_the_smallest_share_sizes_the_sample(probe, percent, size):
    _, report = await probe(route(HOSTS), WEIGHTS, "--rate=1e6", objects=[build_split(percent)])
    assert report["probes"][0]["requests"] == size


@pytest.mark.parametrize(
    ("obj", "statuses", "counts"),
    [(build_split(20), [200] * 4 + [502], "6 of 34"), (build_service(), [502, 200], "6 of 11")],
)
async def test_a_failure_that_recurs_is_kept(probe, obj, statuses, counts):
    statuses = cycle(statuses)

    def answer(request):
        return web.Response(status=405 if ":" in request.path else next(statuses), text=READY)

    _, report = await probe(route(HOSTS, {HOST: answer}), WEIGHTS, objects=[obj])
    (finding,) = report["findings"]
    assert finding["message"].endswith(f"502 server error ({counts} failed)")
    assert finding["help"].startswith("check the model's pods")


async def test_a_tag_must_reach_its_variant(probe):
    def select(request):
        return respond_as(request.headers.get("Knative-Serving-Tag", "stable"))(request)

    gateway = route((), dict.fromkeys((*HOSTS, f"stable-{PREDICTOR}", f"blue-{PREDICTOR}"), select))
    codes, report = await probe(gateway, WEIGHTS, objects=[build_split(0, annotations=TAGS)])
    assert (codes, list_flagged(report)) == (["IC9012"], {f"http://blue-{PREDICTOR}"})


@pytest.mark.parametrize("path", ["/v1/models/iris:predict", "/v2/models/iris/infer"])
async def test_a_password_must_cover_both_inference_paths(probe, path):
    def answer(request):
        return web.Response(status=405 if request.path == path else 401)

    objects = [build_service(annotations=PASSWORD)]
    codes, report = await probe(route((), dict.fromkeys(HOSTS, answer)), *NGINX, objects=objects)
    assert codes == ["IC9004"]
    assert path in report["findings"][0]["message"]


async def test_the_summary_counts_the_urls_for_which_knative_answered(command):
    hosts = ("iris.demo.example.com", "iris-predictor.demo.example.com")
    knative = respond(200, **{"K-Network-Hash": "ingressctl"})
    async with serve(route((), dict.fromkeys(hosts, knative))) as address:
        done = await command("probe", "--gateway", address, objects=[build_service(mode="Knative")])
    assert done.out.splitlines()[-3:] == [
        "",
        "Knative confirmed the route of 2 public URLs. Add --wake to ask the models too.",
        "4 probes: 4 ok",
    ]


@pytest.mark.parametrize(
    ("status", "line"),
    [
        (401, "2 protected URLs refused the anonymous request as expected, so no model was asked."),
        (502, "2 of 2 public URLs reached no model."),
    ],
)
async def test_the_summary_tells_a_refusal_from_an_outage(command, status, line):
    objects = [build_service(annotations=PASSWORD)]
    async with serve(route((), dict.fromkeys(HOSTS, respond(status)))) as address:
        done = await command("probe", *NGINX, "--gateway", address, objects=objects)
    assert [text for text in done.out.splitlines() if " URLs " in text] == [line]


@pytest.mark.parametrize(
    "flag", [WEIGHTS, "--provider=envoy", "--setup=kserve", "--setup=ingressctl"]
)
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
async def test_a_private_service_is_tried_at_each_url_of_a_public_one(probe, mode, flag):
    async def list_urls(expected, **labels):
        objects = [build_service(mode=mode, annotations=TAGS, labels=labels)]
        _, report = await probe(route(()), flag, PATHS, DOMAINS, "--rate=1e6", objects=objects)
        return {item["url"] for item in report["probes"] if item["expected"] == expected}

    public = await list_urls("answer")
    closed = await list_urls(
        "closed", **PRIVATE, **{"networking.knative.dev/visibility": "cluster-local"}
    )
    assert len(public) >= 2
    assert closed >= {*public, "http://iris-predictor.demo", "http://iris-predictor.demo.svc"}


@pytest.mark.parametrize("build", [build_service, build_custom])
async def test_a_login_form_for_unknown_hosts_and_paths_is_no_exposed_model(probe, build):
    prefixes, tokens = ["/serving/demo/iris/"], iter(range(1000))

    async def gateway(request):
        if request.host in HOSTS or request.path.startswith(tuple(prefixes)):
            return web.json_response(describe_model(request.path))
        title = "Portal" if request.host == "example.com" else "Sign in"
        return web.Response(text=f"<html>{title} <input value=a{next(tokens)}></html>")

    objects = [build_service(), build("secret", labels=PRIVATE)]
    assert (await probe(gateway, WEIGHTS, PATHS, objects=objects))[0] == []
    prefixes.append("/serving/demo/secret/")
    _, report = await probe(gateway, WEIGHTS, PATHS, objects=objects)
    assert list_flagged(report) == {"http://example.com/serving/demo/secret"}


@pytest.mark.parametrize("build", [build_service, build_custom])
async def test_a_private_model_as_the_default_backend_is_exposed(probe, build):
    codes, _ = await probe(route((), {"*": respond(200, READY)}), objects=[build(labels=PRIVATE)])
    assert "IC9003" in codes


async def test_files_do_not_show_that_a_request_is_harmless(probe):
    idle, gateway = build_service(mode="RawDeployment"), route(())
    idle["spec"]["predictor"]["minReplicas"] = 0
    graph = build_service("chain", "RawDeployment") | {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "iris"}]}}},
    }
    codes, _ = await probe(gateway, "--setup=beside", objects=[idle, graph])
    assert (codes, gateway.requests) == (["IC9010", "IC9010"], [])


async def test_a_dropped_connection_is_described_in_words(probe):
    def drop(request):
        request.transport.close()
        return web.Response()

    _, report = await probe(route(HOSTS, {HOST: drop}))
    assert report["probes"][0]["observed"] == "connection closed without a response"


@pytest.fixture
def send(command):
    async def call(gateway, url, *flags, objects=None):
        async with serve(gateway) as address:
            words = ("explain", url, "--send", "--gateway", address, *flags)
            return (await command(*words, objects=objects)).out

    return call


@pytest.mark.parametrize(
    ("provider", "variant", "differs"),
    [("envoy", "blue", False), ("envoy", "stable", True), ("ingress", "blue", True)],
)
async def test_explain_compares_the_variant(send, provider, variant, differs):
    flags = (f"--provider={provider}", "-H", "Knative-Serving-Tag: blue")
    gateway = route((), {HOST: respond_as(variant)})
    output = await send(gateway, URL, *flags, objects=[build_split(10, annotations=TAGS)])
    assert f"variant:   {variant}\n" in output
    assert ("IC9011" in output) == differs


async def test_explain_quotes_an_error_without_credentials_or_control_characters(send):
    gateway = route((), {HOST: respond(500, "bad\nshape\x1b for hunter22 " + "x" * 5000)})
    output = await send(gateway, URL, "-H", "Authorization: Bearer hunter22", "-ojson")
    assert json.loads(output)["sent"]["error"] == "bad shape for *** ".ljust(299, "x")
    assert "IC9013" in output


@pytest.mark.parametrize(("url", "source"), [(URL, "backend"), ("http://a.example.com", "gateway")])
async def test_explain_finds_out_whose_404_it_is(send, url, source):
    gateway = route((), {HOST: MISSING, "*": respond(404, "no route for this host")})
    assert f"observed:  404 from the {source}" in await send(gateway, url, "-H", "x-api-key: key")
    assert ["x-api-key" in request.headers for request in gateway.requests] == [True, False]


def test_explain_does_not_blame_retries_for_a_404():
    words = "explain http://iris.ml.example.com/ --setup kserve"
    assert "IC3311" in commands.run("probe-blames-retries", {"kourier": "istio"}, words).out
    output = commands.run("probe-blames-retries", {}, words).out
    assert ("404" in output, "IC3311" in output) == (True, False)
