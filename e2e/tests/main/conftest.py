"""One cluster for all modules. Each module installs a release, and removes it afterwards."""

import pytest

from e2e import gateway_config
from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.conftest import LOGS
from e2e.history import kserve_cluster
from e2e.pods.runtime import PodRuntime
from e2e.standalone import install as install_standalone
from e2e.terminal import Terminal

INGRESS_CLASS = f"""
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {{name: {gateway_config.CLASS}}}
spec: {{controller: istio.io/ingress-controller}}
"""


@pytest.fixture(scope="package")
def bed():
    with Bed.start((beds.CONTROLLERS,), logs=LOGS / "main") as cluster:
        yield cluster


@pytest.fixture(scope="package")
def pods(bed):
    running = PodRuntime(bed.kubeconfig, logs=bed.logs)
    running.start()
    bed.processes.append(running)
    return running


@pytest.fixture(scope="package")
def shell(bed, pods):
    """Provide a shell on a cluster with Knative, Istio and KServe's CRDs, but no controller."""
    shell = Terminal(bed)
    shell.run("kubectl apply --server-side -f crds/")
    kserve_cluster.install_knative_on_istio(bed, knative.NAMESPACE)
    bed.apply(INGRESS_CLASS)
    return shell


@pytest.fixture(scope="module")
def standalone(bed, shell):
    """Install a release that takes KServe's place, and selects providers as KServe does."""
    install_standalone(shell)
    yield
    chart.check_controllers(bed)
    shell.run("""
        kubectl delete isvc --all --all-namespaces
        helm uninstall ingressctl -n ingressctl --wait
    """)
