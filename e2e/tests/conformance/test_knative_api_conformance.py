"""Knative Serving's API conformance suite, against ingressctl without Knative's controllers.

Each test of the suite is reported as a test here, and only the selected ones run.
"""

import pytest

from e2e.addons import chart
from e2e.bed import bed as beds
from e2e.knative import api_conformance, network_layers, serving, suites

PARTS = (beds.CONTROLLERS,)
LAYERS = network_layers.CONFORMANCE
NO_MEMORY_LIMITS = pytest.mark.xfail(reason="the test cluster enforces no limits", strict=True)


def mark_expected_failure(name):
    expected = [NO_MEMORY_LIMITS] if name == "CustomResourcesLimits" else []
    return pytest.param(name, marks=expected)


@pytest.fixture(scope="module")
def results(request, bed, pods, layer):
    serving.install(bed, layer, api_conformance.CONFIG)
    yield api_conformance.run(bed, layer, suites.list_selected(request, layer))
    chart.check_controllers(bed)


@pytest.mark.parametrize(
    "name", [*api_conformance.CORE, *map(mark_expected_failure, api_conformance.FURTHER)]
)
def test_conformance(results, name):
    assert results[name].verdict == "PASS", results[name].output[-4000:]
