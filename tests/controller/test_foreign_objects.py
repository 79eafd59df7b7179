"""Objects of other owners whose names collide with generated objects."""

import json
from pathlib import Path
from typing import Any

import pytest

from tests import tiers
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import eventually, running_replica, wait_until_stable
from tests.apiserver.server import ApiServer
from tests.controller.objects import ROUTER, graph, service

pytestmark = pytest.mark.virtual_clock


@pytest.mark.parametrize(
    ("owner", "foreign"),
    tiers.sample(
        [(graph("billing"), "billing"), (builders.service("billing"), "billing-predictor")]
    ),
)
async def test_no_route_exposes_a_foreign_service(
    server: ApiServer, kubeconfig: Path, owner: dict[str, Any], foreign: str
) -> None:
    config = builders.config()
    config["data"]["router"] = json.dumps({"image": "router:1", **ROUTER})
    before = service(foreign)
    server.put(config, before)
    async with fake_controllers.run(server), running_replica(kubeconfig):
        server.put(owner)
        stored = await eventually(
            "reported", lambda: denied(server.get(owner["kind"], "billing") or {})
        )
        await wait_until_stable(lambda: server.work)
        assert server.objects.select(("gateway.networking.k8s.io", "httproutes"), "") == []
        there = server.get("Service", foreign)
        assert there is not None
        assert there["spec"] == before["spec"]
        assert "url" not in stored["status"]
        events = server.list_events()
        assert "ObjectNotOwned" in {event["reason"] for event in events}
        assert not [event["reason"] for event in events if event["type"] == "Normal"]
        server.delete("Service", foreign)
        await eventually(
            "ready",
            lambda: (
                builders.get_condition_status(server.get(owner["kind"], "billing"), "Ready")
                == "True"
            ),
        )


def denied(obj: dict[str, Any]) -> dict[str, Any] | None:
    found = (obj.get("status") or {}).get("conditions") or ()
    return obj if any(item.get("reason") == "ObjectNotOwned" for item in found) else None
