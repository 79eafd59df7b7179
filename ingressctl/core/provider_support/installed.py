"""Discover providers through the ``ingressctl.providers`` entry point group."""

import traceback
from collections.abc import Callable, Mapping
from functools import cache
from importlib import metadata
from types import MappingProxyType

from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.core.provider import Capability, Provider, Traits, get_traits
from ingressctl.core.snapshot import Reader

GROUP = "ingressctl.providers"


@cache
def load_providers() -> Mapping[str, Provider]:
    """Return every installed provider by name."""
    found = {point.name: point.load() for point in metadata.entry_points(group=GROUP)}
    return MappingProxyType(dict(sorted(found.items())))


def find_failed_plugin(error: BaseException) -> metadata.EntryPoint | None:
    """Return the third-party provider that raised an error, or that lacks a module or member."""
    frames = traceback.walk_tb(error.__traceback__)
    modules = [frame.f_globals.get("__name__") for frame, _ in frames]
    if isinstance(error, ImportError):
        modules.append(error.name)
    elif isinstance(error, AttributeError):
        modules += (type(error.obj).__module__, getattr(error.obj, "__name__", ""))
    packages = {str(name).partition(".")[0] for name in modules} - {"ingressctl"}
    points = metadata.entry_points(group=GROUP)
    return next((point for point in points if point.module.partition(".")[0] in packages), None)


def find_traits(provider: str, reader: Reader) -> Traits:
    """Return the traits of the named provider, even if it is installed but not enabled.

    Host claims are indexed without providers, and cover objects that another installation serves.
    """
    return get_traits(reader.providers.get(provider) or load_providers().get(provider))


def list_suitable(is_suitable: Callable[[Provider], bool]) -> tuple[str, ...]:
    """Return the names of the installed providers that have what a service needs."""
    return tuple(name for name, provider in load_providers().items() if is_suitable(provider))


def suggest_providers(is_suitable: Callable[[Provider], bool]) -> str:
    """Return the advice to use one of the suitable providers."""
    return format_suggestion(list_suitable(is_suitable))


def list_capable(*capabilities: Capability) -> tuple[str, ...]:
    """Return the names of the installed providers that have all these capabilities."""
    return list_suitable(lambda provider: provider.capabilities.issuperset(capabilities))


def format_suggestion(names: tuple[str, ...]) -> str:
    """Return the advice to select one of these providers."""
    if not names:
        return "do without the feature, since no installed provider has all that these routes need"
    listed = f"{', '.join(names[:-1])} or {names[-1]}" if names[1:] else names[0]
    return f"use the {listed} provider; select it with --provider"


def select_provider(mode: str, ingress: IngressConfig, reader: Reader) -> str:
    """Return the provider for a mode, or "" if the mode is unknown.

    --provider takes precedence, then ingress.provider, then KServe's own rule.
    """
    if mode not in ("Knative", "ModelMesh", "Standard"):
        return ""
    if reader.pinned_provider and mode == "Standard":
        return reader.pinned_provider
    if reader.settings.has_only_rollouts and mode == "Standard":
        return "gateway_api"  # an alias does not depend on the kind of KServe's public routes
    chosen = reader.settings.provider or ingress.provider.get(mode, "")
    if chosen:
        return chosen
    if mode != "Standard":
        return "istio"
    return "gateway_api" if ingress.enableGatewayApi else "ingress"
