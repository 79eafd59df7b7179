"""Validate model storage URIs.

A URI needs a built-in scheme or a ClusterStorageContainer that supports it.
ClusterStorageContainers are listed only for other schemes, which are rare.
"""

from __future__ import annotations

import re

from ingressctl.api.formats import re2
from ingressctl.api.refs import Raw
from ingressctl.core.outcome import Finding
from ingressctl.core.world import Kind
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import webhook_annotations
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import strategic_merge

STORAGE_CONTAINER: Kind = ("serving.kserve.io", "ClusterStorageContainer")
SCHEMES = (
    "gs://",
    "s3://",
    "pvc://",
    "file://",
    "https://",
    "http://",
    "hdfs://",
    "webhdfs://",
    "oci://",
    "oci+native://",
    "oci+fetch://",
    "hf://",
)
"""Built-in schemes. Azure Blob Storage uses https."""

INIT_CONTAINER = "initContainer"
"""The default workloadType, and the only one that downloads models for pods."""

TWO_LOCATIONS = "must provide only one of storageUri and storage.path"

_HAS_SCHEME = re.compile(r"\w://")


def check(scope: ServiceScope, result: ComponentsResult, component: str, raw: Raw) -> None:
    """Raise ComponentError if the component's storage URI is not supported.

    Offline input may lack the cluster's ClusterStorageContainers, so support is then assumed.
    """
    uri = webhook_annotations.get_storage_uri(raw)
    if uri is None:
        return
    if component == "predictor" and strategic_merge.has_storage_path(raw.get("model") or {}):
        raise ComponentError(TWO_LOCATIONS)
    if uri.startswith(SCHEMES) or not _HAS_SCHEME.search(uri):
        return
    containers = scope.reads.list(STORAGE_CONTAINER, "")
    if scope.assumes_ready and not containers:
        result.findings.append(Finding.of("IC1204", scope.service.ref, uri=uri))
    elif not any(_can_download(container, uri) for container in containers):
        raise ComponentError(_format_unsupported(uri), component)


def _can_download(container: Raw, uri: str) -> bool:
    spec = container.get("spec") or {}
    if container.get("disabled") or (spec.get("workloadType") or INIT_CONTAINER) != INIT_CONTAINER:
        return False
    return any(_is_format_match(entry, uri) for entry in spec.get("supportedUriFormats") or ())


def _is_format_match(entry: Raw, uri: str) -> bool:
    prefix, pattern = entry.get("prefix"), entry.get("regex")
    if prefix:
        return uri.startswith(prefix)
    try:
        return re2.search(pattern, uri) if pattern else False
    except re2.PatternError:
        return False


def _format_unsupported(uri: str) -> str:
    return (
        f"StorageURI not supported: storageUri, must be one of: [{', '.join(SCHEMES)}] or match "
        "https://{}.blob.core.windows.net/{}/{} or be an absolute or relative local path. "
        f"StorageUri [{uri}] is not supported"
    )
