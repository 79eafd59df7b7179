"""`probe` against the real Envoy of `up`."""

import asyncio
import json

import yaml

from ingressctl.cluster import probing
from ingressctl.core.settings import Settings
from ingressctl.dataplane.activator.server import ActivatorServer
from ingressctl.proxy.local import graph_routers
from ingressctl.proxy.local.command_backends import Command, CommandBackends
from ingressctl.proxy.local.replica_set import Reporter
from tests.cli.cli_runner import run
from tests.cli.compare_servers import serve
from tests.cli.probe_commands import TAGS, build_split
from tests.cli.probe_gateways import respond, route
from tests.envoy.local_proxy import manifest, running


async def probe(path, port):
    flags = ("-f", path, "--against=none", "--provider=envoy", f"--gateway=127.0.0.1:{port}")
    done = await asyncio.to_thread(run, "probe", *flags, "-ojson")
    return json.loads(done.out)


async def test_up_passes_with_its_own_files_and_fails_with_others(tmp_path, monkeypatch):
    monkeypatch.setattr(probing, "RETRY_SECONDS", 0)
    path, other = tmp_path / "model.yaml", tmp_path / "other.yaml"
    path.write_text(manifest())
    config, service, backend = yaml.safe_load_all(manifest())
    missing = {**service, "metadata": {"name": "missing", "namespace": "ns"}}
    service["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    other.write_text(yaml.safe_dump_all([config, service, backend, missing]))
    async with running(path) as up:
        healthy, faulty = await probe(path, up.port), await probe(other, up.port)
    assert healthy["findings"] == []
    assert {(item["expected"], item["status"]) for item in healthy["probes"]} == {
        ("answer", 200),
        ("closed", 404),
    }
    found = {(item["code"], ref["name"]) for item in faulty["findings"] for ref in item["objects"]}
    assert found >= {("IC9003", "m"), ("IC9001", "missing")}


async def test_a_model_at_zero_stays_there(tmp_path):
    config, service, backend = yaml.safe_load_all(manifest())
    service["spec"]["predictor"]["minReplicas"] = 0
    path, log = tmp_path / "model.yaml", []
    path.write_text(yaml.safe_dump_all([config, service, backend]))
    server = Command("m-predictor", "", "sleep 60")
    commands = CommandBackends([server], ActivatorServer(), Reporter(log.append, log.append))
    async with running(path, commands=commands) as up:
        report = await probe(path, up.port)
    assert ([item["code"] for item in report["findings"]], report["probes"]) == (["IC9010"], [])
    assert not any("scaling" in line for line in log)


async def test_up_checks_its_router_without_the_proxy_of_the_environment(monkeypatch):
    router, proxy = route((), {"*": respond(200)}), route((), {"*": respond(200)})
    async with serve(router) as address, serve(proxy) as proxy_address:
        monkeypatch.setenv("http_proxy", f"http://{proxy_address}")
        for name in ("no_proxy", "NO_PROXY"):
            monkeypatch.delenv(name, raising=False)
        assert await asyncio.to_thread(graph_routers._is_ready, int(address.partition(":")[2]))
    assert (len(router.requests), proxy.requests) == (1, [])


async def test_the_split_and_the_tag_header_of_a_canary(tmp_path):
    def write(name, percent):
        service = build_split(percent, annotations=TAGS)
        (tmp_path / name).write_text(yaml.safe_dump(service))
        return tmp_path / name

    settings = Settings(provider="envoy", write=frozenset({"routes", "workloads"}), assume="ready")
    async with running(write("served.yaml", 50), settings=settings) as up:
        right = await probe(up.path, up.port)
        wrong = await probe(write("other.yaml", 5), up.port)
    by_header = {tuple(item["variants"]) for item in right["probes"] if item["headers"]}
    assert by_header == {("blue",), ("stable",)}
    # The true split is reported in one run of 10,000.
    assert {item["code"] for item in right["findings"]} <= {"IC9015"}
    assert [item["code"] for item in wrong["findings"]] == ["IC9015"]
