"""Provide a model that is packaged as an OCI image, with its files under /models.

There are three modes. `native` mounts the image as a volume, `fetch` downloads its layers, and
`modelcar` runs it as a sidecar whose files the server reaches through /proc.
"""

import posixpath
import re
import shlex

from ingressctl.api.kserve.config.pod_config import StorageInitializerConfig
from ingressctl.api.switches import Switch
from ingressctl.sources.kserve.pods import ca_bundle, editing, initializer, names
from ingressctl.sources.kserve.pods.context import PodContext, PodError
from ingressctl.sources.kserve.pods.editing import Container, PodSpec

_URI = re.compile(r"oci(?:\+(native|fetch))?://(.*)", re.DOTALL)
_IMAGE = re.compile(r"[\w.:/@+\[\]-]+", re.ASCII)
_AUTH_VOLUME, _AUTH_PATH = "kserve-oci-fetch-docker-config", "/mnt/oci-fetch-auth"


def get_mode(uri: str, context: PodContext) -> str:
    """Return the mode for a URI, or "" if it is downloaded like any other."""
    match = _URI.fullmatch(uri)
    if match is None:
        return ""
    config = context.load_config(StorageInitializerConfig)
    return match[1] or config.ociModelMode or ("modelcar" if config.enableModelcar else "")


def add_model(spec: PodSpec, uri: str, path: str, context: PodContext, *, index: int = 0) -> None:
    """Make the image's model available at `path`. `index` counts the pod's OCI models."""
    image, mode = uri.partition("://")[2], get_mode(uri, context)
    if not _IMAGE.fullmatch(image):
        raise PodError(f"{uri!r} does not name an image; use oci://REGISTRY/REPOSITORY:TAG")
    if mode == "native":
        source = {"reference": image, "pullPolicy": "IfNotPresent"}
        volume = {"name": editing.build_volume_name(path), "image": source}
        servers = editing.list_servers(spec)
        editing.mount(spec, servers, volume, path, read_only=True, sub_path="models")
    elif mode == "fetch":
        _add_fetch(spec, image, path, context)
    else:
        _add_modelcar(spec, image, path, f"-{index}" if index else "", context)


def _add_fetch(spec: PodSpec, image: str, path: str, context: PodContext) -> None:
    container = initializer.add_downloads(spec, [(f"oci://{image}", path)], context)
    if pull_secrets := spec.get("imagePullSecrets"):
        source = {
            "secretName": pull_secrets[0].get("name"),
            "defaultMode": 0o400,
            "items": [{"key": ".dockerconfigjson", "path": "config.json"}],
        }
        auth = {"name": _AUTH_VOLUME, "secret": source}
        editing.mount(spec, [container], auth, _AUTH_PATH, read_only=True)
        variable = editing.build_env("KSERVE_OCI_DOCKER_CONFIG", f"{_AUTH_PATH}/config.json")
        editing.set_env(container, variable)
    ca_bundle.mount(spec, container, context)
    if context.load_config(StorageInitializerConfig).ociInsecureRegistry:
        editing.set_env(container, editing.build_env("KSERVE_OCI_INSECURE_REGISTRY", "true"))
    volume = {"name": editing.build_volume_name(path), "emptyDir": {}}
    editing.mount(spec, [container, *editing.list_servers(spec)], volume, path)


def _add_modelcar(spec: PodSpec, image: str, path: str, suffix: str, context: PodContext) -> None:
    config = context.load_config(StorageInitializerConfig)
    # The kubelet turns $$ into $, so the shell sees $$, its own process ID.
    link = f"ln -sf /proc/$$$$/root/models {shlex.quote(path)} && sleep infinity"
    if path != names.MODEL_PATH:
        # The directory is a mount point, but a command other than KServe's restarts adopted pods.
        link = f"mkdir -p {shlex.quote(posixpath.dirname(path))} && {link}"
    sidecar = _build_modelcar(f"modelcar{suffix}", image, link, config)
    sidecar = editing.add_named(spec, "containers", sidecar)
    prefetch = _build_modelcar(f"modelcar-init{suffix}", image, _build_prefetch(image), config)
    editing.add_named(spec, "initContainers", prefetch)
    servers = editing.list_servers(spec)
    for server in servers:
        editing.set_env(server, editing.build_env("MODEL_INIT_MODE", "async"))
    volume = {"name": f"{names.MODEL_VOLUME}{suffix}", "emptyDir": {}}
    editing.mount(spec, [*servers, sidecar], volume, posixpath.dirname(path))
    spec["shareProcessNamespace"] = True
    if config.uidModelcar is not None:
        for container in (*servers, sidecar):
            if not context.reader.is_enabled(Switch.KEEP_MODELCAR_SECURITY_CONTEXT):
                container.pop("securityContext", None)
            editing.set_user(container, config.uidModelcar)


def _build_prefetch(image: str) -> str:
    """Return the check that the image has a model. Rewording it would restart adopted pods."""
    return (
        f"echo 'Pre-fetching modelcar {image}: ' && [ -d /models ] && [ \"$$(ls -A /models)\" ]"
        " && echo 'OK ... Prefetched and valid (/models exists)' || (echo 'NOK ... Prefetched"
        " but modelcar is invalid (/models does not exist or is empty)' && exit 1)"
    )


def _build_modelcar(
    name: str, image: str, script: str, config: StorageInitializerConfig
) -> Container:
    amounts = {"cpu": config.cpuModelcar, "memory": config.memoryModelcar}
    return {
        "name": name,
        "image": image,
        "args": ["sh", "-c", script],
        "resources": {"limits": amounts, "requests": dict(amounts)},
        "terminationMessagePolicy": "FallbackToLogsOnError",
    }
