"""Read Flux's Kustomization and Argo CD's Application, which deploy a path of a repository."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import ARGO_APPLICATION, FLUX_KUSTOMIZATION

MENTION = re.compile(rb"kustomize\.toolkit\.fluxcd\.io/v1|argoproj\.io/v1")
"""Matches the files that may contain a deployer."""

_SUBSTITUTE_KEY = "kustomize.toolkit.fluxcd.io/substitute"
_SHARED_FIELDS = ("namePrefix", "nameSuffix", "patches")


@dataclass(frozen=True, slots=True)
class Deployer:
    """A path, and the changes that a controller makes to the manifests in it."""

    path: str
    overlay: Mapping[str, Any]
    """The fields of a kustomization that has the same effect."""
    components: tuple[str, ...] = ()
    is_recursive: bool = True
    default_namespace: str = ""
    variables: Mapping[str, str] | None = None
    """The inline variables, or None if nothing is substituted."""
    variable_sources: tuple[tuple[str, str], ...] = field(default=())
    """The kind and name of the objects that hold more variables."""


def read(obj: Raw) -> Iterator[Deployer]:
    """Yield what an object deploys, other than charts."""
    kind, spec = ref_of(obj)[:2], _as_mapping(obj.get("spec"))
    if kind == FLUX_KUSTOMIZATION and spec.get("path"):
        yield _read_flux(spec)
    elif kind == ARGO_APPLICATION:
        namespace = str(_as_mapping(spec.get("destination")).get("namespace") or "")
        for source in map(_as_mapping, _as_list(spec.get("sources")) or [spec.get("source")]):
            if source.get("path") and source.keys().isdisjoint(("helm", "chart", "plugin")):
                yield _read_argo(source, namespace)


def is_substituted(obj: Raw) -> bool:
    """Return False if an object opts out of Flux's variables, with a label or an annotation."""
    metadata = _as_mapping(obj.get("metadata"))
    return all(
        _as_mapping(metadata.get(key)).get(_SUBSTITUTE_KEY) != "disabled"
        for key in ("labels", "annotations")
    )


def _read_flux(spec: Raw) -> Deployer:
    metadata, post_build = (
        _as_mapping(spec.get("commonMetadata")),
        _as_mapping(spec.get("postBuild")),
    )
    labels = metadata.get("labels")
    overlay = {
        **{key: spec.get(key) for key in (*_SHARED_FIELDS, "images")},
        "namespace": spec.get("targetNamespace"),
        "labels": [{"pairs": labels}] if labels else None,
        "commonAnnotations": metadata.get("annotations"),
    }
    variables = {
        key: str(value) for key, value in _as_mapping(post_build.get("substitute")).items()
    }
    sources = map(_as_mapping, _as_list(post_build.get("substituteFrom")))
    return Deployer(
        str(spec["path"]),
        {key: value for key, value in overlay.items() if value},
        tuple(map(str, _as_list(spec.get("components")))),
        variables=variables if post_build else None,
        variable_sources=tuple((str(item.get("kind")), str(item.get("name"))) for item in sources),
    )


def _read_argo(source: Raw, namespace: str) -> Deployer:
    kustomize = _as_mapping(source.get("kustomize"))
    fields = (*_SHARED_FIELDS, "namespace", "commonLabels", "commonAnnotations")
    return Deployer(
        str(source["path"]),
        {key: kustomize[key] for key in fields if kustomize.get(key)},
        tuple(map(str, _as_list(kustomize.get("components")))),
        is_recursive=_as_mapping(source.get("directory")).get("recurse") is True,
        default_namespace=namespace,
    )


def _as_mapping(value: Any) -> Raw:
    return value if isinstance(value, dict) else {}


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []
