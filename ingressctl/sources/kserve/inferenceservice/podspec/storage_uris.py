"""Validate model storage URIs.

A URI needs a built-in scheme or a ClusterStorageContainer that supports it.
ClusterStorageContainers are listed only for other schemes, which are rare.
"""

import re

from ingressctl.api.formats.messages import masking
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError, TwoLocationsError
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import webhook_annotations
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.pods import storage, storage_containers, strategic_merge
from ingressctl.sources.kserve.pods.context import PodError

STORAGE_CONTAINER = storage_containers.KIND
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


_HAS_SCHEME = re.compile(r"\w://")


def check(scope: ServiceScope, result: ComponentsResult, component: str, raw: Raw) -> None:
    """Raise ComponentError if the component's storage URI is not supported.

    Offline input may lack the cluster's ClusterStorageContainers, so support is then assumed.
    """
    uri = webhook_annotations.get_storage_uri(raw)
    if uri is None:
        return
    if component == "predictor" and strategic_merge.has_storage_path(raw.get("model") or {}):
        raise TwoLocationsError
    if uri.startswith(storage.PVC):
        _check_claim(scope, component, uri)
    name = raw.get("storageContainerName")
    if name and scope.reader.is_enabled(Switch.VALIDATE_STORAGE_CONTAINER):
        _check_named_container(scope, component, uri, str(name))
    if uri.startswith(SCHEMES) or not _HAS_SCHEME.search(uri):
        return
    if scope.assumes_ready and not scope.reader.has_any(STORAGE_CONTAINER):
        result.findings.append(
            Finding.of(
                codes.STORAGE_CONTAINER_ASSUMED, scope.service.ref, uri=masking.mask_text(uri)
            )
        )
    elif storage_containers.select(uri, None, scope.reader) is None:
        raise ComponentError(_format_unsupported(uri), component)


def _check_claim(scope: ServiceScope, component: str, uri: str) -> None:
    """Raise ComponentError for an invalid `pvc://` URI.

    A controller that writes only routes leaves this error to the owner of the pods.
    """
    if not scope.assumes_ready and "workloads" not in scope.reader.settings.write:
        return
    try:
        storage.parse_claim(uri)
    except PodError as error:
        raise ComponentError(f"storageUri: {error}", component) from None


def _check_named_container(scope: ServiceScope, component: str, uri: str, name: str) -> None:
    may_be_unread = scope.assumes_ready or "workloads" not in scope.reader.settings.write
    if may_be_unread and not scope.reader.has_any(STORAGE_CONTAINER):
        return
    try:
        storage_containers.select(uri, name, scope.reader)
    except PodError as error:
        raise ComponentError(f"storageContainerName: {error}", component) from None


def _format_unsupported(uri: str) -> str:
    return (
        f"StorageURI not supported: storageUri, must be one of: [{', '.join(SCHEMES)}] or match "
        "https://{}.blob.core.windows.net/{}/{} or be an absolute or relative local path. "
        f"StorageUri [{masking.mask_text(uri)}] is not supported"
    )
