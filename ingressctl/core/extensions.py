"""The optional members of a provider, and lookups of the provider that has one."""

from __future__ import annotations

from collections.abc import Mapping
from types import MappingProxyType

from ingressctl.api.refs import Kind, Raw, kind_of
from ingressctl.core import route_format
from ingressctl.core.backend_metrics import Meter
from ingressctl.core.kingress.adapter import Adapter
from ingressctl.core.provider import Traits
from ingressctl.core.route_format import RouteFormat
from ingressctl.core.snapshot import Reader


class Extensions:
    """The optional members of a `Provider`, with their defaults.

    The built-in providers derive from this class. A plugin may simply set the attributes.
    """

    traits: Traits = Traits()
    """Facts about the gateway. Read them with `provider.get_traits`."""
    route_formats: Mapping[Kind, RouteFormat] = MappingProxyType({})
    """The format in which the stored objects of each kind are read and edited."""
    knative: Adapter | None = None
    """The adapter that serves KIngresses on this gateway."""
    meter: Meter | None = None
    """The gateway's request metrics, which rollout gates read."""


def get_extensions(provider: object) -> Extensions:
    """Return a provider's optional members, with defaults for those that it does not set."""
    if isinstance(provider, Extensions):
        return provider
    extensions = Extensions()
    for member in Extensions.__annotations__:
        if hasattr(provider, member):
            setattr(extensions, member, getattr(provider, member))
    return extensions


def get_format(obj: Raw, providers: Mapping[str, object]) -> RouteFormat:
    """Return the format that one of the providers declares for the object's kind."""
    kind = kind_of(obj)
    for provider in providers.values():
        formats = get_extensions(provider).route_formats
        if kind in formats:
            return formats[kind]
    return route_format.DEFAULT


def get_adapter(provider: object) -> Adapter | None:
    """Return a provider's adapter, or None if it does not serve KIngresses."""
    return get_extensions(provider).knative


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
