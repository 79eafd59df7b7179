"""A simulated cluster with two gateways, in which the guard holds changes of a single service."""

import json
from contextlib import contextmanager
from dataclasses import replace

from ingressctl.api.annotations.keys import APPROVE_CHANGE
from ingressctl.api.refs import Ref, ref_of
from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.controller.reconcile_loop import ControllerOptions
from ingressctl.core.kinds import REFERENCE_GRANT
from ingressctl.core.status import conditions
from ingressctl.reconcile.resources import rbac
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES, SERVICE, Desired, Model
from tests.simulator.moves import MovingInstallation

HOST = "m-team-a.example.com"


class GuardedCluster(Cluster):
    """One service. The stage `DROPPED` has only the added provider, and `BEFORE` only the other."""

    def configure(self, stage, domain="example.com", template="", **ingress):
        self.installation = replace(self.installation, stage=stage)
        kserve, *knative = self.installation.build_domain_config(
            domain, modelHost="llm.example.org"
        )
        if template:
            ingress["domainTemplate"] = template + ".{{.IngressDomain}}"
            knative[-1]["data"]["domain-template"] = template + ".{{.Domain}}"
        kserve["data"]["ingress"] = json.dumps(json.loads(kserve["data"]["ingress"]) | ingress)
        self.config = kserve
        self.apply(*knative, kserve)
        self.settle()

    def deploy(self, annotations=(), version="v1", mode="Standard"):
        """Each version has its own Service, which only an up-to-date route reaches."""
        manifest = Desired(mode, mode, Model(version, version)).build()[SERVICE]
        manifest["metadata"]["annotations"].update(annotations)
        self.apply(manifest)
        self.settle()

    def approve(self):
        assert self.held_id
        self.config["metadata"]["annotations"] = {APPROVE_CHANGE: self.held_id}
        self.apply(self.config)
        self.settle()

    @property
    def held_id(self):
        stored = self.api.objects[Ref("", "ConfigMap", "kserve", rbac.BASELINE)]
        return json.loads(stored["data"]["default"])["held"]

    def call(self, gateway, host=HOST):
        """Return the version that answers, or the status of the error."""
        (answer,) = self.network.send(host, gateway=gateway)
        return answer.text if answer.status == 200 else answer.status

    def watch(self, gateway, hosts=(HOST,)):
        """Return a set that collects the answers after each change from now on."""
        answers = set()

        def collect():
            answers.update(self.call(gateway, host) for host in hosts)

        self.on_change = lambda: self.loop.call_soon(collect)
        return answers

    def get_condition(self, kind):
        return conditions.get_status(self.api.objects[SERVICE]["status"], kind)

    def list_grants(self):
        return {ref_of(grant).namespace for grant in self.api.list_kind(REFERENCE_GRANT)}


@contextmanager
def start(provider, added, stage, *, is_guarded=True):
    options = ControllerOptions(workers=4, guard=GuardOptions(is_guarded, minimum=1))
    installation = replace(MovingInstallation.of(provider, added), options=options, stage=stage)
    with GuardedCluster(installation) as cluster:
        cluster.apply(*PREREQUISITES)
        cluster.configure(stage)
        yield cluster
