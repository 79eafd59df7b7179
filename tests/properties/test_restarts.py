"""After any history, a new controller gives a new Envoy the resources that the old one served."""

import json
from random import Random

import pytest

from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from tests import tiers, tls
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.apiserver.server import ApiServer
from tests.controller.objects import graph
from tests.controller.steps import FROZEN, GRAPH, PAUSED, PRIVATE, SERVICE
from tests.controller.xds_cluster import (
    CRASH,
    KINGRESS,
    LOADING,
    XdsCluster,
    component,
    config,
    endpoint_slice,
)
from tests.kingress import builders as kingresses

MODES = {"iris": "Standard", "rose": "Standard", "lily": "Knative"}
IMAGES = ("stub", "stub:2", CRASH, LOADING)
KINGRESS_HOSTS = ("a.test", "b.test", "c.test")
SECRETS = {("gw", "tls"): ("*.example.com", "*.exmaple.com"), ("team-a", "web-tls"): ("a.test",)}
AUTHORITY = tls.Authority()


class History:
    """Random edits, each of which `log` describes."""

    def __init__(self, server, seed):
        self.server, self.random, self.log = server, Random(seed), []

    def create_all(self):
        self.server.put(config(gatewayCertificates=["gw/tls"]), graph("pipe"))
        self.server.put(*map(_build_service, MODES))
        for name, host in zip(("web-1", "web-2"), KINGRESS_HOSTS, strict=False):
            self.server.put(kingresses.service(name), endpoint_slice(name))
            self.server.put(_build_kingress(name, [host], name))
        self.server.put(*(AUTHORITY.issue_secret(*key, hosts[0]) for key, hosts in SECRETS.items()))

    def edit(self):
        edits = (
            *[self._edit_service] * 5,
            *[self._edit_kingress] * 2,
            self._recreate_service,
            self._edit_graph,
            self._edit_config,
            self._edit_config,
            self._edit_kourier_config,
            self._edit_secret,
            self._approve,
        )
        edit = self.random.choice(edits)
        self.log.append((edit.__name__, edit()))

    def list_withdrawn(self):
        """Return the services that must have no public host."""
        found = ((name, self.server.get(SERVICE, name)) for name in MODES)
        return [name for name, obj in found if not obj or obj["metadata"].get("labels")]

    def _edit_service(self):
        pick = self.random.choice
        name, image, flag = pick(list(MODES)), pick(IMAGES), pick(("true", None, None))
        canary = {"trafficPercent": pick((10, 100, 140)), "predictor": component(image, name="v2")}
        patch = pick(
            (
                {"spec": {"predictor": component(image)}},
                {
                    "spec": {
                        "predictor": component(image, minReplicas=None, name=pick(("v2", None)))
                    }
                },
                {"spec": {"predictor": {"timeout": pick((5, 7)), "minReplicas": pick((1, -1))}}},
                {"spec": {"predictor": {"containers": [{"name": "x", "env": "wrong type"}]}}},
                {"spec": {pick(("explainer", "transformer")): pick((component(image), None))}},
                {"spec": {"canary": pick(([canary], None))}},
                {"metadata": {"labels": pick((PRIVATE, None))}},
                {"metadata": {"annotations": {pick((PAUSED, FROZEN)): flag}}},
                {"metadata": {"annotations": {"serving.kserve.io/stop": flag}}},
            )
        )
        if self.server.get(SERVICE, name):
            self.server.patch(SERVICE, name, patch)
        return name, patch

    def _recreate_service(self):
        name = self.random.choice(list(MODES))
        if self.server.get(SERVICE, name):
            self.server.delete(SERVICE, name)
        if image := self.random.choice((*IMAGES, "")):
            self.server.put(_build_service(name, image))
        return name, image

    def _edit_graph(self):
        steps = ([{"serviceName": "missing"}], [{"serviceUrl": "http://y.example/"}], "wrong type")
        spec = {"nodes": {"root": {"steps": self.random.choice(steps)}}}
        spec["timeout"] = self.random.choice((3, 4))
        self.server.patch(GRAPH, "pipe", {"spec": spec})
        return spec

    def _edit_kingress(self):
        name, backend = (self.random.choice(("web-1", "web-2")) for _ in range(2))
        hosts = self.random.sample(KINGRESS_HOSTS, self.random.choice((1, 2)))
        percent, is_ready = self.random.choice((100, 100, 30)), self.random.random() < 0.7
        self.server.put(endpoint_slice(backend, ready=is_ready))
        if is_deleted := self.random.random() < 0.15:
            self.server.delete(KINGRESS, name)
        self.server.put(_build_kingress(name, hosts, backend, percent))
        return name, hosts, backend, percent, is_ready, is_deleted

    def _edit_config(self):
        change = self.random.choice(("example.com", "exmaple.com", "invalid", "deleted"))
        if change == "invalid":
            self.server.put(config() | {"data": {"ingress": "{"}})
        elif change != "deleted":
            extra = self.random.choice(([], ["more.test"]))
            settings = {"ingressDomain": change, "additionalIngressDomains": extra}
            self.server.put(config(gatewayCertificates=["gw/tls"], **settings))
        elif self.server.get("ConfigMap", "inferenceservice-config", "kserve"):
            self.server.delete("ConfigMap", "inferenceservice-config", "kserve")
        return change

    def _edit_kourier_config(self):
        data = {"trusted-hops-count": self.random.choice(("1", "2", "many"))}
        self.server.put(
            kingresses.build("v1", "ConfigMap", "config-kourier", "knative-serving", data=data)
        )
        return data

    def _edit_secret(self):
        (namespace, name), hosts = self.random.choice(list(SECRETS.items()))
        change = self.random.choice((*hosts, "corrupted", "deleted"))
        secret = AUTHORITY.issue_secret(namespace, name, change)
        self.server.put(secret if change in hosts else tls.corrupt(secret, "tls.crt"))
        if change == "deleted":
            self.server.delete("Secret", name, namespace)
        return name, change

    def _approve(self):
        baseline = self.server.get("ConfigMap", rbac.BASELINE, "kserve")
        held = baseline and json.loads(baseline["data"]["ns"])["held"]
        if held and self.server.get("ConfigMap", "inferenceservice-config", "kserve"):
            patch = {"metadata": {"annotations": {APPROVAL: held}}}
            self.server.patch("ConfigMap", "inferenceservice-config", patch, namespace="kserve")
        return held


