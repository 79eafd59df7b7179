"""`check` reports the ways in which an installation can be incomplete."""

import json
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from ingressctl.cli import plugins
from ingressctl.core import findings
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import Access, Installation
from ingressctl.plan.checks import runner
from ingressctl.plan.installation import access, controllers
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.resources import kinds, rbac
from tests.apiserver.threaded import ThreadedApiServer
from tests.cli.cli_runner import run
from tests.unit.plan.checks.objects import config, gateway
from tests.unit.plan.installation.objects import (
    MODEL,
    RUNTIME,
    controller,
    deployment,
    service,
    webhook,
)

PROVIDERS = plugins.load_providers()
STANDALONE = ("--write=routes,workloads", "--providers=gateway_api", "--provider=gateway_api")


KSERVE = deployment("manager", {"control-plane": "kserve-controller-manager"}, namespace="kserve")
CONFIG = config(enableGatewayApi=True)
CONFIG["data"]["deploy"] = '{"defaultDeploymentMode": "Standard"}'
HEALTHY = {
    "controller": controller(*STANDALONE),
    "config": CONFIG,
    "gateway": gateway(),
    "runtime": RUNTIME,
    "model": MODEL,
    "webhook_service": service("ingressctl-webhook"),
}


def check(*, absent=(), webhooks=(webhook(),), denied=(), slices=None, crd=None, **changes):  # noqa: B008
    """Return the installation's messages by code, after replacing or removing (None) objects."""
    world = Snapshot.of(filter(None, (HEALTHY | changes).values()))
    listed = frozenset(kinds.BY_IDENTITY)
    settings = Settings(assume="ready", absent=frozenset(absent), listed=listed)
    found = controllers.find(world)
    installed = Installation(
        found,
        {item.ref: denied for item in found},
        webhooks,
        webhook_endpoints=slices,
        service_crd=crd,
    )
    simulation = engine.run(world, settings, now=datetime(2026, 1, 1, tzinfo=UTC))
    result = runner.collect_findings(simulation, base=world, settings=settings, installed=installed)
    return {
        item.code: findings.format_message(item) for item in result if item.code.startswith("IC57")
    }


ENVOY = controller("--write=routes,workloads", "--providers=envoy", "--provider=envoy")
GATEWAY_LABELS = controllers.build_labels("gateway")
ENVOY_PODS = deployment("gateway", GATEWAY_LABELS)
BESIDE = controller("--beside=kserve", "--providers=gateway_api")
HANDED_OVER = config(enableGatewayApi=True, disableIngressCreation=True)
HANDED_OVER["data"]["deploy"] = CONFIG["data"]["deploy"]
ROLLOUTS = controller("--beside=kserve", "--write=rollouts")
ON_KOURIER = config(disableIstioVirtualHost=True)
SELECTING = service("ingressctl-webhook", selector={"app": "webhook"})


def webhook_pods(available):
    obj = deployment("webhook", {}, available=available)
    obj["spec"]["template"]["metadata"] = {"labels": {"app": "webhook"}}
    return obj


def endpoints(*, ready):
    labels = {"kubernetes.io/service-name": "ingressctl-webhook"}
    metadata = {"name": "webhook-1", "namespace": "ingressctl", "labels": labels}
    return {"metadata": metadata, "endpoints": [{"conditions": {"ready": ready}}]}


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"controller": BESIDE, "kserve": KSERVE, "config": HANDED_OVER},
        {"webhook_service": SELECTING, "slices": (endpoints(ready=True),)},
        {"webhook_service": SELECTING, "pods": webhook_pods(1), "slices": ()},
        {"controller": ENVOY, "envoy": ENVOY_PODS, "gateway": None},
        {"controller": controller(*STANDALONE, "--dry-run"), "kserve": KSERVE},
        {"controller": ROLLOUTS, "kserve": KSERVE, "config": ON_KOURIER, "model": None},
        {"controller": ROLLOUTS, "kserve": KSERVE, "config": config(), "model": None},
        {"controller": controller("--write=routes,workloads"), "config": ON_KOURIER, "model": None},
        {"webhooks": None},
        {"webhooks": (webhook(), webhook("removed", failurePolicy="Ignore"))},
        {"absent": [("keda.sh", "ScaledObject")]},
        {
            "controller": controller("--controllers=kingress", "--providers=istio"),
            "absent": [kinds.INFERENCE_SERVICE],
            "config": None,
            "model": None,
        },
    ],
)
def test_a_working_installation_has_no_findings(changes):
    assert check(**changes) == {}


