"""A Knative-mode service whose update failed, while its previous revision keeps serving."""

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.status import conditions
from tests import tiers
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually, running_replica, wait_until_stable
from tests.controller.knative_services import HOST, KNATIVE, KSVC, SERVED, VISIBILITY, hosts
from tests.controller.steps import SERVICE, wait_until_ready
from tests.controller.xds_listener import Listener

pytestmark = pytest.mark.virtual_clock

INTERNAL = "iris.team-a.svc.cluster.local"
PUBLIC_URLS = (f"http://{HOST}", SERVED["url"])
PRIVATE_URLS = (f"http://{INTERNAL}", SERVED["address"]["url"])
FAILURE = {"status": "False", "reason": "RevisionFailed", "message": "the model cannot be loaded"}
FAILED = {
    **SERVED,
    "latestCreatedRevisionName": "iris-predictor-00002",
    "conditions": [
        {"type": "Ready", **FAILURE},
        {"type": "ConfigurationsReady", **FAILURE},
        {"type": "RoutesReady", "status": "True"},
    ],
}


def report(server, status):
    server.patch(
        KSVC, "iris-predictor", {"status": status}, subresource="status", manager="knative"
    )


def get_urls(server):
    status = server.get(SERVICE, "iris")["status"]
    return status.get("url"), status["components"]["predictor"]["url"]


def get_ready(server):
    return conditions.get_condition(server.get(SERVICE, "iris")["status"], "Ready")


async def fail_update(server):
    mode = {"serving.kserve.io/deploymentMode": "Knative"}
    server.put(builders.service("iris", annotations=mode))
    await eventually("created", lambda: server.get(KSVC, "iris-predictor"))
    report(server, SERVED)
    await wait_until_ready(server)
    report(server, FAILED)
    await eventually("failed", lambda: get_ready(server)["status"] == "False")


@pytest.mark.parametrize("provider", tiers.sample(["istio", "envoy"]))
@pytest.mark.parametrize("labelled", ["service", "predictor"])
async def test_routes_and_urls_follow_visibility(server, kubeconfig, provider, labelled):
    listener = Listener()
    settings = Settings(write=frozenset({"routes", "workloads"}), provider="envoy")
    envoy = (build_config("envoy", settings=settings, knative=True), listener)

    def list_hosts():
        routes = (route for owned in listener.routes.values() for route in owned)
        return {*hosts(server), *(host.name for route in routes for host in route.hosts())}

    def label(value, url):
        labels = {"labels": {VISIBILITY: value}}
        edit = {"metadata": labels} if labelled == "service" else {"spec": {"predictor": labels}}
        server.patch(SERVICE, "iris", edit)
        report(server, {**FAILED, "url": url})

    async with running_replica(kubeconfig, *(envoy if provider == "envoy" else (KNATIVE,))):
        await fail_update(server)
        assert HOST in list_hosts()

        label("cluster-local", PRIVATE_URLS[1])
        await eventually("public host removed", lambda: HOST not in list_hosts())
        await eventually("private URLs", lambda: get_urls(server) == PRIVATE_URLS)
        assert INTERNAL in list_hosts()

        label(None, PUBLIC_URLS[1])
        await eventually("public host restored", lambda: HOST in list_hosts())
        await eventually("public URLs", lambda: get_urls(server) == PUBLIC_URLS)
        await wait_until_stable(lambda: server.work)
        assert {HOST, INTERNAL} <= list_hosts()
        assert get_ready(server)["status"] == "False"


async def test_ready_condition_names_the_cause(server, kubeconfig):
    async with running_replica(kubeconfig, KNATIVE):
        await fail_update(server)
        assert "the model cannot be loaded" in get_ready(server).get("message", "")
        route = conditions.get_condition(server.get(SERVICE, "iris")["status"], "IngressReady")
        assert route["message"] == "PredictorReady: RevisionFailed: the model cannot be loaded"
