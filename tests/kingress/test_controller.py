"""The controller as Knative's network layer, with two gateway pods."""

import logging
from dataclasses import replace

import pytest
from aiohttp import web

from ingressctl.api.knative import ingresses
from ingressctl.cluster.controller import reconcile_loop, reconcile_reporter
from ingressctl.cluster.controller.manager_config import list_watches
from ingressctl.core.settings import Settings
from ingressctl.reconcile.resources import cache_filter
from tests.apiserver.replica import build_config, eventually, wait_until_stable
from tests.kingress import builders
from tests.kingress.builders import GATEWAY_NAMESPACE, get_ready, kingress, rule, split
from tests.kingress.cluster import KINGRESS, configure
from tests.kingress.gateway_pod import build_response
from tests.tls import Authority

pytestmark = pytest.mark.virtual_clock


async def test_ready_waits_for_every_pod_and_names_the_one_that_fails(cluster):
    lagging = cluster.pods[1]
    lagging.respond = lambda _: build_response(401)
    cluster.server.put(kingress())
    async with cluster.run():
        await cluster.wait_for(f"pod gateway-b (127.0.0.1:{lagging.port}) answered 401 for http://")
        assert get_ready(cluster.get())[:2] == ("Unknown", "Uninitialized")
        assert "1/2 gateway pods are ready" in get_ready(cluster.get())[2]
        assert "gateway-a" not in get_ready(cluster.get())[2]
        lagging.respond = cluster.respond
        await cluster.wait_until_ready()
    assert cluster.get()["status"]["publicLoadBalancer"] == {
        "ingress": [{"domainInternal": "istio-ingressgateway.istio-system.svc.cluster.local"}]
    }
    assert not cluster.get()["metadata"].get("finalizers")


async def test_a_gateway_outside_the_watched_namespaces_is_named_as_the_cause(cluster):
    namespace = kingress()["metadata"]["namespace"]
    cluster.server.put(kingress())
    async with cluster.run(replace(configure("istio"), namespaces=(namespace, "knative-serving"))):
        await cluster.wait_for(f"add {GATEWAY_NAMESPACE} to the watched namespaces")


@pytest.mark.parametrize(
    ("namespaces", "expected"),
    [(("team-a",), ["team-a", "ingressctl"]), (("ingressctl",), ["ingressctl"]), ((), [""])],
)
def test_the_envoy_gateway_is_watched_in_any_namespace(namespaces, expected):
    settings = Settings(ingress_classes=frozenset({ingresses.expand_class("kourier")}))
    config = replace(build_config("envoy", settings=settings, knative=True), namespaces=namespaces)
    watches = [(resource.identity, namespace) for resource, namespace, _ in list_watches(config)]
    for kind in (("", "Service"), ("discovery.k8s.io", "EndpointSlice")):
        assert [namespace for one, namespace in watches if one == kind] == expected


async def test_a_change_is_not_ready_while_a_pod_serves_the_old_generation(cluster):
    cluster.server.put(kingress())
    async with cluster.run():
        await cluster.wait_until_ready()
        old = ingresses.parse(cluster.get()).hash
        cluster.pods[0].respond = lambda _: build_response(200, old)
        cluster.server.put(kingress("web", rule("web.example.com", splits=[split("web-2")])))
        await cluster.wait_for("from an earlier generation")
        assert cluster.get()["status"]["privateLoadBalancer"]
        cluster.server.put(*builders.gateway_endpoints("gateway-a", 1, ready=False))
        await cluster.wait_until_ready()
    assert cluster.server.get("VirtualService", "web-mesh") is None


@pytest.mark.parametrize("beside_kserve", [False, True])
async def test_a_restart_neither_probes_nor_writes(cluster, beside_kserve):
    config = configure("istio", beside_kserve=beside_kserve)
    cluster.server.put(kingress())
    async with cluster.run(config):
        await cluster.wait_until_ready()
    cluster.pods[0].requests.clear()
    before = cluster.get(), cluster.server.get("VirtualService", "web-ingress")
    cluster.server.put(kingress("new"))
    async with cluster.run(config):
        await cluster.wait_until_ready("new")
    assert (cluster.get(), cluster.server.get("VirtualService", "web-ingress")) == before
    assert all(b"Host: new." in request for request in cluster.pods[0].requests)


