"""`canary status --measure` and `probe` find the served share without Prometheus."""

import itertools
import json
from collections import Counter, defaultdict

import pytest
from aiohttp import web

from ingressctl.api.comparison.responses import Response
from ingressctl.cli.canary import measurement
from ingressctl.cluster import probing
from ingressctl.cluster.rollouts.comparison.sender import Sender
from tests.cli.probe_gateways import describe_model
from tests.cli.standard_cluster import BLUE, STABLE, Cluster, refuse

HOSTS = ("http://iris-demo.example.com", "http://iris-predictor-demo.example.com")
EVEN = [STABLE] * 7 + [BLUE] * 3


class Servers:
    """Two model servers, which serve `load` between two readings, and a gateway before them."""

    def __init__(self):
        self.load, self.counts = {STABLE: 700, BLUE: 300}, Counter()
        self.starts = {STABLE: "1.7e+09", BLUE: "1.8e+09"}
        self.turns = defaultdict(lambda: itertools.cycle(EVEN))

    def format_metrics(self, backend):
        return (
            f"process_start_time_seconds {self.starts[backend]}\n"
            f'request_predict_seconds_count{{model_name="iris"}} {self.counts[backend]}.0\n'
        )

    async def proxy(self, name, request):
        backend = next(backend for backend in self.load if name.startswith(backend))
        self.counts[backend] += self.load[backend]
        return web.Response(text=self.format_metrics(backend))

    def route(self, host, path):
        if f"http://{host}" not in HOSTS:
            return Response(404)
        if path == "/metrics":
            return Response(200, self.format_metrics(next(self.turns[host])).encode())
        return Response(200, json.dumps(describe_model(path)).encode())


@pytest.fixture
def servers(monkeypatch):
    servers, real_fetch = Servers(), Sender.fetch

    async def fetch(sender, endpoint, method, path, content=None):
        if endpoint.origin.absolute:
            return servers.route(endpoint.host, path)
        return await real_fetch(sender, endpoint, method, path, content)

    monkeypatch.setattr(Sender, "fetch", fetch)
    monkeypatch.setattr(probing, "RETRY_SECONDS", 0)
    monkeypatch.setattr(measurement, "_PROBES_PER_SECOND", 1e6)
    return servers


@pytest.fixture
def cluster(api, tmp_path, servers):
    api.proxy = servers.proxy
    return Cluster(api, tmp_path)


def measure(cluster, *flags):
    return cluster.run("canary", "iris", "status", "--measure", "--window=1ms", *flags)


def list_results(cluster):
    done = measure(cluster, "-o", "json")
    found = json.loads(done.out)["measurement"]
    return done.code, [item["result"] for item in (*found["total"], *found["addresses"])]


def test_the_total_and_each_address_are_shown_beside_the_spec(cluster):
    done = measure(cluster)
    lines = [" ".join(line.split()) for line in done.out.splitlines()]
    assert done.code == 0, done.err
    start = lines.index("SOURCE BACKEND DESIRED SERVED 95% RANGE REQUESTS RESULT")
    assert lines[start + 1 : start + 5] == [
        "all callers iris-predictor 70% 70% 67-73% 700 ok",
        "iris-blue-predictor 30% 30% 27-33% 300",
        "http://iris-demo.example.com iris-predictor 70% 70% 60-78% 70 ok",
        "iris-blue-predictor 30% 30% 22-40% 30",
    ]


@pytest.mark.parametrize(
    ("stable", "blue", "code", "result"),
    [(60, 0, 1, "wrong"), (900, 100, 1, "wrong"), (4, 0, 0, "unsure"), (0, 0, 0, "unknown")],
)
def test_a_caller_that_stays_at_one_version_shows_in_the_total(
    cluster, servers, stable, blue, code, result
):
    servers.load = {STABLE: stable, BLUE: blue}
    assert list_results(cluster) == (code, [result, "ok", "ok"])


