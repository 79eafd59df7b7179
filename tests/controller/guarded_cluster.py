"""A cluster with enough services for a wrong domain to trigger the mass-change guard."""

import json
import logging
import re
from dataclasses import replace

import pytest_asyncio

from ingressctl.api.refs import ref_of
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.controller.route_retention import proxies, traefik
from tests.controller.steps import SERVICE, list_kind, wait_until_ready

NAMES = [f"m{number}" for number in range(5)]
OLD, TYPO = "example.com", "exmaple.com"
ROUTE_KINDS = ("HTTPRoute", "Ingress", "VirtualService", "IngressRoute")


class Cluster:
    def __init__(self, server, kubeconfig, caplog):
        self.server, self.kubeconfig, self.caplog = server, kubeconfig, caplog
        self.xds = None

    def run(self, provider="gateway_api", *, beside=False, **options):
        base = traefik() if provider == "traefik" else build_config(provider, knative=True)
        settings = replace(base.settings, provider=provider)
        if beside:
            settings = replace(settings, beside_kserve=True, write=frozenset({"routes"}))
        options = replace(base.options, settle=0, **options)
        self.xds = proxies() if provider == "envoy" else None
        self.caplog.clear()
        given = replace(base, settings=settings, options=options)
        return running_replica(self.kubeconfig, given, self.xds)

    def configure(self, **ingress):
        self.patch_config({"data": builders.config(**ingress)["data"]})

    def approve(self, change_id):
        self.patch_config({"metadata": {"annotations": {APPROVAL: change_id}}})

    def patch_config(self, patch):
        self.server.patch("ConfigMap", "inferenceservice-config", patch, namespace="kserve")

    def routes(self):
        return [obj for kind in ROUTE_KINDS for obj in list_kind(self.server, kind)]

    def served(self, domain):
        routes = [route["spec"] for route in self.routes()]
        if self.xds:
            routes = [
                self.xds._resources.get_routes(ref_of(builders.service(name))) for name in NAMES
            ]
        return sorted(set(re.findall(rf"(m\d)[-.]team-a\.{domain}", str(routes))))

    def baseline(self):
        stored = self.server.get("ConfigMap", rbac.BASELINE, "kserve")
        return json.loads(stored["data"]["kserve"]) if stored else {}

    async def serves(self, domain, names=NAMES):
        await eventually(f"{names} at {domain}", lambda: self.served(domain) == names)

    async def deploy(self, build=builders.service, kind=SERVICE):
        self.server.put(*map(build, NAMES))
        for name in NAMES:
            await wait_until_ready(self.server, name, kind)
        await eventually("baseline", self.baseline)

    async def held(self):
        found = await eventually("hold", lambda: re.search(rf"{APPROVAL}=(\w+)", self.caplog.text))
        assert "please report" not in self.caplog.text
        self.caplog.clear()
        return found[1]


@pytest_asyncio.fixture
async def cluster(server, kubeconfig, caplog):
    caplog.set_level(logging.INFO, "ingressctl")
    async with fake_controllers.run(server):
        yield Cluster(server, kubeconfig, caplog)