def _build_service(name, image="stub"):
    mode = {"serving.kserve.io/deploymentMode": MODES[name]}
    return builders.service(name, image=image, annotations=mode)


def _build_kingress(name, hosts, backend, percent=100):
    rule = kingresses.rule(*hosts, splits=[kingresses.split(backend, percent)])
    return kingresses.kingress(name, rule, ingress_class="kourier", tls=kingresses.tls(*hosts))


@pytest.mark.slow
@pytest.mark.parametrize(
    "seed",
    [
        *tiers.sample(range(2)),
        *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(2, 60)),
    ],
)
async def test_new_controller_serves_what_the_old_one_served(seed, tmp_path, caplog):
    async with ApiServer() as server:
        builders.seed_cluster(server)
        async with XdsCluster(server, server.kubeconfig(tmp_path / "kubeconfig")) as cluster:
            history = History(server, seed)
            history.create_all()
            await cluster.start()
            for _ in range(5):
                await cluster.wait_until_stored()
                for _ in range(5):
                    history.edit()
                    print(history.log[-1])
                    await cluster.settle(0.05)
                await cluster.replace_controller()
                withdrawn = tuple(history.list_withdrawn())
                await eventually(
                    f"no public host of {withdrawn}",
                    lambda names=withdrawn: (
                        not any(host.startswith(names) for host in cluster.replica.public_hosts)
                    ),
                )
    assert "please report this bug" not in caplog.text
