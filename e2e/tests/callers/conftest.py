"""The gateways through which the callers' requests are split."""

import pytest

from e2e import gateway_config
from e2e.addons import istio, manifests
from e2e.bed import gateways

API_GATEWAY = f"{istio.NAMESPACE}/local"
SETTINGS = {
    "istio": ("istio", gateway_config.LOCAL),
    "gateway-api": ("gateway_api", API_GATEWAY),
    "mixed": ("gateway_api", gateway_config.LOCAL),
}
"""The provider and the local gateway. `mixed` is KServe's usual cluster, with Knative on Istio."""


@pytest.fixture(params=SETTINGS)
def routing(request, bed, shell):
    """Provide a name for the namespace, and the `ingress` settings that select the gateways."""
    provider, name = SETTINGS[request.param]
    service = gateway_config.LOCAL_SERVICE
    gateway = gateway_config.build_gateway_api_gateway(API_GATEWAY, gateways.PLAIN, service)
    manifests.apply(bed, [gateway])
    return request.param, {"provider": {"Standard": provider}, "localGateway": name}
