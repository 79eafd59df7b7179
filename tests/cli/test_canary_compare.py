"""`canary compare` against a gateway that the test controls."""

import asyncio
import json
import ssl

import pytest
import yaml
from aiohttp import web

from ingressctl.cli.canary.compare import client, differences, replay, request_file
from ingressctl.core.model import VARIANT_HEADER
from tests import tiers
from tests.cli.canary_manifests import STANDARD
from tests.cli.cli_runner import run
from tests.cli.compare_servers import ROWS, predict, route_by_tag, serve
from tests.unit.cluster.client.client_certificates import certificate

KEY = "0123456789abcdef"
GATEWAY = route_by_tag(predict)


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
        "8 of 10 responses agree (80%)",
        "Largest numeric difference: 0.5 (line 3, $.predictions[0])",
        "Failed: 100% must agree",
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
            ("--ignore-field predictions", 1),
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
    assert done.code == 1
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


@pytest.mark.parametrize("module", [request_file, client])
async def test_the_size_of_a_body_is_limited(compare, monkeypatch, module):
    monkeypatch.setattr(module, "MAX_BODY_BYTES", 10)
    assert "is larger than" in (await compare()).err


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
    assert (done.code, received) == (0, [path, path])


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
    assert done.code == 2 or "Bearer ***" in done.out
    assert KEY not in done.out + done.err
    assert "\x1b" not in done.out


async def hang_as_canary(request):
    if request.headers["Knative-Serving-Tag"] == "blue":
        await asyncio.Event().wait()
    return await GATEWAY(request)


async def test_time_and_concurrency_are_bounded(compare, received, monkeypatch):
    monkeypatch.setattr(replay, "PROGRESS_SECONDS", 0.1)
    done = await compare("--timeout", "500ms", "--concurrency", "2", gateway=hang_as_canary)
    assert done.code == 3
    assert len(received) <= 4
    assert "compared 0 of 10" in done.err
    assert "stopped after 0 of 10" in done.out


async def test_a_side_that_keeps_disconnecting_ends_the_run(compare):
    async def disconnect_canary(request):
        response = await GATEWAY(request)
        if response.headers[VARIANT_HEADER] == "blue":
            request.transport.abort()
        return response

    done = await compare(gateway=disconnect_canary, rows=ROWS * 5)
    assert done.code == 3
    assert "stopped after 20 of 50" in done.out


A, B = ({"name": name, "datatype": "FP32", "data": [1]} for name in "ab")


@pytest.mark.parametrize(
    ("stable", "canary", "expected"),
    [
        ({"id": 1, "created": 1, "a": 1}, {"id": 2, "created": 2, "a": 1.0}, {}),
        ({"predictions": [{"id": 1}]}, {"predictions": [{"id": 3}]}, {"$.predictions[0].id": 2}),
        ({"outputs": [A, B]}, {"outputs": [B, A]}, {}),
        ({"a": [{"b": 1, "took": 1}], "c": 1}, {"a": [{"b": 2}], "c": 1}, {}),
        ({"a.b": None}, {}, {'$["a.b"]': None}),
        ([True, 0.3], [1, 0.4, 2], {"$[0]": None, "$[1]": 0.1, "$[2]": None}),
        ([float("nan"), 1], [float("nan")] * 2, {"$[1]": None}),
        (10**400, 0.5, {"$": None}),
        ("", "", {"$": None}),
    ],
)
def test_differences(stable, canary, expected):
    comparator = differences.Comparator(("took", "a[*].b"), is_status_only=False)
    found = comparator.compare(differences.Response(200, stable), differences.Response(200, canary))
    assert {item.path: item.distance for item in found} == expected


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
    assert "Failed: every request failed on at least one side" in done.out, done.err
    assert ("blue is cluster-local" in done.err) == is_private
