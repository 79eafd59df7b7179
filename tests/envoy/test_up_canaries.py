"""`up` keeps Knative revisions across edits, and shows where each request went."""

import json
import re
import subprocess
from pathlib import Path

import aiohttp
import pytest
import yaml

from ingressctl.api.knative.ingresses import CLASS_ANNOTATION, expand_class
from ingressctl.api.kserve.config.configmaps import KSERVE_DEFAULTS
from ingressctl.core.settings import Settings
from ingressctl.proxy.local.request_log import RequestLog
from tests import tiers
from tests.access import builders
from tests.cli.cli_runner import run
from tests.envoy.local_proxy import running
from tests.envoy.tag_guide import BLUE, CANARY, FIRST, GUIDE, KNATIVE, SERVING

CLASS = expand_class("kourier")


async def call(up, host, tag=""):
    headers = {"Host": host, **({"Knative-Serving-Tag": tag} if tag else {})}
    async with aiohttp.request("GET", f"http://127.0.0.1:{up.port}/v1", headers=headers) as reply:
        return (await reply.json())["service"] if reply.ok else await reply.text()


async def wait_for_backend(up, host, tag, backend):
    for _ in range(9000):
        if await call(up, host, tag) == backend:
            return
    pytest.fail(f"{host} does not reach {backend}")


async def test_a_tag_reaches_a_standard_mode_canary(tmp_path):
    (file := tmp_path / "iris.yaml").write_text(FIRST)
    async with running(file, logs_requests=True) as up:
        file.write_text(FIRST + BLUE)
        await wait_for_backend(up, "iris-demo.example.com", "blue", "iris-blue-predictor")
        assert await call(up, "iris-demo.example.com") == "iris-predictor"
        logged = re.compile(
            r"200 GET /v1: iris, tag blue, rule \S+ -> iris-blue-predictor \(\d+ ms\)"
        )
        await up.until(lambda: any(map(logged.fullmatch, up.lines)))
        await call(up, "stable-iris-predictor-demo.example.com")
        await up.wait_for_log("200 GET /v1: iris, tag stable, rule ")
        assert "names no version" in await call(up, "iris-demo.example.com", "green")
        await up.wait_for_log("400 GET /v1: iris, refused tag green, rule ")
        file.write_text(FIRST + BLUE.replace("trafficPercent: 0", "trafficPercent: 30"))
        await up.wait_for_log("weights of iris: iris-predictor 70%, iris-blue-predictor 30%")


@pytest.mark.parametrize("has_config", [False, True], ids=["", "KServe's configuration"])
@pytest.mark.parametrize("manages_workloads", [True, False], ids=["alone", "KServe's router"])
async def test_a_graph_step_gets_the_share_as_in_a_cluster(tmp_path, manages_workloads, has_config):
    service = yaml.safe_load(FIRST + BLUE.replace("trafficPercent: 0", "trafficPercent: 50"))
    graph = builders.graph("g", {}, "Standard", {"serviceName": "iris"})
    graph["metadata"]["namespace"] = "demo"
    data = {key: json.dumps(dict(KSERVE_DEFAULTS[key])) for key in ("ingress", "router")}
    metadata = {"name": "inferenceservice-config", "namespace": "kserve"}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
    objects = [service, graph, *([config] if has_config else [])]
    (file := tmp_path / "iris.yaml").write_text(yaml.safe_dump_all(objects))
    write = frozenset({"routes", "workloads"} if manages_workloads else {"routes"})
    settings = Settings(provider="envoy", write=write, assume="ready")
    async with running(file, settings=settings) as up, aiohttp.ClientSession() as client:
        url, seen = f"http://127.0.0.1:{up.port}/", set()
        for _ in range(40):
            async with client.post(url, headers={"Host": "g-demo.example.com"}, json={}) as reply:
                seen.add((await reply.json())["service"])
        assert seen == {"iris-predictor", *(["iris-blue-predictor"] if manages_workloads else [])}
        assert (await up.get("iris-incluster.demo"))[0] == 404


