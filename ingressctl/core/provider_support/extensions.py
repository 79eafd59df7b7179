"""The optional members of a provider, and lookups of the provider that has one."""

from collections.abc import Mapping
from types import MappingProxyType

from ingressctl.api.refs import Kind, Raw, kind_of
from ingressctl.core import route_format
from ingressctl.core.backend_metrics import Meter
from ingressctl.core.kinds import Resource
from ingressctl.core.provider import Traits
from ingressctl.core.route_format import RouteFormat


class Extensions:
    """The optional members of a `Provider`, with their defaults.

    The built-in providers derive from this class. A plugin may simply set the attributes.
    """

    traits: Traits = Traits()
    """Facts about the gateway. Read them with `provider.get_traits`."""
    resources: tuple[Resource, ...] = ()
    """The versions and plurals of those of its kinds that ingressctl does not know."""
    route_formats: Mapping[Kind, RouteFormat] = MappingProxyType({})
    """The format in which the stored objects of each kind are read and edited."""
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


def list_resources(provider: object) -> list[Resource]:
    """Return the valid `resources`. An older plugin may have an unrelated member of that name."""
    declared = get_extensions(provider).resources
    items = declared if isinstance(declared, tuple | list) else ()
    resources = (item for item in items if isinstance(item, Resource))
    return [item for item in resources if item.versions and isinstance(item.versions, tuple)]


def get_format(obj: Raw, providers: Mapping[str, object]) -> RouteFormat:
    """Return the format that one of the providers declares for the object's kind."""
    kind = kind_of(obj)
    for provider in providers.values():
        formats = get_extensions(provider).route_formats
        if kind in formats:
            return formats[kind]
    return route_format.DEFAULT
