"""`canary compare` against a gateway that the test controls."""

import asyncio
import base64
import itertools
import json
import ssl

import pytest
import yaml
from aiohttp import web

from ingressctl.cli.canary.compare import runner
from ingressctl.cluster.rollouts.comparison import replay
from ingressctl.core.model import VARIANT_HEADER
from tests import tiers
from tests.cli.canary_manifests import STANDARD
from tests.cli.cli_runner import run
from tests.cli.compare_servers import ROWS, predict, route_by_tag, serve
from tests.unit.cluster.client.client_certificates import certificate

KEY = "0123456789abcdef"
GATEWAY = route_by_tag(predict)


@pytest.fixture(autouse=True)
def _short_warm_up(monkeypatch):
    monkeypatch.setattr(replay, "WARM_UP_PAUSES", (0,))


@pytest.fixture
def received():
    return []


@pytest.fixture
def compare(tmp_path, received):
    async def call(*flags, gateway=GATEWAY, rows=ROWS, manifest=STANDARD, tls=None):
        async def record(request):
            received.append(request.path)
            return await gateway(request)

        (tmp_path / "iris.yaml").write_text(manifest)
        (tmp_path / "rows").write_bytes(rows.encode(errors="surrogateescape"))
        files = ("-f", tmp_path / "iris.yaml", "-d", f"@{tmp_path / 'rows'}", "--provider", "istio")
        async with serve(record, tls) as address:
            words = ("canary", "iris", "compare", "blue", *files, "--gateway", address, *flags)
            return await asyncio.to_thread(run, *words)

    return call


def respond(body, **options):
    async def handle(_):
        return web.json_response(body, **options)

    return route_by_tag(lambda _: handle)


async def test_one_screen_has_the_models_and_the_differences(compare):
    done = await compare()
    lines = [" ".join(line.split()) for line in done.out.splitlines()]
    assert done.code == 1, done.err
    assert lines[1].startswith("stable iris-predictor gs://iris/1 200 x10 ")
    assert lines[2].startswith("blue iris-blue-predictor gs://iris/2 200 x10 ")
    assert lines[5:] == [
        "3 $.predictions[0] 3 3.5",
        "7 $.predictions[0] 7 7.5",
        "",
        "8 of 10 responses agree (80%); the minimum is 100%",
        "Numeric differences: median 0.5, P99 0.5, largest 0.5 (line 3, $.predictions[0])",
        "Only numbers differ",
        "It would pass with --tolerance 0.5 (in a plan's compare, tolerance: 0.5)",
        "Sent again to stable: 2 of 2 differing requests got the same response each time",
        "Ignored as part of the envelope: $.id",
        "Failed: 2 of 10 responses differ; 100% must agree",
    ]


@pytest.mark.parametrize(
    ("form", "load"), tiers.sample([("json", json.loads), ("yaml", yaml.safe_load)])
)
@pytest.mark.parametrize(("row", "lines"), [(3, range(2, 61, 2)), (1, ())])
async def test_structured_output_has_every_difference(compare, form, load, row, lines):
    done = await compare("-o", form, rows=f'\n{{"instances": [{row}]}}\r\n' * 30)
    assert [item["line"] for item in load(done.out)["differences"]] == list(lines)
    assert done.code == bool(lines)


@pytest.mark.parametrize(
    ("flags", "code"),
    tiers.sample(
        [
            ("--tolerance 0.5", 0),
            ("--tolerance 0.49", 1),
            ("--tolerance nan", 2),
            ("--min-agreement 80", 0),
            ("--min-agreement 80.1%", 1),
            ("--min-agreement 0.99", 2),
            ("--status-only", 0),
            ("--ignore-field predictions", 2),
            ("--tolerance predictions=17%", 0),
            ("--min-row-agreement 80%", 0),
            ("--max-latency-ratio 0.5", 2),
            ("--rate 0", 2),
            ("--dry-run", 2),
            ("-H Knative-Serving-Tag:stable", 2),
            ("--cacert missing", 2),
            ("blue", 2),
            ("green", 0),
        ],
        4,
    ),
)
async def test_exit_code(compare, flags, code):
    done = await compare(*flags.split())
    assert done.code == code, done.err


@pytest.mark.parametrize(
    "flags", tiers.sample([(), ("--status-only",), ("--min-agreement", "0")], unpack=False)
)
@pytest.mark.parametrize("status", [200, 307, 400])
async def test_identical_errors_never_pass(compare, flags, status):
    gateway = respond({"error": "bad shape"}, status=status, headers={"Location": "/"})
    done = await compare(*flags, gateway=gateway)
    assert done.code == 2
    assert f"{status} bad shape" in done.out


@pytest.mark.parametrize(
    ("gateway", "provider", "reason"),
    tiers.sample(
        [
            (predict("stable"), "istio", "has no header"),
            (respond({}, headers={VARIANT_HEADER: "stable"}), "istio", "another variant"),
            (predict("stable"), "ingress", "does not reject an unknown host"),
        ]
    ),
)
async def test_an_ignored_tag_never_passes(compare, gateway, provider, reason):
    done = await compare("--provider", provider, gateway=gateway)
    assert (done.code, done.out) == (2, "")
    assert reason in done.err


