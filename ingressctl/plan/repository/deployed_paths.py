"""Find the files that a deployer reads, and the kustomization that its controller builds."""

import os.path
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.records import Record, replace
from ingressctl.plan.manifests import folder_filter, values, yaml_parser
from ingressctl.plan.repository import charts, deployers, kustomization, layout, path_patterns
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.kustomization import Build
from ingressctl.plan.repository.path_patterns import IgnoreRule
from ingressctl.plan.repository.tree import Tree

_SKIP_MARKER = b"+argocd:skip-file-rendering"


class DeployedPath(Record):
    """A path that Argo CD or Flux deploys. `deployer` includes the overrides in its directory."""

    deployer: Deployer
    build: Build
    location: tuple[str, ...]
    excluded: frozenset[str]
    """The manifests and kustomizations in the directory that the controller skips."""


def locate(deployer: Deployer, tree: Tree) -> tuple[str, str] | None:
    """Return the root and the directory of a deployer's path, if the tree has files there."""
    for root in tree.list_roots():
        if tree.list_files(directory := join(root, deployer)):
            return root, directory
    return None


def join(root: str, deployer: Deployer) -> str:
    """Return the directory that a deployer's path means below a root."""
    return os.path.normpath(os.path.join(root, deployer.path.lstrip("/")))


def is_misspelled(deployer: Deployer, tree: Tree) -> bool:
    """Return whether the tree has the parent directory of a path that it lacks."""
    parent = os.path.dirname(os.path.normpath(deployer.path.lstrip("/")))
    return bool(parent and locate(replace(deployer, path=parent), tree))


def follow(
    deployer: Deployer, root: str, directory: str, tree: Tree, *, ignore: str, enable_helm: bool
) -> DeployedPath:
    """Collect a directory as its controller does. `ignore` has the rules of Flux's source."""
    if deployer.argo_source is not None:
        for name in (".argocd-source.yaml", f".argocd-source-{deployer.name}.yaml"):
            if overrides := values.parse_mapping(tree.read(os.path.join(directory, name))):
                deployer = deployers.override(deployer, overrides)
    location = PurePath(os.path.relpath(directory, root)).parts
    if build := _collect_chart(deployer, root, directory, tree):
        return DeployedPath(deployer, build, location, frozenset())
    selection = _Selection(deployer, root, directory, tree, ignore)
    excluded: frozenset[str] = frozenset()
    # For Argo CD, a directory setting makes the source a folder of plain manifests.
    is_plain = bool(get_mapping(deployer.argo_source, "directory"))
    if not is_plain and (file := kustomization.find(directory, tree)):
        try:
            content = kustomization.parse(tree.read(file) or b"") or {}
            edited = _edit(content, deployer, directory, tree)
            build = kustomization.collect(directory, edited, tree, enable_helm=enable_helm)
        except yaml_parser.YamlError as error:
            where = f"{tree.format_path(file)}:{error.line}"
            build = Build(directory, errors=[f"{where} is not valid YAML: {error}"])
        build.referenced.add(file)
    else:
        paths = _list_resources(directory, tree, is_plain=is_plain)
        found = {
            path: selection.has(path) and not (is_plain and _is_kustomization(path))
            for path in paths
        }
        excluded = frozenset(path for path, is_selected in found.items() if not is_selected)
        names = (
            _to_resource(path, directory) for path, is_selected in found.items() if is_selected
        )
        content = {"resources": list(names)}
        if deployer.argo_source is None:
            content = _edit(content, deployer, directory, tree)
        build = kustomization.collect(directory, content, tree, enable_helm=enable_helm)
    for path in sorted(filter(selection.is_ignored, build.referenced)):
        build.errors.append(f"{tree.format_path(path)} is listed, but Flux's source ignores it")
    return DeployedPath(deployer, build, location, excluded)


def _collect_chart(deployer: Deployer, root: str, directory: str, tree: Tree) -> Build | None:
    """Return the build of a path that its controller renders with Helm, or else None."""
    if deployer.helm_release is not None:
        chart = charts.collect_for_flux(deployer, root, directory, tree)
        post_renderers = get_list(deployer.helm_release.get("spec"), "postRenderers")
        return kustomization.from_chart(chart, post_renderers)
    source = deployer.argo_source
    if source is None or source.get("directory") or source.get("kustomize"):
        return None
    # Without settings for either tool, Argo CD prefers a kustomization to a chart.
    is_kustomization = not source.get("helm") and kustomization.find(directory, tree)
    if is_kustomization or not charts.is_chart(directory, tree):
        return None
    return kustomization.from_chart(charts.collect_for_argo(deployer, root, directory, tree))