@pytest.mark.parametrize(("blue", "result"), [(900, "unsure"), (0, "wrong")])
def test_tagged_requests_excuse_any_share_but_none(cluster, servers, blue, result):
    annotations = cluster.find("InferenceService", "iris")["metadata"]["annotations"]
    annotations["serving.kserve.io/enable-tag-routing"] = "true"
    servers.load[BLUE] = blue
    assert list_results(cluster)[1][0] == result


@pytest.mark.parametrize(
    ("own", "blue", "result"), [(990, 300, "ok"), (700, 0, "wrong"), (50, 300, "unknown")]
)
def test_a_transformer_has_a_share_only_if_it_makes_all_requests(
    cluster, servers, own, blue, result
):
    name = "iris-transformer"
    for kind in ("Service", "Pod"):
        text = json.dumps(cluster.find(kind, STABLE), default=str)
        cluster.api.manifests.append(json.loads(text.replace(STABLE, name)))
    container = {"name": "kserve-container", "image": "prepare"}
    cluster.find("InferenceService", "iris")["spec"]["transformer"] = {"containers": [container]}
    servers.load |= {name: own, BLUE: blue}
    servers.starts[name] = "1.9e+09"
    (caller,) = json.loads(measure(cluster, "-o", "json").out)["measurement"]["callers"]
    assert (caller["source"], caller["result"]) == ("the transformer", result)


def test_a_graph_is_listed_as_unseen_although_the_total_is_right(cluster):
    nodes = {"root": {"routerType": "Sequence", "steps": [{"serviceName": "iris"}]}}
    graph = {"apiVersion": "serving.kserve.io/v1alpha1", "kind": "InferenceGraph"}
    metadata = {"name": "flow", "namespace": "demo", "uid": "flow"}
    cluster.api.manifests.append({**graph, "metadata": metadata, "spec": {"nodes": nodes}})
    text = " ".join(measure(cluster).out.split())
    assert "InferenceGraph demo/flow - - - - - unknown" in text
    assert "InferenceGraph demo/flow: its share cannot be seen" in text


def test_status_and_probe_notice_a_gateway_that_does_not_split(cluster, servers):
    servers.turns = defaultdict(lambda: itertools.repeat(STABLE))
    assert list_results(cluster) == (1, ["ok", "wrong", "wrong"])
    done = cluster.run("probe", "iris", "--rate=1e6", "-o", "json")
    assert [item["code"] for item in json.loads(done.out)["findings"]] == ["IC9015"]
    assert "keeps an old connection" in done.err


def test_probe_counts_a_healthy_split_without_checking_the_cluster(cluster, monkeypatch):
    monkeypatch.setattr("ingressctl.plan.checks.runner.check_objects", None)
    done = cluster.run("probe", "iris", "--rate=1e6", "-o", "json")
    assert any(len(item["variants"]) == 2 for item in json.loads(done.out)["probes"])


def test_servers_that_started_together_are_not_told_apart(cluster, servers):
    servers.starts[BLUE] = servers.starts[STABLE]
    assert list_results(cluster) == (0, ["ok", "unknown", "unknown"])


async def forbid(name, request):
    return refuse(403, "pods is forbidden")


async def serve_no_metrics(name, request):
    return web.Response(status=404)


@pytest.mark.parametrize(
    ("proxy", "reason"),
    [
        (forbid, "request get permission on pods/proxy in namespace demo"),
        (serve_no_metrics, "has no known request counter"),
    ],
)
def test_missing_data_is_no_success(cluster, proxy, reason):
    cluster.api.proxy = proxy
    done = measure(cluster)
    text = " ".join(done.out.split())
    assert done.code == 2
    assert reason in text
    assert "keeps an old connection cannot be seen" in text


def test_a_restart_voids_the_total(cluster, servers):
    async def restart(name, request):
        servers.starts[BLUE] += "0"
        return await servers.proxy(name, request)

    cluster.api.proxy = restart
    assert list_results(cluster)[1][0] == "unknown"


def test_the_counter_of_one_worker_is_not_taken_for_the_pods(cluster):
    cluster.find("Pod", BLUE)["spec"]["containers"][0]["args"].append("--workers=2")
    assert list_results(cluster) == (2, ["unknown"] * 3)
