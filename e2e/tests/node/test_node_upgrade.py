"""An upgrade from a release without authentication fails no request and restarts no model."""

import pytest

from e2e import terminal
from e2e.addons import chart
from e2e.bed import releases
from e2e.node import upgrades, workloads
from e2e.node.upgrades import VALUES, expect_no_disruption


@pytest.fixture(scope="module")
def shell(node):
    """Install the release as `prod`: as `ingressctl`, its service links crash it."""
    shell = upgrades.install(node, releases.PREVIOUS, name="prod")
    node.apply(terminal.read_block("Serve a model", "yaml"))
    upgrades.deploy_models(node)
    workloads.wait_until_ready(node, "isvc", "iris")
    return shell


def test_an_upgrade_to_the_new_defaults_disrupts_nothing(node, shell):
    with expect_no_disruption(node):
        shell.run(f"""
            kubectl apply --server-side -f crds/
            kubectl apply --server-side --field-manager=ingressctl -f crds/knative/
            helm upgrade prod templates/chart -n ingressctl {VALUES}
        """)
        chart.wait_for_release(node, seconds=workloads.SECONDS)
        # Only the second upgrade adds the registry to the names of the runtimes' images.
        shell.run(f"helm upgrade prod templates/chart -n ingressctl {VALUES}")
    assert "docker.io/kserve/" in node.kubectl("get", "clusterservingruntimes", "-o=json")
    workloads.check_pods(node)
    assert shell.check() == []
