"""The known settings, and the values to try, and the outcome in each mode on each provider.

A setting is named ``WHERE:KEY``. WHERE is a key of inferenceservice-config, one of Knative's
ConfigMaps, ``annotation`` or ``label``.
"""

from collections.abc import Iterator
from fnmatch import fnmatchcase
from functools import cache
from itertools import product
from pathlib import Path
from typing import Any, Literal, NamedTuple

import msgspec
import yaml
from pydantic import BaseModel

from ingressctl.api.annotations import registry, upstream_keys
from ingressctl.api.knative import config_mistakes
from ingressctl.api.kserve.config import config_checks, configmaps, pod_config
from ingressctl.core.source import visibility_mistakes

MODES = ("Standard", "Knative")
PROVIDERS = ("istio", "gateway_api", "ingress", "contour", "envoy")

Outcome = Literal["changes", "reported", "inert"]


class Cell(NamedTuple):
    """A deployment mode and a provider."""

    mode: str
    provider: str

    def is_in(self, selection: str) -> bool:
        """Return whether a list such as ``Knative Standard/ingress envoy``, or ``*``, has it."""
        names = ("*", self.mode, self.provider, f"{self.mode}/{self.provider}")
        return not set(selection.split()).isdisjoint(names)


CELLS = tuple(Cell(*pair) for pair in product(MODES, PROVIDERS))


class Entry(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What values.yaml says about the settings that match a pattern."""

    value: Any = None
    given: dict[str, Any] = {}
    """Other settings that it needs. ``spec:PATH`` sets a field of the InferenceService."""


class Exemption(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An entry of outcomes.yaml: cells in which some settings change nothing."""

    settings: str
    cells: str
    reported: bool = False
    """Whether they change the findings instead."""
    inert: str = ""
    """Why they do neither."""


def list_settings() -> list[str]:
    """Return every setting that the code knows by name."""
    models: dict[str, type[BaseModel]] = {
        **config_checks.MODELS,
        **{key: model for model, key in pod_config.KEYS.items()},
        "autoscaler": configmaps.AutoscalerConfig,
        "explainers": configmaps.ExplainersConfig,
        "opentelemetryCollector": configmaps.CollectorConfig,
    }
    return [
        *(f"{key}:{field}" for key, model in models.items() for field in model.model_fields),
        *(f"{name}:{key}" for name, key in config_mistakes.list_keys()),
        *(f"annotation:{key}" for key in (*registry.BY_KEY, *upstream_keys.KEYS)),
        *(f"label:{key}" for key in visibility_mistakes.ALL_KEYS),
        "config-domain:example.org",
        *(f"{name}:{side}-gateways" for name, side in product(_LAYERS, ("external", "local"))),
    ]


_LAYERS = ("config-istio", "config-gateway")


def _read(name: str) -> object:
    return yaml.safe_load(Path(__file__).with_name(name).read_text("utf-8"))


@cache
def _load_entries() -> dict[str, Entry]:
    return msgspec.convert(_read("values.yaml"), dict[str, Entry])


@cache
def load_exemptions() -> list[Exemption]:
    """Return the entries of outcomes.yaml."""
    return msgspec.convert(_read("outcomes.yaml"), list[Exemption])


def _matches(setting: str, patterns: str) -> bool:
    where, _, keys = patterns.partition(":")
    return any(fnmatchcase(setting, f"{where}:{key}") for key in keys.split())


def _iter_entries(setting: str) -> Iterator[Entry]:
    """Yield the entries whose patterns match, the last in the file first."""
    for patterns, entry in reversed(_load_entries().items()):
        if _matches(setting, patterns):
            yield entry


def get_value(setting: str) -> Any:
    """Return the value to try, or None if the catalog has none."""
    annotation = registry.BY_KEY.get(setting.removeprefix("annotation:"))
    values = (entry.value for entry in _iter_entries(setting) if entry.value is not None)
    return next(values, annotation and annotation.example)


def get_given(setting: str) -> dict[str, Any]:
    """Return the other settings that are in place on both sides of the comparison."""
    entries = reversed(list(_iter_entries(setting)))
    return {key: value for entry in entries for key, value in entry.given.items()}


@cache
def _list_exemptions(setting: str) -> list[Exemption]:
    return [item for item in load_exemptions() if _matches(setting, item.settings)]


def find_exemption(setting: str, cell: Cell) -> Exemption | None:
    """Return the first entry of outcomes.yaml that applies."""
    return next((item for item in _list_exemptions(setting) if cell.is_in(item.cells)), None)


def get_outcome(setting: str, cell: Cell) -> Outcome:
    """Return the declared outcome. A setting changes something unless it has an exemption."""
    exemption = find_exemption(setting, cell)
    if exemption is None:
        return "changes"
    return "reported" if exemption.reported else "inert"