@pytest.mark.parametrize(
    ("code", "changes"),
    [
        ("IC5701", {"absent": [kinds.INFERENCE_SERVICE], "controller": None, "model": None}),
        ("IC5701", {"absent": [("serving.kserve.io", "ServingRuntime")]}),
        ("IC5701", {"absent": [HTTP_ROUTE], "model": None}),
        ("IC5701", {"absent": [HTTP_ROUTE], "controller": None}),
        ("IC5702", {"controller": controller(*STANDALONE, available=0)}),
        ("IC5702", {"controller": ENVOY, "envoy": {**ENVOY_PODS, "status": {}}}),
        ("IC5704", {"config": None}),
        ("IC5706", {"gateway": None, "model": None}),
        ("IC5707", {"controller": ENVOY}),
        (
            "IC5708",
            {
                "controller": ENVOY,
                "envoy": ENVOY_PODS,
                "balancer": service("gateway", GATEWAY_LABELS, type="LoadBalancer"),
            },
        ),
        ("IC5709", {"webhook_service": None}),
        ("IC5710", {"controller": BESIDE}),
        ("IC5711", {"kserve": KSERVE}),
        ("IC5712", {"controller": controller("--providers=istio")}),
        ("IC5713", {"runtime": None}),
        ("IC5714", {"webhooks": ()}),
        ("IC5720", {"webhook_service": SELECTING, "pods": webhook_pods(0)}),
        ("IC5720", {"webhook_service": SELECTING, "slices": (endpoints(ready=False),)}),
        ("IC5720", {"webhook_service": SELECTING, "slices": ()}),
        ("IC5721", {"controller": BESIDE, "kserve": KSERVE}),
    ],
)
def test_each_problem_has_one_finding(code, changes):
    assert set(check(**changes)) == {code}


def test_no_one_is_told_to_delete_our_own_stopped_webhook(monkeypatch):
    monkeypatch.setattr(findings, "format_message", findings.format_help)
    own = webhook(name="pods.ingressctl.dev")
    assert check(webhook_service=SELECTING, slices=(), webhooks=(own,)) == {
        "IC5720": "start the controller"
    }


def test_denied_verbs_are_grouped_by_resource():
    denied = tuple(Access(verb, *GATEWAY[:1], "httproutes", "team-a") for verb in ("get", "patch"))
    assert check(denied=denied) == {
        "IC5703": "ServiceAccount ingressctl may not get, patch "
        "httproutes.gateway.networking.k8s.io in namespace team-a"
    }


def test_flags_are_read_in_both_spellings():
    joined = controllers.parse(controller("--namespace=a", "--dry-run", "--providers=istio,envoy"))
    split = controller("--namespace", "a", "--dry-run", "--providers", "istio,envoy", "--newer")
    assert controllers.parse(split) == joined
    assert (joined.namespaces, joined.providers) == (("a",), ("istio", "envoy"))


def test_required_access_follows_the_scope():
    installed = controllers.parse(controller("--namespace=a", "--providers=istio", "--no-knative"))
    required = access.list_required(installed, PROVIDERS.values())
    assert Access("patch", "networking.istio.io", "virtualservices", "a") in required
    assert Access("list", "serving.kserve.io", "clusterservingruntimes") in required
    assert Access("update", "coordination.k8s.io", "leases", "ingressctl", rbac.LEASE) in required
    assert {item.namespace for item in required} == {"", "a", "ingressctl", "kserve"}
    confined = replace(installed, reads_cluster_scoped=False)
    assert all(item.namespace for item in access.list_required(confined, PROVIDERS.values()))


def test_commands_read_the_controllers_config_map(tmp_path):
    own = config(enableGatewayApi=True, ingressDomain="own.example.org")
    own["metadata"]["namespace"] = "ingressctl"
    model = tmp_path / "model.yaml"
    model.write_text(json.dumps(MODEL))
    with ThreadedApiServer(
        [controller("--config-namespace=ingressctl"), own, config(), RUNTIME]
    ) as api:
        command = ("preview", "-f", model, "--kubeconfig", api.kubeconfig(tmp_path / "config"))
        assert "iris-team-a.own.example.org" in run(*command).out
        assert "iris-team-a.example.com" in run(*command, "--config-namespace=kserve").out


def test_check_simulates_what_the_controller_manages(tmp_path):
    model = {**MODEL, "spec": {"predictor": {"pmml": {"storageUri": "s3://models/iris"}}}}
    with ThreadedApiServer([controller(*STANDALONE), CONFIG, RUNTIME, model]) as api:
        api.errors["subjectaccessreviews"] = 501
        done = run("check", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert "no runtime found" in done.out
    assert "could not check the controller's permissions: the cluster returned 501" in done.out
    assert done.code == 1


def test_check_reports_missing_permission_to_inspect_the_controller(tmp_path):
    with ThreadedApiServer([MODEL]) as api:
        api.errors["deployments"] = 403
        done = run("check", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert "[IC5705] could not check the controller: no permission to list deployments" in done.out


def test_a_missing_serving_crd_points_to_the_projects_own():
    world = Snapshot.of([controller(*STANDALONE, "--knative-serving"), CONFIG])
    settings = Settings(absent=frozenset({("serving.knative.dev", "Route")}))
    simulation = engine.run(world, settings, now=datetime(2026, 1, 1, tzinfo=UTC))
    installed = Installation(controllers.find(world), {}, ())
    result = runner.collect_findings(simulation, base=world, settings=settings, installed=installed)
    (finding,) = (item for item in result if item.code == "IC5701")
    assert "crds/knative/" in repr(finding)


@pytest.mark.parametrize(("field", "codes"), [("predictor", ["IC5700"]), ("canary", [])])
def test_a_crd_without_canaries_is_outdated(field, codes):
    schema = {"openAPIV3Schema": {"properties": {"spec": {"properties": {field: {}}}}}}
    crd = {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "inferenceservices.serving.kserve.io"},
        "spec": {"versions": [{"storage": True, "schema": schema}]},
    }
    assert list(check(crd=crd)) == codes
