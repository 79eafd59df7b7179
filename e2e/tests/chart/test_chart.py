"""The chart renders with the real Helm, and a real API server accepts its objects."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from e2e import charts
from e2e.bed import bed as beds
from e2e.bed import helm
from e2e.bed.bed import Bed
from e2e.bed.kubectl import KubectlError
from ingressctl.api.kserve.config import config_checks, configmaps
from ingressctl.core.source.permissions import WRITES
from ingressctl.plan.installation import controllers
from tests.cli import cli_runner

DOCS = Path(__file__).resolve().parents[3] / "docs"
PARTS = (beds.CRDS,)

each_set = pytest.mark.parametrize("values", charts.SETS.values(), ids=charts.SETS)

AMBIENT_PORT = 15008
"""Istio's ambient mode listens on it in a pod, so no container declares it."""


@pytest.fixture(autouse=True, scope="module")
def _helm_is_here() -> None:
    charts.require_helm()


@pytest.fixture(scope="module")
def cluster(bed: Bed) -> Bed:
    charts.make_namespaces(bed)
    return bed


def container(values: Mapping[str, Any]) -> dict[str, Any]:
    deployment = charts.find_object(charts.render(values), "Deployment", "ingressctl")
    (found,) = deployment["spec"]["template"]["spec"]["containers"]
    return dict(found)


def try_out(cluster: Bed, objects: list[dict[str, Any]]) -> str:
    """Apply the objects as a server-side dry run, and treat a warning as an error."""
    return cluster.kubectl(
        "apply",
        "--server-side",
        "--dry-run=server",
        "--warnings-as-errors",
        "-o=name",
        "-f=-",
        stdin=yaml.safe_dump_all(objects),
    )


@each_set
def test_helm_lint_passes(values: Mapping[str, Any]) -> None:
    assert "1 chart(s) linted, 0 chart(s) failed" in helm.lint(values)


@each_set
def test_the_api_server_takes_every_object(cluster: Bed, values: Mapping[str, Any]) -> None:
    objects = charts.render(values)
    assert len(try_out(cluster, objects).split()) == len(objects)


def list_migration_flags() -> list[list[str]]:
    """Return the flags of each `helm install` of the migration guide."""
    lines = (
        (DOCS / "install" / "from-kserve.md").read_text("utf-8").replace("\\\n", " ").splitlines()
    )
    commands = [shlex.split(line) for line in lines if line.strip().startswith("$ helm install ")]
    flags = [words[words.index("--create-namespace") + 1 :] for words in commands]
    return [
        [word.replace("templates/", f"{DOCS.parent}/templates/") for word in row] for row in flags
    ]


@pytest.mark.parametrize("flags", list_migration_flags())
def test_the_migration_guide_starts_with_a_dry_run(cluster: Bed, flags: list[str]) -> None:
    objects = helm.template({}, *flags, namespace=charts.NAMESPACE)
    assert len(try_out(cluster, objects).split()) == len(objects)
    controller = controllers.parse(charts.find_object(objects, "Deployment", "ingressctl"))
    assert controller.beside_kserve
    assert WRITES not in controller.features


def list_webhooks(values: Mapping[str, Any]) -> dict[tuple[str, str], str]:
    """Return the failure policy of each webhook, by its path and its first resource."""
    found = {}
    for webhook in (item for obj in charts.render(values) for item in obj.get("webhooks") or ()):
        path, resources = (
            webhook["clientConfig"]["service"]["path"],
            webhook["rules"][0]["resources"],
        )
        found[path, resources[0]] = webhook["failurePolicy"]
    return found


def test_the_default_webhooks_block_nothing_while_they_are_down() -> None:
    webhooks = list_webhooks({})
    assert {("/validate", "inferenceservices"), ("/mutate-traffic", "services")} <= set(webhooks)
    assert set(webhooks.values()) == {"Ignore"}


def test_a_release_for_rollouts_also_holds_the_reverts_that_have_no_plan() -> None:
    assert list_webhooks(charts.SETS["rollouts"])["/mutate-traffic", "services"] == "Ignore"


def test_workloads_get_the_pod_webhook() -> None:
    assert list_webhooks(charts.SETS["workloads"])["/mutate-pods", "pods"] == "Fail"


@pytest.mark.parametrize(
    "values",
    [
        {"webhook": {"enabled": False}},
        {**charts.SETS["standalone"], "dryRun": True},
        charts.SETS["knative"],
    ],
    ids=["off", "dry run", "network layer"],
)
def test_some_releases_have_no_webhooks(values: Mapping[str, Any]) -> None:
    assert not list_webhooks(values)
    assert not any("webhook" in flag for flag in container(values)["args"])


