"""Default and validate the volumes of a revision and their mounts."""

import posixpath
from collections.abc import Iterator, Mapping

from ingressctl.api import dns
from ingressctl.api.formats import quantities
from ingressctl.api.knative import upstream
from ingressctl.api.knative.admission import fields
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import Features
from ingressctl.api.refusals import FieldError

_CLAIM = "persistentVolumeClaim"
_GATED_SOURCES = {
    "emptyDir": "kubernetes.podspec-volumes-emptydir",
    _CLAIM: "kubernetes.podspec-persistent-volume-claim",
    "hostPath": "kubernetes.podspec-volumes-hostpath",
    "csi": "kubernetes.podspec-volumes-csi",
    "ephemeral": "kubernetes.podspec-volumes-ephemeral",
    "image": "kubernetes.podspec-volumes-image",
}
_SOURCES = ("secret", "configMap", "projected", *_GATED_SOURCES)
_PROJECTIONS = {
    "secret": "name",
    "configMap": "name",
    "serviceAccountToken": "path",
    "downwardAPI": "",
}
"""The sources of a projected volume, each with its required field."""
_WRITE_FLAG = "kubernetes.podspec-persistent-volume-write"
_PROPAGATION_FLAG = "kubernetes.podspec-volumes-mount-propagation"
_RESERVED_PATHS = frozenset({"/", "/dev", "/dev/log"})


def default_mounts(container: Node, pod: Node) -> None:
    """Mark the mounts of volumes that cannot be written as read-only."""
    volumes = _index_volumes(pod)
    for mount in container.list_children("volumeMounts"):
        volume = volumes.get(mount.get_text("name"))
        if volume is None or not _is_writable_kind(volume):
            mount.data["readOnly"] = True


def validate(pod: Node, features: Features) -> Iterator[FieldError]:
    """Validate the volumes, and the mounts of all containers."""
    containers = (*pod.list_children("containers"), *pod.list_children("initContainers"))
    mounted = {
        mount.get_text("name")
        for container in containers
        for mount in container.list_children("volumeMounts")
    }
    seen: set[str] = set()
    for volume in pod.list_children("volumes"):
        name = volume.get_text("name")
        if name in seen:
            yield volume.refuse("name", f'duplicate volume name "{name}"', "rename the volume")
        if name not in mounted:
            message = f'volume with name "{name}" not mounted'
            yield volume.refuse("name", message, "mount the volume, or remove it")
        seen.add(name)
        yield from _validate_volume(volume, features)
    for container in containers:
        yield from _validate_mounts(container, _index_volumes(pod), features)


def _index_volumes(pod: Node) -> dict[str, Node]:
    return {volume.get_text("name"): volume for volume in pod.list_children("volumes")}


def _is_writable_kind(volume: Node) -> bool:
    return any(map(volume.has, ("emptyDir", "ephemeral", _CLAIM)))


def _validate_volume(volume: Node, features: Features) -> Iterator[FieldError]:
    if problem := dns.label_fault(volume.get_text("name")):
        yield volume.refuse("name", f"invalid value: {problem}", "rename the volume")
    yield from fields.check_fields(volume, ("name", *_SOURCES))
    yield from fields.require_one_of(volume, *_SOURCES)
    for key, flag in _GATED_SOURCES.items():
        if volume.has(key) and not features.is_enabled(flag):
            yield volume.refuse_field(key, fields.suggest_flag(flag))
    is_written = volume.has(_CLAIM) and not volume.get_child(_CLAIM).get_flag("readOnly")
    if is_written and not features.is_enabled(_WRITE_FLAG):
        remedy = f"set readOnly: true, or enable {_WRITE_FLAG} in config-features"
        yield volume.refuse(_CLAIM, "Persistent volume write support is disabled", remedy)
    yield from _validate_source(volume)


def _validate_source(volume: Node) -> Iterator[FieldError]:
    yield from _validate_items(volume)
    for source in volume.get_child("projected").list_children("sources"):
        yield from _validate_projection(source)
    directory = volume.get_child("emptyDir")
    yield from fields.check_choice(directory, "medium", "Memory")
    if directory.has("sizeLimit"):
        size = quantities.parse_quantity(directory.data["sizeLimit"])
        if size is None or size < 0:
            yield directory.refuse_value("sizeLimit", "use a quantity such as 1Gi")
    if volume.has("image"):
        image = volume.get_child("image")
        yield from fields.require(image, "reference")
        yield from fields.check_choice(image, "pullPolicy", "Always", "IfNotPresent", "Never")


def _validate_projection(source: Node) -> Iterator[FieldError]:
    yield from fields.require_one_of(source, *_PROJECTIONS)
    for key, required in _PROJECTIONS.items():
        if required and source.has(key):
            yield from fields.require(source.get_child(key), required)
    yield from _validate_items(source)
    for item in source.get_child("downwardAPI").list_children("items"):
        yield from fields.require_one_of(item, "fieldRef", "resourceFieldRef")
        yield from fields.require(item, "path")


def _validate_items(source: Node) -> Iterator[FieldError]:
    for key in ("secret", "configMap"):
        for item in source.get_child(key).list_children("items"):
            yield from fields.require(item, "key", "path")


def _validate_mounts(
    container: Node, volumes: Mapping[str, Node], features: Features
) -> Iterator[FieldError]:
    seen: set[str] = set()
    for mount in container.list_children("volumeMounts"):
        yield from fields.check_fields(
            mount, upstream.list_fields("Revision.spec.containers.volumeMounts")
        )
        yield from _validate_mount_path(mount, seen)
        yield from _validate_access(mount, volumes.get(mount.get_text("name")))
        yield from fields.check_choice(mount, "mountPropagation", "None", "HostToContainer")
        if mount.has("mountPropagation") and not features.is_enabled(_PROPAGATION_FLAG):
            yield mount.refuse_field("mountPropagation", fields.suggest_flag(_PROPAGATION_FLAG))


def _validate_mount_path(mount: Node, seen: set[str]) -> Iterator[FieldError]:
    """Validate mountPath and add it to `seen`."""
    written = mount.get_text("mountPath")
    path = posixpath.normpath(f"/{written.lstrip('/')}")
    if not written:
        yield mount.refuse_absence("mountPath")
    elif not written.startswith("/"):
        yield mount.refuse_value("mountPath", "use an absolute path")
    elif path in _RESERVED_PATHS:
        yield mount.refuse("mountPath", f'mountPath "{path}" is a reserved path', "use another")
    elif path in seen:
        yield mount.refuse_value("mountPath", "mount each volume at its own path")
    seen.add(path)


def _validate_access(mount: Node, volume: Node | None) -> Iterator[FieldError]:
    if volume is None:
        yield mount.refuse("name", "volumeMount has no matching volume", "add it to volumes")
    elif not mount.get_flag("readOnly") and (
        not _is_writable_kind(volume) or volume.get_child(_CLAIM).get_flag("readOnly")
    ):
        message = "volume is readOnly but volume mount is not"
        yield mount.refuse("readOnly", message, "set readOnly: true")
