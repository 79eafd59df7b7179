"""Resolve what Argo CD resolves in a source before it runs a tool: defaults, variables, globs."""

import copy
import os.path
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.plan.repository import path_patterns
from ingressctl.plan.repository.tree import Tree

_VARIABLE = re.compile(r"\$(?:(\$|\w+)|\{(\w+)\})")
_SOURCE_REFERENCE = re.compile(r"\$(?!ARGOCD_)[\w-]+(?=/)")
"""Matches ``$values`` in ``$values/prod.yaml``, which names another source of the Application."""
_UNKNOWN_PART = re.compile(r"\{\{.*?\}\}|\$\{?\w+\}?|\{[^{}]*\}")
"""Matches a generator's parameter, a variable, or alternatives in the name of a file."""
_CONTROL_PLANE_NAMESPACE = re.compile(r"^$|argo|gitops")


def drop_defaults(source: Raw) -> Raw:
    """Remove a tool's settings if all have their default, so that they do not select that tool."""
    tools = ("directory", "helm", "kustomize")
    return {key: value for key, value in source.items() if key not in tools or _is_set(value)}


def _is_set(value: Any) -> bool:
    return any(map(_is_set, value.values())) if isinstance(value, dict) else bool(value)


def build_environment(application: Raw, source: Raw) -> dict[str, str]:
    """Return the variables of Argo CD's build environment that the manifest determines."""
    environment = {
        "$": "$",
        "ARGOCD_APP_NAMESPACE": get_text(application, "spec", "destination", "namespace"),
        "ARGOCD_APP_PROJECT_NAME": get_text(application, "spec", "project"),
        "ARGOCD_APP_SOURCE_PATH": get_text(source, "path"),
        "ARGOCD_APP_SOURCE_REPO_URL": get_text(source, "repoURL"),
        "ARGOCD_APP_SOURCE_TARGET_REVISION": get_text(source, "targetRevision"),
    }
    # Outside Argo CD's own namespace, the name gets the Application's namespace as a prefix.
    if _CONTROL_PLANE_NAMESPACE.search(get_text(application, "metadata", "namespace")):
        environment["ARGOCD_APP_NAME"] = get_text(application, "metadata", "name")
    return environment


def substitute(source: Raw, environment: Mapping[str, str]) -> tuple[Raw, list[str]]:
    """Return the source with its variables replaced, and the unknown ones, which stay."""
    unknown: list[str] = []

    def resolve(variable: re.Match[str]) -> str:
        name = variable[1] or variable[2]
        if name not in environment:
            unknown.append(variable[0])
        return environment.get(name, variable[0])

    source = copy.deepcopy(source)
    for holder, key in _iter_value_fields(source):
        if isinstance(holder[key], str):
            holder[key] = _VARIABLE.sub(resolve, holder[key])
    for holder, key in _iter_path_fields(source):
        reference, name = _split_reference(str(holder[key]))
        holder[key] = reference + _VARIABLE.sub(resolve, name)
    return source, unknown


def _iter_value_fields(source: Raw) -> Iterator[tuple[Any, str | int]]:
    """Yield the container and the key of each value in which Argo CD replaces variables."""
    parameters = map(get_mapping, get_list(source.get("helm"), "parameters"))
    yield from ((parameter, "value") for parameter in parameters if "value" in parameter)
    images = get_list(source.get("kustomize"), "images")
    yield from ((images, index) for index in range(len(images)))
    labels = get_mapping(source, "kustomize", "commonLabels")
    yield from ((labels, key) for key in labels)


def _iter_path_fields(source: Raw) -> Iterator[tuple[Any, str | int]]:
    parameters = map(get_mapping, get_list(source.get("helm"), "fileParameters"))
    yield from ((parameter, "path") for parameter in parameters if "path" in parameter)
    files = get_list(source.get("helm"), "valueFiles")
    yield from ((files, index) for index in range(len(files)))


def _split_reference(name: str) -> tuple[str, str]:
    found = _SOURCE_REFERENCE.match(name)
    return (found[0], name[found.end() :]) if found else ("", name)


def locate(name: str, directory: str, root: str) -> str:
    """Return the path of a values file, written as ``$source/a``, ``/a`` or ``a``."""
    _, name = _split_reference(name)
    return os.path.normpath(root + name if name.startswith("/") else f"{directory}/{name}")


def iter_foreign_files(source: Raw, sources: Sequence[Raw]) -> Iterator[str]:
    """Yield the values files that a source takes from another repository than its own."""
    own = _name_repository(source)
    foreign = {f"${get_text(other, 'ref')}" for other in sources if _name_repository(other) != own}
    names = (str(holder[key]) for holder, key in _iter_path_fields(source))
    return (name for name in names if _split_reference(name)[0] in foreign)


def _name_repository(source: Raw) -> list[str]:
    """Return the owner and the name in a source's URL, whatever its protocol."""
    url = get_text(source, "repoURL").lower().rstrip("/").removesuffix(".git")
    return re.split("[:/]", url)[-2:]


def is_undetermined(name: str) -> bool:
    """Return whether it is unknown which files an entry of `valueFiles` stands for."""
    return bool(_UNKNOWN_PART.search(_split_reference(name)[1]))


def list_matches(path: str, root: str, tree: Tree) -> list[str]:
    """Return the files that a located entry may stand for. Subdirectories come after files."""
    name = os.path.relpath(path, root)
    pattern = _UNKNOWN_PART.sub("*", name).replace("[^", "[!")
    if not re.search(r"[*?\[]", pattern):
        return [] if tree.read(path) is None else [path]
    # An unknown part can also stand for several directories.
    matches = path_patterns.matches_segments
    if _UNKNOWN_PART.search(name):
        matches = path_patterns.matches_glob
    directory = os.path.normpath(f"{root}/{path_patterns.get_fixed_directory(pattern)}")
    files = tree.list_files(directory)
    found = (file for file in files if matches(os.path.relpath(file, root), pattern))
    return sorted(found, key=lambda file: (os.path.dirname(file).split("/"), file))
