"""Every command learns who runs the cluster from the flags, the project file and the cluster."""

import copy
import json

import pytest
import yaml

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.refs import owner_of
from tests import tiers
from tests.cli import recorded_cluster
from tests.cli.cli_runner import run
from tests.unit.plan.installation.objects import MODEL, controller, deployment

KSERVE = deployment("kserve-controller-manager", kserve_controller.LABELS, namespace="kserve")
BESIDE = controller("--beside=kserve")
ALONE = controller("--write=routes,workloads", "--provider=istio", "--compat=kserve")
FROM_KSERVE = "KServe alone (from Deployment kserve/kserve-controller-manager)"
OWN = "Deployment ingressctl/ingressctl"
DISABLED = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
    "data": {"ingress": json.dumps({"ingressGateway": "a/b", "disableIngressCreation": True})},
}
PUBLISHED = {**MODEL, "status": {"annotations": {"ingressctl.dev/route-status": "{}"}}}


def stored(**metadata):
    return {**MODEL, "metadata": {**MODEL["metadata"], "uid": "1", **metadata}}


def written_by(*managers):
    entries = [
        {"manager": name, "subresource": "status", "time": f"2026-01-01T00:00:0{second}Z"}
        for second, name in enumerate(managers)
    ]
    return stored(managedFields=entries)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "model.yaml").write_text(yaml.safe_dump(MODEL))


@pytest.fixture
def get(tmp_path):
    """Run `get` on a dump, in a project with these controller settings."""

    def get(objects, *flags, **project):
        (tmp_path / "dump.yaml").write_text(yaml.safe_dump_all(objects))
        if project:
            (tmp_path / ".ingressctl.yaml").write_text(yaml.safe_dump({"controller": project}))
        return run("get", "isvc", "--against", "dump.yaml", *flags)

    return get


@pytest.mark.parametrize(
    "command",
    [
        "preview -f model.yaml",
        "check",
        "get routes",
        "describe isvc/iris",
        "graph isvc/iris",
        "explain http://iris-team-a.example.com/",
        "canary iris status",
        "wait isvc/iris --timeout 0",
    ],
)
@pytest.mark.parametrize(
    ("installed", "line"),
    [([KSERVE], FROM_KSERVE), ([KSERVE, BESIDE], f"ingressctl beside KServe (from {OWN})")],
)
def test_every_command_reports_the_setup_once(api, tmp_path, command, installed, line):
    api.manifests += [*installed, stored()]
    kubeconfig = api.kubeconfig(tmp_path / "config", namespace="team-a")
    result = run(*command.split(), "--kubeconfig", kubeconfig)
    assert result.err.count(f"notice: set-up: {line}; assuming KServe 0.21") == 1, result.err


@pytest.mark.parametrize(
    ("objects", "line"),
    [
        ([MODEL], None),
        ([MODEL, {**KSERVE, "status": {}}], FROM_KSERVE),
        ([MODEL, {**KSERVE, "spec": {"replicas": 0}}], None),
        ([MODEL, ALONE], f"ingressctl alone, provider istio, compat kserve (from {OWN})"),
        ([MODEL, KSERVE, controller("--beside=kserve", "--dry-run")], FROM_KSERVE),
        ([MODEL, KSERVE, controller("--controllers=kingress")], FROM_KSERVE),
        ([PUBLISHED], "ingressctl beside KServe (from the status of"),
        ([PUBLISHED, KSERVE, DISABLED], "ingressctl beside KServe (from the status of"),
        ([PUBLISHED, KSERVE], FROM_KSERVE),
        ([written_by("ingressctl-inferenceservice", "manager")], "KServe alone"),
        ([written_by("manager", "ingressctl-canary")], "KServe alone"),
        ([written_by("manager", "ingressctl-inferenceservice")], "ingressctl's routes (from"),
        ([stored(finalizers=[kserve_controller.FINALIZER])], "KServe alone"),
    ],
)
def test_what_a_dump_shows(get, objects, line):
    err = get(objects).err
    assert f"set-up: {line}" in err if line else "set-up" not in err


@pytest.mark.parametrize(
    ("installed", "flags", "line"),
    [
        (KSERVE, "--beside kserve", "ingressctl beside KServe (from the flags)"),
        (KSERVE, "--write routes,workloads", "ingressctl alone (from the flags)"),
        (KSERVE, "--compat better", "ingressctl's routes (from the flags)"),
        (BESIDE, "--write routes,workloads", "ingressctl alone (from the flags and"),
        (BESIDE, "--provider istio", "ingressctl beside KServe, provider istio (from the flags"),
        (BESIDE, "--beside=", "ingressctl's routes"),
        (ALONE, "--setup kserve", "KServe alone (from the flags)"),
        (ALONE, "--beside kserve --compat better", "ingressctl beside KServe, provider istio ("),
    ],
)
def test_flags_override_the_cluster(get, installed, flags, line):
    assert f"set-up: {line}" in get([MODEL, installed], *flags.split()).err


def test_flags_override_the_project(get):
    assert "KServe alone (from .ingressctl.yaml)" in get([MODEL, KSERVE], setup="kserve").err
    overridden = get([MODEL, KSERVE], "--beside=kserve", setup="kserve")
    assert "beside KServe (from the flags)" in overridden.err


