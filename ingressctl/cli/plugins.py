"""Load all providers: installed plug-ins, bundled templates and --templates."""

from collections.abc import Iterable, Mapping
from pathlib import Path

from ingressctl.api.refs import Raw
from ingressctl.cli import templates
from ingressctl.core.model import Route
from ingressctl.core.provider import Provider, ProviderOutput, Readiness
from ingressctl.core.provider_support.extensions import list_resources
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Table
from ingressctl.providers.template import definition
from ingressctl.providers.template.definition import TemplateSet
from ingressctl.reconcile import registry
from ingressctl.reconcile.resources import kinds

__all__ = ["load_providers"]


def load_providers(folder: Path | None = None) -> Mapping[str, Provider]:
    """Return all providers by name. Raises ValueError if `folder` is invalid.

    A template in `folder` replaces a bundled one with the same name or kinds, because two providers
    reading one kind would report every route twice.
    """
    custom = [_load_custom(item) for item in templates.read_custom(folder)] if folder else []
    taken = {kind for provider in custom for kind in provider.kinds}
    bundled = (LazyTemplateProvider(item) for item in templates.read_bundled())
    templated: dict[str, Provider] = {
        provider.name: provider for provider in bundled if not taken & set(provider.kinds)
    }
    templated.update((provider.name, provider) for provider in custom)
    installed = registry.load_providers()
    for plugin in installed.values():
        kinds.register(list_resources(plugin))
    return {**templated, **installed}


def _load_custom(template_set: TemplateSet) -> Provider:
    declared = definition.parse_definition(template_set).kinds
    kinds.register(kind.to_resource() for kind in declared if kind.version)
    return _load(template_set)


def _load(template_set: TemplateSet) -> Provider:
    from ingressctl.providers.template import provider

    return provider.load(template_set)


class LazyTemplateProvider:
    """A bundled template provider that is compiled on first use.

    Compiling takes longer than most commands, and the name and kinds are available without it.
    """

    def __init__(self, template_set: TemplateSet) -> None:
        parsed = definition.parse_definition(template_set)
        self._template_set = template_set
        self.name = parsed.name
        self.kinds = tuple((kind.group, kind.kind) for kind in parsed.kinds)
        self.capabilities = frozenset(parsed.capabilities)

    @property
    def _provider(self) -> Provider:
        return _load(self._template_set)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Render routes into the provider's objects."""
        return self._provider.emit(routes, reads=reads)

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Merge the output for several owners."""
        return self._provider.merge(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Parse the provider's objects into a route table."""
        return self._provider.read(objects, reads=reads)

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Report whether a route is ready."""
        return self._provider.readiness(route, reads=reads)
