"""`canary compare` through `up`, with two versions of a model that disagree on known rows."""

import asyncio
import json
import re
import shlex
import sys

import aiohttp
import pytest
from aiohttp import web

from ingressctl.core.model import VARIANT_HEADER
from ingressctl.core.settings import Settings
from ingressctl.proxy.local import backends
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.compare_servers import ROWS, predict, serve
from tests.envoy.local_proxy import running
from tests.envoy.tag_guide import BLUE, CANARY, FIRST, GUIDE, KNATIVE, SERVING
from tests.envoy.up_process import run_up
from tests.ports import allocate_port

TAG_HEADER = "Knative-Serving-Tag"
TRANSFORMER = f"""
  transformer:
    containers:
      - name: kserve-container
        image: example.org/iris-transformer:1
        args: [--predictor_host=iris-incluster.demo]
        env: [{{name: PROPAGATE_HEADERS, value: {TAG_HEADER}}}]
"""


async def compare(up, *flags):
    words = ("canary", "iris", "compare", "-f", up.path, "-d", ROWS, *flags)
    return await asyncio.to_thread(run, *words, "--gateway", f"127.0.0.1:{up.port}", "-o", "json")


def assign(**addresses):
    pairs = (f"iris-{name.replace('_', '-')}={address}" for name, address in addresses.items())
    return tuple(map(backends.parse, pairs))


@pytest.fixture
async def versions():
    async with serve(predict("stable")) as stable, serve(predict("blue")) as canary:
        yield stable, canary


async def test_standard_mode(tmp_path, versions):
    (file := tmp_path / "iris.yaml").write_text(FIRST + BLUE)
    stable, canary = versions
    async with running(file, backends=assign(predictor=stable, blue_predictor=canary)) as up:
        done = await compare(up)
    assert done.code == 1, done.err
    assert [item["line"] for item in json.loads(done.out)["differences"]] == [3, 7]


@pytest.mark.slow
@pytest.mark.parametrize("settings", [Settings(provider="envoy"), SERVING], ids=["", "serving"])
async def test_knative_mode_names_the_revisions_of_up(tmp_path, versions, settings):
    (file := tmp_path / "iris.yaml").write_text(KNATIVE)
    (tmp_path / "old").mkdir()
    (tmp_path / "old/iris.yaml").write_text(KNATIVE)
    assigned = assign(predictor_00001=versions[0], predictor_00003=versions[1])
    async with running(file, settings=settings, backends=assigned) as up:
        for version in (2, 3):
            file.write_text(CANARY.replace("iris/2", f"iris/{version}"))
            await up.wait_for_log(f"created revision iris-predictor-0000{version}")
        await up.up._gateway.server.wait_for_acks()
        results = [await compare(up), await compare(up, "--against", tmp_path / "old")]
    for done, model in zip(results, (None, "gs://models/iris/1"), strict=True):
        assert done.code == 1, done.err
        report = json.loads(done.out)
        assert [item["line"] for item in report["differences"]] == [3, 7]
        assert [
            (report[side]["backend"], report[side]["model"]) for side in ("stable", "canary")
        ] == [
            ("iris-predictor-00001", model),
            ("iris-predictor-00003", "gs://models/iris/3"),
        ]


@pytest.mark.parametrize("returns_variant", [True, False], ids=["", "unconfirmed"])
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
async def test_through_a_transformer_that_forwards_the_tag(
    tmp_path, versions, mode, returns_variant
):
    first, second = (FIRST, FIRST + BLUE) if mode == "Standard" else (KNATIVE, CANARY)
    names = (
        ("predictor", "blue_predictor", "transformer")
        if mode == "Standard"
        else ("predictor_00001", "predictor_00002", "transformer_00001")
    )
    calls, alias_port = [], allocate_port()

    async def transform(request):
        headers = {"Host": "iris-incluster.demo", TAG_HEADER: request.headers[TAG_HEADER]}
        url = f"http://127.0.0.1:{alias_port}{request.path}"
        async with aiohttp.request(
            "POST", url, json=await request.json(), headers=headers
        ) as reply:
            calls.append(reply.headers[VARIANT_HEADER])
            variant = {VARIANT_HEADER: calls[-1]} if returns_variant else {}
            return web.json_response(await reply.json(), headers=variant)

    (file := tmp_path / "iris.yaml").write_text(first + TRANSFORMER)
    async with serve(transform) as address:
        assigned = assign(**dict(zip(names, (*versions, address), strict=True)))
        async with running(file, backends=assigned) as up:
            up.up.backend_manager._internal_port = alias_port  # only graphs open it otherwise
            file.write_text(second + TRANSFORMER)
            await up.wait_for_log(f"tag {'blue' if mode == 'Standard' else 'prev'} of iris:")
            await up.up._gateway.server.wait_for_acks()
            done = await compare(up)
    if returns_variant:
        assert done.code == 1, done.err
        assert [item["line"] for item in json.loads(done.out)["differences"]] == [3, 7]
        assert len(set(calls)) == 2
    else:
        assert done.code == 2
        assert "have the transformer copy" in done.err


async def test_one_server_behind_both_tags_never_passes(tmp_path, versions):
    (file := tmp_path / "iris.yaml").write_text(FIRST + BLUE)
    same = assign(predictor=versions[0], blue_predictor=versions[0])
    async with running(file, backends=same) as up:
        done = await compare(up)
    assert done.code == 2
    assert "both tags lead to the server at" in done.err


@pytest.mark.parametrize(
    "settings", tiers.sample([Settings(provider="envoy"), SERVING]), ids=["", "serving"]
)
async def test_a_single_revision_never_passes(tmp_path, versions, settings):
    (file := tmp_path / "iris.yaml").write_text(CANARY)
    async with running(file, settings=settings, backends=assign(predictor=versions[0])) as up:
        done = await compare(up)
    assert done.code == 2
    assert "cannot confirm that" in done.err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("second_version", "code", "message"),
    [("2", 1, "6 of 8 responses agree"), ("1", 2, "up runs the same command for both versions")],
)
async def test_the_recipe_of_the_guide_for_knative_mode(monkeypatch, second_version, code, message):
    monkeypatch.chdir(root := GUIDE.parents[2])
    text = GUIDE.read_text().replace("\\\n", "").replace(".py 2", f".py {second_version}")
    up, compare = map(shlex.split, re.findall(r"(?m)^ingressctl (?:up|(?=canary))(.*)", text))
    async with run_up(root, up) as address:
        done = await asyncio.to_thread(run, *compare, "--gateway", address)
    assert done.code == code, done.err
    assert message in done.out + done.err


@pytest.mark.slow
@pytest.mark.parametrize(("version", "agreeing"), [(2, 6), (3, 8)])
async def test_the_models_of_the_rollout_guide(tmp_path, version, agreeing):
    guide, root = GUIDE.with_name("rollouts.md").read_text(), GUIDE.parents[2]
    (file := tmp_path / "iris.yaml").write_text(re.search(r"(?s)```yaml\n(.*?)```", guide)[1])
    server = f"{shlex.quote(sys.executable)} examples/iris/iris_server.py"
    servers = (f"--run=iris-predictor={server} 1", f"--run=iris-next-predictor={server} {version}")
    async with run_up(root, ("-f", file, *servers)) as address:
        flags = ("-f", file, "-d", f"@{root}/examples/iris/requests.jsonl", "--gateway", address)
        done = await asyncio.to_thread(run, "canary", "iris", "compare", *flags)
    assert f"{agreeing} of 8 responses agree" in done.out, done.err
