"""Actions and queries shared by the controller tests."""

from typing import Any

from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer

SERVICE, GRAPH = "InferenceService", "InferenceGraph"
FROZEN, PAUSED = "serving.kserve.io/disable-auto-update", "ingressctl.dev/paused"
PART = {"containers": [{"name": "kserve-container", "image": "part"}]}
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


async def wait_until_ready(
    server: ApiServer, name: str = "iris", kind: str = SERVICE, namespace: str = "team-a"
) -> None:
    await eventually(
        f"{name} is ready",
        lambda: builders.get_condition_status(server.get(kind, name, namespace), "Ready") == "True",
    )


def list_kind(server: ApiServer, kind: str) -> list[dict[str, Any]]:
    return [obj for obj in server.objects.everything() if obj["kind"] == kind]


def get_failure_reasons(
    server: ApiServer, name: str = "iris", kind: str = SERVICE, namespace: str = "team-a"
) -> set[str]:
    """Return the reasons of the conditions that are False."""
    found = (server.get(kind, name, namespace).get("status") or {}).get("conditions") or ()
    return {item.get("reason") for item in found if item["status"] == "False"}


def annotate(
    server: ApiServer, key: str, value: str | None, name: str = "iris", kind: str = SERVICE
) -> None:
    server.patch(kind, name, {"metadata": {"annotations": {key: value}}})