async def test_tag_hosts_need_no_variant_header(compare):
    gateway = route_by_tag(predict, names_variant=False)
    assert "8 of 10" in (await compare("--provider", "ingress", gateway=gateway)).out


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"rows": ROWS + "{\n"}, "rows:11: invalid JSON"),
        ({"rows": '{"a": 1\n' + ROWS}, "rows:1: invalid JSON"),
        ({"rows": '{\n\n "a": 1,\n b\n}'}, "rows:4: invalid JSON"),
        ({"rows": ROWS + "[1]"}, "rows:11: the request is not a JSON object"),
        ({"rows": '{"a": "\udcff"}'}, "rows:1: the request is not UTF-8"),
        ({"rows": "[" * 200_000}, "nested too deeply"),
        ({"rows": '{"stream": true}'}, "streamed responses"),
        ({"rows": "\n"}, "there is no request"),
        ({"manifest": STANDARD.replace("iris/2", "iris/1")}, "the same model"),
        ({"manifest": STANDARD.replace("enable-tag-routing", "other")}, "add the annotation"),
        ({"manifest": STANDARD.partition("  canary:")[0]}, "has no canary"),
    ],
)
async def test_nothing_is_sent_for_bad_input(compare, received, options, message):
    done = await compare(**options)
    assert (done.code, received) == (2, [])
    assert message in done.err


@pytest.mark.parametrize(
    ("body", "path"),
    tiers.sample(
        [
            ({"inputs": [[1]]}, "/v1/models/iris:predict"),
            ({"inputs": [{"datatype": "FP32"}]}, "/v2/models/iris/infer"),
            ({"model": "m", "messages": []}, "/openai/v1/chat/completions"),
            ({"model": "m", "prompt": ""}, "/openai/v1/completions"),
            ({"model": "m", "input": ""}, "/openai/v1/embeddings"),
        ],
        2,
    ),
)
async def test_the_path_follows_the_format(compare, received, body, path):
    manifest, rows = STANDARD.replace("sklearn", "huggingface"), json.dumps(body, indent=2)
    done = await compare(gateway=respond([1]), rows="\ufeff" + rows, manifest=manifest)
    assert (done.code, received) == (0, [path] * 4)  # with the warm-up


@pytest.mark.parametrize(
    "flags",
    tiers.sample(
        [
            ("-H", f"Authorization: Bearer {KEY}"),
            ("-H", f"Authorization: Bearer {KEY}", "-o", "json"),
            ("-H", "Authorization:Bearer", KEY),
            ("--gateway", f"http://user:{KEY}@127.0.0.1"),
        ],
        unpack=False,
    ),
)
async def test_credentials_and_control_characters_are_not_printed(compare, flags):
    async def echo(request):
        return web.Response(text=f"\x1b[2J{request.headers['Authorization']}", status=401)

    done = await compare(*flags, gateway=echo)
    assert not done.out or "Bearer ***" in done.out
    assert KEY not in done.out + done.err
    assert "\x1b" not in done.out


async def hang_as_canary(request):
    if request.headers["Knative-Serving-Tag"] == "blue":
        await asyncio.Event().wait()
    return await GATEWAY(request)


async def test_the_time_is_bounded(compare, received, monkeypatch):
    monkeypatch.setattr(runner, "PROGRESS_SECONDS", 0.1)
    done = await compare("--timeout", "500ms", "--concurrency", "2", gateway=hang_as_canary)
    assert done.code == 3
    assert len(received) == 2  # the warm-up
    assert "compared 0 of 10" in done.err
    assert "stopped after 0 of 10" in done.out


@pytest.mark.parametrize(
    ("warm_calls", "text"), [(0, "the warm-up failed"), (1, "stopped after 20 of 50")]
)
async def test_a_side_that_keeps_disconnecting_ends_the_run(compare, warm_calls, text):
    calls = itertools.count()

    async def disconnect_canary(request):
        response = await GATEWAY(request)
        if response.headers[VARIANT_HEADER] == "blue" and next(calls) >= warm_calls:
            request.transport.abort()
        return response

    done = await compare(gateway=disconnect_canary, rows=ROWS * 5)
    assert done.code == 3
    assert text in done.out
    assert "blue was not judged" in done.err


async def test_tls_verifies_the_services_host_at_the_gateways_address(compare, tmp_path):
    own, other = (certificate(tmp_path, f"{name}-demo.example.com") for name in ("iris", "other"))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(own)
    assert "8 of 10" in (await compare("--cacert", own, tls=tls)).out
    assert "certificate verify failed" in (await compare("--cacert", other, tls=tls)).err


