"""Describe what a kustomize plugin may deploy, although it is never run.

A generator may deploy any file in its folder, and the paths that its configuration names. The
kustomizations among them are built, so that an edit is judged by the objects that it changes.
"""

import os.path
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import cache, partial
from typing import Any

from ingressctl.core.results.outcome import Origin
from ingressctl.plan.manifests import folder_filter, values, yaml_parser
from ingressctl.plan.repository import kustomization, relevance
from ingressctl.plan.repository.layout import Unit
from ingressctl.plan.repository.tree import Tree
from ingressctl.plan.repository.unrendered import Part, Unrendered, to_part

Parts = Mapping[str, Part]


def describe(unit: Unit, tree: Tree, render: Callable[[Unit], Parts]) -> Iterator[Unrendered]:
    """Describe what a build's plugins may read, if that has routing objects."""
    build, inputs = unit.build, unit.build.select_plugin_inputs()
    has_models = relevance.mentions_models(inputs.values())
    if not (has_models or any(map(folder_filter.mentions_routing, inputs.values()))):
        return
    units, render = (
        {item.build.directory: item for item in _iter_units(inputs, tree)},
        cache(render),
    )
    # The objects of a build stand for its kustomizations, patches and values.
    bases = {path for item in units.values() for path in item.build.referenced}
    manifests = {item.path for built in units.values() for item in built.build.resources}
    replaced = {*(bases - manifests), *(item.path for item in units.values())}
    files = {
        path: Part(Origin(tree.format_path(path)), data, "")
        for path, data in inputs.items()
        if path not in replaced and path not in build.plugin_configs
    }

    def read(directory: str, name: str) -> Parts:
        path = os.path.normpath(os.path.join(directory, name))
        if path in units:
            return render(units[path])
        below = (file for file in files if f"{file}/".startswith(f"{path}/"))
        return {os.path.relpath(file, build.directory): files[file] for file in below}

    parts = {os.path.relpath(path, build.directory): part for path, part in files.items()}
    for directory in (name for name, item in units.items() if item.path not in bases):
        prefix = os.path.relpath(directory, build.directory)
        parts |= {f"{prefix} {name}": part for name, part in render(units[directory]).items()}
    for path in sorted(build.plugin_configs & inputs.keys()):
        config = Part(Origin(tree.format_path(path)), inputs[path])
        found = _iter_config_parts(config, partial(read, os.path.dirname(path)))
        parts |= {f"{os.path.relpath(path, build.directory)} {key}": part for key, part in found}
    name = ", ".join(dict.fromkeys(build.plugins))
    yield Unrendered("Plugin", name, parts, has_models=has_models)


def _iter_units(inputs: Mapping[str, bytes], tree: Tree) -> Iterator[Unit]:
    """Yield the kustomizations among the inputs, which include those of their own plugins."""
    for path, data in inputs.items():
        directory, name = os.path.split(path)
        with suppress(yaml_parser.YamlError):
            if name in folder_filter.KUSTOMIZATIONS and (content := kustomization.parse(data)):
                build = kustomization.collect(directory, content, tree, enable_helm=False)
                build.plugin_inputs.clear()
                yield Unit(path, build, ())


def _iter_config_parts(config: Part, read: Callable[[str], Parts]) -> Iterator[tuple[str, Part]]:
    """Yield a plugin's general settings, and the objects that it names with those of their entry.

    An entry that names no routing object then matters only if one of its objects does.
    """
    documents = dict(enumerate(values.parse_documents(config.data)))
    general, named = _split(documents, read)
    yield "", to_part(general, config.origin) if documents else config
    for settings, name, part in named:
        yield (
            f"{settings} {name}",
            part._replace(scope=part.scope if part.scope is None else settings + part.scope),
        )
        if values.parse_objects(part.data) is None or folder_filter.mentions_routing(part.data):
            yield settings, Part(config.origin, settings.encode())


def _split(value: Any, read: Callable[[str], Parts]) -> tuple[Any, list[tuple[str, str, Part]]]:
    """Remove the list entries that name files. Return the rest, and the files with their entry."""
    if isinstance(value, dict):
        fields = {key: _split(item, read) for key, item in value.items()}
        rest = {key: item for key, (item, _) in fields.items()}
        return rest, [item for _, named in fields.values() for item in named]
    if isinstance(value, list):
        entries = [_split(item, read) for item in value]
        return [entry for entry, named in entries if not named], [
            (f"{entry} {settings}", name, part)
            for entry, named in entries
            for settings, name, part in named
        ]
    found = read(value) if value and isinstance(value, str) else {}
    return None if found else value, [("", name, part) for name, part in found.items()]
