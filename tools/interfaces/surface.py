"""List the public interfaces of the working tree, one entry for each name.

An entry is a line of words that starts with its kind:

    python MODULE NAME [PARAMETER...]
    flag COMMAND FLAG
    finding CODE
    compat SWITCH_ID
    value CHART.KEY

The lists of the first two releases also have `module MODULE` for every module, internal or not.
"""

from __future__ import annotations

import inspect
import json
import pkgutil
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from types import ModuleType

import yaml

from ingressctl.cli import main
from ingressctl.core import findings

ROOT = Path(__file__).resolve().parents[2]
PUBLIC_MODULES = {
    "api": "admission dns refs",
    "cli": "plugins",
    "core": (
        "backend_metrics emitting kinds lowering model naming passes provider results.outcome "
        "route_format settings snapshot table values"
    ),
    "plan": "explain",
    "providers": "contract envoy gateway_api ingress istio",
}
"""The Python API of the compatibility page, by package."""


def list_parameters(value: object) -> list[str]:
    """Return the parameter names of a callable, or nothing if it has no signature."""
    if not callable(value):
        return []
    try:
        return [*inspect.signature(value).parameters]
    except (TypeError, ValueError):
        return []


def iter_python_entries() -> Iterator[str]:
    """Yield the names of the public modules."""
    for package, names in PUBLIC_MODULES.items():
        for name in names.split():
            path_name = f"ingressctl.{package}.{name}"
            for member, value in _iter_members(pkgutil.resolve_name(path_name)):
                yield " ".join(("python", path_name, member, *list_parameters(value)))


def iter_user_entries() -> Iterator[str]:
    """Yield the flags, finding codes, switch IDs and chart values."""
    for command in main.COMMANDS:
        for parameter in main.load(command).params:
            for spelling in (*parameter.opts, *parameter.secondary_opts):
                if spelling.startswith("-"):
                    yield f"flag {command} {spelling}"
    for code in findings.TABLE:
        yield f"finding {code}"
    for switch_id in _list_switch_ids():
        yield f"compat {switch_id}"
    values = yaml.safe_load((ROOT / "templates/chart/values.yaml").read_text("utf-8"))
    for path in _iter_key_paths(values):
        yield "value " + ".".join(path)


def _iter_members(module: ModuleType) -> Iterator[tuple[str, object]]:
    exported = getattr(module, "__all__", None) or [
        name
        for name, value in vars(module).items()
        if getattr(value, "__module__", None) == module.__name__
    ]
    for name in filter(_is_public, exported):
        value = getattr(module, name)
        yield name, value
        if isinstance(value, type):
            for attribute, member in vars(value).items():
                if _is_public(attribute) and inspect.isfunction(member):
                    yield f"{name}.{attribute}", member


def _is_public(name: str) -> bool:
    return not name.startswith("_")


def _list_switch_ids() -> list[str]:
    command = [sys.executable, "-m", "ingressctl", "version", "--differences", "--output=json"]
    report = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)
    return [switch_id for switch in report["differences"] for switch_id in switch["ids"]]


def _iter_key_paths(values: Mapping[str, object], *parents: str) -> Iterator[tuple[str, ...]]:
    for key, value in values.items():
        yield (*parents, key)
        if isinstance(value, Mapping):
            yield from _iter_key_paths(value, *parents, key)
