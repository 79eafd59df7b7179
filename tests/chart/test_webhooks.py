"""Which writes depend on a replica of the controller, and the values for managed clusters."""

import shutil

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.pins import route_pins
from tests.simulator.admitted_edits import build_model, build_service
from tests.simulator.gitops.webhooks import list_called, render

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")

BESIDE = ("--values=values/beside-kserve.yaml", "--set=write={routes,rollouts}")
ROLLOUTS = ("--values=values/rollouts.yaml",)
ALONE = ("--values=values/standalone.yaml",)
PLAN = {"steps": [{"weight": 100}]}
PLAIN, PLANNED = (build_service(build_model("v1"), plan) for plan in (None, PLAN))
NEW_MODEL = {"spec": {"predictor": build_model("v2")}}


def list_required(objects, resource, obj, old):
    called = list_called(objects, resource, obj, old)
    return [webhook["name"] for webhook in called if webhook["failurePolicy"] == "Fail"]


@pytest.mark.parametrize("values", [BESIDE, ROLLOUTS, ALONE])
@pytest.mark.parametrize(
    ("old", "patch", "needs_replica"),
    [
        (PLAIN, NEW_MODEL, False),
        (PLANNED, {}, False),
        (PLANNED, {"metadata": {"labels": {"helm.sh/chart": "models-2"}}}, False),
        (PLANNED, NEW_MODEL, True),
        (PLANNED, {"metadata": {"annotations": None}}, True),
    ],
)
def test_only_an_edit_under_a_plan_needs_a_replica(values, old, patch, needs_replica):
    obj = apply_merge_patch(old, patch)
    assert bool(list_required(render(*values), "inferenceservices", obj, old)) == needs_replica


@pytest.mark.parametrize("resource", ["inferenceservices", "inferencegraphs"])
def test_the_rollouts_release_validates_objects_without_a_plan(resource):
    (webhook,) = list_called(render(*ROLLOUTS), resource, PLAIN, None)
    path = webhook["clientConfig"]["service"]["path"]
    assert (path, webhook["failurePolicy"]) == ("/validate", "Ignore")


def test_labels_count_if_they_select_the_services():
    obj = apply_merge_patch(PLANNED, {"metadata": {"labels": {"team": "b"}}})
    assert list_required(render(*BESIDE, "--set=selector=team"), "inferenceservices", obj, PLANNED)


@pytest.mark.parametrize("is_redundant", [False, True])
def test_deleting_the_webhooks_ends_only_the_pins_that_hold_nothing_back(is_redundant):
    keys = (route_pins.ANNOTATION, *[route_pins.REDUNDANT_ANNOTATION] * is_redundant)
    route = {"metadata": {"annotations": dict.fromkeys(keys, "value")}}
    objects, label = render(*BESIDE), "app.kubernetes.io/component"
    left = [obj for obj in objects if obj["metadata"]["labels"].get(label) != "webhook"]
    assert len(list_required(objects, "routes", route, route)) == 1
    assert len(list_required(left, "routes", route, route)) == (not is_redundant)


def test_aks_leaves_the_selectors_alone():
    configurations = [obj for obj in render(*BESIDE) if "webhooks" in obj]
    values = [
        obj["metadata"]["annotations"]["admissions.enforcer/disabled"] for obj in configurations
    ]
    assert values == ["true"] * 3


def test_the_webhook_can_listen_at_another_port_of_the_node():
    objects = render(*BESIDE, "--set=webhook.hostNetwork=true,webhook.port=10260")
    (pod,) = (obj["spec"]["template"]["spec"] for obj in objects if obj["kind"] == "Deployment")
    assert (pod["hostNetwork"], pod["dnsPolicy"]) == (True, "ClusterFirstWithHostNet")
    assert "--webhook-port=10260" in pod["containers"][0]["args"]
    assert "9443" not in str(objects)


@pytest.mark.parametrize(
    ("flags", "is_called"),
    [
        ((), True),
        (("--set=gatewayResource.hosts={*}",), False),
        (("--set=massChangeGuard.enabled=false",), False),
    ],
)
def test_only_the_gateway_whose_hosts_follow_the_domains_keeps_the_held_ones(flags, is_called):
    objects = render("--values=values/istio.yaml", *flags)
    gateways = [obj for obj in objects if obj["kind"] == "Gateway"]
    called = [obj for obj in gateways if list_called(objects, "gateways", obj, obj)]
    assert [len(obj["spec"]["servers"]) for obj in called] == [2] * is_called
    assert not any(list_required(objects, "gateways", obj, obj) for obj in gateways)


@pytest.mark.parametrize(
    ("values", "is_called"),
    [
        (("--values=values/beside-kserve.yaml", "--set=knative.enabled=false"), True),
        (ROLLOUTS, True),
        (ALONE, False),
    ],
)
def test_each_release_beside_kserve_completes_a_canary(values, is_called):
    canary = {"trafficPercent": 20, "predictor": {"name": "blue", **build_model("v2")}}
    obj = apply_merge_patch(PLAIN, {"spec": {"canary": [canary]}})
    called = list_called(render(*values), "inferenceservices", obj, PLAIN)
    policies = [item["failurePolicy"] for item in called if item["name"].startswith("canary-")]
    assert policies == ["Ignore"] * is_called