@pytest.mark.parametrize(
    ("installed", "project", "warning"),
    [
        (BESIDE, {"setup": "kserve"}, "KServe alone, but the cluster has ingressctl beside KServe"),
        (KSERVE, {"provider": "istio"}, "ingressctl's routes, but the cluster has KServe alone"),
        (ALONE, {"provider": "contour"}, "provider contour, but the cluster has provider istio"),
        (ALONE, {"compat": "better"}, "compat better, but the cluster has compat kserve"),
    ],
)
def test_the_project_overrides_the_cluster_with_a_warning(get, installed, project, warning):
    err = get([MODEL, installed], **project).err
    assert f"warning: .ingressctl.yaml declares {warning}" in err
    assert "(from .ingressctl.yaml" in err


def test_a_project_that_agrees_draws_no_warning(get):
    assert "warning" not in get([MODEL, BESIDE], beside="kserve", provider="istio").err


def test_unknown_settings_of_a_newer_controller_are_reported(get):
    result = get([MODEL, controller("--compat=better,-new-switch", "--provider=acme")])
    assert result.code == 0
    assert "ignoring --compat" in result.err
    assert "unknown provider acme" in result.err


@pytest.mark.parametrize(
    ("flags", "project", "error"),
    [
        ("--setup kserv", {}, "did you mean kserve"),
        ("--setup kserve --provider istio", {}, "--setup kserve conflicts with --provider"),
        ("", {"setup": "ingressctl", "beside": "kserve"}, ".ingressctl.yaml: controller: --setup"),
    ],
)
def test_invalid_setups_are_refused(get, flags, project, error):
    result = get([MODEL], *flags.split(), **project)
    assert (result.code, error in result.err) == (2, True), result.err


def test_render_shows_the_routes_of_ingressctl_on_a_kserve_cluster():
    command = ("render", "-f", "model.yaml", "--against", recorded_cluster.TAKEOVER)
    assert run(*command).out == run(*command, "--compat=better").out
    assert run(*command).out != run(*command, "--compat=kserve").out


def test_preview_beside_kserve_ignores_the_keys_that_disable_its_routing(api, tmp_path):
    api.manifests += [KSERVE, BESIDE, DISABLED]
    command = ("preview", "-f", "model.yaml", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    assert "+ Ingress iris" in run(*command).out
    assert "+ Ingress iris" not in run(*command, "--beside=").out


@pytest.mark.parametrize(("classes", "is_enforced"), [("", False), ("istio", True)])
def test_keys_are_enforced_only_in_the_controllers_classes(tmp_path, classes, is_enforced):
    model = copy.deepcopy(MODEL)
    model["metadata"]["annotations"] = {
        "serving.kserve.io/deploymentMode": "Knative",
        "ingressctl.dev/api-keys": "keys",
    }
    installed = controller("--beside=kserve", "--second-hop", f"--knative-ingress-class={classes}")
    (tmp_path / "dump.yaml").write_text(yaml.safe_dump(installed))
    (tmp_path / "model.yaml").write_text(yaml.safe_dump(model))
    result = run("preview", "-f", "model.yaml", "--against", "dump.yaml")
    assert ("IC8004" in result.err or "IC8007" in result.err) != is_enforced, result.err


@pytest.mark.parametrize("source", tiers.sample(["cluster", "dump without autoscalers"]))
def test_a_detected_controller_creates_no_existing_workload(api, tmp_path, source):
    recorded_cluster.load(api)
    api.manifests.append(controller("--write=routes,workloads", "--compat=kserve"))
    api.groups += ("autoscaling",)
    baseline = ("--kubeconfig", api.kubeconfig(tmp_path / "config"))
    if source != "cluster":
        items = [obj for obj in api.manifests if obj["kind"] != "HorizontalPodAutoscaler"]
        dump = json.dumps({"apiVersion": "v1", "kind": "List", "items": items}, default=str)
        (tmp_path / "dump.json").write_text(dump)
        baseline = ("--against", "dump.json")
    services = recorded_cluster.TAKEOVER / "inferenceservices.yaml"
    result = run("preview", "-f", services, *baseline, "-o", "summary")
    assert "set-up: ingressctl alone" in result.err
    assert result.out.splitlines()[-1].startswith("0 to create"), result.out


def test_a_dump_without_its_configuration_warns_if_the_defaults_do_not_fit(get):
    service = stored()
    metadata = {
        **service["metadata"],
        "uid": "2",
        "ownerReferences": [owner_of(service).reference()],
    }
    route = {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": metadata,
    }
    assert "routes are unreliable" in get([service, {**route, "spec": {}}]).err
    assert "routes are unreliable" not in get([service]).err


RUNTIME = "runtime kserve-sklearnserver (IC1203)"


@pytest.mark.parametrize(
    ("command", "assumptions"),
    [
        ("preview", ""),
        ("render", ""),
        ("get routes", " and ready workloads"),
        ("canary iris status", ""),
        ("describe iris", " and ready workloads"),
        ("check", ""),
        ("render --setup ingressctl", f" and {RUNTIME}"),
    ],
)
def test_every_command_states_its_assumptions_in_a_single_line(tmp_path, command, assumptions):
    for name in ("iris", "other"):
        service = {**MODEL, "metadata": {"name": name}}
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump(service))
    result = run(*command.split(), "-f", tmp_path, "--against", "none")
    assert [line for line in result.err.splitlines() if line.startswith("notice:")] == [
        f"notice: assuming KServe's defaults{assumptions}"
    ]
