"""Knative's ingress conformance suite on Istio from its own charts, with STRICT mutual TLS."""

import dataclasses

import pytest

from e2e import gateway_config
from e2e.addons import chart, istio, istio_mesh, knative, manifests
from e2e.bed import bed as beds
from e2e.bed import gateways
from e2e.knative import ingress_conformance, network_layers, suites
from e2e.pods import objects


def install_gateways(bed):
    istio_mesh.install(bed)
    istio_mesh.enable_injection(bed, suites.NAMESPACE)
    local = objects.build_service(
        istio.LOCAL_SERVICE,
        namespace=istio_mesh.NAMESPACE,
        selector=gateways.LABELS,
        ports=[{"name": "http2", "port": 80, "targetPort": gateways.LOCAL}],
    )
    local["metadata"]["labels"] = {"experimental.istio.io/disable-gateway-port-translation": "true"}
    ports = {gateway_config.PUBLIC: gateways.PLAIN, gateway_config.LOCAL: gateways.LOCAL}
    manifests.apply(
        bed, [local, *(gateway_config.build_istio_gateway(*item) for item in ports.items())]
    )


PARTS = (beds.CONTROLLERS,)
LAYERS = (
    dataclasses.replace(network_layers.ISTIO, crd_modules=(), install_gateways=install_gateways),
)
PARALLEL_TESTS = 6
"""Each pod has a sidecar, and two cores cannot keep those of all tests ready at once."""


@pytest.fixture(scope="module")
def results(request, bed, pods, layer):
    knative.install_api(bed, layer.knative_config)
    layer.install(bed)
    selected = suites.list_selected(request, layer)
    yield ingress_conformance.run(bed, layer.ingress_class, selected, PARALLEL_TESTS)
    chart.check_controllers(bed)


@pytest.mark.parametrize("name", ingress_conformance.TESTS)
def test_conformance(results, name):
    assert results[name].verdict == "PASS", results[name].output[-4000:]
