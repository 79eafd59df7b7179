"""Make models available to the server: mount a claim or an image, or download them.

A single `storageUri` is added to each pod at admission. `storageUris` are added to the pod template
by the reconciler, and admission adds only their credentials.

The model appears at `/mnt/models` in `kserve-container` and `transformer-container`. A custom
container names its model in the variable `STORAGE_URI`, which is replaced with the local path.

- `s3://`, `gs://`, `hf://`, `https://`, `http://`, `hdfs://`, `webhdfs://`, `file://`, a path: the
  `storage-initializer` init container downloads it. Azure Blob Storage uses `https://`.
- `pvc://CLAIM/PATH`: the claim is mounted.
- `oci+native://IMAGE`: the image is mounted as a volume. The cluster must support image volumes.
- `oci+fetch://IMAGE`: the init container downloads the image, using the pod's first
  `imagePullSecrets` entry.
- `oci://IMAGE`: as set by `ociModelMode`. With `enableModelcar`, the image runs as a `modelcar`
  sidecar.
- Another scheme: a ClusterStorageContainer downloads it.

An image must have its model under `/models`. Mounts are read-only unless the service has the
annotation `storage.kserve.io/readonly: "false"`. The models in `storageUris` that are downloaded
share one volume, which is mounted at the common parent of their paths. That parent cannot be `/`. A
model that runs as a `modelcar` sidecar needs a parent directory of its own.
"""

import posixpath
from collections.abc import Iterable, Sequence

from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.sources.kserve.pods import editing, initializer, names, oci, storage_containers
from ingressctl.sources.kserve.pods.context import PodContext, PodError
from ingressctl.sources.kserve.pods.editing import PodSpec

PVC = "pvc://"
READ_ONLY_ANNOTATION = "storage.kserve.io/readonly"


def add_storage_uri(spec: PodSpec, context: PodContext) -> None:
    """Add the model in the pod's annotations, unless it is an image. Raises PodError."""
    uri, existing = context.annotations.get(names.SOURCE_URI), initializer.find(spec)
    if uri is None and existing is not None:
        initializer.add_missing_credentials(spec, existing, context)
    has_puller = f"{names.INTERNAL}agent" in context.annotations
    if uri is not None and not (existing or has_puller or oci.get_mode(uri, context)):
        _add_claim_or_download(spec, uri, context)


def add_oci_uri(spec: PodSpec, context: PodContext) -> None:
    """Add the model in the pod's annotations if it is an image. Raises PodError."""
    uri = context.annotations.get(names.SOURCE_URI, "")
    mode = oci.get_mode(uri, context)
    if mode and not (mode == "fetch" and initializer.find(spec)):
        oci.add_model(spec, uri, names.MODEL_PATH, context)


def _add_claim_or_download(spec: PodSpec, uri: str, context: PodContext) -> None:
    custom = _select_container(uri, context)
    if uri.startswith(PVC):
        _mount_claim(spec, uri, names.MODEL_PATH, "kserve-pvc-source", context)
    else:
        downloads = [(uri, names.MODEL_PATH)]
        _download(spec, downloads, names.MODEL_PATH, names.MODEL_VOLUME, custom, context)
    server = editing.list_servers(spec)[0]
    if editing.get_env(server, "STORAGE_URI"):
        editing.set_env(server, editing.build_env("STORAGE_URI", names.MODEL_PATH))


def add_storage_uris(spec: PodSpec, entries: Iterable[Raw], context: PodContext) -> None:
    """Add the entries of a component's `storageUris`. Raises PodError."""
    if initializer.find(spec) is not None:
        return
    models = [(str(item.get("uri")), item.get("mountPath") or names.MODEL_PATH) for item in entries]
    images = [model for model in models if oci.get_mode(model[0], context)]
    for index, (uri, path) in enumerate(images):
        oci.add_model(spec, uri, path, context, index=index)
    if others := [model for model in models if model not in images]:
        _add_claims_and_downloads(spec, others, context)


def _add_claims_and_downloads(
    spec: PodSpec, models: Sequence[tuple[str, str]], context: PodContext
) -> None:
    custom = _select_container(models[0][0], context)
    if custom is not None and not custom.get("supportsMultiModelDownload"):
        raise PodError(
            f'storage container "{(custom.get("container") or {}).get("name")}" does not support '
            "multi-model download; use the default kserve storage initializer or a compatible "
            "storage container"
        )
    keeps_sub_path = context.reader.is_enabled(Switch.MOUNT_CLAIM_SUBPATH)
    for uri, path in models:
        if uri.startswith(PVC):
            source = uri if keeps_sub_path else PVC + parse_claim(uri)[0]
            _mount_claim(spec, source, path, editing.build_volume_name(path), context)
    if downloads := [model for model in models if not model[0].startswith(PVC)]:
        parent = posixpath.commonpath(posixpath.join("/", path) for _, path in downloads)
        if parent == "/":
            raise PodError("the mount paths in storageUris need a common parent other than /")
        _download(spec, downloads, parent, editing.build_volume_name(parent), custom, context)


def _select_container(uri: str, context: PodContext) -> Raw | None:
    name = context.annotations.get(storage_containers.NAME_ANNOTATION)
    return storage_containers.select(uri, name, context.reader)


def _is_read_only(context: PodContext) -> bool:
    return context.annotations.get(READ_ONLY_ANNOTATION) != "false"


def parse_claim(uri: str) -> tuple[str, str]:
    """Return the claim and the path of a pvc:// URI. Raises PodError."""
    claim, _, sub_path = uri.removeprefix(PVC).partition("/")
    if not claim:
        raise PodError(f"{uri!r} does not name a claim; use pvc://CLAIM[/PATH]")
    return claim, sub_path


def _mount_claim(spec: PodSpec, uri: str, path: str, name: str, context: PodContext) -> None:
    claim, sub_path = parse_claim(uri)
    volume = {"name": name, "persistentVolumeClaim": {"claimName": claim}}
    servers = editing.list_servers(spec)
    editing.mount(spec, servers, volume, path, read_only=_is_read_only(context), sub_path=sub_path)


def _download(
    spec: PodSpec,
    downloads: Sequence[tuple[str, str]],
    path: str,
    name: str,
    custom: Raw | None,
    context: PodContext,
) -> None:
    """Download into an emptyDir volume called `name` that the servers mount at `path`."""
    volume = {"name": name, "emptyDir": {}}
    editing.mount(spec, editing.list_servers(spec), volume, path, read_only=_is_read_only(context))
    container = initializer.add_downloads(spec, downloads, context)
    editing.mount(spec, [container], volume, path)
    initializer.configure(spec, container, custom, context)
