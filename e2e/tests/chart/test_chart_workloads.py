"""The values with which a platform team places, labels, pins and scales the chart's pods."""

import pytest

from e2e import charts
from e2e.bed import helm

BASE = charts.SETS["scale-to-zero"]
WORKLOADS = ("ingressctl", "ingressctl-gateway", "ingressctl-activator")
MONITORS = {name: {"enabled": True} for name in ("serviceMonitor", "podMonitor", "prometheusRule")}


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(gateway=(), **values):
    return charts.render({**BASE, "gateway": {"enabled": True, **dict(gateway)}, **values})


def list_pods(objects):
    deployments = (charts.find_object(objects, "Deployment", name) for name in WORKLOADS)
    return [obj["spec"]["template"] for obj in deployments]


def test_pods_prefer_different_zones_and_nodes():
    for pod in list_pods(render()):
        constraints = pod["spec"]["topologySpreadConstraints"]
        keys = {item["topologyKey"] for item in constraints}
        assert keys == {"kubernetes.io/hostname", "topology.kubernetes.io/zone"}
        for element in constraints:
            assert (
                element["labelSelector"]["matchLabels"].items() <= pod["metadata"]["labels"].items()
            )


def test_a_workload_replaces_the_common_scheduling_values():
    zones = [{"maxSkew": 2, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"}]
    objects = render(
        {"priorityClassName": "edge", "affinity": {"podAntiAffinity": {}}},
        priorityClassName="high",
        nodeSelector={"pool": "system"},
        topologySpreadConstraints=zones,
        controller={"nodeSelector": {"pool": "control"}},
    )
    pods = [pod["spec"] for pod in list_pods(objects)]
    assert [pod["priorityClassName"] for pod in pods] == ["high", "edge", "high"]
    assert [pod["nodeSelector"]["pool"] for pod in pods] == ["control", "system", "system"]
    assert [bool(pod["affinity"]["podAntiAffinity"]) for pod in pods] == [True, False, True]
    selectors = [pod["topologySpreadConstraints"][0]["labelSelector"] for pod in pods]
    components = [item["matchLabels"]["app.kubernetes.io/component"] for item in selectors]
    assert components == ["controller", "gateway", "activator"]


def test_common_labels_reach_every_object_and_replace_none_of_the_charts():
    labels = {"team": "007", "app.kubernetes.io/name": "other"}
    objects = render(commonLabels=labels, grafanaDashboard={"enabled": True}, **MONITORS)
    for obj in (*objects, *list_pods(objects)):
        found = obj["metadata"]["labels"]
        assert (found["team"], found["app.kubernetes.io/name"]) == ("007", "ingressctl"), obj


def test_a_digest_pins_the_image():
    digest = "sha256:" + "a" * 64
    controller, _, activator = list_pods(render(image={"digest": digest}))
    for pod in (controller, activator):
        assert pod["spec"]["containers"][0]["image"].endswith(f"@{digest}")


def test_the_autoscaler_owns_the_number_of_gateway_pods():
    objects = render({"replicas": 1, "autoscaling": {"enabled": True, "maxReplicas": 8}})
    assert "replicas" not in charts.find_object(objects, "Deployment", WORKLOADS[1])["spec"]
    autoscaler = charts.find_object(objects, "HorizontalPodAutoscaler", WORKLOADS[1])["spec"]
    assert (autoscaler["minReplicas"], autoscaler["maxReplicas"]) == (2, 8)
    assert charts.find_object(objects, "PodDisruptionBudget", WORKLOADS[1])
    assert "--gateway-max-replicas=10" in list_pods(objects)[0]["spec"]["containers"][0]["args"]
    with pytest.raises(helm.HelmError, match="minReplicas exceeds maxReplicas"):
        render({"autoscaling": {"enabled": True, "maxReplicas": 1}})


def test_monitors_take_relabelings():
    rules = {"relabelings": [{"action": "keep"}], "metricRelabelings": [{"action": "drop"}]}
    objects = render(
        serviceMonitor={"enabled": True, **rules}, podMonitor={"enabled": True, **rules}
    )
    specs = [obj["spec"] for obj in objects if obj["kind"].endswith("Monitor")]
    endpoints = [(spec.get("endpoints") or spec["podMetricsEndpoints"])[0] for spec in specs]
    assert [{key: endpoint[key] for key in rules} for endpoint in endpoints] == [rules] * 3


def test_adding_a_team_changes_no_pod():
    before, after = (
        render({"secretNamespaces": teams}, readerRole={"groups": teams})
        for teams in ([], ["team-a", "team-b"])
    )
    assert list_pods(before) == list_pods(after)
    listed = charts.find_object(after, "ConfigMap", "ingressctl-ingressctl-secret-namespaces")
    assert listed["data"] == {"namespaces": "team-a team-b"}


def test_no_role_for_users_reads_secrets_or_writes():
    objects = render(readerRole={"groups": ["team-a"]})
    roles = [
        obj for obj in objects if obj["metadata"]["name"].endswith("reader") and "rules" in obj
    ]
    assert len(roles) == 4
    for rule in (rule for role in roles for rule in role["rules"]):
        assert "secrets" not in rule["resources"]
        assert rule["verbs"] == ["get", "list", "watch"]
