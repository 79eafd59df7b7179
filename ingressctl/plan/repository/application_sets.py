"""Generate the Applications of an ApplicationSet, for the list, Git and matrix generators.

Placeholders of other generators and of template functions are left unresolved. They usually fill
in only the destination cluster, so the Application's source can still be built.
"""

import json
import os.path
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from itertools import islice
from typing import Any, NamedTuple

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import (
    format_scalar,
    get_list,
    get_mapping,
    get_text,
    omit_keys,
)
from ingressctl.api.formats.selectors import EVERYTHING, Selector
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import values
from ingressctl.plan.repository import deployer_fields, deployers, path_patterns
from ingressctl.plan.repository.deployers import UNRESOLVED, Deployer
from ingressctl.plan.repository.tree import Tree

MAX_PARAMETERS = 1000
"""Bounds the flattening of one element, which YAML aliases can make huge."""

_PLACEHOLDER = re.compile(r"\{\{-?([^{}]*?)-?\}\}")
_INDEX = re.compile(r'index +\$?\.([\w.]*)((?: +(?:\d+|"[^"]*"))+)')
_OBJECT_FIELDS = re.compile(r"\b(?:sources?|destination|toYaml|toJson)\b")


def _normalize(name: str) -> str:
    return re.sub(r"[^-a-z0-9.]", "-", name.lower()).strip("-.")


_FUNCTIONS: dict[str, Callable[[str], str]] = {
    "lower": str.lower,
    "normalize": _normalize,
    "toString": str,
    "upper": str.upper,
}


class Generated(NamedTuple):
    """An Application, with the settings of its ApplicationSet that a `Deployer` records."""

    application: Raw
    parameters: dict[str, str]
    unsupported: dict[str, Any]
    unread: dict[str, Any]

    def list_deployers(self) -> Iterator[Deployer]:
        """Yield what the Application deploys. A path or namespace can still have placeholders."""
        for item in deployers.read(self.application):
            directory = get_mapping(item.argo_source, "directory")
            helm = get_mapping(item.argo_source, "helm")
            settings = [item.overlay, item.components, directory, helm.get("parameters")]
            placeholders = dict.fromkeys(_list_placeholders(settings), self.parameters)
            in_values = _list_placeholders([helm.get("values"), helm.get("valuesObject")])
            yield replace(
                item,
                unsupported={**self.unsupported, **item.unsupported, **placeholders},
                unresolved=(*item.unresolved, *in_values),
                unread={**item.unread, **self.unread},
            )


def _list_placeholders(settings: Any) -> list[str]:
    return [found[0] for found in _PLACEHOLDER.finditer(json.dumps(settings, default=str))]


