"""No write to an HTTPProxy creates or removes a cluster that has traffic."""

import random

import pytest

from ingressctl.core.drift import managed_fields
from ingressctl.core.routing.stages import Stage, Step
from ingressctl.providers.contour import provider, warming
from ingressctl.providers.contour.route_format import HttpProxyFormat
from tests.access.builders import NOW
from tests.kingress.builders import build
from tests.unit.providers.objects import read


def build_proxy(*names, host="iris.example.com"):
    """Return a proxy that splits between Services, or without any includes the second hop."""
    spec = {"includes": [{"name": "hop.http.contour", "namespace": "ingressctl"}]}
    if names:
        spec = {"routes": [{"services": [{"name": name, "port": 80} for name in names]}]}
    spec["virtualhost"] = {"fqdn": host}
    return build("projectcontour.io/v1", "HTTPProxy", "iris", spec=spec)


def store(proxy):
    entry = {"manager": managed_fields.PREFIX, "operation": "Apply", "time": NOW.isoformat()}
    metadata = {**proxy["metadata"], "generation": 2, "managedFields": [entry]}
    status = {"conditions": [{"type": "Valid", "status": "True", "observedGeneration": 2}]}
    return {**proxy, "metadata": metadata, "status": status}


def list_serving(proxy):
    return {backend.service.name for backend in HttpProxyFormat().list_backends(proxy)}


def list_loaded(proxy):
    spec = proxy["spec"]
    names = {service["name"] for route in spec.get("routes", ()) for service in route["services"]}
    return names | ({"hop"} if "includes" in spec else set())


@pytest.mark.parametrize("seed", range(20))
def test_any_sequence_of_interrupted_updates_keeps_the_clusters_that_have_traffic(seed):
    rng, stored = random.Random(seed), build_proxy("a")
    for _ in range(20):
        desired, writes = build_proxy(*rng.sample("abc", rng.randint(0, 2))), rng.randint(1, 3)
        for _ in range(writes):
            stage = warming.stage(desired, store(stored), is_loaded=True)
            assert list_serving(stage.obj) <= list_loaded(stored)
            assert list_serving(stored) <= list_loaded(stage.obj)
            stored = stage.obj
        assert writes < 3 or stage == Stage(desired, Step.RELEASE)


def test_each_write_waits_for_the_one_before():
    desired, stored = build_proxy("b"), build_proxy("a")
    for step, serving in ((Step.PRELOAD, {"a"}), (Step.SWITCH, {"b"})):
        stored = warming.stage(desired, store(stored), is_loaded=True).obj
        early = warming.stage(desired, store(stored), is_loaded=False)
        assert (early.obj["spec"], early.step) == (stored["spec"], step)
        assert list_serving(stored) == serving
        (host,) = read(provider, stored).hosts
        assert [rule.name for rule in host.rules] == ["routes[0]"]


def test_the_old_routes_are_never_served_at_a_new_host():
    desired = build_proxy("b", host="new.example.com")
    assert warming.stage(desired, store(build_proxy("a")), is_loaded=True).obj == desired


def test_another_rewritten_host_needs_a_new_cluster():
    def rewrite_host(host):
        proxy = build_proxy("gateway")
        policy = {"set": [{"name": "Host", "value": host}]}
        proxy["spec"]["routes"][0]["requestHeadersPolicy"] = policy
        return proxy

    stored = store(rewrite_host("iris-predictor.lab.svc"))
    desired = rewrite_host("iris-transformer.lab.svc")
    assert warming.stage(desired, stored, is_loaded=True).step == Step.PRELOAD
