"""The Go modules build the versions of e2e/components.toml."""

import re
from pathlib import Path

import pytest
import yaml

from e2e.bed import go_build
from e2e.bed.components import CURRENT, OLDEST

ROOT = Path(__file__).parents[2]
KNATIVE = ("knative", "knative-networking", "knative-caching")
BUILT = {
    "envoy-gateway": [CURRENT["envoy-gateway"]],
    "helm": [CURRENT["helm"]],
    "istio": [CURRENT["istio"], CURRENT["istio-api"]],
    "knative": [CURRENT[name] for name in (*KNATIVE, "contour")],
    "knative-oldest": [OLDEST[name] for name in KNATIVE],
    "kubernetes": [CURRENT["kubernetes"], CURRENT["etcd"]],
    "picker": [CURRENT["endpoint-picker"]],
}


def read_versions(folder):
    """Return the version that Go builds of each module, after its replacement."""
    text = (go_build.TOOLS / folder / "go.mod").read_text("utf-8")
    required = re.findall(r"(?m)^(?:\t|require )(\S+) (v\S+)", text)
    return dict([*required, *re.findall(r"=> (\S+) (v\S+)", text)])


@pytest.mark.parametrize("folder", sorted(path.name for path in go_build.TOOLS.iterdir()))
def test_a_go_module_builds_the_pinned_versions(folder):
    versions = read_versions(folder)
    pinned = {component.module: component.version for component in BUILT[folder]}
    assert {module: versions[module] for module in pinned} == pinned


def test_the_modules_that_ci_builds_share_their_client_go():
    folders = ("helm", "istio", "knative", "kubernetes")
    assert len({read_versions(folder)["k8s.io/client-go"] for folder in folders}) == 1


def test_the_oldest_kubernetes_is_the_oldest_that_the_chart_accepts():
    chart = yaml.safe_load((ROOT / "templates/chart/Chart.yaml").read_text("utf-8"))
    minor = OLDEST["kubernetes"].release_name.rpartition(".")[0]
    assert chart["kubeVersion"] == f">={minor}.0-0"
