"""`canary compare` and `canary tags` reach the versions through the API server if no tag does."""

import json
import socket
from types import SimpleNamespace

import pytest
from aiohttp import web

from ingressctl.api.records import replace
from ingressctl.cli.canary.compare import routes, runner
from ingressctl.cli.canary.target import Target
from ingressctl.cluster.rollouts.comparison import replay
from ingressctl.plan.describe import proxied_routes
from tests.cli.compare_servers import ROWS, predict
from tests.cli.standard_cluster import BLUE, STABLE, Cluster, refuse

PROXY = "/api/v1/namespaces/demo/services"


@pytest.fixture
def cluster(api, tmp_path, monkeypatch):
    async def serve(name, request):
        return await predict("stable" if name == f"{STABLE}:80" else "blue")(request)

    monkeypatch.setattr(replay, "WARM_UP_PAUSES", (0,))
    api.proxy = serve
    return Cluster(api, tmp_path)


def compare(cluster, *flags):
    return cluster.run("canary", "iris", "compare", "-d", ROWS, *flags)


def list_proxied(cluster):
    return [request for request in cluster.api.requests if "/proxy/" in request[1]]


def test_versions_without_tags_are_compared_at_their_services(cluster):
    done = compare(cluster, "-o", "json")
    assert done.code == 1, done.err
    assert [item["line"] for item in json.loads(done.out)["differences"]] == [3, 7]
    assert {path for _, path, _ in list_proxied(cluster)} == {
        f"{PROXY}/{name}:80/proxy/v1/models/iris:predict" for name in (STABLE, BLUE)
    }
    assert "no tag leads to stable; calling the pods through the API server" in done.err
    assert not any(name in (done.out + done.err).lower() for name in ("knative", "istio"))


def test_the_column_of_models_is_shown_only_if_one_is_known(cluster, monkeypatch):
    monkeypatch.setattr(Target, "find_model", lambda *_: "")
    assert compare(cluster).out.split()[:3] == ["VARIANT", "BACKEND", "STATUS"]
    monkeypatch.setattr(Target, "find_model", lambda _, name, __: "s3://a" if name == BLUE else "")
    out = compare(cluster).out
    assert all(text in out for text in ("MODEL", "s3://a", "<unknown>"))


def test_a_gateway_that_cannot_be_reached_is_left_out(cluster, monkeypatch):
    def select_tag(target, state, share, component):
        direct = proxied_routes.build(state, state.splits[0], [share])[share.variant]
        return replace(direct, proxy_path="", host=address, is_direct=False)

    monkeypatch.setattr(routes, "select", select_tag)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        done = compare(cluster, "--tolerance", "0.5")
    assert done.code == 0, done.err
    assert f"http://{address} cannot be reached from here; calling the pods" in done.err


def test_a_named_gateway_is_never_left_out(cluster):
    done = compare(cluster, "--gateway", cluster.api.url)
    assert (done.code, list_proxied(cluster)) == (2, [])
    assert "omit -f and --gateway" in done.err


def test_a_skipped_transformer_is_reported_even_if_quiet(cluster):
    transformer = {"containers": [{"name": "kserve-container", "image": "prepare"}]}
    cluster.find("InferenceService", "iris")["spec"]["transformer"] = transformer
    assert "the requests bypass the transformer" in compare(cluster, "-q").err


def test_a_missing_permission_is_named(cluster):
    async def forbid(name, request):
        return refuse(403, 'User "me" cannot create resource "services/proxy"')

    cluster.api.proxy = forbid
    done = compare(cluster)
    assert done.code == 2
    assert "request create permission on services/proxy in namespace demo" in done.err


@pytest.mark.parametrize(
    ("code", "message", "result"),
    [(503, "error trying to reach service: EOF", "CanaryFails"), (500, "etcd", "Inconclusive")],
)
def test_only_the_pods_failures_count_against_the_canary(cluster, code, message, result):
    async def serve(name, request):
        if name == f"{BLUE}:80" and (await request.json())["instances"] == [5]:
            return refuse(code, message)
        return await predict("stable")(request)

    cluster.api.proxy = serve
    assert json.loads(compare(cluster, "-o", "json").out)["result"] == result


def test_pods_that_the_api_server_cannot_reach_are_explained(cluster):
    async def time_out(name, request):
        return refuse(503, "error trying to reach service: i/o timeout")

    cluster.api.proxy = time_out
    done = compare(cluster)
    assert done.code == 2
    assert "i/o timeout" in done.err
    assert "NetworkPolicy" in done.err


def test_a_header_never_replaces_the_users_credentials(cluster):
    async def demand_key(name, request):
        return web.Response(status=401)

    cluster.api.proxy = demand_key
    done = compare(
        cluster, "-H", "Authorization: Bearer k", "-H", "Impersonate-User: a", "-HX-A: b"
    )
    sent = {
        (headers["Authorization"], headers.get("Impersonate-User"), headers["X-A"])
        for _, _, headers in list_proxied(cluster)
    }
    assert sent == {("Bearer secret", None, "b")}
    assert "passes no Authorization header on to pods" in " ".join(done.err.split())


@pytest.mark.parametrize("path", ["/../../secrets", "/%2e%2e/secrets"])
def test_a_path_cannot_leave_the_proxy(cluster, path):
    done = compare(cluster, "--path", path)
    assert done.code == 2
    assert all(method == "GET" for method, _, _ in cluster.api.requests)


def test_tags_prints_a_request_for_each_version(cluster):
    done = cluster.run("canary", "iris", "tags")
    assert (
        f"curl -i http://127.0.0.1:8001{PROXY}/{BLUE}:80/proxy/v1/models/iris:predict" in done.out
    )
    assert "kubectl proxy" in done.out
    assert "knative" not in (done.out + done.err).lower()


def test_a_canary_that_is_starting_is_awaited(cluster, monkeypatch):
    def finish_start(seconds):
        available.update(status="True", reason="MinimumReplicasAvailable")

    conditions = cluster.find("Deployment", BLUE)["status"]["conditions"]
    available = next(item for item in conditions if item["type"] == "Available")
    available.update(status="False", reason="MinimumReplicasUnavailable")
    monkeypatch.setattr(runner, "time", SimpleNamespace(monotonic=lambda: 0, sleep=finish_start))
    done = compare(cluster, "--status-only")
    assert done.code == 0, done.err
    assert "blue is not ready; waiting for its pods" in done.err
