"""Validation of storage URIs and their mount paths."""

import posixpath
from collections.abc import Iterator, Sequence

from ingressctl.api.admission import implementations, storage_hosts
from ingressctl.api.kserve.models.inferenceservices import (
    Component,
    Explainer,
    Predictor,
    StorageUri,
)
from ingressctl.api.refusals import FieldError

STORAGE_VARIABLE = "STORAGE_URI"


def validate(component: Component, path: str) -> Iterator[FieldError]:
    """Validate the `storageUris` of a component."""
    uris = component.storageUris
    if uris is None:
        return
    field_path = f"{path}.storageUris"
    if _get_single_uri(component) is not None:
        text = "Setting both StorageURI and StorageURIs is not supported."
        yield FieldError(text, field_path, "keep only one of storageUri and storageUris")
    for index, uri in enumerate(uris):
        yield from _validate_uri(uri, f"{field_path}[{index}]")
    yield from _validate_mount_paths(uris, field_path)


def validate_hosts(component: Component, path: str) -> Iterator[FieldError]:
    """Reject the storage URIs that KServe refuses since 0.22."""
    is_model = isinstance(component, Predictor) and component.model is not None
    uris = {f"{path}{'.model' if is_model else ''}.storageUri": _get_single_uri(component) or ""}
    for index, entry in enumerate(component.storageUris or ()):
        uris[f"{path}.storageUris[{index}].uri"] = entry.uri
    for field, uri in uris.items():
        if refusal := storage_hosts.find_refusal(uri):
            yield FieldError(refusal, field, storage_hosts.REMEDY)


def _get_single_uri(component: Component) -> str | None:
    """Return the component's storageUri, or the serving container's STORAGE_URI."""
    if isinstance(component, Predictor) and implementations.get_model(component) is not None:
        return implementations.get_storage_uri(component)
    if isinstance(component, Explainer) and component.art is not None:
        return component.art.storageUri
    variables = (
        variable
        for container in component.containers or ()
        if container.name == implementations.KSERVE_CONTAINER
        for variable in container.env or ()
    )
    return next((item.value or "" for item in variables if item.name == STORAGE_VARIABLE), None)


def _validate_uri(storage: StorageUri, path: str) -> Iterator[FieldError]:
    mount = storage.mountPath
    if not storage.uri:
        yield FieldError(
            "storage URI cannot be empty", f"{path}.uri", "set uri to the model location"
        )
    if mount == "/":
        text = "storage path cannot be empty"
    elif not mount.startswith("/"):
        text = f"storage path must be absolute: {mount}"
    elif ".." in mount:
        text = f"storage path cannot contain '..' for security reasons: {mount}"
    else:
        return
    yield FieldError(text, f"{path}.mountPath", "use an absolute path such as /mnt/models")


def _validate_mount_paths(uris: Sequence[StorageUri], path: str) -> Iterator[FieldError]:
    """Require a common parent for downloaded models and a distinct path for each PVC."""
    claims = [uri.mountPath for uri in uris if uri.uri.startswith("pvc://")]
    fetched = [uri.mountPath for uri in uris if not uri.uri.startswith("pvc://")]
    if len(fetched) <= 1 or not all(mount.startswith("/") for mount in fetched):
        return
    if len(set(claims)) < len(claims):
        text = "PVC storage paths must be unique"
        yield FieldError(text, path, "give each PVC its own mountPath")
    if posixpath.commonpath(fetched) == "/":
        yield FieldError(
            "storage paths must have a common parent directory. Current paths: "
            f"[{' '.join(fetched)}] have no common parent beyond root",
            path,
            "put the paths under one directory, such as /mnt/models",
        )
