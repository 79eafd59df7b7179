"""The commands on a cluster that is divided among releases by namespace."""

import json

import pytest
import yaml

from ingressctl.plan.installation import controllers
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.unit.plan.checks.objects import config
from tests.unit.plan.installation.objects import deployment, service, webhook

TEAMS = {"east": "team-a", "west": "team-b"}


def build_model(namespace):
    annotations = {"serving.kserve.io/deploymentMode": "Standard"}
    return inference_service(
        {"predictor": {"containers": [{"name": "kserve-container", "image": "iris:1"}]}},
        name="iris",
        namespace=namespace,
        annotations=annotations,
    )


def build_release(name, team, *, activators=1):
    flags = ("run", f"--namespace={team}", "--write=routes,workloads")
    settings = config(ingressDomain=f"{name}.test")
    settings["metadata"]["namespace"] = name
    activator = deployment(
        "activator", controllers.build_labels("activator"), namespace=name, available=activators
    )
    activator["metadata"]["uid"] = name
    hook, backend = webhook(f"{name}-webhook"), service(f"{name}-webhook")
    hook["webhooks"][0]["clientConfig"]["service"]["namespace"] = name
    backend["metadata"]["namespace"] = name
    controller = deployment(name, controllers.build_labels("controller"), *flags, namespace=name)
    return [controller, activator, settings, hook, backend]


@pytest.fixture
def cluster(api, tmp_path):
    api.manifests[:] = [*build_release("east", "team-a"), *build_release("west", "team-b")]
    return ("--kubeconfig", api.kubeconfig(tmp_path / "config"))


def write_models(tmp_path, *namespaces):
    path = tmp_path / "models.yaml"
    path.write_text(yaml.safe_dump_all(map(build_model, namespaces)))
    return ("-f", path)


def list_findings(result, code):
    return [finding for finding in json.loads(result.out)["findings"] if finding["code"] == code]


def test_each_input_gets_the_configuration_of_its_release(cluster, tmp_path):
    result = run("preview", *write_models(tmp_path, *TEAMS.values()), *cluster)
    east, west = result.out.removeprefix("Environment east").split("Environment west")
    assert "iris-team-a.east.test" in east
    assert "iris-team-b.west.test" in west
    assert "team-b" not in east
    assert "team-a" not in west


@pytest.mark.parametrize("flags", [("-n", "team-b"), ("--config-namespace", "west", "-A")])
def test_a_flag_selects_the_release(api, cluster, flags):
    api.manifests += map(build_model, TEAMS.values())
    result = run("get", "isvc", *flags, "-o", "json", *cluster)
    assert "covering the release in namespace west" in result.err
    assert "team-b" in result.out
    assert "team-a" not in result.out


def test_a_list_of_all_namespaces_omits_no_release(api, cluster):
    api.manifests += map(build_model, TEAMS.values())
    result = run("get", "isvc", "-A", *cluster)
    assert all(team in result.out for team in TEAMS.values())
    assert "select one with -n or --config-namespace" in result.err


def test_check_blames_only_the_release_without_an_activator(api, cluster):
    api.manifests[:] = [
        *build_release("east", "team-a"),
        *build_release("west", "team-b", activators=0),
    ]
    result = run("check", "-o", "json", *cluster)
    (finding,) = list_findings(result, "IC5730")
    assert "kubectl -n west" in json.dumps(finding)
    assert not list_findings(result, "IC5709")


def test_check_reports_a_namespace_that_no_release_watches(api, cluster):
    api.manifests += map(build_model, ("team-a", "team-b", "default"))
    found = list_findings(run("check", "-o", "json", *cluster), "IC5715")
    assert found
    assert all("watches namespace default" in finding["message"] for finding in found)


def build_cluster_wide(name, *flags):
    objects = build_release(name, "")
    labels = controllers.build_labels("controller")
    return [deployment(name, labels, "run", *flags, namespace=name), *objects[1:]]


@pytest.mark.parametrize(("team", "domain"), [("team-a", "east"), ("team-b", "west")])
def test_a_release_for_all_namespaces_has_those_that_no_other_lists(
    api, cluster, tmp_path, team, domain
):
    api.manifests[:] = [*build_release("east", "team-a"), *build_cluster_wide("west")]
    result = run("preview", *write_models(tmp_path, team), *cluster)
    assert f"iris-{team}.{domain}.test" in result.out
    assert "assuming that" not in result.err


def test_of_two_possible_configurations_one_is_used_and_named(api, cluster, tmp_path):
    api.manifests[:] = [*build_cluster_wide("east"), *build_cluster_wide("west")]
    dump = tmp_path / "dump.yaml"
    dump.write_text(yaml.safe_dump_all(obj for obj in api.manifests if obj["kind"] == "ConfigMap"))
    for base in (cluster, ("--against", dump)):
        result = run("preview", *write_models(tmp_path, "team-a"), *base)
        assert "iris-team-a.east.test" in result.out
        assert "reads namespace east (inferenceservice-config is also in west" in result.err
