"""An InferenceService in Knative mode, and the status that Knative reports for it."""

from ingressctl.core import route_format
from tests.apiserver import builders
from tests.apiserver.replica import build_config, eventually
from tests.apiserver.server import ApiServer
from tests.controller.steps import wait_until_ready

KSVC, VISIBILITY = "services.serving.knative.dev", "networking.knative.dev/visibility"
HOST = "iris.team-a.example.com"
KNATIVE = build_config("istio", knative=True)
SERVED = {
    "url": "http://iris-predictor.team-a.example.com",
    "address": {"url": "http://iris-predictor.team-a.svc.cluster.local"},
    "latestReadyRevisionName": "iris-predictor-00001",
    "latestCreatedRevisionName": "iris-predictor-00001",
    "conditions": [
        {"type": kind, "status": "True"} for kind in ("Ready", "RoutesReady", "ConfigurationsReady")
    ],
}


async def served(server: ApiServer) -> None:
    server.put(
        builders.service("iris", annotations={"serving.kserve.io/deploymentMode": "Knative"})
    )
    await eventually("made", lambda: server.get(KSVC, "iris-predictor"))
    server.patch(
        KSVC, "iris-predictor", {"status": SERVED}, subresource="status", manager="knative"
    )
    await wait_until_ready(server)
    assert HOST in hosts(server)


def hosts(server: ApiServer) -> tuple[str, ...]:
    return route_format.DEFAULT.list_hosts(server.get("VirtualService", "iris") or {})
