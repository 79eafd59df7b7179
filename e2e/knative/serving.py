"""Install the chart in place of Knative Serving, with the real queue-proxy."""

import functools
from collections.abc import Mapping
from typing import Any

from e2e import gateway_config
from e2e.addons import knative
from e2e.bed import crds, helm
from e2e.bed.bed import Bed
from e2e.knative.network_layers import NetworkLayer
from ingressctl.api.knative import network_config

_CONFIG = {
    "config-network": {"domain-template": network_config.DOMAIN_TEMPLATE},
    "config-deployment": {"registries-skipping-tag-resolving": "*"},
}


def install(
    bed: Bed, layer: NetworkLayer, *configs: knative.Config, values: Mapping[str, Any] | None = None
) -> str:
    """Install on a cluster without KServe's or Knative's CRDs, and return the public gateway's IP.

    The release uses values/scale-to-zero.yaml with plain HTTP and Knative's default host names,
    and contacts no image registry. Each config adds keys to Knative's ConfigMaps, by name.
    `values` are merged in last.
    """
    bed.add_crds(list(crds.load_project_crds("**/*.yaml")))
    overrides = (
        {
            "providers": [layer.provider],
            "provider": layer.provider,
            "controllers": [],
            "gateway": {"enabled": layer.install_gateways is None},
            "tls": {"enabled": False},
            "configuration": {"ingress": {"ingressGateway": gateway_config.PUBLIC}},
        },
        *map(_convert_to_values, (_CONFIG, *configs)),
        values or {},
    )
    release = functools.reduce(_merge, overrides, helm.load_values("scale-to-zero"))
    address = layer.install(bed, release)
    knative.wait_for_webhook(bed)
    return address


def _convert_to_values(config: knative.Config) -> dict[str, Any]:
    by_suffix = {name.removeprefix("config-"): dict(data) for name, data in config.items()}
    return {"knativeServing": {"config": by_suffix}}


def _merge(base: dict[str, Any], overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Merge nested maps, as Helm merges values files."""
    return base | {
        key: _merge(base.get(key, {}), value) if isinstance(value, Mapping) else value
        for key, value in overrides.items()
    }
