"""The release of KServe is found, and the set-up line names it."""

import pytest

from ingressctl.api.kserve import kserve_controller, releases
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.installation import kserve_release
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions.releases import CANARY, config, manager, service, simulate, stored, write

OLD = stored(service(), url="http://m")
UPSTREAM = "kserve/kserve-controller"


@pytest.mark.parametrize(
    ("version", "row"),
    [
        ("0.12.1", "0.13"),
        ("0.15", "0.15.1"),
        ("0.15.x", "0.15.1"),
        ("v0.15.0", "0.15.0"),
        ("0.16.0-rc1", "0.16"),
        ("0.20.7", "0.20"),
        ("0.21", "0.21"),
        ("0.22.0-rc1", "0.22"),
        ("master", "0.22"),
        ("1.0.0", "0.22"),
    ],
)
def test_a_version_selects_its_row(version, row):
    assert releases.find(version).name == row


@pytest.mark.parametrize(
    ("image", "version"),
    [
        (f"{UPSTREAM}:v0.15.2", "0.15.2"),
        (f"mirror:5000/{UPSTREAM}:v0.17.1@sha256:abc", "0.17.1"),
        (f"{UPSTREAM}:latest", "master"),
        (f"{UPSTREAM}@sha256:abc", ""),
        ("quay.io/opendatahub/kserve-controller:odh-v3.3", ""),
        ("vendor/controller:v2.16", ""),
        ("vendor/controller:v0.14.1-fips", "0.14.1-fips"),
    ],
)
def test_an_image_shows_its_release(image, version):
    assert kserve_controller.read_version(manager(image)) == version


def rename(obj, name):
    return {**obj, "metadata": {**obj["metadata"], "name": name}}


CRD = {
    "apiVersion": "apiextensions.k8s.io/v1",
    "kind": "CustomResourceDefinition",
    "metadata": {"name": "inferenceservices.serving.kserve.io"},
    "spec": {
        "versions": [
            {
                "schema": {
                    "openAPIV3Schema": {"properties": {"spec": {"properties": {"predictor": {}}}}}
                }
            }
        ]
    },
}


@pytest.mark.parametrize(
    ("objects", "version"),
    [
        ([OLD], "0.15.0"),
        ([stored(service(), deploymentMode="RawDeployment")], "0.15.1"),
        ([stored(service(), deploymentMode="Standard")], "0.16"),
        ([stored(service(), deploymentMode="Serverless", servingRuntimeName="r")], "0.18"),
        ([CRD], "0.19"),
        ([OLD, rename(stored(service("Standard", {"modelFormat": "sklearn"})), "new")], None),
        ([service()], None),
    ],
)
def test_stored_objects_narrow_the_release_down(objects, version):
    found = kserve_release.infer(Snapshot.of(objects))
    assert (found and found.version) == version


def test_a_canary_without_a_split_shows_0_20_unless_ingressctl_wrote_the_routes():
    written = config(enableGatewayApi=True), stored(service("Standard", canary=CANARY))
    assert kserve_release.infer(Snapshot.of(simulate("0.21", *written).values())) is None
    objects = simulate("0.20", *written)
    assert kserve_release.infer(Snapshot.of(objects.values())).version == "0.20"
    for name in ("m", "m-predictor"):
        objects["HTTPRoute", name]["metadata"]["managedFields"] = [
            {"manager": "ingressctl-inferenceservice"}
        ]
    assert kserve_release.infer(Snapshot.of(objects.values())) is None


@pytest.fixture
def check(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def check(*flags, cluster=(), files=(), project=""):
        if project:
            (tmp_path / ".ingressctl.yaml").write_text(project)
        against = write(tmp_path / "dump.json", cluster).name if cluster else "none"
        write(tmp_path / "m.json", [service(), *files])
        result = run("check", "-f", "m.json", "--against", against, *flags)
        return " ".join(result.err.split())

    return check


def test_the_first_source_that_shows_a_release_decides(check):
    cluster = [manager(f"{UPSTREAM}:v0.17.1"), OLD]
    assert "assuming KServe 0.21 (see --kserve-release)" in check("--setup", "kserve")
    assert "assuming KServe 0.15.0 (from the stored" in check("--setup", "beside", cluster=[OLD])
    assert "kserve/kserve-controller-manager); KServe 0.17.1" in check(cluster=cluster)
    output = check(cluster=cluster, project='controller: {kserve-release: "0.14"}')
    assert "; KServe 0.14 (from .ingressctl.yaml)" in output
    assert "declares KServe 0.14, but the cluster has 0.17.1" in output
    assert "; KServe 0.16 (from the flags)" in check("--kserve-release", "v0.16", cluster=cluster)


def installer(api_version, kind, spec):
    metadata = {"name": "kserve", "namespace": "kserve"}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


FLUX = "helm.toolkit.fluxcd.io/v2", "HelmRelease"
ARGO_SOURCE = {"repoURL": "ghcr.io/kserve/charts", "chart": "kserve", "targetRevision": "v0.13.1"}


@pytest.mark.parametrize(
    "files",
    [
        [installer(*FLUX, {"chart": {"spec": {"chart": "kserve", "version": "v0.13.1"}}})],
        [
            installer(*FLUX, {"chartRef": {"kind": "OCIRepository", "name": "kserve"}}),
            installer("source.toolkit.fluxcd.io/v1", "OCIRepository", {"ref": {"tag": "v0.13.1"}}),
        ],
        [installer("helm.cattle.io/v1", "HelmChart", {"chart": "kserve", "version": "v0.13.1"})],
        [installer("argoproj.io/v1alpha1", "Application", {"source": ARGO_SOURCE})],
        [manager(f"{UPSTREAM}:v0.13.1")],
    ],
)
def test_the_repository_shows_the_release(check, files):
    output = check("--setup", "kserve", files=files)
    assert "; KServe 0.13.1 (from " in output
    assert "error [" not in output


@pytest.mark.parametrize(
    ("flags", "text"),
    [
        ("--kserve-release 0.18", "set-up: KServe alone (from the flags); KServe 0.18"),
        ("--kserve-release 0.18 --provider istio", "set-up: ingressctl beside KServe"),
        ("--kserve-release 0.12", "warning: KServe 0.12 is not checked"),
        ("--kserve-release 0.99", "KServe 0.99, assumed to act like 0.22"),
        ("--kserve-release master", "KServe master, assumed to act like 0.22"),
        ("--kserve-release newest", "invalid --kserve-release value 'newest'"),
    ],
)
def test_a_stated_release(check, flags, text):
    assert text in check(*flags.split())


def test_an_unquoted_release_is_refused(check):
    assert "put it in quotes" in check(project="controller: {kserve-release: 0.20}")