async def test_each_broken_kingress_gets_a_condition_and_affects_no_other(cluster):
    cluster.server.put(
        builders.build("v1", "Secret", "bad", data={"tls.crt": "AAAA", "tls.key": "AAAA"}),
        kingress("nohttp", {"hosts": ["web.example.com"]}),
        kingress("nosvc", rule("nosvc.example.com", splits=[split("gone")])),
        kingress("badtls", tls=builders.tls("badtls.example.com", secret="bad")),
        kingress("foreign", ingress_class="kourier"),
        kingress(),
    )
    async with cluster.run():
        await cluster.wait_until_ready()
        await cluster.wait_for("False InvalidSpec spec.rules[0].http: is required", "nohttp")
        await cluster.wait_for("False ServiceNotFound Service team-a/gone does not", "nosvc")
        await cluster.wait_for("team-a/bad", "badtls")
        cluster.server.put(builders.service("gone"))
        await cluster.wait_until_ready("nosvc")
    assert "status" not in cluster.get("foreign")


async def test_a_host_passes_to_the_next_kingress_when_its_holder_is_deleted(cluster):
    cluster.server.put(kingress("zoo", rule("web.example.com"), rule("zoo.example.com")))
    cluster.pods[0].respond = cluster.pods[1].respond = lambda _: build_response(200)
    async with cluster.run():
        await cluster.wait_until_ready("zoo")
        cluster.server.put(kingress())
        await cluster.wait_for("host web.example.com belongs to KIngress team-a/zoo")
        assert cluster.server.get("VirtualService", "web-ingress") is None
        cluster.server.delete(KINGRESS, "zoo")
        await cluster.wait_until_ready()


async def test_a_copied_secret_follows_its_origin_and_is_deleted_with_the_kingress(cluster):
    authority = Authority()
    first, second = (authority.issue_secret("team-a", "web-tls", "web.example.com") for _ in "12")
    cluster.server.put(first, kingress(tls=builders.tls("web.example.com")))
    async with cluster.run():
        (copy,) = await eventually("the copy", cluster.list_copies)
        assert cluster.get()["metadata"]["finalizers"] == [ingresses.FINALIZER]
        assert (copy["data"], copy["metadata"].get("ownerReferences")) == (first["data"], None)
        cluster.server.put(second)
        await eventually("rotation", lambda: cluster.list_copies()[0]["data"] == second["data"])
        cluster.server.delete(KINGRESS, "web")
        await eventually("the deletion", lambda: cluster.get() is None)
    assert cluster.list_copies() == []


async def test_the_adapters_finalizer_is_released_and_others_stay(cluster):
    meta = {"finalizers": [ingresses.FINALIZER, "example.com/backup"]}
    cluster.server.put(kingress(meta=meta), kingress("other", ingress_class="kourier", meta=meta))
    cluster.server.delete(KINGRESS, "web")
    cluster.server.delete(KINGRESS, "other")
    async with cluster.run():
        await eventually("release", lambda: len(cluster.get()["metadata"]["finalizers"]) == 1)
        await wait_until_stable(lambda: cluster.server.work)
    assert cluster.get()["metadata"]["finalizers"] == ["example.com/backup"]
    assert cluster.get("other")["metadata"]["finalizers"] == meta["finalizers"]


async def test_a_foreign_virtual_service_is_not_overwritten(cluster):
    spec = {"hosts": ["mine.example.com"]}
    cluster.pods[0].respond = cluster.pods[1].respond = lambda _: build_response(200)
    foreign = builders.build("networking.istio.io/v1", "VirtualService", "web-ingress", spec=spec)
    cluster.server.put(foreign, kingress())
    async with cluster.run():
        await cluster.wait_for("False ObjectNotOwned")
    assert cluster.server.get("VirtualService", "web-ingress")["spec"] == spec


async def test_a_deletion_finishes_after_istio_is_uninstalled(cluster):
    cluster.server.put(kingress(meta={"finalizers": [ingresses.FINALIZER]}))
    async with cluster.run():
        await cluster.wait_until_ready()
        istio = "networking.istio.io"
        cluster.server.take((istio, "gateways"), (istio, "virtualservices"))

        def list_missing():
            lists = (
                item for item in cluster.server.log if (item.verb, item.status) == ("list", 404)
            )
            return {item.plural for item in lists}

        await eventually("both 404s", lambda: list_missing() >= {"gateways", "virtualservices"})
        cluster.server.delete(KINGRESS, "web")
        await eventually("the deletion", lambda: cluster.get() is None)


