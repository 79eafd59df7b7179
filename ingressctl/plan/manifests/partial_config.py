"""Complete an inferenceservice-config of which the files show only some keys.

A patch for a remote base and the values of KServe's chart leave the other keys as they are
installed. Knative ships its ConfigMaps without settings, so a patch for one of them is complete.
"""

import json
from collections.abc import Mapping, Sequence
from typing import Any

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, ref_of, uid_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import values
from ingressctl.plan.manifests.loader import Document
from ingressctl.sources.kserve.common import configuration

NAME = configmaps.NAME
ANNOTATION = "build.ingressctl.invalid/partial"
"""Marks the ConfigMap on its way through kustomize. `complete` removes it.

Its value is the version of the chart that renders the ConfigMap, or "true" if that is unknown."""


def build(name: str, namespace: str, data: Mapping[str, str], version: str = "") -> dict[str, Any]:
    """Return a ConfigMap that stands for an installed one, with the keys that are known."""
    metadata: dict[str, Any] = {"name": name} | ({"namespace": namespace} if namespace else {})
    metadata["annotations"] = {ANNOTATION: version or "true"} if name == NAME else {}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": dict(data)}


def build_default_data() -> dict[str, str]:
    """Return KServe's default routing and admission settings."""
    routing = {
        key: json.dumps(value, indent=2) for key, value in configmaps.KSERVE_DEFAULTS.items()
    }
    return {**routing, **configuration.DEFAULT_CONFIG}


def is_partial(obj: Raw) -> bool:
    """Return whether an object still lacks the keys that the files do not set."""
    return obj["kind"] == "ConfigMap" and ANNOTATION in annotations_of(obj)


def complete(documents: Sequence[Document], base: Snapshot | None = None) -> list[Document]:
    """Merge the partial ConfigMaps into the cluster's, or else into KServe's defaults.

    They are dropped if the documents also have the whole ConfigMap.
    """
    partial = [item for item in documents if is_partial(item.obj)]
    others = [item for item in documents if not is_partial(item.obj)]
    if not partial or any(_is_config(item.obj) for item in others):
        return others
    live = base.get(ref_of(partial[-1].obj)) if base else None
    installed = live if live and uid_of(live) else {"data": build_default_data()}
    data = get_mapping(installed, "data")
    for item in partial:
        data = {**data, **get_mapping(item.obj, "data")}
    unmarked = values.merge(partial[-1].obj, {"metadata": {"annotations": {ANNOTATION: None}}})
    if not unmarked["metadata"]["annotations"]:
        del unmarked["metadata"]["annotations"]
    return [*others, replace(partial[-1], obj={**unmarked, "data": data})]


def _is_config(obj: Raw) -> bool:
    return kind_of(obj) == CONFIG_MAP and ref_of(obj).name == NAME
