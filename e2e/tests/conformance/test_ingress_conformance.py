"""Knative's ingress conformance suite, run once for each provider on a cluster without KServe.

Each test of the suite is reported as a test here, and only the selected ones run, so that
`-k websocket` is quick.
"""

import pytest

from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.knative import ingress_conformance, network_layers, suites

PARTS = (beds.CONTROLLERS,)
LAYERS = network_layers.CONFORMANCE


@pytest.fixture(scope="module")
def results(request, bed, pods, layer):
    knative.install_api(bed, layer.knative_config)
    layer.install(bed)
    selected = suites.list_selected(request, layer)
    yield ingress_conformance.run(bed, layer.ingress_class, selected)
    chart.check_controllers(bed)


@pytest.mark.parametrize("name", ingress_conformance.TESTS)
def test_conformance(results, name):
    assert results[name].verdict == "PASS", results[name].output[-4000:]