def test_the_runtimes_pass_check(tmp_path: Path) -> None:
    objects = charts.render(charts.SETS["standalone"])
    kept = [obj for obj in objects if obj["kind"] in ("ClusterServingRuntime", "ConfigMap")]
    for name in ("sklearn", "xgboost", "huggingface"):
        spec = {"predictor": {name: {"storageUri": "s3://models/m"}}}
        kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
        kept.append({**kind, "metadata": {"name": name, "namespace": "team-a"}, "spec": spec})
    (tmp_path / "all.yaml").write_text(yaml.safe_dump_all(kept))
    flags = ("-f", tmp_path, "--against=none", "--write=routes,workloads", "--fail-on=warning")
    done = cli_runner.run("preview", *flags, "-oyaml", "--exit-zero")
    deployments = (obj for obj in yaml.safe_load(done.out)["items"] if obj["kind"] == "Deployment")
    images = {obj["spec"]["template"]["spec"]["containers"][0]["image"] for obj in deployments}
    assert {image.partition(":")[0] for image in images} == {
        "docker.io/kserve/sklearnserver",
        "docker.io/kserve/xgbserver",
        "docker.io/kserve/huggingfaceserver",
    }
    assert cli_runner.run("check", *flags).code == 0


def test_extra_configuration_is_merged_over_the_generated_keys() -> None:
    extra = {"agent": {"memoryLimit": "2Gi"}, "security": {"autoMountServiceAccountToken": False}}
    values = {**charts.SETS["standalone"], "configuration": {"create": True, "extra": extra}}
    data = charts.find_object(charts.render(values), "ConfigMap", "inferenceservice-config")["data"]
    assert set(json.loads(data["agent"])) == {"image", "memoryLimit"}
    assert json.loads(data["security"]) == extra["security"]


def test_the_own_configuration_is_one_that_can_be_used() -> None:
    made = charts.find_object(
        charts.render(charts.SETS["own configuration"]), "ConfigMap", "inferenceservice-config"
    )
    assert config_checks.find_errors(made["data"], gateway_optional=True) == ()
    assert config_checks.find_notices(made["data"], annotations={}) == ()
    router = configmaps.parse_router(made["data"]["router"])
    assert router.graphSource == "ConfigMap"
    assert router.command == ("ingressctl", "router")
    deployment = charts.find_object(charts.render({}), "Deployment", "ingressctl")
    (controller,) = deployment["spec"]["template"]["spec"]["containers"]
    assert router.image == controller["image"]


def test_pod_security_rejects_a_pod_without_a_seccomp_profile(cluster: Bed) -> None:
    """As a control, show that the namespace of the previous test really is restricted."""
    deployment = charts.find_object(charts.render({}), "Deployment", "ingressctl")
    del deployment["spec"]["template"]["spec"]["securityContext"]["seccompProfile"]
    with pytest.raises(KubectlError, match="seccompProfile"):
        try_out(cluster, [deployment])


@each_set
def test_every_object_has_the_labels_of_the_release(values: Mapping[str, Any]) -> None:
    wanted = {"name", "instance", "version", "component", "part-of", "managed-by"}
    for obj in charts.render(values):
        labels = obj["metadata"]["labels"]
        assert wanted <= {key.removeprefix("app.kubernetes.io/") for key in labels}, obj["kind"]


@each_set
def test_services_and_policies_select_the_pods(values: Mapping[str, Any]) -> None:
    objects = charts.render(values)
    pods = [obj["spec"]["template"] for obj in objects if obj["kind"] == "Deployment"]
    for obj in objects:
        found = obj.get("spec", {}).get("podSelector") or obj.get("spec", {}).get("selector")
        if not found or obj["metadata"].get("namespace") == "istio-system":  # Istio's own pods
            continue
        wanted = (found.get("matchLabels") or found).items()
        hit = [pod for pod in pods if wanted <= pod["metadata"]["labels"].items()]
        assert len(hit) == 1, obj["metadata"]["name"]
        names = {port["name"] for item in hit[0]["spec"]["containers"] for port in item["ports"]}
        assert set(ports_of(obj)) <= names


