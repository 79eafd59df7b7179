"""The controller in place of Knative Serving, from a Service down to its KIngress."""

import logging

import pytest
from aiohttp import web

from ingressctl.cluster.controller.manager_config import list_watches
from ingressctl.core.status import conditions
from ingressctl.reconcile.resources import rbac
from tests import tiers
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.apiserver.statuses import build_status
from tests.kingress.builders import build
from tests.serving.cluster import (
    ACTIVATOR_IP,
    KINGRESS,
    KNATIVE,
    KSERVICE,
    POD_IP,
    config_map,
    configure,
    endpoints,
    is_ready,
    kservice,
    lease,
)
from tests.serving.fixtures import REVISIONS

pytestmark = pytest.mark.virtual_clock


ROUTE_LEASE = "controller.knative.dev.serving.pkg.reconciler.route.reconciler.00-of-01"
KSERVE = tuple(
    ("serving.kserve.io", plural)
    for plural in ("inferenceservices", "inferencegraphs", "servingruntimes")
)


def list_addresses(server, name):
    subsets = (server.get("Endpoints", name) or {}).get("subsets") or ()
    return [address["ip"] for subset in subsets for address in subset["addresses"]]


def get_message(server):
    status = server.get(KSERVICE, "hello").get("status") or {}
    return conditions.get_condition(status, "ConfigurationsReady").get("message", "")


def list_reasons(server):
    """Return the reasons of the Events about Configurations."""
    events = server.list_events()
    return [event["reason"] for event in events if event["regarding"]["kind"] == "Configuration"]


def reject(verb, plural, code, times=1_000, **fields):
    remaining = iter(range(times))

    def fault(*request):
        if request == (verb, plural) and next(remaining, None) is not None:
            return web.json_response(build_status(code, "denied by policy") | fields, status=code)
        return None

    return fault


async def test_a_service_is_served_without_kserve_and_a_restart_writes_nothing(cluster):
    server = cluster.server
    server.take(*KSERVE)
    async with cluster.run():
        await cluster.deploy(kservice())
        writes = await cluster.settle()
    assert server.get(KSERVICE, "hello")["status"]["url"] == "http://hello.team-a.example.com"
    assert cluster.list_names(*REVISIONS) == ["hello-00001"]
    assert list_addresses(server, "hello-00001") == [ACTIVATOR_IP]
    assert all(item.status == 201 for item in server.written if item.verb == "create")
    async with cluster.run():
        await cluster.deploy(kservice("other"))
        await cluster.settle()
    rewritten = {item.plural for item in server.written[writes:] if item.name.startswith("hello")}
    assert rewritten <= {"podautoscalers", "metrics"}  # their statuses report the measurements


@pytest.mark.slow
async def test_removed_fields_are_pruned_regardless_of_their_manager(cluster):
    server = cluster.server
    split = [
        {"revisionName": "hello-00001", "percent": 30, "tag": "old"},
        {"latestRevision": True, "percent": 70},
    ]
    async with cluster.run():
        await cluster.deploy(kservice(labels={"team": "a"}))
        await cluster.deploy(kservice(version="2", traffic=split, labels={"team": "a"}))
        assert len(server.get(KSERVICE, "hello")["status"]["traffic"]) == 2
        assert server.get("Service", "old-hello")
        server.patch(
            KINGRESS, "hello", {"metadata": {"labels": {"stale": "x"}}}, manager="controller"
        )
        await cluster.deploy(kservice(version="2"))
        await cluster.settle()
    (target,) = server.get(KSERVICE, "hello")["status"]["traffic"]
    assert (target["revisionName"], target["percent"]) == ("hello-00002", 100)
    assert not {"team", "stale"} & server.get(KINGRESS, "hello")["metadata"]["labels"].keys()
    assert server.get("Service", "old-hello") is None
    assert cluster.list_names(*REVISIONS) == ["hello-00001", "hello-00002"]


async def test_scaling_survives_a_conflict_and_traffic_leaves_a_lost_activator(cluster):
    server, obj = cluster.server, kservice()
    obj["spec"]["template"]["metadata"]["annotations"]["autoscaling.knative.dev/min-scale"] = "3"
    server.faults.append(reject("patch", "deployments", 409, times=2))
    server.put(obj)
    async with cluster.run():
        await eventually(
            "three replicas",
            lambda: (
                (server.get("Deployment", "hello-00001-deployment") or {"spec": {}})["spec"].get(
                    "replicas"
                )
                == 3
            ),
        )
        await eventually("proxied", lambda: list_addresses(server, "hello-00001") == [ACTIVATOR_IP])
        server.put(endpoints("activator-service", KNATIVE))
        await eventually("direct", lambda: list_addresses(server, "hello-00001") == [POD_IP])


async def test_a_rejected_child_is_reported_until_it_is_accepted(cluster):
    server = cluster.server
    server.faults.append(reject("create", "deployments", 403))
    server.put(kservice())
    async with cluster.run():
        await eventually("the cause is reported", lambda: "denied by policy" in get_message(server))
        server.faults.clear()
        await eventually("Ready", lambda: is_ready(server.get(KSERVICE, "hello")))


async def test_a_terminating_namespace_causes_no_warning(cluster):
    server = cluster.server
    details = {"causes": [{"reason": "NamespaceTerminating", "field": "metadata.namespace"}]}
    server.faults.append(reject("create", "deployments", 403, times=2, details=details))
    server.put(kservice())
    async with cluster.run():
        await eventually("Ready", lambda: is_ready(server.get(KSERVICE, "hello")))
    assert server.refused("create", "deployments") == 2
    assert "WriteRefused" not in list_reasons(server)


