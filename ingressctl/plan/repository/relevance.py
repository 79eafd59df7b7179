"""Decide which kustomizations are worth building. Most of a repository has no effect on routing.

Those with routes, deployers or a gateway's pods are always built. Any other is built only if the
routes name one of its objects or the namespace of its policies, or may have meant one of its
Services.
"""

import json
import os.path
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache

from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.plan.manifests import folder_filter, values
from ingressctl.plan.repository import deployers, patches
from ingressctl.plan.repository.charts import Chart
from ingressctl.plan.repository.kustomization import Build
from ingressctl.plan.repository.layout import Unit

INSTALLER_KINDS = ("HelmRelease", "HelmChart")

_SUPPORTING_KINDS = (
    *("ConfigMap", "Deployment", "Endpoints", "Namespace"),
    *("NetworkPolicy", "Secret", "Service"),
)
_SUPPORTING = re.compile(rf"kind[\"']?: *[\"']?(?:{'|'.join(_SUPPORTING_KINDS)})\b".encode())
_POLICY = re.compile(rb"kind[\"']?: *[\"']?\w*(?:Network|Auth\w*|Security|Access)Policy\b")
_ROUTE_KINDS = frozenset(
    ("GRPCRoute", "HTTPProxy", "HTTPRoute", "Ingress", "IngressRoute", "Route", "VirtualService")
)
_GATEWAY_NAME = re.compile(
    r"activator|contour|envoy|(?<!push)gateway|ingress|istio|knative|kourier|kserve|traefik"
)
MODEL_RANK = 0

_SERVING = re.compile(rb"kserve\.io/v1|knative\.dev/v1|inferenceservice-config|config-domain")
_MODEL = re.compile(rb"serving\.(?:kserve\.io|knative\.dev)/|inference\.networking\.|isvc\.")
_MODEL_KIND = re.compile(
    rb"kind[\"']?: *[\"']?(?:LLM)?Inference(?:Service|Graph)\b"
    rb"|apiVersion[\"']?: *[\"']?serving\.knative\.dev/v1\b"
)
_RENAMING = re.compile(r'/metadata/name|"(?:namePrefix|nameSuffix|replacements|transformers)"')
_WORD = re.compile(r"[a-z0-9][a-z0-9-]{0,62}")


def has_routing(build: Build) -> bool:
    """Return whether a build's files may define or patch a route, its settings or a deployer."""
    inline = (json.dumps(content).encode() for content in build.kustomizations.values())
    return (
        build.renders_charts
        or any(map(_has_archive, build.local_charts.values()))
        or any(map(_mentions_routing, (*build.list_contents(), *build.plugin_inputs.values())))
        or any(map(folder_filter.mentions_routing_config, inline))
    )


def may_hide_routing(build: Build) -> bool:
    """Return whether a failed build lacks resources because a file is missing or invalid."""
    return not build.resources and any("is empty" not in error for error in build.errors)


def has_models(build: Build) -> bool:
    """Return whether a build's files mention KServe's or Knative's objects."""
    return mentions_models(build.list_contents())


def mentions_models(contents: Iterable[bytes]) -> bool:
    """Return whether one of the texts mentions KServe's or Knative's objects."""
    return any(map(_SERVING.search, contents))


def defines_model(data: bytes) -> bool:
    """Return whether a file seems to define a service, a graph or a Knative Service."""
    return bool(_MODEL_KIND.search(data))


def builds_model(build: Build) -> bool:
    """Return whether one of a build's files does."""
    return any(map(defines_model, list_model_files(build)))


def rank_file(data: bytes) -> int:
    """Return a sort key that puts the files with models first, and then those with routing."""
    if defines_model(data):
        return MODEL_RANK
    return MODEL_RANK + (1 if folder_filter.mentions_routing(data) else 2)


def list_model_files(build: Build) -> list[bytes]:
    """Return the files of a build that may define a model, or a Service that selects its pods."""
    contents = dict.fromkeys((*build.list_contents(), *(item.data for item in build.resources)))
    archives = (data for data in contents if data.startswith(b"\x1f\x8b"))  # chart archives
    return [*filter(_MODEL.search, contents), *archives]


