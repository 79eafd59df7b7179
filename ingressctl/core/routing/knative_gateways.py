"""Find the gateways of Knative's networking layer and their Services.

Both formats of net-istio's config-istio are supported, as is net-gateway-api's config-gateway. Any
other networking layer is treated as net-istio.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache, partial
from typing import Any

import yaml

from ingressctl.api.formats.selectors import EVERYTHING
from ingressctl.api.knative import ingresses, istio_config, network_config
from ingressctl.api.knative.istio_config import ConfiguredGateway
from ingressctl.api.records import Record
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader

GATEWAY_API_CLASS = ingresses.expand_class("gateway-api")
ISTIO_CLASS = ingresses.expand_class("istio")


class KnativeGateways(Record):
    """Public and local gateways, as pairs of ``namespace/name`` and Service host."""

    public: tuple[tuple[str, str], ...]
    local: tuple[tuple[str, str], ...]


def find(reads: Reader) -> KnativeGateways:
    """Return the gateways for the ingress class in config-network."""
    return find_for_class(read_default_class(reads), reads)


def read_default_class(reader: Reader) -> str:
    """Return the ingress class in config-network, under its current or its former key."""
    read = partial(reader.config, reader.settings.knative_namespace, "config-network")
    return read("ingress-class") or read("ingress.class") or ISTIO_CLASS


def find_in_use(reader: Reader) -> KnativeGateways:
    """Return the gateways of the default class, then those of the classes that KIngresses name."""
    named = (name for name in (ISTIO_CLASS, GATEWAY_API_CLASS) if is_class_in_use(name, reader))
    found = (find(reader), *(find_for_class(name, reader) for name in named))
    return KnativeGateways(
        tuple(dict.fromkeys(gateway for item in found for gateway in item.public)),
        tuple(dict.fromkeys(gateway for item in found for gateway in item.local)),
    )


def is_class_in_use(name: str, reader: Reader) -> bool:
    """Return whether any KIngress has the ingress class."""
    return ingresses.expand_class(name) in map(ingresses.get_class, reader.list(ingresses.KIND))


def find_for_class(ingress_class: str, reader: Reader) -> KnativeGateways:
    """Return the gateways that are configured for an ingress class."""
    settings = reader.settings
    if ingress_class == GATEWAY_API_CLASS:
        data = knative_hosts.read_config_pairs("config-gateway", reader)
        return _parse_gateway_api_config(data, settings.cluster_domain)
    data = knative_hosts.read_config_pairs("config-istio", reader)
    return _parse_istio_config(data, settings.knative_namespace, settings.cluster_domain)


@lru_cache(maxsize=16)
def _parse_istio_config(
    data: network_config.Pairs, namespace: str, cluster_domain: str
) -> KnativeGateways:
    """Parse the gateways of config-istio, and fall back to the defaults.

    An invalid ConfigMap is read as far as possible, since Knative may still be serving.
    """
    config = istio_config.parse(dict(data), namespace, cluster_domain)
    default = istio_config.parse({}, namespace, cluster_domain)
    return KnativeGateways(
        _list_unconditional(config.external) or _list_unconditional(default.external),
        _list_unconditional(config.local) or _list_unconditional(default.local),
    )


def _list_unconditional(gateways: Iterable[ConfiguredGateway]) -> tuple[tuple[str, str], ...]:
    unconditional = (item for item in gateways if item.selector in (None, EVERYTHING))
    return tuple((item.name, item.host.rstrip(".")) for item in unconditional)


@lru_cache(maxsize=16)
def _parse_gateway_api_config(data: network_config.Pairs, cluster_domain: str) -> KnativeGateways:
    values = dict(data)
    return KnativeGateways(
        _parse_gateway_list(
            values.get("external-gateways", ""),
            ("istio-system/knative-gateway", "istio-system/istio-ingressgateway"),
            cluster_domain,
        ),
        _parse_gateway_list(
            values.get("local-gateways", ""),
            ("istio-system/knative-local-gateway", "istio-system/knative-local-gateway"),
            cluster_domain,
        ),
    )


def _parse_gateway_list(
    text: str, default: tuple[str, str], cluster_domain: str
) -> tuple[tuple[str, str], ...]:
    listed = [
        (str(item.get("gateway")), str(item.get("service") or ""))
        for item in _parse_yaml_list(text)
    ]
    return tuple(
        (gateway, _format_service_host(service, cluster_domain))
        for gateway, service in listed or [default]
    )


def _format_service_host(service: str, cluster_domain: str) -> str:
    namespace, slash, name = service.partition("/")
    return f"{name}.{namespace}.svc.{cluster_domain}" if slash else ""


def _parse_yaml_list(text: str) -> list[Mapping[str, Any]]:
    """Parse a YAML list of mappings, ignoring anything else."""
    try:
        value = yaml.load(text, yaml.CSafeLoader)
    except yaml.YAMLError:
        return []
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []
