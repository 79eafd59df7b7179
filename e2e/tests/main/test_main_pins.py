"""The real Knative follows a pinned Route through an abort and a crash.

The rollouts-only chart is installed as in the tutorial, and the tests play KServe.
"""

import json

import pytest

from e2e.addons import knative, manifests
from e2e.history.kserve_cluster import INSTALL_ROLLOUTS
from e2e.knative import client
from e2e.knative.client import NAMESPACE
from e2e.knative.planned_service import ROUTE, serve_canary, start_canary
from tests.apiserver import builders


@pytest.fixture(scope="module")
def fast_scale_to_zero(bed, shell):
    """The other modules keep Knative's defaults, as the tutorial's reader does."""
    ((name, data),) = client.FAST_SCALE_TO_ZERO.items()
    patch = ("patch", "configmap", name, "-n", knative.NAMESPACE, "--type=merge", "-p")
    bed.kubectl(*patch, json.dumps({"data": data}))
    yield
    bed.kubectl(*patch, json.dumps({"data": dict.fromkeys(data)}))


@pytest.fixture(scope="module")
def rollouts(bed, shell, fast_scale_to_zero):
    manifests.apply(bed, [builders.config()])
    shell.run(INSTALL_ROLLOUTS)
    yield
    shell.run("""
        helm uninstall ingressctl -n rollouts --wait
        kubectl delete configmap inferenceservice-config -n kserve
    """)


@pytest.fixture
def service(bed, rollouts):
    """Provide a service whose version `two` has half of the traffic."""
    with serve_canary(bed) as service:
        yield service


def test_an_aborted_model_stays_out_of_a_recreated_route(bed, shell, service):
    shell.run(f"ingressctl canary {service.name} abort -n {NAMESPACE}")
    assert service.sample() == {"one"}
    client.wait_for_zero_pods(bed, f"{service.predictor}-00002")

    bed.kubectl("delete", ROUTE, service.predictor, "-n", NAMESPACE)
    bed.kubectl("wait", ROUTE, service.predictor, "-n", NAMESPACE, "--for=create")
    client.wait_until(
        "the Route", lambda: client.is_ready(client.get(bed, ROUTE, service.predictor))
    )
    service.wait_for_versions("one", never="two")
    assert client.get(bed, ROUTE, service.predictor)["metadata"]["generation"] == 1


def test_a_dead_canary_loses_its_share_and_blocks_no_successor(service):
    service.kill_canary("two")
    service.wait_for("RolledBack", 0)
    assert service.sample() == {"one"}
    start_canary(service, "three", stable="one")
