"""Import ingressctl's modules on first use, in a process that runs one short command.

Importing takes most of such a command's CPU time, and its input rarely needs more than one source,
provider and output format. After `install`, ``from package import module`` binds a placeholder,
and reading one of its names imports the module. ``from module import name`` still imports at once.
So does ``import module``, which a module that registers something needs. No module may rebind its
global names, because a placeholder keeps the first value.

Python 3.11's `importlib.util.LazyLoader` is not used, because it is unsafe in threads.
"""

from __future__ import annotations

import os
import sys
from importlib import import_module
from importlib.machinery import SOURCE_SUFFIXES, FileFinder, ModuleSpec, SourceFileLoader
from types import ModuleType
from typing import Any

import ingressctl


def install() -> None:
    """Defer the modules of ingressctl that have not been imported yet."""
    for name, module in sys.modules.items():
        if name.partition(".")[0] == ingressctl.__name__ and module.__spec__:
            _add_placeholders(module, module.__spec__)
    # The other packages get their placeholders when they are loaded.
    sys.path_hooks.insert(0, _create_finder)
    for folder in list(sys.path_importer_cache):
        if _is_own_folder(folder):
            del sys.path_importer_cache[folder]


def _is_own_folder(folder: str) -> bool:
    root = ingressctl.__path__[0]
    return folder == root or folder.startswith(root + os.sep)


def _create_finder(folder: str) -> FileFinder:
    if not _is_own_folder(folder):
        raise ImportError(folder)  # Python then tries the next hook
    return FileFinder(folder, (_Loader, SOURCE_SUFFIXES))


class _Loader(SourceFileLoader):
    """Gives a new package a placeholder for each module. Importing the module replaces it."""

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        module = ModuleType(spec.name)
        _add_placeholders(module, spec)
        return module


def _add_placeholders(package: ModuleType, spec: ModuleSpec) -> None:
    for folder in spec.submodule_search_locations or ():
        for name in _list_modules(folder):
            vars(package).setdefault(name, _create_placeholder(f"{spec.name}.{name}"))


def _list_modules(folder: str) -> list[str]:
    """List the modules and subpackages. `pkgutil.iter_modules` takes several times as long."""
    names = []
    for name in os.listdir(folder):
        if name.startswith("__"):
            continue
        if name.endswith(".py") or os.path.isfile(os.path.join(folder, name, "__init__.py")):
            names.append(name.removesuffix(".py"))
    return names


def _create_placeholder(module: str) -> ModuleType:
    placeholder = ModuleType(module)

    def load(name: str) -> Any:
        value = getattr(import_module(module), name)
        setattr(placeholder, name, value)
        return value

    vars(placeholder).clear()  # also forward __spec__, which `importlib.resources` reads
    vars(placeholder).update(__name__=module, __getattr__=load)
    return placeholder
