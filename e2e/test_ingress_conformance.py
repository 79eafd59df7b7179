"""Knative's ingress conformance suite, run once for each provider on a cluster without KServe.

Each test of the suite is reported as a test here, and only the selected ones run, so that
`-k websocket` is quick.
"""

import pytest

from e2e import charts
from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.knative import ingress_conformance, network_layers

LAYERS = [
    pytest.param(item, marks=() if item is network_layers.ENVOY else pytest.mark.knative)
    for item in network_layers.ALL
]


@pytest.fixture(scope="module", params=LAYERS, ids=str)
def layer(request):
    return request.param


@pytest.fixture(scope="module")
def bed(make_bed, layer):
    charts.require_helm()
    with make_bed((beds.CONTROLLERS,), name=layer.provider) as cluster:
        layer.add_crds(cluster)
        yield cluster


@pytest.fixture(scope="module")
def results(request, bed, pods, layer):
    knative.install_api(bed, layer.knative_config)
    layer.install(bed)
    selected = {
        item.callspec.params["name"]
        for item in request.session.items
        if item.module is request.module and item.callspec.params["layer"] is layer
    }
    yield ingress_conformance.run(bed, layer.ingress_class, selected)
    chart.check_controllers(bed)


@pytest.mark.parametrize("name", ingress_conformance.TESTS)
def test_conformance(results, name):
    assert results[name].verdict == "PASS", results[name].output[-4000:]
