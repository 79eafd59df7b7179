"""The registry of adapters, which attaches KIngress support to providers that do not import it.

A built-in adapter is loaded when it is first needed. A plugin sets its own as `knative`.
"""

import pkgutil
from collections.abc import Mapping
from functools import cache

from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import Adapter

_BUILT_IN = {
    "contour": "ingressctl.providers.contour.knative.adapter:ContourAdapter",
    "envoy": "ingressctl.providers.envoy.knative.adapter:KourierAdapter",
    "gateway_api": "ingressctl.providers.gateway_api.knative.adapter:GatewayAPIAdapter",
    "istio": "ingressctl.providers.istio.knative.adapter:IstioAdapter",
}


@cache
def _load_built_in(provider: str) -> Adapter | None:
    return pkgutil.resolve_name(_BUILT_IN[provider])() if provider in _BUILT_IN else None


def get_adapter(provider: object) -> Adapter | None:
    """Return a provider's adapter, or None if it does not serve KIngresses."""
    return getattr(provider, "knative", None) or _load_built_in(getattr(provider, "name", ""))


def list_adapters(providers: Mapping[str, object]) -> dict[str, Adapter]:
    """Return the adapters by the name of their provider."""
    found = {name: get_adapter(provider) for name, provider in providers.items()}
    return {name: adapter for name, adapter in found.items() if adapter}


def list_enabled_adapters(reader: Reader) -> dict[str, Adapter]:
    """Return the adapters whose ingress class is served, by the name of their provider."""
    installed = list_adapters(reader.providers)
    classes = reader.settings.ingress_classes
    if classes is None:
        return installed
    return {
        name: adapter for name, adapter in installed.items() if adapter.ingress_class in classes
    }


def find_class_translator(ingress_class: str, reader: Reader) -> str:
    """Return the provider that can predict a class's routes, whoever serves the class, or ""."""
    adapters = list_adapters(reader.providers)
    return next((name for name in adapters if adapters[name].ingress_class == ingress_class), "")


def find_class_provider(ingress_class: str, reader: Reader) -> str:
    """Return the name of the provider that serves an ingress class, or "" if none does."""
    for name, adapter in list_enabled_adapters(reader).items():
        if adapter.ingress_class == ingress_class:
            return name
    return ""
