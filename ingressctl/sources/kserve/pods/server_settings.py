"""Give the storage initializer the model server's credentials, and the configured model volume.

Users set a Hugging Face token on the model, and AWS's identity webhooks may run before the
initializer exists. Either way only the server would have the credentials.

The init container also gets two kinds of credentials from the model's container, unless it has its
own:

- For an `hf://` model, the variable `HF_TOKEN` or `HUGGING_FACE_HUB_TOKEN`.
- The variables and the token mount of AWS's IRSA or EKS Pod Identity, unless the annotation
  `eks.amazonaws.com/skip-containers` lists `storage-initializer`.
"""

import copy
import csv

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve.config.pod_config import StorageInitializerConfig
from ingressctl.sources.kserve.pods import editing, names
from ingressctl.sources.kserve.pods.context import PodContext
from ingressctl.sources.kserve.pods.editing import Container, PodSpec

_SERVERS = (names.MAIN, names.WORKER, names.COLLOCATED)
_HUGGING_FACE_TOKENS = ("HF_TOKEN", "HUGGING_FACE_HUB_TOKEN")
_AWS_IDENTITIES = (
    # The variable that names an identity, and the one that names its token file.
    ("AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"),
    ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
)
_AWS_REGIONS = ("AWS_REGION", "AWS_DEFAULT_REGION")
_AWS_VARIABLES = (
    *_AWS_IDENTITIES[0],
    *_AWS_REGIONS,
    "AWS_STS_REGIONAL_ENDPOINTS",
    *_AWS_IDENTITIES[1],
    "AWS_ENDPOINT_URL",
    "AWS_ENDPOINT_URL_STS",
    "AWS_ENDPOINT_URL_S3",
    "AWS_USE_FIPS_ENDPOINT",
)
_AWS_SKIP_ANNOTATION = "eks.amazonaws.com/skip-containers"


def apply(spec: PodSpec, initializer: Container, context: PodContext) -> None:
    """Complete the initializer, whose own variables and mounts win."""
    uris = [str(uri) for uri in (initializer.get("args") or ())[::2]]
    servers = list(filter(None, (editing.find_named(spec["containers"], n) for n in _SERVERS)))
    if any(uri.startswith("hf://") for uri in uris):
        _copy_hugging_face_token(servers, initializer)
    skipped = next(csv.reader(context.annotations.get(_AWS_SKIP_ANNOTATION, "").splitlines()), [])
    if names.INITIALIZER not in skipped:
        _copy_aws_identity(servers, initializer)
    if not all(uri.startswith("oci://") for uri in uris):
        _replace_model_volume(spec, initializer, context)


def _list_variables(container: Container, wanted: tuple[str, ...]) -> list[editing.EnvVar]:
    return list(filter(None, (editing.find_named(container.get("env"), name) for name in wanted)))


def _copy_hugging_face_token(servers: list[Container], initializer: Container) -> None:
    if _list_variables(initializer, _HUGGING_FACE_TOKENS):
        return
    tokens = [item for server in servers for item in _list_variables(server, _HUGGING_FACE_TOKENS)]
    if tokens:
        editing.add_named(initializer, "env", copy.deepcopy(tokens[0]))


def _copy_aws_identity(servers: list[Container], initializer: Container) -> None:
    """Copy the first complete identity, but only together with the mount of its token file."""
    identities = (
        (server, editing.get_env(server, token_file))
        for server in servers
        for identity, token_file in _AWS_IDENTITIES
        if editing.get_env(server, identity) and editing.get_env(server, token_file)
    )
    server, path = next(identities, ({}, ""))
    if not _share_mount(server, path, initializer):
        return
    has_region = bool(_list_variables(initializer, _AWS_REGIONS))
    for variable in _list_variables(server, _AWS_VARIABLES):
        if not (has_region and variable["name"] in _AWS_REGIONS):
            editing.add_named(initializer, "env", copy.deepcopy(variable))


def _share_mount(server: Container, path: str, initializer: Container) -> bool:
    """Give the initializer the server's mount of a file, and return whether it can read it."""
    mounts = {
        str(mount.get("mountPath")).removesuffix("/"): mount
        for mount in list_items(server, "volumeMounts")
    }
    parents = [parent for parent in mounts if parent and f"{path}/".startswith(f"{parent}/")]
    if not parents:
        return False
    mount, own = mounts[max(parents, key=len)], list_items(initializer, "volumeMounts")
    for existing in own:
        if existing.get("mountPath") == mount["mountPath"]:
            return all(existing.get(key) == mount.get(key) for key in ("name", "subPath"))
    initializer["volumeMounts"] = [*own, dict(mount)]
    return True


def _replace_model_volume(spec: PodSpec, initializer: Container, context: PodContext) -> None:
    """Replace the emptyDir that receives the downloads with `modelVolumeSource`."""
    source = context.load_config(StorageInitializerConfig).modelVolumeSource
    if not source:
        return
    for mount in list_items(initializer, "volumeMounts"):
        name = mount.get("name")
        volume = editing.find_named(spec.get("volumes"), str(name))
        generated = (names.MODEL_VOLUME, editing.build_volume_name(str(mount.get("mountPath"))))
        if volume and name in generated and volume.get("emptyDir") == {}:
            del volume["emptyDir"]
            volume.update(copy.deepcopy(source), name=name)
