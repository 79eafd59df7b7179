"""Knative's ingress conformance suite, run once for each provider in --conformance-providers.

Each test of the suite is reported as a test here, and only the selected ones run, so that
`-k websocket` is quick.
"""

import pytest

from e2e import charts
from e2e.addons import chart, knative
from e2e.bed import bed as beds
from e2e.bed import crds
from e2e.knative import ingress_conformance, network_layers

KNOWN_FAILURES = {}
"""The cause of each failure by provider and test, as published in docs/knative-conformance.md."""


def pytest_generate_tests(metafunc):
    providers = metafunc.config.getoption("--conformance-providers").split(",")
    metafunc.parametrize("provider", providers, scope="module")


@pytest.fixture(scope="module")
def bed(make_bed, provider):
    """A cluster without KServe's CRDs or those of other providers."""
    charts.require_helm()
    with make_bed((beds.CONTROLLERS,), name=provider) as cluster:
        modules = network_layers.BY_PROVIDER[provider].crd_modules
        cluster.add_crds(list(crds.load_vendor_crds(modules)))
        yield cluster


@pytest.fixture(scope="module")
def results(request, bed, pods, provider):
    layer = network_layers.BY_PROVIDER[provider]
    knative.install_api(bed, layer.knative_config)
    layer.install(bed)
    selected = {
        item.callspec.params["name"]
        for item in request.session.items
        if item.module is request.module and item.callspec.params["provider"] == provider
    }
    yield ingress_conformance.run(bed, layer.ingress_class, selected)
    chart.check_controllers(bed)


@pytest.mark.parametrize("name", ingress_conformance.TESTS)
def test_conformance(request, results, provider, name):
    if cause := KNOWN_FAILURES.get((provider, name)):
        request.applymarker(pytest.mark.xfail(reason=cause, strict=True))
    assert results[name].verdict == "PASS", results[name].output[-4000:]
