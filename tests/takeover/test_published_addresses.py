"""Replacing KServe with the default switches removes no host or port that it published."""

from dataclasses import replace

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.compat.differences import BETTER
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from tests.apiserver import builders
from tests.controller.objects import graph
from tests.controller.service_ports import grpc_first
from tests.unit.plan.simulate.simulation import MODEL, Simulation, service
from tests.unit.sources.kserve.inferencegraph.builders import NOW

NAMED = {**MODEL, "name": "v2"}
HOSTS = [
    ("Standard", "ingress", "iris-v2-predictor-team-a.example.com"),
    ("Knative", "istio", "iris-v2.team-a.example.com"),
    ("Knative", "istio", "iris-v2.team-a.example.org"),
]


def take_over(mode, provider):
    obj = service(mode, predictor=NAMED)
    cluster = Simulation(obj, provider, "kserve", additionalIngressDomains=["example.org"])
    cluster.restart(compat=BETTER)
    return cluster


@pytest.mark.parametrize(("mode", "provider", "host"), HOSTS)
def test_the_host_of_a_named_predictor_stays(mode, provider, host):
    cluster = take_over(mode, provider)
    cluster.restart()
    assert cluster.mentions(host)
    assert cluster.mentions(host.replace("-v2", ""))
    assert not Simulation(service(mode, predictor=NAMED), provider).mentions(host)


@pytest.mark.parametrize(("mode", "provider", "host"), HOSTS)
def test_an_inherited_host_is_removed_when_the_service_becomes_private(mode, provider, host):
    cluster = take_over(mode, provider)
    cluster.patch({"metadata": {"labels": {"networking.kserve.io/visibility": "cluster-local"}}})
    assert not cluster.mentions(host)


def test_inherited_host_is_released_to_its_rightful_owner():
    cluster = take_over("Knative", "istio")
    other = {**service("Knative"), "metadata": {**service("Knative")["metadata"]}}
    other["metadata"] |= {"name": "iris-v2", "uid": "other"}
    cluster.snapshot = cluster.snapshot.overlay([other])
    cluster.reconcile()
    route = cluster.specs[Ref("networking.istio.io", "VirtualService", "team-a", "iris")]
    assert "iris-v2.team-a.example.com" not in route["hosts"]


def test_the_ports_of_an_existing_service_stay():
    def list_ports(cluster):
        spec = cluster.specs[Ref("", "Service", "team-a", "iris-predictor")]
        return {port["port"]: port["targetPort"] for port in spec["ports"]}

    cluster = Simulation(grpc_first(), "ingress", "kserve")
    cluster.restart(compat=BETTER)
    assert list_ports(cluster) == {80: 9000, 8080: 8080}
    assert list_ports(Simulation(grpc_first(), "ingress")) == {80: 8080, 9000: 9000}


@pytest.mark.parametrize("is_handed_over", [False, True])
def test_check_predicts_kserve_behavior_at_handover(is_handed_over):
    cluster = Simulation(service("Knative"), "istio", "kserve")
    if is_handed_over:
        cluster.configure(disableIstioVirtualHost=True)
    caller = graph("pipeline")
    caller["metadata"]["uid"] = "graph"
    caller["spec"]["nodes"]["root"]["steps"] = [{"serviceName": "iris"}]
    world = cluster.snapshot.overlay([caller, builders.config()] if is_handed_over else [caller])
    settings = replace(cluster.settings, write=frozenset({"routes"}), beside_kserve=True)
    simulation = engine.run(world, settings, now=NOW)
    found = runner.collect_findings(simulation, base=world, settings=settings)
    texts = {item.code: findings.format_message(item) for item in found if item.code[:5] == "IC572"}
    assert texts.keys() == (set() if is_handed_over else {"IC5722", "IC5723"})
    assert is_handed_over or "http://iris-predictor.team-a.example.com" in texts["IC5722"]