@dataclass(slots=True)
class Generator:
    """Runs the generators of one ApplicationSet."""

    obj: Raw
    tree: Tree
    is_own_repository: Callable[[str], bool]
    excluded: list[str]
    """Receives the directories that a Git generator matches and then excludes."""

    @property
    def _is_go_template(self) -> bool:
        return get_mapping(self.obj, "spec").get("goTemplate") is True

    def generate(self) -> Iterator[Generated]:
        """Yield an Application for each set of parameters."""
        spec = get_mapping(self.obj, "spec")
        for generator in map(get_mapping, get_list(spec, "generators")):
            template = get_mapping(spec, "template")
            for settings in generator.values():
                template = values.merge(template, _drop_empty(get_mapping(settings, "template")))
            external = list(self._iter_external(generator, depth=0))
            selector = self._compile_selector(generator)
            evaluated = omit_keys(generator, "selector") if selector else generator
            unsupported = _find_unsupported(spec, evaluated)
            for parameters in filter(
                (selector or EVERYTHING).selects, self._run(generator, depth=0)
            ):
                rendered = self._render(template, parameters)
                identity = {"apiVersion": self.obj["apiVersion"], "kind": "Application"}
                metadata = {"name": get_text(rendered, "metadata", "name")}
                application = {**rendered, **identity, "metadata": metadata}
                unread: dict[str, Any] = {"the generator": external}
                # Whatever is not evaluated may read any parameter.
                if unsupported or _list_placeholders(rendered.get("spec")):
                    unread["the generator's parameters"] = parameters
                yield Generated(application, parameters, unsupported, unread)

    def _compile_selector(self, generator: Raw) -> Selector | None:
        """Return a generator's selector, if it is valid and the parameters are known."""
        if any(isinstance(item, dict) for item in self._iter_external(generator, depth=0)):
            return None
        return selectors.convert(generator.get("selector"))

    def _iter_external(self, generator: Raw, *, depth: int) -> Iterator[Any]:
        """Yield the settings that select something outside these files, such as clusters."""
        git, parts = get_mapping(generator, "git"), get_list(generator.get("matrix"), "generators")
        if _is_plain_list(generator):
            return
        if git and self.is_own_repository(get_text(git, "repoURL")):
            yield git.get("revision")
        elif len(parts) == 2 and depth < 2:
            for part in map(get_mapping, parts):
                yield from self._iter_external(part, depth=depth + 1)
        else:
            yield generator

    def _run(self, generator: Raw, *, depth: int) -> Iterator[dict[str, str]]:
        elements, git = get_list(generator.get("list"), "elements"), get_mapping(generator, "git")
        parts = get_list(generator.get("matrix"), "generators")
        if _is_plain_list(generator):
            yield from map(_flatten, elements)
        elif git and self.is_own_repository(get_text(git, "repoURL")):
            for parameters in (*self._list_directories(git), *self._list_files(git)):
                yield self._add_values(parameters, git)
        elif len(parts) == 2 and depth < 2:
            for first in self._run(get_mapping(parts[0]), depth=depth + 1):
                second = get_mapping(self._render(parts[1], first))
                yield from (other | first for other in self._run(second, depth=depth + 1))
        else:
            yield self._add_values({}, get_mapping(generator, "clusters"))

    def _add_values(self, parameters: dict[str, str], settings: Raw) -> dict[str, str]:
        rendered = self._render(get_mapping(settings, "values"), parameters)
        return parameters | _flatten({"values": rendered})

    def _list_directories(self, git: Raw) -> Iterator[dict[str, str]]:
        found = self._select(get_list(git, "directories"), list_directories)
        self.excluded += (os.path.join(root, name) for root, name, is_kept in found if not is_kept)
        return (self._describe_path(git, name) for _, name, is_kept in found if is_kept)

    def _list_files(self, git: Raw) -> Iterator[dict[str, str]]:
        for root, name, is_kept in self._select(get_list(git, "files"), _list_matching_files):
            if not is_kept:
                continue
            documents = values.parse_documents(self.tree.read(os.path.join(root, name)) or b"")
            content = documents[0] if documents else {}
            elements = content if isinstance(content, list) else [content]
            for element in elements:
                yield _flatten(element) | self._describe_path(git, *os.path.split(name))

    def _select(
        self, entries: list[Any], find: Callable[[Tree, str, str], Iterable[str]]
    ) -> list[tuple[str, str, bool]]:
        """Return the root and name of each match, and whether no entry excludes it."""
        for root in self.tree.list_roots():
            included: set[str] = set()
            excluded: set[str] = set()
            for entry in map(get_mapping, entries):
                pattern = os.path.normpath(get_text(entry, "path")).lstrip("/")
                pattern = _PLACEHOLDER.sub("*", pattern)
                (excluded if entry.get("exclude") else included).update(
                    find(self.tree, root, pattern)
                )
            if included:
                return [(root, name, name not in excluded) for name in sorted(included)]
        return []

    def _describe_path(self, git: Raw, directory: str, file: str = "") -> dict[str, str]:
        names = {"basename": os.path.basename(directory) or "."}
        names |= {"filename": file} if file else {}
        names |= {f"{key}Normalized": _normalize(name) for key, name in names.items()}
        parameters = {f"path.{key}": name for key, name in names.items()}
        parameters["path.path" if self._is_go_template else "path"] = directory or "."
        for index, segment in enumerate(directory.split("/")):
            key = f"path.segments.{index}" if self._is_go_template else f"path[{index}]"
            parameters[key] = segment
        prefix = get_text(git, "pathParamPrefix")
        return {f"{prefix}.{key}".lstrip("."): text for key, text in parameters.items()}

    def _render(self, value: Any, parameters: dict[str, str]) -> Any:
        if isinstance(value, dict):
            return {
                self._render(key, parameters): self._render(item, parameters)
                for key, item in value.items()
            }
        if isinstance(value, list):
            return [self._render(item, parameters) for item in value]
        if not isinstance(value, str) or UNRESOLVED not in value:
            return value
        if not self._is_go_template:
            return _PLACEHOLDER.sub(lambda found: parameters.get(found[1].strip(), found[0]), value)
        return _PLACEHOLDER.sub(lambda found: _evaluate(found, parameters), value)