def ports_of(obj: Mapping[str, Any]) -> Iterator[str]:
    if obj["kind"] == "Service":
        yield from (port["targetPort"] for port in obj["spec"]["ports"])
    if obj["kind"] == "NetworkPolicy":
        for rule in obj["spec"]["ingress"]:
            yield from (port["port"] for port in rule["ports"] if port["port"] != AMBIENT_PORT)


def test_every_port_of_a_pod_is_admitted_and_no_other() -> None:
    for values in ({}, charts.SETS["standalone"], charts.SETS["knative"]):
        objects = charts.render(values)
        policies = [obj for obj in objects if obj["kind"] == "NetworkPolicy"]
        admitted = sorted(name for obj in policies for name in ports_of(obj))
        pods = [obj["spec"]["template"]["spec"] for obj in objects if obj["kind"] == "Deployment"]
        open_ports = [port["name"] for pod in pods for port in pod["containers"][0]["ports"]]
        assert admitted == sorted(open_ports)


def test_values_become_controller_flags() -> None:
    args = container(charts.SETS["everything"])["args"]
    assert args[0] == "run"
    assert {
        "--write=routes,workloads",
        "--controllers=InferenceService",
        "--selector=team=a,stage=live",
        "--compat=better,-Q4",
        "--settle-seconds=0",
        "--prometheus-url=http://prometheus.monitoring:9090",
        "--rollout-gateway=istio-ingress/public",
        "--probe-gateway=kserve/public=10.0.0.1:80",
        "--leader-elect",
        "--xds-port=18000",
        f"--xds-replicas=ingressctl-xds-replicas.{charts.NAMESPACE}.svc:18000",
        f"--providers={','.join(sorted(charts.PROVIDERS))}",
        "--knative",
    } <= set(args)
    assert not [word for word in args if word.startswith(("--beside", "--namespace="))]
    shipped = container({})["args"]
    assert {"--write=routes", "--beside=kserve", "--config-namespace=kserve"} <= set(shipped)
    assert not {"--dry-run", "--xds-port=18000"} & set(shipped)
    assert {"--namespace=team-a", "--namespace=team-b"} <= set(
        container(charts.SETS["namespaced"])["args"]
    )
    assert "--cluster-scoped" in container(charts.SETS["namespaced"])["args"]
    assert "--no-cluster-scoped" in container(charts.SETS["within namespaces only"])["args"]
    assert "--no-knative" in container(charts.SETS["workloads without knative"])["args"]
    assert "--dry-run" in container(charts.SETS["dry run"])["args"]
    assert "--no-leader-elect" in container(charts.SETS["alone"])["args"]


@pytest.mark.parametrize(
    "name",
    ["shipped", "forced", "everything", "within namespaces only", "dry run", "alone", "rollouts"],
)
def test_the_program_takes_the_arguments(name: str) -> None:
    """The program reports the missing cluster only after it has parsed all its arguments."""
    kept = {key: text for key, text in os.environ.items() if not key.startswith("KUBE")}
    ended = subprocess.run(
        [sys.executable, "-m", "ingressctl", *container(charts.SETS[name])["args"]],
        env={**kept, "KUBECONFIG": "/nonexistent"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert (ended.returncode, ended.stdout) == (2, "")
    assert "no kubeconfig found at /nonexistent" in ended.stderr


def build_plain_gateway_values(**ingress: Any) -> dict[str, Any]:
    own = {"beside": "", "configuration": {"create": True, "ingress": ingress}}
    return {**own, "providers": ["envoy"], "gateway": {"enabled": True}}


def build_template_values(definition: str) -> dict[str, Any]:
    files = {"provider.yaml": definition, "read.yaml.j2": ""}
    return {"providers": ["mine"], "templateProviders": {"mine": {"files": files}}}


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"provider": "envoy"}, "not among providers"),
        ({"gateway": {"enabled": True}}, "needs envoy among providers"),
        ({"leaderElection": False}, "set replicas to 1"),
        ({"write": ["workloads"]}, "leave workloads out"),
        ({"configuration": {"create": True}}, "set configuration.create to false"),
        ({"providers": ["nginx"]}, 'unknown provider "nginx"; choose from contour, envoy'),
        ({"runtimes": {"create": True}}, "set runtimes.create to false"),
        ({"tls": {"enabled": True}}, "needs a gateway of this release"),
        (build_plain_gateway_values(httpsRedirect=True), "would redirect every request"),
        (build_plain_gateway_values(gatewayCertificates=["a/b"]), "needs tls.enabled"),
        ({"configuration": {"ingress": {"modelHost": "m.org"}}}, "modelHost needs"),
        ({"gatewayResource": {"create": True}}, "needs provider istio or gateway_api"),
        ({"knative": {"ingressClasses": ["kourier"]}}, "kourier needs envoy among providers"),
        (build_template_values("name: other"), "must have `name: mine`"),
        (build_template_values("name: mine"), "must list the generated resources"),
        (build_template_values("name: ["), "provider.yaml is invalid"),
        ({**charts.SERVING, "webhook": {"enabled": False}}, "needs webhook.enabled"),
        ({**charts.SETS["workloads"], "webhook": {"enabled": False}}, "without their model"),
        ({**charts.SERVING, "providers": ["ingress"]}, "needs a gateway that serves Knative"),
        ({**charts.SETS["scale-to-zero"], "selector": "a=b"}, "cannot be combined with selector"),
        (
            {"dryRun": True, "knativeServing": {"enabled": True, "config": {"gc": {}}}},
            "needs knativeServing.createConfig",
        ),
        ({"knativeServing": {"config": {"config-gc": {}}}}, "config-gc"),
        ({"provders": ["istio"]}, "provders"),
    ],
    ids=lambda item: item if isinstance(item, str) else "",
)
def test_contradictory_values_are_rejected(values: Mapping[str, Any], message: str) -> None:
    with pytest.raises(helm.HelmError, match=message):
        charts.render(values)


