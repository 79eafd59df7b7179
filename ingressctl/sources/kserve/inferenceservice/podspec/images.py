"""Resolve the image tag of a model server."""

from collections.abc import Mapping
from typing import Any

from ingressctl.api.refs import Raw

GPU_SUFFIXED = frozenset({"tensorflow-serving", "torchserve", "huggingfaceserver"})
ACCELERATOR = "nvidia.com/gpu"


def resolve_image(container: Raw, *, version: str, server_type: str, user_image: bool) -> Raw:
    """Return the container with its image's version or GPU/CPU suffix applied.

    `version` is the model's runtimeVersion. `user_image` suppresses the suffix for an image set by
    the service.
    """
    image = str(container.get("image") or "")
    if not image or "@sha256:" in image:
        return container
    name, tag = _split_tag(image)
    if version:
        return {**container, "image": f"{name}:{version}"}
    if not tag or user_image:
        return container
    return {**container, "image": _add_suffix(name, tag, server_type, container)}


def _split_tag(image: str) -> tuple[str, str]:
    """Return (name, tag). A colon before the last slash marks a registry port."""
    head, colon, tag = image.rpartition(":")
    return (image, "") if not colon or "/" in tag else (head, tag)


def _add_suffix(name: str, tag: str, server_type: str, container: Raw) -> str:
    accelerated = _has_accelerator(container.get("resources") or {})
    if server_type in GPU_SUFFIXED and accelerated:
        return f"{name}:{tag}-gpu"
    if server_type == "vllmserver" and not accelerated:
        return f"{name}-cpu:{tag}"
    return f"{name}:{tag}"


def _has_accelerator(resources: Mapping[str, Any]) -> bool:
    return any(ACCELERATOR in (resources.get(kind) or {}) for kind in ("limits", "requests"))