def collect_patches(deployer: Deployer, directory: str, tree: Tree) -> Build:
    """Collect the patches for another repository, as if its path were a remote base."""
    build = kustomization.collect(directory, dict(deployer.overlay), tree, enable_helm=False)
    build.remote.append(f"{deployer.repository}/{deployer.path}")
    return build


def _edit(
    content: dict[str, Any], deployer: Deployer, directory: str, tree: Tree
) -> dict[str, Any]:
    """Apply a Flux or Argo CD object's overrides to a kustomization.

    Both controllers edit the kustomization itself, so their prefix replaces its own.
    """
    components = [
        name
        for name in deployer.components
        if not deployer.skips_missing_components
        or tree.list_files(os.path.normpath(os.path.join(directory, name)))
    ]
    edited = dict(content)
    for key, value in {**deployer.overlay, "components": components}.items():
        if isinstance(value, list):
            replaced = {get_text(item, "name") for item in value} if key == "images" else ()
            kept = (
                item for item in get_list(content, key) if get_text(item, "name") not in replaced
            )
            edited[key] = [*kept, *(item for item in value if item not in get_list(content, key))]
        else:
            edited[key] = values.merge(content.get(key), value)
    return edited


class _Selection:
    """The files that a controller reads from a directory without a kustomization."""

    def __init__(
        self, deployer: Deployer, root: str, directory: str, tree: Tree, ignore: str
    ) -> None:
        self._source, self._root, self._directory = deployer.argo_source, root, directory
        self._tree, self._source_rules = tree, tuple(path_patterns.parse_ignore_rules(ignore))
        self._rules: dict[str, Sequence[IgnoreRule]] = {}

    def has(self, path: str) -> bool:
        if self._source is None:
            return not (path.endswith(".json") or self.is_ignored(path))
        settings = get_mapping(self._source, "directory")
        name = os.path.relpath(path, self._directory)
        include, exclude = get_text(settings, "include"), get_text(settings, "exclude")
        return (
            ("/" not in name or settings.get("recurse") is True)
            and (not include or path_patterns.matches_glob(name, include))
            and not path_patterns.matches_glob(name, exclude)
            and _SKIP_MARKER not in (self._tree.read(path) or b"")
        )

    def is_ignored(self, path: str) -> bool:
        """Return whether Flux's source leaves a file out of its artifact."""
        prefix = os.path.join(self._root, "")
        if self._source is not None or not path.startswith(prefix):
            return False
        name = path.removeprefix(prefix)
        rules = (*self._read_rules(os.path.dirname(name)), *self._source_rules)
        return path_patterns.is_ignored(name, rules)

    def _read_rules(self, directory: str) -> Sequence[IgnoreRule]:
        if directory not in self._rules:
            data = self._tree.read(os.path.join(self._root, directory, ".sourceignore")) or b""
            own = path_patterns.parse_ignore_rules(data.decode(errors="replace"), directory)
            above = self._read_rules(os.path.dirname(directory)) if directory else ()
            self._rules[directory] = (*above, *own)
        return self._rules[directory]


def _list_resources(directory: str, tree: Tree, *, is_plain: bool) -> Iterator[str]:
    """Yield the outermost kustomization files below a directory, and the manifests outside them.

    If the directory `is_plain`, kustomizations hide nothing.
    """
    paths = (path for path in tree.list_files(directory) if folder_filter.is_candidate(path))
    contents: Mapping[str, bytes] = {path: tree.read(path) or b"" for path in paths}
    templates = folder_filter.find_templates(contents)
    bases = {
        os.path.dirname(path): path
        for path in contents
        if _is_kustomization(path) and path not in templates
    }
    if is_plain:
        yield from bases.values()
        bases = {}
    yield from (bases[base] for base in sorted(bases) if not folder_filter.is_below(base, bases))
    tool_files = folder_filter.find_tool_files(contents)
    for path, data in contents.items():
        is_loose = path not in tool_files and not folder_filter.is_below(path, bases)
        if is_loose and layout.is_manifest(data):
            yield path


def _to_resource(path: str, directory: str) -> str:
    resource = os.path.dirname(path) if _is_kustomization(path) else path
    return f"./{os.path.relpath(resource, directory)}"


def _is_kustomization(path: str) -> bool:
    return os.path.basename(path) in folder_filter.KUSTOMIZATIONS
