"""The release that leaves KServe's routes on gets what aliases need, with or without Knative."""

import shutil

import pytest

from tests.simulator.gitops.webhooks import render

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")

ROLLOUTS = "--values=values/rollouts.yaml"
KSERVE, KNATIVE = (
    "--api-versions=serving.kserve.io/v1beta1",
    "--api-versions=serving.knative.dev/v1",
)


def get_arguments(objects):
    (deployment,) = (obj for obj in objects if obj["kind"] == "Deployment")
    return deployment["spec"]["template"]["spec"]["containers"][0]["args"]


def list_created(objects):
    rules = (rule for obj in objects if obj["kind"] == "ClusterRole" for rule in obj["rules"])
    return {name for rule in rules if "create" in rule["verbs"] for name in rule["resources"]}


def test_without_knative_nothing_needs_its_namespace_or_blocks_an_edit():
    objects = render(ROLLOUTS, KSERVE)
    assert "--no-knative" in get_arguments(objects)
    assert "knative-serving" not in {obj["metadata"].get("namespace") for obj in objects}
    webhooks = [webhook for obj in objects for webhook in obj.get("webhooks") or ()]
    assert [(item["name"], item["failurePolicy"]) for item in webhooks] == [
        ("canary-fields.ingressctl.dev", "Ignore")
    ]


@pytest.mark.parametrize("apis", [(), (KSERVE, KNATIVE)], ids=["unknown", "installed"])
def test_plans_keep_running_unless_knative_is_known_to_be_absent(apis):
    assert "--knative" in get_arguments(render(ROLLOUTS, *apis))


def test_a_release_without_providers_may_create_no_route():
    assert list_created(render(ROLLOUTS)) == {"events", "services", "httproutes", "virtualservices"}
    assert list_created(render(ROLLOUTS, "--set-json=providers=[]")) == {"events"}


def test_applying_the_rendered_chart_starts_no_job_that_moves_the_aliases():
    jobs = [obj for obj in render(ROLLOUTS, KSERVE) if obj["kind"] == "Job"]
    assert [job["metadata"]["annotations"]["helm.sh/hook"] for job in jobs] == ["post-delete"]


def test_without_knative_the_controller_may_still_look_for_the_webhook_of_pins():
    """It skips a configuration that is missing, but is not ready while it may not ask."""
    rules = [rule for obj in render(ROLLOUTS, KSERVE) for rule in obj.get("rules", ())]
    names = {
        name for rule in rules if "patch" in rule["verbs"] for name in rule.get("resourceNames", ())
    }
    assert any(name.endswith("-route-pins") for name in names)