def list_directories(tree: Tree, root: str, pattern: str) -> list[str]:
    """Return the directories that match a pattern, relative to `root`, except hidden ones."""
    directories: set[str] = set()
    for name in _list_below(tree, root, pattern):
        parts = name.split("/")[:-1]
        directories.update("/".join(parts[: end + 1]) for end in range(len(parts)))
    visible = (name for name in sorted(directories) if "/." not in f"/{name}")
    # Argo CD uses Go's path.Match, for which ** is the same as *.
    pattern = re.sub(r"\*+", "*", pattern)
    return [name for name in visible if path_patterns.matches_segments(name, pattern)]


def replace_placeholders(path: str) -> str:
    """Return a pattern for the paths that a template can yield."""
    return _PLACEHOLDER.sub("*", path)


def _list_matching_files(tree: Tree, root: str, pattern: str) -> Iterator[str]:
    """Yield the files that a Git generator's pattern matches.

    By default Argo CD uses ``git ls-files``, for which ``*`` spans directories.
    """
    for name in _list_below(tree, root, pattern):
        if fnmatchcase(name, pattern) or path_patterns.matches_segments(name, pattern):
            yield name


def _list_below(tree: Tree, root: str, pattern: str) -> Iterator[str]:
    directory = os.path.normpath(os.path.join(root, path_patterns.get_fixed_directory(pattern)))
    prefix = os.path.join(root, "")
    paths = tree.list_files(directory)
    return (path.removeprefix(prefix) for path in paths if path.startswith(prefix))


def _evaluate(action: re.Match[str], parameters: dict[str, str]) -> str:
    """Evaluate a Go template action that reads one parameter, or else return it unchanged."""
    operand, *functions = map(str.strip, action[1].split("|"))
    if indexed := _INDEX.fullmatch(operand):
        keys = (key.strip('"') for key in indexed[2].split())
        operand = "." + ".".join(filter(None, (indexed[1], *keys)))
    text = parameters.get(operand.lstrip("$")[1:]) if operand.startswith((".", "$.")) else None
    if text is None or not _FUNCTIONS.keys() >= set(functions):
        return action[0]
    for name in functions:
        text = _FUNCTIONS[name](text)
    return text


def _flatten(element: Any) -> dict[str, str]:
    """Name each scalar by its path, such as ``cluster.name``."""
    return dict(islice(_iter_scalars(element, ""), MAX_PARAMETERS))


def _iter_scalars(value: Any, prefix: str) -> Iterator[tuple[str, str]]:
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _iter_scalars(item, f"{prefix}{key}.")
    elif value is not None:
        yield prefix[:-1], format_scalar(value)


def _is_plain_list(generator: Raw) -> bool:
    return "list" in generator and not get_text(generator, "list", "elementsYaml")


def _find_unsupported(spec: Raw, generator: Raw) -> dict[str, Any]:
    """Return the settings that may change or drop a generator's Applications."""
    found = deployer_fields.find_unknown(spec, deployer_fields.APPLICATION_SET)
    if _OBJECT_FIELDS.search(get_text(spec, "templatePatch")):
        found["templatePatch"] = spec["templatePatch"]
    if selectors := list(_iter_selectors(generator)):
        found["selector"] = selectors
    return found


def _iter_selectors(generator: Raw) -> Iterator[Any]:
    if selector := generator.get("selector"):
        yield selector
    for part in get_list(generator.get("matrix"), "generators"):
        yield from _iter_selectors(get_mapping(part))


def _drop_empty(template: Raw) -> Raw:
    """Remove a template's empty fields recursively.

    A generator's template must repeat the required fields, but empty ones override nothing.
    """
    return {
        key: _drop_empty(item) if isinstance(item, dict) else item
        for key, item in template.items()
        if item
    }
