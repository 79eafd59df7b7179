"""The fields of KServe's kinds: which are known, and which release added each.

A field is known if the newest release declares it, or if ingressctl adds it in its own models.
"""

import re
from collections.abc import Iterator, Mapping
from functools import cache, lru_cache
from typing import Any

from ingressctl.api.formats.field_types import MAP, Types, split_type
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.models import inferencegraphs as graphs
from ingressctl.api.kserve.models import inferenceservices as services
from ingressctl.api.kserve.releases import Release
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import unknown_fields
from ingressctl.api.schemas.unknown_fields import FieldTree, UnknownField

Path = tuple[str | int, ...]

_POD = ("LLMInferenceService", "spec", "template")
"""A field whose type is Kubernetes' own PodSpec."""
_MODEL = ("InferenceService", "spec", "predictor", "model")
_ANY_KEY = "*"
_STEP = "InferenceGraph.spec.nodes.steps"
_EXTENSIONS: Types = {
    "InferenceService.spec": dict.fromkeys(services.Spec.model_fields, "any"),
    "InferenceGraph.spec": dict.fromkeys(graphs.Spec.model_fields, "any"),
    _STEP: dict.fromkeys(graphs.Step.model_fields, "any")
    | {"retries": "retries", "fallback": "fallback"},
    "retries": dict.fromkeys(graphs.Retries.model_fields, "any"),
    "fallback": dict.fromkeys(graphs.Fallback.model_fields, "any"),
}
"""The types to which ingressctl adds fields. KServe's declaration of a field takes precedence."""


def _get_fields(release: Release, names: tuple[str, ...]) -> Mapping[str, str]:
    """Return the fields at a path that starts with a kind, or none if a release lacks the path."""
    types = upstream.load_types(release)
    fields = types.get(names[0], {})
    for name in names[1:]:
        wrappers, element = split_type(fields.get(name, fields.get(_ANY_KEY, "")))
        fields = {_ANY_KEY: element} if MAP in wrappers else types.get(element, {})
    return fields


@cache
def list_pod_fields() -> frozenset[str]:
    """Return the fields of a Kubernetes pod's spec."""
    return frozenset(_get_fields(releases.NEWEST, _POD))


@cache
def list_container_fields() -> frozenset[str]:
    """Return the fields of a Kubernetes container."""
    return frozenset(_get_fields(releases.NEWEST, (*_POD, "containers")))


@cache
def get_tree(kind: str) -> FieldTree | None:
    """Return the known fields of a kind in KServe's group, or None if nothing reads the kind."""
    if kind not in upstream.load_types(releases.NEWEST):
        return None
    own = _build_tree(kind)
    usual = unknown_fields.build_object_tree(own.children["spec"])
    return usual._replace(names=usual.names | own.names)


def find_unknown(obj: Raw) -> Iterator[UnknownField]:
    """Yield the unknown fields of an object in KServe's group."""
    return unknown_fields.find(obj, get_tree(str(obj.get("kind"))) or unknown_fields.UNCHECKED)


@cache
def _build_tree(type_name: str) -> FieldTree:
    if type_name.startswith(MAP):
        return FieldTree(frozenset(), {}, _build_tree(type_name.removeprefix(MAP)))
    name = split_type(type_name)[1]
    fields = {**_EXTENSIONS.get(name, {}), **upstream.load_types(releases.NEWEST).get(name, {})}
    if not fields:
        return unknown_fields.UNCHECKED
    details = (list_pod_fields() | list_container_fields() | {"workerSpec"}) - {"containers"}
    children = {
        field: tree._replace(is_detail=field in details)
        for field, inner in fields.items()
        if (tree := _build_tree(inner)) is not unknown_fields.UNCHECKED
    }
    return FieldTree(frozenset(fields), children)


def prune_container(container: Raw) -> Raw:
    """Drop the misspelled and misplaced fields of a service's container, as the API server does."""
    valid = list_container_fields()
    if container.keys() <= valid:
        return container
    model = FieldTree(frozenset(_get_fields(releases.NEWEST, _MODEL)), {})
    tree = _build_tree(_MODEL[0])
    unknown = unknown_fields.find(container, model)
    newer = {field.name for field in unknown if unknown_fields.may_be_newer(field, tree)}
    return {name: value for name, value in container.items() if name in valid or name in newer}


def list_later_fields(obj: Raw, release: Release) -> Iterator[tuple[Path, Release]]:
    """Yield each field with a value that only later releases have, with the first of those."""
    kind = str(obj.get("kind"))
    if release != releases.NEWEST and kind in upstream.load_types(release):
        for path, names in _list_undeclared(obj, kind, upstream.load_types(release), (), (kind,)):
            if since := _find_later(names, release):
                yield path, since


def _list_undeclared(
    value: Any, type_name: str, types: Types, path: Path, names: tuple[str, ...]
) -> Iterator[tuple[Path, tuple[str, ...]]]:
    """Yield the path of each such field, and also its names, which start with the kind."""
    element = split_type(type_name)[1]
    if element not in types or not isinstance(value, list | dict):
        return
    if element != type_name:
        if isinstance(value, dict) != type_name.startswith(MAP):
            return  # admission reports the wrong type
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            inner = (*names, _ANY_KEY) if isinstance(value, dict) else names
            yield from _list_undeclared(item, element, types, (*path, key), inner)
        return
    fields = types[element]
    for name, item in value.items() if isinstance(value, dict) else ():
        if name in fields:
            yield from _list_undeclared(item, fields[name], types, (*path, name), (*names, name))
        elif item or item == {}:
            yield (*path, name), (*names, name)


def find_first_release(kind: str, path: str) -> Release | None:
    """Return the release that added a field, such as ``spec.canary[0].predictor``, if any did."""
    names = (kind, *re.sub(r"\[.*?\]", "", path).split("."))
    is_original = names[-1] in _get_fields(releases.OLDEST, names[:-1])
    return None if is_original else _find_later(names, releases.OLDEST)


@lru_cache(maxsize=1024)
def _find_later(names: tuple[str, ...], release: Release) -> Release | None:
    return upstream.find_later(release, lambda later: names[-1] in _get_fields(later, names[:-1]))