def test_a_new_chart_version_restarts_no_pod(tmp_path: Path, monkeypatch: Any) -> None:
    """Flux appends the commit to the version."""

    def render_templates() -> list[Any]:
        objects = charts.render(charts.SETS["scale-to-zero"])
        return [obj["spec"]["template"] for obj in objects if obj["kind"] == "Deployment"]

    before = render_templates()
    monkeypatch.setattr(helm, "CHART", shutil.copytree(helm.CHART, tmp_path / "chart"))
    metadata = yaml.safe_load((helm.CHART / "Chart.yaml").read_text())
    metadata["version"] += "+0123456789ab"
    (helm.CHART / "Chart.yaml").write_text(json.dumps(metadata))
    assert len(before) == 3
    assert render_templates() == before


def test_service_monitor_selects_the_metrics_service() -> None:
    """The cluster has no ServiceMonitor CRD, so only the manifest is checked."""
    values = {"serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}}}
    monitor = charts.find_object(charts.render(values), "ServiceMonitor", "ingressctl")
    (endpoint,) = monitor["spec"]["endpoints"]
    service = charts.find_object(charts.render(values), "Service", "ingressctl-metrics")
    assert endpoint["port"] == service["spec"]["ports"][0]["name"]
    assert (
        monitor["spec"]["selector"]["matchLabels"].items() <= service["metadata"]["labels"].items()
    )
    assert monitor["metadata"]["labels"]["release"] == "prometheus"


@pytest.mark.parametrize("name", ["shipped", "scale-to-zero", "dry run", "alone"])
def test_alerts_follow_the_features_and_link_to_the_manual(name: str) -> None:
    rule = {"enabled": True, "disabled": ["IngressctlErrorFindings"], "alertLabels": {"a": "b"}}
    values = {**charts.SETS[name], "serviceMonitor": {"enabled": True}, "prometheusRule": rule}
    objects = charts.render(values)
    (group,) = charts.find_object(objects, "PrometheusRule", "ingressctl")["spec"]["groups"]
    alerts = {rule["alert"]: rule for rule in group["rules"]}
    assert "IngressctlErrorFindings" not in alerts
    assert ("IngressctlNoLeader" in alerts) == (name in ("shipped", "scale-to-zero"))
    assert ("IngressctlActivatorDisconnected" in alerts) == (name == "scale-to-zero")
    for alert, one in alerts.items():
        page, _, anchor = one["annotations"]["runbook_url"].partition("#")
        assert anchor == alert.lower()
        assert f"\n### {alert}\n" in (DOCS.parent / page).read_text()
        assert one["labels"].keys() == {"a", "namespace", "severity"}


def test_chart_managed_configmap_names_the_provider() -> None:
    values = {**charts.SETS["own configuration"], "providers": ["istio"], "provider": "istio"}
    data = charts.find_object(charts.render(values), "ConfigMap", "inferenceservice-config")["data"]
    ingress = configmaps.parse_ingress(data["ingress"], gateway_optional=False)
    assert ingress.provider == {"Standard": "istio", "Knative": "istio"}
