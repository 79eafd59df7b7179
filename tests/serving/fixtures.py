"""A fake API server that is prepared for the Knative Serving controllers."""

from unittest.mock import AsyncMock

import pytest_asyncio

from ingressctl.cluster.autoscaler import scraper
from ingressctl.cluster.controller import serving_gate
from ingressctl.cluster.controller.probes import probe_client
from ingressctl.core.results.probes import ProbeResult
from tests.apiserver.server import ApiServer
from tests.serving.cluster import (
    ACTIVATOR_IP,
    DEPLOYMENT_CONFIG,
    KNATIVE,
    Cluster,
    config_map,
    endpoints,
)

REVISIONS = ("serving.knative.dev", "revisions")


@pytest_asyncio.fixture
async def cluster(tmp_path, monkeypatch, caplog):
    monkeypatch.setattr(serving_gate, "POLL_SECONDS", 0.02)
    # Nothing listens at the pods' addresses.
    monkeypatch.setattr(scraper, "fetch", AsyncMock(return_value=scraper.FetchFailure("is fake")))
    monkeypatch.setattr(probe_client, "send", AsyncMock(return_value=ProbeResult(False, "is fake")))
    async with ApiServer() as server:
        server.put(config_map("config-domain", {"example.com": ""}))
        server.put(config_map("config-deployment", DEPLOYMENT_CONFIG))
        server.put(endpoints("activator-service", KNATIVE, ACTIVATOR_IP))
        yield Cluster(server, server.kubeconfig(tmp_path / "kubeconfig"))
    assert not [item for item in caplog.get_records("call") if "internal error" in item.message]
