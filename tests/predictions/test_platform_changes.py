"""Each side of a comparison has its own configuration and controllers."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml

from ingressctl.plan.installation import controllers, declared, setup_detection
from ingressctl.plan.manifests import kserve_chart
from ingressctl.plan.manifests.helm_releases import Release
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.cli.objects import edit
from tests.cli.repository.conftest import builder, helm, repository  # noqa: F401
from tests.cli.repository.files import commit, domain, ksvc, needs_kustomize, obj, write
from tests.predictions.releases import (
    CANARY,
    MODEL,
    config,
    ingressctl_deployment,
    kserve_deployment,
    manager,
    service,
    stored,
)

CHART = Path(__file__).parents[2] / "templates/chart"
GATE = "check -f . -R --against git:HEAD --prune --fail-on warning"
URI = ("spec", "predictor", "model", "storageUri")
FORMAT = ("spec", "predictor", "model", "modelFormat", "name")
BORROWS = "the baseline borrows inferenceservice-config from the input"


def ask(command):
    result = run(*command.split())
    assert "unexpected" not in result.err
    return " ".join((result.out + result.err).split())


def helm_release(chart, version="", **spec):
    spec["chart"] = {"spec": {"chart": chart, "version": version}}
    return obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", chart, "kserve", spec=spec)


@pytest.mark.parametrize(
    ("flags", "is_borrowed", "has_moved"),
    [
        ("-f new/config.yaml", False, True),
        ("-f new", False, True),
        ("-f unedited.yaml", False, True),
        ("-f edited.yaml", True, False),
        ("-f new/config.yaml -f new/m.yaml", True, False),
        ("-f edited.yaml --set inferenceservice-config.ingress.ingressDomain=b.org", True, True),
        ("--set inferenceservice-config.ingress.ingressDomain=b.org", False, True),
    ],
)
def test_a_baseline_borrows_only_a_config_map_that_is_not_the_change(flags, is_borrowed, has_moved):
    settings, edited = config(ingressDomain="a.org"), edit(service(), {URI: "s3://m/2"})
    write({"old/m.yaml": service(), "new/m.yaml": edited, "new/config.yaml": settings})
    write({"unedited.yaml": (settings, service()), "edited.yaml": (settings, edited)})
    output = ask(f"preview {flags} --against old -o traffic")
    assert (BORROWS in output, "IC3501" in output) == (is_borrowed, has_moved)


@pytest.mark.parametrize(
    "install",
    [
        lambda name: ingressctl_deployment("--beside=kserve", f"--provider={name}"),
        lambda name: helm_release("ingressctl", values={"provider": name}),
    ],
)
@pytest.mark.parametrize("flags", ["-f . -R --against git:HEAD", "-f own.yaml --against ../old"])
def test_each_side_has_the_provider_that_its_files_select(install, flags):
    files = {"m.yaml": (config(), service()), "own.yaml": install("ingress")}
    write(files | {f"../old/{name}": content for name, content in files.items()})
    commit()
    write({"own.yaml": install("gateway_api")})
    output = ask(f"preview {flags} -o human")
    assert "before the change: ingressctl beside KServe, provider ingress" in output
    assert "+ HTTPRoute m" in output
    assert "- Ingress m" in output
    assert "does not follow" not in output
    assert "Deployment m-predictor" not in output

    pinned = ask(f"preview {flags} -o human --provider ingress")
    assert "HTTPRoute" not in pinned
    assert "IC1701" in pinned


def test_unreadable_values_do_not_replace_the_running_controller():
    running = stored(ingressctl_deployment("--beside=kserve", "--provider=istio"))
    release = helm_release("ingressctl", valuesFrom=[{"kind": "Secret", "name": "values"}])
    write({"dump.yaml": (running, service()), "own.yaml": release})
    output = ask("preview -f own.yaml --against dump.yaml")
    assert "set-up: ingressctl beside KServe, provider istio" in output


@pytest.mark.usefixtures("helm")
@pytest.mark.parametrize(
    "values",
    [
        {},
        {"dryRun": True, "compat": "kserve"},
        {"write": ["routes", "workloads"], "beside": "", "provider": "istio"},
        {"knative": {"ingressClasses": ["istio"]}, "extraArgs": ["--kserve-release=0.18"]},
    ],
)
def test_the_values_select_what_the_rendered_chart_does(values):
    def describe(deployment):
        found = controllers.parse(deployment)
        role = (
            setup_detection.describe_controller(found).setup,
            setup_detection.routes_services(found),
        )
        return role, found.provider, found.compat, found.ingress_classes, found.kserve_release

    write({"values.yaml": values})
    text = subprocess.check_output(["helm", "template", CHART, "-f", "values.yaml"])
    objects = filter(None, yaml.load_all(text, yaml.CSafeLoader))
    (rendered,) = filter(controllers.is_controller, objects)
    assert describe(declared.build_deployment(Release("ingressctl", "a", values))) == describe(
        rendered
    )


def remote_base(version):
    return {
        "resources": [f"https://github.com/kserve/kserve/releases/download/v{version}/kserve.yaml"]
    }


@pytest.mark.parametrize(
    ("name", "install"),
    [
        ("kserve.yaml", kserve_deployment),
        ("kserve.yaml", lambda version: helm_release("kserve", version)),
        ("kserve/kustomization.yaml", remote_base),
    ],
)
@needs_kustomize
def test_an_upgrade_meets_the_mode_that_the_old_release_stored(name, install):
    project = 'controller: {kserve-release: "0.15.2"}'
    write({"models/m.yaml": service(), name: install("0.15.2")})
    assert "KServe 0.15.2" in ask("check -f . -R --against none")
    write({".ingressctl.yaml": project})
    commit()
    write({name: install("0.17.0")})
    output = ask(GATE)
    assert "before the change: KServe 0.15.2" in output
    assert "warning [IC7453]" in output
    assert "warning [IC7458]" in output
    write({name: install("0.19.0")})
    assert "IC745" not in ask(GATE)


GATEWAY_API = {"enableGatewayApi": True, "kserveIngressGateway": "kserve/public"}
STEP = {"nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "m"}]}}}
TRANSFORMER = {"containers": [{"name": "kserve-container", "image": "transformer:1"}]}


@pytest.mark.parametrize(("version", "ingress"), [("0.20.0", GATEWAY_API), ("0.21.0", {})])
@pytest.mark.parametrize("caller", ["graph", "transformer"])
def test_a_caller_that_keeps_missing_a_canary_does_not_fail_the_start_of_its_split(
    version, ingress, caller
):
    canary = [{**CANARY[0], "predictor": {"name": "blue", "model": {**MODEL, "name": ""}}}]
    models = {"m.yaml": service("Standard", canary=canary, transformer=TRANSFORMER)}
    if caller == "graph":
        graph = obj("serving.kserve.io/v1alpha1", "InferenceGraph", "chain", "a", spec=STEP)
        models = {"m.yaml": service("Standard", canary=canary), "graph.yaml": graph}
    write({"kserve.yaml": kserve_deployment(version), "config.yaml": config("Standard", **ingress)})
    write(models)
    commit()
    write({"kserve.yaml": kserve_deployment("0.21.0")})
    write({"config.yaml": config("Standard", **GATEWAY_API)})
    result = run("check", "-f", ".", "-R", "--against", "git:HEAD", "--show-all", "-o", "json")
    report = json.loads(result.out)
    assert {"IC3204", "IC3230"} & {item["code"] for item in report["unchanged"]}, result.out
    assert result.code == 0, result.out


def test_an_upgrade_to_an_unknown_release_is_not_checked():
    write({"m.yaml": service(), "kserve.yaml": kserve_deployment("0.18.0")})
    commit()
    write({"kserve.yaml": kserve_deployment("0.18.1")})
    assert "Passed" in ask(GATE)
    write({"kserve.yaml": kserve_deployment("endor-3")})
    assert "warning [IC1701]" in ask(GATE)


INSTALLERS = [kserve_deployment, lambda version: helm_release("kserve-resources", version)]


@pytest.mark.parametrize("install", INSTALLERS)
@pytest.mark.parametrize(
    ("old", "new"), [("0.21.0", "0.99.0"), ("0.22.0", "0.23.0"), ("0.98.0", "0.99.0")]
)
def test_an_upgrade_beyond_the_newest_release_is_not_checked(install, old, new):
    write({"m.yaml": service(), "kserve.yaml": install(old)})
    commit()
    write({"kserve.yaml": install(new)})
    output = ask(GATE)
    assert f"kserve.yaml is not checked: it installs KServe {new}" in output
    assert "Failed" in output


@pytest.mark.parametrize("install", INSTALLERS)
def test_running_an_unknown_release_blocks_no_other_edit(install):
    write({"m.yaml": service(), "kserve.yaml": install("0.99.0")})
    commit()
    write({"m.yaml": edit(service(), {URI: "s3://m/2"})})
    assert "Passed" in ask("check -f . -R --against git:HEAD")


@pytest.mark.parametrize("install", INSTALLERS)
@pytest.mark.parametrize("old", ["0.20.0", "0.22.0-rc1", "0.99.0"])
def test_a_move_to_a_known_release_is_predicted(install, old):
    write({"m.yaml": service(), "kserve.yaml": install(old)})
    commit()
    write({"kserve.yaml": install("0.21.0")})
    output = ask("check -f . -R --against git:HEAD")
    assert f"before the change: KServe {old}" in output
    assert "it installs KServe" not in output
    assert ("Passed" in output) == (install is kserve_deployment)  # a chart has further objects


@pytest.mark.parametrize(
    ("key", "is_checked"),
    [
        ("serving.kserve.io/drain-on-friday", False),
        ("networking.kserve.io/zone", False),
        ("serving.kserve.io/replaces-preset", False),
        ("serving.kserve.io/disable-localmodel", True),
        ("serving.kserve.io/logger-secret-name", True),
        ("example.org/kserve.io", True),
    ],
)
@pytest.mark.parametrize("field", ["labels", "annotations"])
def test_an_edit_of_an_unknown_key_of_kserve_is_not_checked(key, is_checked, field):
    marked = service()
    marked["metadata"][field] = {**marked["metadata"].get(field, {}), key: "a"}
    write({"m.yaml": service(), "kserve.yaml": kserve_deployment("0.22.0")})
    commit()
    write({"m.yaml": marked})
    assert ("IC1701" not in ask(GATE)) == is_checked
    commit()
    write({"m.yaml": edit(marked, {URI: "s3://m/2"})})
    assert "IC1701" not in ask(GATE)


def test_correcting_a_misspelled_key_of_kserve_passes():
    write({"m.yaml": service(annotations={"serving.kserve.io/autoscalerclass": "hpa"})})
    commit()
    write({"m.yaml": service(annotations={"serving.kserve.io/autoscalerClass": "hpa"})})
    assert "Passed" in ask("check -f . -R --against git:HEAD")


@pytest.mark.parametrize(
    ("chart", "version", "override", "expected"),
    [
        ("kserve", "~0.16.0", "", "0.16"),
        ("kserve", "^v0.16", "", "0.16"),
        ("kserve", ">=0.16.0 <0.17.0", "", "0.16"),
        ("kserve", ">=0.16.0 <0.18.0", "", ""),
        ("kserve", ">=0.16.0", "", ""),
        ("kserve", "v0.16.0", "v0.15.2", "0.16.0"),
        ("oci://registry.example/kserve-resources", "v0.20.0", "v0.19.0", "0.19.0"),
    ],
)
def test_the_version_of_a_chart(chart, version, override, expected):
    release = Release(chart, "kserve", {"kserve": {"version": override}}, version=version)
    assert kserve_chart.read_version(release) == expected


@pytest.mark.parametrize(("mode", "is_locked"), [("", True), ("Knative", False)])
def test_a_new_default_mode_moves_no_service(mode, is_locked):
    write(
        {"old/m.yaml": (config(), domain("a.org"), service(mode)), "new.yaml": config("Standard")}
    )
    for setup in ("kserve", "beside", "ingressctl"):
        output = ask(f"preview -f new.yaml --against old -o human --setup {setup}")
        assert "Ingress m" not in output
        assert ("IC7457" in output) == (is_locked and setup != "ingressctl")


@pytest.mark.parametrize(
    ("mistake", "code"),
    [({("spec", "predictor", "minReplicas"): -1}, "IC1302"), ({FORMAT: "unheard"}, "IC3001")],
)
def test_an_old_finding_counts_only_for_the_edit_that_it_blocks(mistake, code):
    broken, other = edit(service(), mistake), edit(service(), {("metadata", "namespace"): "b"})
    write({"old.yaml": (config(), builders.runtime(), broken, other)})
    for objects, is_blocked in (
        ((edit(broken, {URI: "s3://m/2"}), other), True),
        ((broken, edit(other, {URI: "s3://m/2"})), False),
    ):
        write({"new.yaml": objects})
        report = json.loads(
            run("check", "-f", "new.yaml", "--against", "old.yaml", "-o", "json").out
        )
        assert (code in {item["code"] for item in report["introduced"]}) == is_blocked


def test_a_preview_of_the_configuration_omits_the_old_problems_of_services():
    misread = stored(service(), deploymentMode="RawDeployment")
    broken = edit(service("Standard"), {("metadata", "namespace"): "b", FORMAT: "unheard"})
    platform = manager("kserve/kserve-controller:v0.16.0"), config(), builders.runtime()
    write({"dump.yaml": (*platform, misread, broken), "new.yaml": config(urlScheme="https")})
    checked, previewed = (
        ask("check --against dump.yaml"),
        ask("preview -f new.yaml --against dump.yaml"),
    )
    for code in ("IC7458", "IC3001"):
        assert code in checked
        assert code not in previewed


def test_an_edited_service_keeps_the_defaults_of_the_old_configuration():
    scaled = edit(service(""), {("spec", "predictor", "maxReplicas"): 4})
    write({"old.yaml": (config("Standard"), service("")), "new.yaml": (config(), scaled)})
    command = "preview -f new.yaml --against old.yaml --setup kserve -o"
    summary = "Hosts, backends and shares stay the same. Not compared: deploy.defaultDeploymentMode"
    assert summary in ask(f"{command} human")
    assert "status:" not in ask(f"{command} yaml")


def test_knative_keeps_its_network_layer_beside_a_declared_controller():
    write({"old.yaml": (helm_release("ingressctl"), domain("a.org"), ksvc())})
    write({"new.yaml": domain("b.org")})
    assert "oak.default.a.org will stop answering" in ask("check -f new.yaml --against old.yaml")


def test_a_stop_deletes_the_ingress_that_kserve_leaves_to_a_private_service():
    stopped = service(annotations={"serving.kserve.io/stop": "true"})
    stopped["metadata"]["labels"] = {"networking.kserve.io/visibility": "cluster-local"}
    write({"old.yaml": service(), "new.yaml": stopped})
    assert "- Ingress m" in ask("preview -f new.yaml --against old.yaml --kserve-release 0.18")


def test_the_default_setup_can_be_requested():
    write({"m.yaml": (service(), kserve_deployment("0.18.0"))})
    assert "set-up: KServe alone" in ask("check -f m.yaml")
    assert "set-up: ingressctl's routes (from the flags)" in ask("check -f m.yaml --setup routes")


def test_a_second_baseline_draws_a_warning():
    write({"m.yaml": service()})
    assert "only the last one is used" in ask("check -f m.yaml --against m.yaml --against=none")
