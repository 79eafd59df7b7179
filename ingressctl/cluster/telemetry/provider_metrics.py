"""Time providers from the outside, since they are pure and cannot read a clock."""

import time
from collections.abc import Mapping
from typing import Any, cast

from prometheus_client import Histogram

from ingressctl.core.model import Route
from ingressctl.core.provider import Provider, ProviderOutput
from ingressctl.core.provider_support.extensions import Extensions, get_extensions
from ingressctl.core.snapshot import Reader


def instrument_providers(
    originals: Mapping[str, Provider], histogram: Histogram
) -> Mapping[str, Provider]:
    """Wrap each provider so that the duration of `emit` is recorded under its name."""
    return {
        name: cast(Provider, _TimedProvider(item, histogram, name))
        for name, item in originals.items()
    }


class _TimedProvider(Extensions):
    """Delegates to a provider and times its `emit` calls."""

    def __init__(self, provider: Provider, histogram: Histogram, name: str) -> None:
        self.name, self.kinds = provider.name, provider.kinds
        self.capabilities, self.readiness = provider.capabilities, provider.readiness
        extensions = get_extensions(provider)
        self.traits, self.route_formats = extensions.traits, extensions.route_formats
        self.meter = extensions.meter
        self._provider = provider
        self._histogram = histogram.labels(name)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._provider, name)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Call the provider's `emit` and record its duration."""
        began = time.perf_counter()
        try:
            return self._provider.emit(routes, reads=reads)
        finally:
            self._histogram.observe(time.perf_counter() - began)