async def test_a_revision_is_announced_only_once_it_is_created(cluster):
    server = cluster.server
    server.faults.append(reject("create", "revisions", 403))
    server.put(kservice())
    async with cluster.run():
        await eventually("the Warning", lambda: "WriteRefused" in list_reasons(server))
        assert "Created" not in list_reasons(server)
        server.faults.clear()
        await eventually("the announcement", lambda: "Created" in list_reasons(server))


async def test_only_one_namespace_gets_a_domain_and_deletion_releases_it(cluster):
    server, domain = cluster.server, "shop.test"
    server.put(config_map("config-network", {"autocreate-cluster-domain-claims": "true"}))
    for namespace in ("team-a", "team-b"):
        ref = {"apiVersion": "v1", "kind": "Service", "name": "web", "namespace": namespace}
        mapping = build(
            "serving.knative.dev/v1beta1", "DomainMapping", domain, namespace, spec={"ref": ref}
        )
        server.put(mapping, build("v1", "Service", "web", namespace, spec={}))

    def list_served():
        return [name for name in ("team-a", "team-b") if server.get(KINGRESS, domain, name)]

    async with cluster.run():
        await eventually("served", list_served)
        await cluster.settle()
        (first,) = list_served()
        assert server.get("ClusterDomainClaim", domain)["spec"]["namespace"] == first
        server.delete("DomainMapping", domain, first)
        await eventually("handed over", lambda: list_served() not in ([], [first]))
        assert server.get("DomainMapping", domain, first) is None


async def test_nothing_is_written_while_knative_runs(cluster, caplog):
    server = cluster.server
    server.put(lease(ROUTE_LEASE), kservice())
    server.put(
        lease("autoscaler-bucket-00-of-01", age=120), lease("webhook.defaultingwebhook.00-of-01")
    )

    def count_errors():
        return sum("already running" in record.message for record in caplog.records)

    async with cluster.run():
        await eventually("reported", count_errors)
        assert await cluster.settle() == 0
        server.put(lease(ROUTE_LEASE, holder=""))
        await eventually("Ready", lambda: is_ready(server.get(KSERVICE, "hello")))
        server.put(lease("autoscaler-bucket-00-of-01"))
        await eventually("reported again", lambda: count_errors() == 2)
        writes = await cluster.settle()
        server.put(kservice(version="2"))
        assert await cluster.settle() == writes


@pytest.mark.parametrize("plural", tiers.sample(["leases", "configmaps"]))
async def test_nothing_is_written_while_a_required_list_is_forbidden(cluster, plural):
    server = cluster.server
    server.forbidden.add(("list", plural))
    server.put(kservice())
    async with cluster.run():
        await eventually("denied repeatedly", lambda: server.refused("list", plural) > 6)
        await cluster.settle()
        assert not server.get("Deployment", "hello-00001-deployment")
        server.forbidden.clear()
        await eventually("Ready", lambda: is_ready(server.get(KSERVICE, "hello")))


@pytest.mark.slow
async def test_a_service_becomes_private_while_config_maps_cannot_be_read(cluster):
    server = cluster.server

    def is_public(name):
        rules = server.get(KINGRESS, name)["spec"]["rules"]
        return any(rule["visibility"] == "ExternalIP" for rule in rules)

    async with cluster.run():
        await cluster.deploy(kservice())
        await cluster.deploy(kservice("other"))
    assert is_public("hello")
    server.forbidden.add(("list", "configmaps"))
    server.put(kservice(labels={"networking.knative.dev/visibility": "cluster-local"}))
    async with cluster.run():
        await eventually("private", lambda: not is_public("hello"))
        await cluster.settle()
    assert is_public("other")


@pytest.mark.slow
async def test_an_inference_service_waits_for_kserves_configuration(cluster, caplog):
    server = cluster.server
    caplog.set_level(logging.WARNING)
    mode = {"serving.kserve.io/deploymentMode": "Knative"}
    server.put(
        builders.service("iris", image=f"model.test/iris@sha256:{'1' * 64}", annotations=mode)
    )
    async with cluster.run():
        await eventually("waiting", lambda: "waiting for the configuration" in caplog.text)
        await cluster.settle()
        assert {write.name for write in server.written} <= {rbac.BASELINE}
        server.put(builders.config(enableGatewayApi=False))
        await eventually(
            "Ready",
            lambda: (
                builders.get_condition_status(server.get("InferenceService", "iris"), "Ready")
                == "True"
            ),
        )
        await cluster.settle()
    assert cluster.list_names(*REVISIONS) == ["iris-predictor-00001"]


async def test_watches_cover_both_kinds_of_pods_and_the_activator():
    watches = [(one.kind, *rest) for one, *rest in list_watches(configure(namespaces=("team-a",)))]
    kserve, knative = "serving.kserve.io/inferenceservice", "serving.knative.dev/revision"
    assert [label for kind, _, label in watches if kind == "Pod"] == [
        kserve,
        f"{knative},!{kserve}",
    ]
    assert {kind for kind, namespace, _ in watches if namespace == KNATIVE} == {
        "ConfigMap",
        "Lease",
        "Endpoints",
        "EndpointSlice",
    }