@pytest.mark.parametrize("is_private", [True, False])
async def test_a_404_from_a_private_service_is_explained(compare, is_private):
    async def refuse(_):
        return web.Response(status=404)

    objects = list(yaml.safe_load_all(STANDARD))
    for obj in objects:
        if is_private and obj["kind"] == "InferenceService":
            obj["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
            obj["metadata"]["annotations"]["ingressctl.dev/split-in-cluster"] = "true"
    done = await compare(gateway=refuse, manifest=yaml.safe_dump_all(objects))
    assert "the stable version answered no request: status 404" in done.out, done.err
    assert ("blue is cluster-local" in done.err) == is_private


def answer_with(predict_row):
    """Return a gateway whose versions answer each row with ``predict_row(tag, row)``."""

    def model(tag):
        async def handle(request):
            rows = (await request.json())["instances"]
            return web.json_response({"predictions": [predict_row(tag, row) for row in rows]})

        return handle

    return route_by_tag(model)


async def test_batches_are_reported_by_row_and_by_label(compare):
    gateway = answer_with(lambda tag, row: "dog" if tag == "blue" and row < 2 else "cat")
    rows = json.dumps([{"instances": list(range(100))}] * 3)
    done = await compare("--min-row-agreement", "99%", gateway=gateway, rows=rows)
    assert done.code == 1
    assert "\n1#3 " in done.out
    assert (
        "0 of 3 responses agree (0%)\n294 of 300 rows agree (98%); the minimum is 99%\n" in done.out
    )
    assert "Label changes: cat -> dog x6\n" in done.out


async def test_a_model_that_disagrees_with_itself_is_pointed_out(compare):
    numbers = itertools.count()
    gateway = answer_with(lambda *_: next(numbers))
    done = await compare("-o", "json", "--ignore-field", "typo", gateway=gateway)
    report = json.loads(done.out)
    assert (report["result"], report["noise"]) == ("AnswersDiffer", {"sampled": 10, "agreeing": 0})
    assert "stable answers the same request differently each time" in done.err
    assert "--ignore-field typo matched nothing" in done.err


async def test_saved_requests_can_be_compared_again(compare, tmp_path):
    saved = tmp_path / "differing.jsonl"
    indented = json.dumps([json.loads(row) for row in ROWS.splitlines()], indent=1)
    await compare("--save-differing", saved, rows=indented)
    assert saved.stat().st_mode & 0o077 == 0
    done = await compare("-d", f"@{saved}", "-o", "json", rows='{"instances": [1]}')
    found = [(item["file"], item["stable"]) for item in json.loads(done.out)["differences"]]
    assert found == [(str(saved), 3), (str(saved), 7)]


@pytest.mark.parametrize("name", ["rows", "missing/file"])
async def test_a_bad_destination_is_refused_first(compare, received, tmp_path, name):
    done = await compare("--save-differing", tmp_path / name)
    assert (done.code, received, (tmp_path / "rows").read_text()) == (2, [], ROWS)


async def test_a_bucket_gives_the_requests_of_the_compared_component(compare, tmp_path):
    for component, kind, row in [
        ("predictor", "request", 3),
        ("predictor", "response", 7),
        ("transformer", "request", 7),
    ]:
        (folder := tmp_path / "bucket" / component).mkdir(parents=True, exist_ok=True)
        record = {
            "bytes": base64.b64encode(json.dumps({"instances": [row]}).encode()).decode(),
            "reqType": f"org.kubeflow.serving.inference.{kind}",
            "component": component,
        }
        (folder / f"1-{kind}.json").write_text(json.dumps(record))
    done = await compare("-d", f"@{tmp_path / 'bucket'}", rows='{"instances": [1]}')
    assert "1 of 2 responses agree" in done.out
    assert "predictor/1-request.json:1 " in done.out
    assert "skipped 1 request of other components" in done.err


def edit_service(edit):
    objects = list(yaml.safe_load_all(STANDARD))
    edit(next(obj for obj in objects if obj["kind"] == "InferenceService")["spec"])
    return yaml.safe_dump_all(objects)


TRANSFORMED = edit_service(
    lambda spec: spec.update(transformer={"containers": [{"name": "main", "image": "pre:1"}]})
)
GRPC_ONLY = edit_service(
    lambda spec: spec["predictor"]["model"].update(ports=[{"name": "h2c", "containerPort": 8081}])
)


@pytest.mark.parametrize(
    ("status", "manifest", "remedy"),
    [
        (401, STANDARD, "-H 'Authorization"),
        (404, STANDARD, "--path"),
        (400, TRANSFORMED, "the requests bypass the transformer, so"),
        (503, GRPC_ONLY, "its only port is for gRPC"),
    ],
    ids=["key", "path", "transformer", "grpc"],
)
async def test_a_wrong_setup_stops_early_with_a_remedy(compare, received, status, manifest, remedy):
    done = await compare(gateway=respond({}, status=status), rows=ROWS * 50, manifest=manifest)
    assert done.code == 2
    assert f"stable rejects POST /v1/models/iris:predict (status {status})" in done.err
    assert remedy in done.err
    assert len(received) < 40