def may_rename_models(build: Build) -> bool:
    """Return whether a build's models can have names or namespaces that its files do not show."""
    if build.local_charts:
        return True
    # Bases come first, so one pass finds the kustomizations that include a model.
    holders = {item.path for item in build.resources if _MODEL.search(item.data)}
    editors: set[str] = set()
    for directory, content in build.kustomizations.items():
        if not holders.isdisjoint(
            _list_paths(content, directory, "resources", "bases", "components")
        ):
            holders.add(directory)
            editors.update((directory, *_list_paths(content, directory, "components")))
    for directory in editors.intersection(build.kustomizations):
        content = build.kustomizations[directory]
        found = list(patches.read(content, directory, build.files))
        text = json.dumps([content, [patch.bodies for patch in found]], default=str)
        if _RENAMING.search(text) or any(map(_hides_new_name, found)):
            return True
    return False


def _hides_new_name(patch: patches.Patch) -> bool:
    """Return whether a patch may rename a model to a name that the files do not show.

    A patch in a file that looks like a model is read like one, so its name is known.
    """
    is_read = "path" in patch.entry and _MODEL.search(repr(patch.bodies).encode())
    return get_text(patch.entry, "options", "allowNameChange") == "true" and not is_read


def _list_paths(content: Raw, directory: str, *fields: str) -> list[str]:
    names = (name for key in fields for name in get_list(content, key))
    return [os.path.normpath(os.path.join(directory, name)) for name in names]


def _has_archive(chart: Chart) -> bool:
    return any(name.endswith(".tgz") for name in chart.files)


@lru_cache(maxsize=4096)
def _mentions_routing(data: bytes) -> bool:
    installs_kserve = b"kserve" in data and any(kind.encode() in data for kind in INSTALLER_KINDS)
    return installs_kserve or deployers.is_mentioned(data) or folder_filter.mentions_routing(data)


@dataclass(slots=True)
class References:
    """The names and namespaces that routing objects may refer to."""

    names: set[str] = field(default_factory=set)
    """Every word in those objects, whole and split at hyphens, as a build can add a prefix."""
    owners: set[str] = field(default_factory=set)
    """The names of those objects. The names of generated objects start with one of them."""
    namespaces: set[str] = field(default_factory=set)
    """The namespaces of routes that are deployed without any Service."""

    def add(self, objects: Iterable[Raw]) -> None:
        """Add the objects of one unit."""
        objects = list(objects)
        routing = list(filter(folder_filter.defines_routing, objects))
        services = [obj for obj in objects if kind_of(obj) == SERVICE] if routing else []
        for word in set(_WORD.findall(json.dumps([routing, services]))) - self.names:
            parts = word.split("-")
            spans = ((start, end) for end in range(len(parts)) for start in range(end + 1))
            self.names.update("-".join(parts[start : end + 1]) for start, end in spans)
        for ref in map(ref_of, routing):
            self.owners.add(ref.name)
            if ref.kind in _ROUTE_KINDS and not services:
                self.namespaces.add(ref.namespace)

    def may_reach(self, unit: Unit) -> bool:
        """Return whether a unit without routes has an object that matters to these routes."""
        if self.owners and any(map(_POLICY.search, unit.build.list_chart_contents())):
            return True
        for obj, namespace in _iter_supporting(unit):
            kind, name = obj["kind"], get_text(obj, "metadata", "name")
            if name in self.names or "${" in name or obj.get("type") == "kubernetes.io/tls":
                return True
            if kind in ("Deployment", "Service") and (
                _GATEWAY_NAME.search(name)
                or any(name[: found.start()] in self.owners for found in re.finditer("-", name))
            ):
                return True
            if kind.endswith("Policy") and (not namespace or namespace in self.names):
                return True
            is_near = not namespace or not self.namespaces.isdisjoint((namespace, ""))
            if kind == "Service" and self.namespaces and is_near:
                return True
        return False


def _iter_supporting(unit: Unit) -> Iterator[tuple[Raw, str]]:
    """Yield the unpatched objects that routes can depend on, each with its namespace."""
    for _, data, namespace in unit.build.resources:
        may_support = _SUPPORTING.search(data) or _POLICY.search(data)
        for obj in values.iter_objects(data) if may_support else ():
            if obj["kind"] in _SUPPORTING_KINDS or obj["kind"].endswith("Policy"):
                own = get_text(obj, "metadata", "namespace")
                yield obj, namespace or own or unit.default_namespace
    for content in unit.build.kustomizations.values():
        for key, kind in (("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")):
            for item in get_list(content, key):
                metadata = {"name": get_text(item, "name")}
                yield {"kind": kind, "metadata": metadata, "type": get_text(item, "type")}, ""
