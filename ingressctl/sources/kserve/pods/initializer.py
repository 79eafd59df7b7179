"""Build the storage initializer, the init container that downloads models."""

import copy
from collections.abc import Iterable

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.config.pod_config import StorageInitializerConfig
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.pods import (
    ca_bundle,
    credentials,
    editing,
    names,
    server_settings,
    storage_spec,
    strategic_merge,
)
from ingressctl.sources.kserve.pods.context import PodContext
from ingressctl.sources.kserve.pods.editing import Container, PodSpec

HTTP_RELEASE = next(
    row for row in reversed(releases.RELEASES) if Feature.INTERNAL_STORAGE not in row.lacking
)
"""The last release whose storage initializer downloads from private addresses."""

HUGGING_FACE_DEFAULTS = {
    "HF_HUB_ENABLE_HF_TRANSFER": "1",
    "HF_XET_HIGH_PERFORMANCE": "1",
    "HF_XET_NUM_CONCURRENT_RANGE_GETS": "8",
}
_CONFIDENTIAL = {
    f"{names.INTERNAL}confidential-enabled": "CONFIDENTIAL_ENABLED",
    f"{names.INTERNAL}confidential-resource-id": "CONFIDENTIAL_RESOURCE_ID",
}


def find(spec: Raw) -> Container | None:
    """Return the pod's storage initializer, or None."""
    return editing.find_named(spec.get("initContainers"), names.INITIALIZER)


def add_downloads(
    spec: PodSpec, downloads: Iterable[tuple[str, str]], context: PodContext
) -> Container:
    """Add (URI, path) pairs to the initializer, creating it if necessary, and return it."""
    config = context.load_config(StorageInitializerConfig)
    new = {
        "name": names.INITIALIZER,
        "image": config.image,
        "args": [],
        "resources": config.build_resources(),
        "terminationMessagePolicy": "FallbackToLogsOnError",
    }
    container = editing.add_named(spec, "initContainers", new)
    container["args"] += [arg for pair in downloads for arg in pair]
    return container


def configure(spec: PodSpec, container: Container, custom: Raw | None, context: PodContext) -> None:
    """Add credentials and defaults, and merge in the ClusterStorageContainer spec `custom`."""
    if context.fetched is not None:
        _add_credentials(spec, container, context)
    if custom is not None:
        overrides = {**copy.deepcopy(custom.get("container") or {}), "name": names.INITIALIZER}
        container.update(strategic_merge.merge_fields(container, overrides))
    ca_bundle.mount(spec, container, context)
    for name, value in HUGGING_FACE_DEFAULTS.items():
        editing.add_named(container, "env", editing.build_env(name, value))
    for annotation, name in _CONFIDENTIAL.items():
        if annotation in context.annotations:
            editing.set_env(container, editing.build_env(name, context.annotations[annotation]))
    if context.fetched is not None:
        _complete_for_pod(spec, container, context)


def add_missing_credentials(spec: PodSpec, container: Container, context: PodContext) -> None:
    """Add credentials to an initializer from the pod template, keeping the variables it has."""
    own = copy.deepcopy(container.get("env") or [])
    _add_credentials(spec, container, context)
    for variable in own:
        editing.set_env(container, variable)
    ca_bundle.mount(spec, container, context)
    _complete_for_pod(spec, container, context)


def _complete_for_pod(spec: PodSpec, container: Container, context: PodContext) -> None:
    """Add what stays out of the pod template, so that a change of it restarts no pod."""
    server_settings.apply(spec, container, context)
    config = context.load_config(StorageInitializerConfig)
    is_default = container.get("image") == config.image and "image" not in config.model_fields_set
    # Any host may resolve to a private address, which the tag `latest` refuses.
    args = map(str, container.get("args") or ())
    if is_default and any(arg.lower().startswith(("http://", "https://")) for arg in args):
        container["image"] = f"{config.image.rpartition(':')[0]}:{HTTP_RELEASE.tag}"


def _add_credentials(spec: PodSpec, container: Container, context: PodContext) -> None:
    if storage_spec.is_used(context) and container.get("args"):
        storage_spec.apply(container, context)
    else:
        credentials.add_credentials(spec, container, context)
