"""A change that removes served hosts from many services waits for approval."""

import asyncio
import json
import re
import sys

import pytest

from ingressctl.cluster.controller.guard.mass_change_guard import GuardOptions
from ingressctl.cluster.telemetry import logs
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS
from ingressctl.reconcile.guard import baseline
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from ingressctl.sources.kserve.inferenceservice.routes import standard_routes
from tests import tiers
from tests.apiserver import builders
from tests.apiserver.replica import eventually
from tests.controller.guarded_cluster import NAMES, OLD, TYPO, cluster
from tests.controller.knative_services import KSVC, SERVED
from tests.controller.objects import ROUTER, graph
from tests.controller.steps import (
    GRAPH,
    PRIVATE,
    SERVICE,
    annotate,
    get_failure_reasons,
    list_kind,
)

pytestmark = pytest.mark.virtual_clock

__all__ = ["cluster"]  # a fixture

RUNTIME = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "ClusterServingRuntime",
    "metadata": {"name": "stub"},
    "spec": {
        "supportedModelFormats": [{"name": "stub", "autoSelect": True}],
        **builders.service("stub")["spec"]["predictor"],
    },
}


@pytest.mark.real_clock
@pytest.mark.parametrize(
    "provider", tiers.sample(["gateway_api", "ingress", "istio", "traefik", "envoy"])
)
async def test_domain_typo_is_held_across_a_restart_until_approved(cluster, provider):
    async with cluster.run(provider):
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        change_id = await cluster.held()
        await cluster.serves(TYPO)
        assert cluster.served(OLD) == NAMES
        await eventually("Event", lambda: change_id in str(list_kind(cluster.server, "Event")))
    async with cluster.run(provider):
        assert await cluster.held() == change_id
        assert cluster.served(OLD) == NAMES
        cluster.approve(change_id)
        await cluster.serves(OLD, [])
        assert cluster.served(TYPO) == NAMES
        await eventually("unmarked", lambda: PROVISIONAL_HOSTS not in str(cluster.routes()))


@pytest.mark.slow
async def test_reverting_clears_the_hold_while_running_or_stopped(cluster):
    async with cluster.run():
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        await cluster.held()
        await cluster.serves(TYPO)
        cluster.configure()
        await cluster.serves(TYPO, [])
        cluster.configure(ingressDomain=TYPO)
        await cluster.serves(TYPO)
    cluster.configure()
    async with cluster.run():
        await cluster.serves(TYPO, [])
        assert cluster.served(OLD) == NAMES


async def test_a_domain_that_contains_the_name_of_a_component_is_protected(cluster):
    domain = "m0-transformer.example.com"
    cluster.configure(ingressDomain=domain)
    async with cluster.run():
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        await cluster.held()
        await cluster.serves(TYPO)
        assert cluster.served(domain) == NAMES


async def test_approval_covers_one_change_once(cluster):
    async with cluster.run():
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        first = await cluster.held()
        cluster.configure(disableIngressCreation=True)
        cluster.approve(first)
        second = await cluster.held()
        assert cluster.served(OLD) == NAMES
        cluster.approve(second)
        await cluster.serves(OLD, [])
        await eventually("stored", lambda: cluster.baseline()["approved_at"])
        cluster.configure()
        await cluster.serves(OLD)
        await eventually("accepted", lambda: not cluster.baseline()["approved_at"])
        cluster.configure(disableIngressCreation=True)
        assert await cluster.held() not in (first, second)
        assert cluster.served(OLD) == NAMES


@pytest.mark.real_clock
@pytest.mark.parametrize("provider", tiers.sample(["gateway_api", "envoy"]))
async def test_private_stopped_and_deleted_services_are_not_held(cluster, server, provider):
    async with cluster.run(provider):
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        change_id = await cluster.held()
        await eventually("stored", lambda: cluster.baseline()["held"])
        server.put(builders.service("m0", labels=PRIVATE))
        annotate(server, "serving.kserve.io/stop", "true", "m1")
        server.delete(SERVICE, "m2")
        await cluster.serves(OLD, NAMES[3:])
        await cluster.serves(TYPO, NAMES[3:])
    async with cluster.run(provider):
        assert await cluster.held() == change_id
        assert cluster.served(OLD) == NAMES[3:]