@pytest.mark.parametrize(
    "settings", tiers.sample([Settings(provider="envoy"), SERVING]), ids=["", "serving"]
)
async def test_each_edit_of_a_model_creates_a_revision(tmp_path, settings):
    (file := tmp_path / "iris.yaml").write_text(KNATIVE)
    host = "iris.demo.example.com"
    async with running(file, settings=settings, logs_requests=True) as up:
        for version in (2, 3):
            file.write_text(CANARY.replace("iris/2", f"iris/{version}"))
            await wait_for_backend(up, host, "latest", f"iris-predictor-0000{version}")
            await up.up._gateway.server.wait_for_acks()  # each listener gets its routes separately
            assert f"created revision iris-predictor-0000{version}" in up.lines
            assert await call(up, host) == await call(up, host, "prev") == "iris-predictor-00001"
        await up.wait_for_log(
            "200 GET /v1: iris, tag latest, rule tag-latest-predict -> iris-predictor-00003"
        )
        await call(up, "prev-iris-predictor.demo.example.com")
        await up.wait_for_log("200 GET /v1: iris-predictor, tag prev, rule ")
        file.write_text(KNATIVE.replace("iris/1", "iris/3"))
        await wait_for_backend(up, host, "", "iris-predictor-00003")
        await up.wait_for_log("weights of iris-predictor: iris-predictor-00003 100%")
        file.write_text(FIRST)
        await wait_for_backend(up, "iris-demo.example.com", "", "iris-predictor")
        await up.status_becomes("iris-predictor.demo.example.com", 404)
    assert not any("only one revision" in line for line in up.lines)


@pytest.mark.parametrize(
    "settings", tiers.sample([Settings(provider="envoy"), SERVING]), ids=["", "serving"]
)
async def test_a_canary_without_an_earlier_revision_is_reported(tmp_path, settings):
    (file := tmp_path / "iris.yaml").write_text(CANARY)
    async with running(file, settings=settings, logs_requests=True) as up:
        await up.wait_for_log("tag latest of iris:")
        await call(up, "iris.demo.example.com", "prev")
        # The simulation of Serving goes on until `prev` is a second name of the only revision.
        if settings is SERVING:
            await up.wait_for_log("200 GET /v1: iris, tag prev, rule tag-prev-predict ")
        else:
            await up.wait_for_log("400 GET /v1: iris, refused tag prev, rule refuse-tags-predict ")
    assert any("canaryTrafficPercent has no effect" in line for line in up.lines)
    assert {line.split(":")[0] for line in up.lines if line[:4] == "tag "} == {"tag latest of iris"}


@pytest.mark.parametrize("against", tiers.sample(["old", "git:HEAD"]))
@pytest.mark.parametrize("flags", tiers.sample([(), ("--knative-serving",)], unpack=False))
def test_a_baseline_supplies_the_earlier_revision(tmp_path, monkeypatch, against, flags):
    monkeypatch.chdir(tmp_path)
    Path("old").mkdir()
    Path("old/other.yaml").write_text(KNATIVE.replace("name: iris", "name: other"))
    for path in ("old/iris.yaml", "iris.yaml"):
        Path(path).write_text(KNATIVE)
    identity = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
    for words in (("init", "-q"), ("add", "."), (*identity, "commit", "-qm", "Deploy")):
        subprocess.run(("git", *words), check=True)
    Path("iris.yaml").write_text(CANARY)
    out = run("up", "-f", "iris.yaml", "--against", against, "--dump", *flags).out
    assert set(re.findall(r"demo/(\w+-predictor-\d+):", out)) == {
        "iris-predictor-00001",
        "iris-predictor-00002",
    }


@pytest.mark.parametrize("wildcard", tiers.sample([False, True]))
async def test_an_unknown_host_gets_the_known_ones(tmp_path, wildcard):
    path = {"splits": [{"serviceName": "any", "serviceNamespace": "demo", "servicePort": 80}]}
    rule = {"hosts": ["*.example.org"], "visibility": "ExternalIP", "http": {"paths": [path]}}
    ingress = {
        "apiVersion": "networking.internal.knative.dev/v1alpha1",
        "kind": "Ingress",
        "metadata": {"name": "any", "namespace": "demo", "annotations": {CLASS_ANNOTATION: CLASS}},
        "spec": {"rules": [rule]},
    }
    (file := tmp_path / "iris.yaml").write_text(FIRST + f"---\n{yaml.dump(ingress)}" * wildcard)
    async with running(file, logs_requests=True) as up:
        assert "\n  iris-demo.example.com\n" in await call(up, "iris.example.com")
        await up.wait_for_log("404 GET /v1: unknown host iris.example.com")
        assert (await call(up, "a.example.org") == "any") == wildcard
        file.write_text(FIRST.replace("name: iris", "name: rose"))
        await up.status_becomes("rose-demo.example.com", 200)
        await up.status_becomes("a.example.org", 404)
        assert "\n  rose-demo.example.com\n" in await call(up, "a.example.org")


def test_output_that_is_no_log_entry_is_skipped():
    lines = []
    RequestLog(lines.append).add(b"\xff not JSON\n")
    assert not lines


async def test_up_warns_that_it_runs_no_plan():
    async with running(GUIDE.parents[2] / "examples/controller/rollout.yaml") as up:
        await up.wait_for_log(
            "warning: InferenceService demo/churn: up does not run its rollout plan"
        )