async def test_listeners_join_and_leave_a_shared_gateway_without_touching_others(cluster):
    own = {"name": "http", "port": 80, "protocol": "HTTP"}
    spec = {"gatewayClassName": "istio", "listeners": [own]}
    api, names = "gateway.networking.k8s.io/v1", ("a", "b", "c")
    cluster.server.put(builders.build(api, "Gateway", "knative-gateway", "istio-system", spec=spec))
    cluster.server.put(Authority().issue_secret("team-a", "web-tls", "*.example.com"))
    for name in names:
        tls = builders.tls(f"{name}.example.com")
        cluster.server.put(kingress(name, ingress_class="gateway-api", tls=tls))

    def list_listeners():
        plural = "gateways.gateway.networking.k8s.io"
        return cluster.server.get(plural, "knative-gateway", "istio-system")["spec"]["listeners"]

    async with cluster.run(configure("gateway-api")):
        await eventually("three more listeners", lambda: len(list_listeners()) == 4)
        for name in names:
            cluster.server.delete(KINGRESS, name)
        await eventually("the deletions", lambda: not any(map(cluster.get, names)))
    assert list_listeners() == [own]


async def test_losing_races_for_a_shared_gateway_neither_backs_off_nor_warns(
    cluster, monkeypatch, caplog
):
    monkeypatch.setattr(reconcile_loop, "STALE_RETRY_SECONDS", 0.01)
    monkeypatch.setattr(reconcile_reporter.LOG, "handlers", [caplog.handler])
    caplog.set_level(logging.DEBUG, reconcile_reporter.LOG.name)
    server, api = cluster.server, "gateway.networking.k8s.io/v1"
    spec = {"gatewayClassName": "istio", "listeners": []}
    server.put(builders.build(api, "Gateway", "knative-gateway", "istio-system", spec=spec))
    server.put(Authority().issue_secret("team-a", "web-tls", "web.example.com"))
    server.put(kingress(ingress_class="gateway-api", tls=builders.tls("web.example.com")))

    def lose_race(*request):
        if request == ("patch", "gateways") and server.refused(*request) < 15:
            return web.json_response({"message": "lost race"}, status=409)
        return None

    server.faults.append(lose_race)
    async with cluster.run(configure("gateway-api")):
        await eventually("the edit", lambda: server.counts["patch", "gateways"] > 15)
    levels = {item.levelno for item in caplog.records if "lost race" in str(vars(item))}
    assert levels == {logging.DEBUG}


def test_only_the_data_of_certificates_is_cached():
    secret = builders.build("v1", "Secret", "password", data={"password": "c2VjcmV0"})
    certificate = Authority().issue_secret("team-a", "web-tls", "web.example.com")
    assert "data" not in cache_filter.filter_object(secret, None, Settings()).obj
    assert cache_filter.filter_object(certificate, None, Settings()).obj == certificate


def require_login(cluster):
    """Make the gateways deny every request for a public host."""
    for pod in cluster.pods:
        pod.respond = lambda request: (
            build_response(403) if b".example.com" in request else cluster.respond(request)
        )


async def test_a_public_gateway_may_require_a_login(cluster):
    require_login(cluster)
    cluster.server.put(kingress())
    async with cluster.run():
        await cluster.wait_until_ready()


async def test_a_domain_mapping_may_require_a_login(cluster):
    require_login(cluster)
    mapped = builders.rule("web.example.com", rewriteHost="app.team-a.svc.cluster.local")
    cluster.server.put(kingress("web", mapped))
    async with cluster.run():
        await cluster.wait_until_ready()


async def test_a_denial_does_not_pass_without_a_cluster_local_host(cluster):
    require_login(cluster)
    cluster.server.put(kingress("web", builders.rule("web.example.com")))
    async with cluster.run():
        await cluster.wait_for("answered 403 for http://web.example.com")
        assert get_ready(cluster.get())[0] == "Unknown"
