"""Build the internal annotations that the pod webhook reads.

They describe model storage, the logger, the batcher and the agent. They are set whether or not the
webhook is installed, and changing one creates a new revision.
"""

import json
from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.common import models
from ingressctl.sources.kserve.pods import names

PREFIX = names.INTERNAL
MODEL_PATH = names.MODEL_PATH
CONFIG_PATH = names.CONFIG_PATH
Annotations = dict[str, str]


def build_annotations(service: str, component: str, raw: Raw) -> Annotations:
    """Return the annotations that KServe adds for a component spec."""
    added = {
        **_build_storage_annotations(raw),
        **_build_logger_annotations(raw),
        **_build_batcher_annotations(raw),
    }
    if component == "predictor" and models.is_multi_model(raw):
        added |= {
            "agent": "true",
            "configMountPath": CONFIG_PATH,
            "configVolumeName": f"modelconfig-{service}-0",
            "modelDir": MODEL_PATH,
        }
    return {f"{PREFIX}{key}": text for key, text in added.items()}


def _get_model_spec(raw: Raw) -> Mapping[str, Any]:
    """Return the part of the component that has the storage fields."""
    found: Mapping[str, Any] = raw.get("model") or raw.get("art") or {}
    return found


def get_storage_uri(raw: Raw) -> str | None:
    """Return storageUri, or the STORAGE_URI variable of a custom container."""
    uri = _get_model_spec(raw).get("storageUri")
    return models.get_env_var(raw, "STORAGE_URI") if uri is None else str(uri)


def _build_storage_annotations(raw: Raw) -> Annotations:
    added: Annotations = {}
    uri, storage = get_storage_uri(raw), _get_model_spec(raw).get("storage")
    if storage is not None:
        uri = f"<scheme-placeholder>://{storage.get('path') or ''}" if uri is None else uri
        added["storage-spec"] = "true"
        if storage.get("parameters"):
            parameters = json.dumps(storage["parameters"], separators=(",", ":"), sort_keys=True)
            added["storage-spec-param"] = parameters
        if storage.get("key"):
            added["storage-spec-key"] = str(storage["key"])
    if uri is not None:
        added["storage-initializer-sourceuri"] = uri
    if raw.get("storageContainerName"):
        added["storage-container-name"] = str(raw["storageContainerName"])
    confidential = _get_model_spec(raw).get("confidential") or {}
    if confidential.get("enabled"):
        added["confidential-enabled"] = "true"
        if confidential.get("resourceId"):
            added["confidential-resource-id"] = str(confidential["resourceId"])
    return added


def _build_logger_annotations(raw: Raw) -> Annotations:
    logger = raw.get("logger")
    if logger is None:
        return {}
    lists = {
        "logger-metadata-headers": logger.get("metadataHeaders"),
        "logger-metadata-annotations": logger.get("metadataAnnotations"),
    }
    added = {"logger": "true", "logger-mode": str(logger.get("mode") or "all")}
    if logger.get("url"):
        added["logger-sink-url"] = str(logger["url"])
    return added | {key: ",".join(items) for key, items in lists.items() if items}


def _build_batcher_annotations(raw: Raw) -> Annotations:
    batcher = raw.get("batcher")
    if batcher is None:
        return {}
    limits = {
        "batcher-max-batchsize": batcher.get("maxBatchSize"),
        "batcher-max-latency": batcher.get("maxLatency"),
    }
    return {"batcher": "true"} | {key: str(number) for key, number in limits.items() if number}
