"""The release that leaves KServe's routes on gets what aliases need, with or without Knative."""

import re
import shutil
from pathlib import Path

import pytest

import ingressctl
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


@pytest.mark.parametrize("values", [ROLLOUTS, "--values=values/beside-kserve.yaml"])
def test_a_release_from_before_knative_differs_only_in_how_it_reads_its_config_maps(values):
    before, after = render(values, KSERVE), render(values, KSERVE, KNATIVE)
    assert "knative-serving" not in {obj["metadata"].get("namespace") for obj in before}
    differing = [obj for obj in before if obj not in after]
    assert [obj["kind"] for obj in differing] == ["ClusterRole", "ClusterRoleBinding", "Deployment"]
    (rule,) = differing[0]["rules"]
    flag = f"--knative-config-maps={','.join(rule['resourceNames'])}"
    assert set(get_arguments(before)) ^ set(get_arguments(after)) == {flag}


def test_rollouts_watch_knative_even_if_the_values_say_that_it_is_missing():
    assert render(ROLLOUTS, "--set=knative.enabled=false") == render(ROLLOUTS, KSERVE)


def test_each_of_knatives_config_maps_that_the_code_names_is_watched():
    sources = (path.read_text() for path in Path(ingressctl.__file__).parent.rglob("*.py"))
    named = {name for text in sources for name in re.findall(r'"(config-[a-z]+)"', text)}
    flags = dict(word.partition("=")[::2] for word in get_arguments(render(ROLLOUTS, KSERVE)))
    assert set(flags["--knative-config-maps"].split(",")) == named - {"config-namespace"}


def test_a_release_without_providers_may_create_no_route():
    assert list_created(render(ROLLOUTS)) == {"events", "services", "httproutes", "virtualservices"}
    assert list_created(render(ROLLOUTS, "--set-json=providers=[]")) == {"events"}


def test_applying_the_rendered_chart_starts_no_job_that_moves_the_aliases():
    jobs = [obj for obj in render(ROLLOUTS, KSERVE) if obj["kind"] == "Job"]
    assert [job["metadata"]["annotations"]["helm.sh/hook"] for job in jobs] == ["post-delete"]
