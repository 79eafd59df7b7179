"""Neither an upgrade nor a rollback takes pods from an autoscaled gateway, with Helm 3 or 4."""

import sys
from pathlib import Path

import pytest

from e2e.terminal import Terminal

PARTS = ()
AUTOSCALING = "--set gateway.autoscaling.enabled=true"
MAX_REPLICAS = 10


class Release:
    """A release without pods. `scale` writes the same subresource as an autoscaler."""

    def __init__(self, shell, helm, major):
        self.shell, self.major = shell, major
        self._helm = f"{helm} -n ingressctl"

    def run(self, command):
        """Run Helm, and return the gateway's size."""
        self.shell.run(f"{self._helm} {command}")
        query = "kubectl -n ingressctl get deploy/ingressctl-gateway -o jsonpath={.spec.replicas}"
        return int(self.shell.run(query))

    def upgrade(self, flags=""):
        return self.run(
            "upgrade --install ingressctl templates/chart --create-namespace"
            " -f templates/chart/values/standalone.yaml"
            " --set image.repository=registry.example.com/ingressctl"
            f" --set webhook.failurePolicy=Ignore --set runtimes.create=false {flags}"
        )

    def scale(self, count):
        self.shell.run(f"kubectl -n ingressctl scale deploy/ingressctl-gateway --replicas={count}")

    def uninstall(self):
        self.shell.run(f"{self._helm} uninstall ingressctl --no-hooks")


@pytest.fixture(scope="module")
def shell(bed):
    shell = Terminal(bed)
    shell.run("kubectl apply --server-side -f crds/")
    return shell


@pytest.fixture(params=[3, 4], ids="helm-{}".format)
def release(request, shell):
    helm = next(Path(sys.prefix).glob(f"helm-{request.param}.*/bin/helm"), None)
    if helm is None:
        pytest.skip("make test installs Helm 3 and 4 with micromamba")
    release = Release(shell, helm, request.param)
    yield release
    release.uninstall()


def test_the_autoscaler_keeps_its_count(release):
    release.upgrade(AUTOSCALING)
    release.scale(2)
    assert release.upgrade(AUTOSCALING) == 2
    release.scale(8)
    assert release.upgrade(AUTOSCALING) == 8
    assert release.run("rollback ingressctl 2") == 8
    assert release.run("rollback ingressctl 1") == 8


def test_a_gateway_that_had_a_fixed_size_never_shrinks(release):
    assert release.upgrade("--set gateway.replicas=3") == 3
    assert release.upgrade(AUTOSCALING) == MAX_REPLICAS
    release.scale(2)
    assert release.upgrade(AUTOSCALING) == {3: MAX_REPLICAS, 4: 2}[release.major]
    release.upgrade(AUTOSCALING)
    release.scale(8)
    assert release.run("rollback ingressctl") == {3: MAX_REPLICAS, 4: 8}[release.major]
    force = "--force-conflicts" if release.major == 4 else ""
    assert release.run(f"rollback ingressctl 2 {force}") == MAX_REPLICAS