@pytest.mark.slow
async def test_dropping_beside_is_held_and_canaries_keep_working(cluster, server):
    async with cluster.run():
        await cluster.deploy()
    cluster.configure(disableIngressCreation=True)
    async with cluster.run(beside=True):
        await eventually("accepted", lambda: cluster.baseline()["revision"] == 2)
    server.log.clear()
    async with cluster.run(dry_run=True):
        change_id = await cluster.held()
    assert not server.written
    async with cluster.run():
        assert await cluster.held() == change_id
        model = {"modelFormat": {"name": "stub"}, "storageUri": "s3://models/m0"}
        canary = {"trafficPercent": 37, "predictor": {"name": "next", "model": model}}
        spec = {"predictor": {"containers": None, "model": model}, "canary": [canary]}
        server.put(RUNTIME)
        server.patch(SERVICE, "m0", {"spec": spec})
        await eventually("weight", lambda: "'weight': 37" in str(server.get("HTTPRoute", "m0")))
    assert not [request for request in server.written if request.verb == "delete"]


@pytest.mark.slow
@pytest.mark.real_clock
@pytest.mark.parametrize("provider", ["gateway_api", "envoy"])
async def test_hosts_are_kept_without_a_baseline(cluster, server, provider, monkeypatch):
    async with cluster.run(provider):
        await cluster.deploy()
    server.delete("ConfigMap", rbac.BASELINE, "kserve")
    cluster.configure(ingressDomain=TYPO)
    async with cluster.run(provider):
        first = await cluster.held()
    monkeypatch.setattr(baseline, "__version__", "99.0")
    cluster.approve(first)
    async with cluster.run(provider):
        second = await cluster.held()
        assert cluster.served(OLD) == NAMES
        cluster.approve(second)
        await cluster.serves(OLD, [])


@pytest.mark.real_clock
async def test_follower_keeps_serving_xds_and_holds_after_takeover(cluster, server):
    async with cluster.run("envoy"):
        await cluster.deploy()
    cluster.configure(disableIngressCreation=True)
    server.forbidden.add(("*", "leases"))
    async with cluster.run("envoy"):
        change_id = await cluster.held()
        assert cluster.served(OLD) == NAMES
        server.forbidden.clear()
        await eventually("leads", lambda: cluster.baseline()["held"] == change_id)
        assert cluster.served(OLD) == NAMES


@pytest.mark.slow
async def test_graphs_are_protected(cluster):
    cluster.patch_config({"data": {"router": json.dumps({"image": "r:1", **ROUTER})}})
    async with cluster.run():
        await cluster.deploy(graph, GRAPH)
        cluster.configure(disableIngressCreation=True)
        change_id = await cluster.held()
        assert cluster.served(OLD) == NAMES
        cluster.approve(change_id)
        await cluster.serves(OLD, [])


async def test_knative_mode_keeps_virtual_services_and_aliases(cluster, server):
    async def move_to(domain):
        metadata = {"name": "config-domain", "namespace": "knative-serving"}
        server.put({**builders.config(), "metadata": metadata, "data": {domain: ""}})
        change_id = await cluster.held() if domain != OLD else ""
        for name in NAMES:
            status = json.loads(json.dumps(SERVED).replace("iris", name).replace(OLD, domain))
            server.patch(KSVC, f"{name}-predictor", {"status": status}, subresource="status")
        await cluster.serves(domain)
        return change_id

    mode = {"serving.kserve.io/deploymentMode": "Knative"}
    server.put(builders.namespace("knative-serving"))
    server.put(*(builders.service(name, annotations=mode) for name in NAMES))
    async with cluster.run("istio"):
        await eventually("created", lambda: all(server.get(KSVC, f"{n}-predictor") for n in NAMES))
        await move_to(OLD)
        await eventually("baseline", lambda: "config-domain" in str(cluster.baseline()))
        await move_to(TYPO)
        assert cluster.served(OLD) == NAMES
        cluster.configure(disableIstioVirtualHost=True)
        await cluster.held()
        server.put(builders.service("m0", annotations=mode, labels=PRIVATE))
        await cluster.serves(OLD, NAMES[1:])
        await cluster.serves("svc.cluster.local")
    assert not [request for request in server.written if request.verb == "delete"]


@pytest.mark.parametrize(
    "guard",
    tiers.sample([GuardOptions(enabled=False), GuardOptions(minimum=6), GuardOptions(percent=100)]),
)
async def test_change_within_the_limits_is_applied(cluster, server, guard):
    server.put(*(builders.service(f"private-{name}", labels=PRIVATE) for name in NAMES))
    server.put(*map(builders.service, NAMES))
    async with cluster.run(guard=guard):
        await cluster.serves(OLD)
        cluster.configure(disableIngressCreation=True)
        await cluster.serves(OLD, [])


