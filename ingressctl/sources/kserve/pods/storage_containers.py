"""Select the ClusterStorageContainer that downloads a URI.

A ClusterStorageContainer customizes the download for certain URIs: its container is merged over the
default init container. The predictor can name one in `storageContainerName`. Otherwise ingressctl
uses the first one, in alphabetical order, that supports the URI. For a service with `storageUris`,
it must have `supportsMultiModelDownload: true`.
"""

from ingressctl.api.formats.messages import masking
from ingressctl.api.formats.regexes import re2
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.kinds import CLUSTER_STORAGE_CONTAINER
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.pods.context import PodError
from ingressctl.sources.kserve.pods.names import INTERNAL

KIND: Kind = CLUSTER_STORAGE_CONTAINER
NAME_ANNOTATION = f"{INTERNAL}storage-container-name"
INIT_CONTAINER = "initContainer"
"""The default workloadType, and the only one that downloads models for pods."""


def select(uri: str, name: str | None, reader: Reader) -> Raw | None:
    """Return the spec of the named container, or else of the first that supports the URI.

    Raises PodError if the named container cannot be used.
    """
    if not name:
        usable = (item for item in reader.list(KIND, "") if not _find_problem(item, uri))
        return next((item["spec"] for item in usable), None)
    named = reader.get(Ref(*KIND, "", name))
    if problem := _find_problem(named, uri):
        raise PodError(f'ClusterStorageContainer "{name}" {problem}')
    return (named or {}).get("spec")


def _find_problem(container: Raw | None, uri: str) -> str:
    if container is None:
        return "not found"
    spec = container.get("spec") or {}
    if container.get("disabled"):
        return "is disabled"
    if (spec.get("workloadType") or INIT_CONTAINER) != INIT_CONTAINER:
        return f"does not have workloadType {INIT_CONTAINER}"
    if not any(_is_format_match(entry, uri) for entry in spec.get("supportedUriFormats") or ()):
        return f'does not support storageUri "{masking.mask_text(uri)}"'
    return ""


def _is_format_match(entry: Raw, uri: str) -> bool:
    prefix, pattern = entry.get("prefix"), entry.get("regex")
    if prefix:
        return uri.startswith(prefix)
    try:
        return re2.search(pattern, uri) if pattern else False
    except re2.PatternError:
        return False
