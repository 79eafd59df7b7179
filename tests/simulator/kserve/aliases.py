"""A KServe that writes its own routes, beside the release that only adds aliases to them."""

import json
from random import Random

from ingressctl.api.kserve import held_canaries, inferenceservices
from ingressctl.api.refs import Ref, annotations_of, ref_of
from ingressctl.core.kinds import CONFIG_MAP, HTTP_ROUTE, SERVICE
from ingressctl.core.routing import alias_service
from ingressctl.reconcile import registry
from tests.simulator.cluster import Cluster
from tests.simulator.controller import Process
from tests.simulator.gitops.webhooks import Webhooks
from tests.simulator.kserve.alone import RoutingKServe
from tests.simulator.kserve.cluster import KServeInstallation
from tests.simulator.kserve.controller import MANAGER
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.tagged_callers import NAMESPACE, TRANSFORMER, build, measure, model

ALIAS = Ref(*SERVICE, NAMESPACE, "m-incluster")
ROUTE = Ref(*HTTP_ROUTE, NAMESPACE, ALIAS.name)
ALIAS_HOST = f"{ALIAS.name}.{NAMESPACE}.svc.cluster.local"


class AliasInstallation(KServeInstallation):
    @property
    def providers(self):
        return {name: registry.load_providers()[name] for name in ("gateway_api", "istio")}

    def build_domain_config(self, domain="example.com", **more):
        """KServe's routing stays on, and its ConfigMap has none of ingressctl's keys."""
        config, *others = super().build_domain_config(domain, **more)
        ingress = json.loads(config["data"]["ingress"])
        for key in ("provider", "secondHop", "disableIngressCreation", "disableIstioVirtualHost"):
            del ingress[key]
        config["data"]["ingress"] = json.dumps({**ingress, "enableGatewayApi": True})
        return [config, *others]


class AliasCluster(Cluster):
    is_down = False

    def __init__(self, seed=0):
        changes = {
            "write": frozenset({"rollouts"}),
            "beside_kserve": True,
            "ingress_classes": frozenset(),
            "kserve_release": "0.21.0",
        }
        super().__init__(AliasInstallation("gateway_api", "gateway_api", changes=changes), seed)
        self.kserve = RoutingKServe(self)
        self.apply(*PREREQUISITES)

    @property
    def is_caught_up(self):
        return self.kserve.is_idle and super().is_caught_up

    def start(self):
        self.process = self.process or Process(self, None, inferenceservices.KIND.__eq__)

    def sync(self, manifest):
        admitted = Webhooks(self, "--values=values/rollouts.yaml").admit(manifest)
        self.apply({key: admitted[key] for key in manifest})

    def deploy(self, *manifests):
        for manifest in manifests:
            self.sync(manifest)
            self.settle()

    def configure(self, **ingress):
        ref = Ref(*CONFIG_MAP, "kserve", "inferenceservice-config")
        config = self.api.objects[ref]
        text = json.dumps(json.loads(config["data"]["ingress"]) | ingress)
        metadata = {"name": ref.name, "namespace": ref.namespace}
        self.apply({**config, "metadata": metadata, "data": {**config["data"], "ingress": text}})

    def mark_released(self):
        """Do what the chart's hook does before an uninstall."""
        alias = self.api.objects[ALIAS]
        annotations = {**annotations_of(alias), alias_service.RELEASED: "true"}
        self.api.put({**alias, "metadata": {**alias["metadata"], "annotations": annotations}})

    def list_foreign_routes(self):
        """Return the routes, other than the alias's, that KServe is not the only one to write."""
        routes = (obj for obj in self.api.list_kind(HTTP_ROUTE) if ref_of(obj) != ROUTE)
        return [
            ref_of(obj)
            for obj in routes
            if any("ingressctl" in item["manager"] for item in obj["metadata"]["managedFields"])
            or MANAGER not in (item["manager"] for item in obj["metadata"]["managedFields"])
        ]


def service(stable="v1", canary="", percent=0, *, calls_alias=True, labels=None, annotations=()):
    (container,) = TRANSFORMER["containers"]
    args = [f"--predictor_host={ALIAS.name}.{NAMESPACE}"] if calls_alias else []
    spec = {
        "predictor": model(stable),
        "transformer": {"containers": [{**container, "args": args}]},
    }
    if canary:
        spec["canary"] = [{"trafficPercent": percent, "predictor": model(canary, name="blue")}]
    obj = build("InferenceService", "m", "Standard", spec, labels)
    obj["metadata"]["annotations"].update(annotations)
    return obj


class Team:
    """Edits a service whose transformer calls the alias. No request may fail meanwhile."""

    def __init__(self, cluster, random):
        self.cluster, self.random = cluster, random
        self.stable, self.canary, self.percent, self.count = "v1", "", 0, 1

    def set_share(self):
        if not self.canary:
            self.count += 1
            self.canary = f"v{self.count}"
        self.percent = self.random.choice((0, 30, 100))

    def promote(self):
        self.stable, self.canary, self.percent = self.canary or self.stable, "", 0

    def remove_canary(self):
        self.canary, self.percent = "", 0

    def restart_controller(self):
        self.cluster.crash()
        self.cluster.run(3)
        self.cluster.start()

    def commit(self):
        cluster = self.cluster
        cluster.sync(service(self.stable, self.canary, self.percent))
        for _ in range(60):
            cluster.run(0.5)
            assert "failed" not in measure(cluster, "")
        cluster.settle()
        shares = {self.stable: 100 - self.percent, self.canary: self.percent}
        assert measure(cluster, "") == {name: share for name, share in shares.items() if share}
        assert not held_canaries.map_held(cluster.get(service()))
        assert cluster.list_foreign_routes() == []


def run(seed):
    """Run the history of a seed, printing each step."""
    random = Random(seed)
    steps = (
        Team.set_share,
        Team.set_share,
        Team.promote,
        Team.remove_canary,
        Team.restart_controller,
    )
    with AliasCluster(seed) as cluster:
        cluster.deploy(service(calls_alias=False), service())
        team = Team(cluster, random)
        for step in random.choices(steps, k=8):
            print(step.__name__)
            step(team)
            team.commit()
