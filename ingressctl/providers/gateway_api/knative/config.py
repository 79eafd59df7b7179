"""Knative's config-gateway ConfigMap, which names the public and the cluster-local Gateway."""

from collections.abc import Mapping

import msgspec

from ingressctl.api import gateway_features
from ingressctl.api.gateway_features import Feature, Implementation, ImplementationName
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import GATEWAY, SERVICE
from ingressctl.core.model import GatewayRef
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.extensions.kingress.adapter import read_config
from ingressctl.extensions.kingress.config_parsing import parse_reference, parse_yaml
from ingressctl.providers.gateway_api import implementations

NAME = "config-gateway"


class ConfiguredGateway(Value, frozen=True):
    """A Gateway and the Service of its pods. Without a Service, its status has the address."""

    ref: Ref
    service: Ref | None
    has_timeouts: bool = True
    proxy_protocol: bool = False
    implementation: Implementation = gateway_features.GENERIC
    has_reference_grants: bool = False
    """Whether ingressctl lets the namespaces that need it forward to `service`."""

    @property
    def entry(self) -> GatewayRef:
        """The Gateway as the parent of a route."""
        return GatewayRef("gateway", f"{self.ref.namespace}/{self.ref.name}")


class GatewayConfig(Value, frozen=True):
    """The Gateway of each visibility."""

    public: ConfiguredGateway
    local: ConfiguredGateway


class _Entry(msgspec.Struct, rename="kebab"):
    gateway: str
    gateway_class: str = msgspec.field(name="class")
    service: str | None = None
    supported_features: list[str] | None = None
    proxy_protocol_enabled: bool = False
    implementation: ImplementationName = ""
    reference_grants: bool = False


DEFAULT = GatewayConfig(
    ConfiguredGateway(
        Ref(*GATEWAY, "istio-system", "knative-gateway"),
        Ref(*SERVICE, "istio-system", "istio-ingressgateway"),
    ),
    ConfiguredGateway(
        Ref(*GATEWAY, "istio-system", "knative-local-gateway"),
        Ref(*SERVICE, "istio-system", "knative-local-gateway"),
    ),
)


def load(reader: Reader) -> GatewayConfig:
    """Return the settings, with net-gateway-api's defaults. Raises ConfigError."""
    key = (NAME, reader.settings.knative_namespace)
    return reader.derived(key, _load)


def _load(reader: Reader) -> GatewayConfig:
    config = parse(read_config(NAME, reader))
    return GatewayConfig(_complete(config.public, reader), _complete(config.local, reader))


def _complete(gateway: ConfiguredGateway, reader: Reader) -> ConfiguredGateway:
    """Complete a configured Gateway with its implementation and its support for timeouts.

    If InferenceServices use the same Gateway, its implementation then has to be named only once.
    """
    implementation = gateway.implementation
    if not implementation.name:
        implementation = implementations.load_configured(gateway.entry.name, reader)
    is_listed = gateway.has_timeouts and not implementation.lacks(Feature.TIMEOUT)
    has_timeouts = is_listed or bool(implementation.default_timeout)
    return replace(gateway, implementation=implementation, has_timeouts=has_timeouts)


def parse(data: Mapping[str, str]) -> GatewayConfig:
    """Parse the ConfigMap's data. Raises ConfigError."""
    return GatewayConfig(
        _parse_gateway(data, "external-gateways") or DEFAULT.public,
        _parse_gateway(data, "local-gateways") or DEFAULT.local,
    )


def _parse_gateway(data: Mapping[str, str], key: str) -> ConfiguredGateway | None:
    field = f"{NAME}: {key}"
    entries = parse_yaml(data.get(key, "").strip() or "[]", list[_Entry], field)
    if not entries:
        return None
    if len(entries) > 1:
        raise ConfigError(f"{field}: lists {len(entries)} gateways; only one is supported")
    (entry,) = entries
    if entry.reference_grants and not entry.service:
        raise ConfigError(f"{field}[0].reference-grants: needs `service`, which the grants name")
    return ConfiguredGateway(
        parse_reference(entry.gateway, GATEWAY, f"{field}[0].gateway"),
        parse_reference(entry.service, SERVICE, f"{field}[0].service") if entry.service else None,
        Feature.TIMEOUT.standard_name in (entry.supported_features or ()),
        entry.proxy_protocol_enabled,
        gateway_features.BY_NAME[entry.implementation],
        entry.reference_grants,
    )


def find_granted_service(reader: Reader) -> Ref | None:
    """Return the local Gateway's Service if ingressctl writes the grants for it."""
    try:
        local = load(reader).local
    except ConfigError:
        return None
    return local.service if local.has_reference_grants else None