@pytest.mark.slow
async def test_tag_hosts_are_protected_only_from_configuration_changes(cluster):
    key = "serving.kserve.io/enable-tag-routing"

    def count_tag_hosts():
        specs = str([route["spec"] for route in cluster.routes()])
        return len(re.findall(rf"stable-m\d-predictor-team-a\.{OLD}", specs))

    async with cluster.run():
        await cluster.deploy(lambda name: builders.service(name, annotations={key: "true"}))
        cluster.configure(ingressDomain=TYPO)
        await cluster.held()
        await cluster.serves(TYPO)
        assert count_tag_hosts() == len(NAMES)
        cluster.configure()
        await cluster.serves(TYPO, [])
    for name in NAMES:
        patch = {"metadata": {"annotations": {key: None}}}
        cluster.server.patch("InferenceService", name, patch, namespace="team-a")
    async with cluster.run():
        await eventually("no tag hosts", lambda: not count_tag_hosts())


def break_services(server, patch, problem):
    """Make every service keep its routes without rendering them."""
    if problem == "unready":
        unavailable = {
            "availableReplicas": 0,
            "conditions": [{"type": "Available", "status": "False"}],
        }
        patch.setitem(builders.AVAILABLE, "status", unavailable)
    elif problem == "crash":
        patch.delattr(standard_routes, "build_top_level_route")
    set_replicas(server, 5 if problem == "invalid" else 2)


def set_replicas(server, minimum):
    for name in NAMES:
        predictor = {"minReplicas": minimum, "maxReplicas": 2}
        server.patch(SERVICE, name, {"spec": {"predictor": predictor}})


async def wait_until_failing(server):
    await eventually(
        "failing", lambda: all(any(get_failure_reasons(server, name)) for name in NAMES)
    )


@pytest.mark.real_clock
@pytest.mark.parametrize(
    ("provider", "problem"),
    tiers.sample(
        [
            ("istio", "unready"),
            ("envoy", "unready"),
            ("gateway_api", "invalid"),
            ("ingress", "crash"),
        ]
    ),
)
async def test_kept_routes_count_and_survive_recovery(cluster, server, caplog, provider, problem):
    async with cluster.run(provider):
        await cluster.deploy()
        with pytest.MonkeyPatch.context() as patch:
            break_services(server, patch, problem)
            if problem != "crash":
                await wait_until_failing(server)
            cluster.configure(ingressDomain=TYPO)
            await eventually("hold", lambda: "from 5 of 5 services" in caplog.text)
            assert cluster.served(TYPO) == []
        set_replicas(server, 1)
        await cluster.serves(TYPO)
        assert cluster.served(OLD) == NAMES
        cluster.configure()
        await cluster.serves(TYPO, [])
        assert cluster.served(OLD) == NAMES


@pytest.mark.slow
async def test_kept_routes_do_not_hold_a_harmless_change(cluster, server, monkeypatch):
    async with cluster.run("istio"):
        await cluster.deploy()
        break_services(server, monkeypatch, "unready")
        await wait_until_failing(server)
        cluster.configure(ingressDomain=TYPO)
        cluster.approve(await cluster.held())
        await eventually("approved", lambda: cluster.baseline()["approved_at"])
    monkeypatch.setattr(baseline, "__version__", "99.0")
    async with cluster.run("istio"):
        await eventually("upgrade accepted", lambda: "99.0" in str(cluster.baseline()))
        cluster.configure(ingressDomain=TYPO, additionalIngressDomains=["extra.org"])
        await eventually("change accepted", lambda: "extra.org" in str(cluster.baseline()))
        assert cluster.served(OLD) == NAMES
        assert APPROVAL not in cluster.caplog.text


@pytest.mark.slow
async def test_log_names_the_settings_and_a_wrong_approval(cluster, caplog):
    async with cluster.run():
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        change_id = await eventually("hold", lambda: cluster.baseline()["held"])
        cluster.approve("wrong")
        await eventually("warning", lambda: "Ignoring approval 'wrong'" in caplog.text)
        assert cluster.served(OLD) == NAMES
    lines = map(logs._TextFormatter().format, caplog.records)
    held, ignored = (line for line in lines if APPROVAL in line)
    assert "Changed settings: ingress[ingressDomain]. " in held
    assert held.endswith(f" {APPROVAL}={change_id}")
    assert ignored.endswith(f" {APPROVAL}={change_id}")


@pytest.mark.real_clock
@pytest.mark.slow
async def test_check_and_describe_report_the_hold(cluster, kubeconfig):
    async with cluster.run():
        await cluster.deploy()
        cluster.configure(ingressDomain=TYPO)
        change_id = await eventually("hold", lambda: cluster.baseline()["held"])
    for arguments in (["check"], ["describe", "isvc/m0", "-n", "team-a"]):
        command = [sys.executable, "-m", "ingressctl", *arguments, "--kubeconfig", str(kubeconfig)]
        process = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE)
        output = (await process.communicate())[0].decode()
        assert "warning [IC7150]" in output
        assert f"-n kserve --overwrite {APPROVAL}={change_id}\n" in output
