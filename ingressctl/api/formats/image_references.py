"""Container image references, such as ``ghcr.io/acme/model:v2``."""

import re
from typing import NamedTuple

DOCKER_HUB = "index.docker.io"
DIGEST = re.compile(r"sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}")

_DOCKER_HUB_ALIASES = ("docker.io", "registry-1.docker.io")
_REGISTRY = re.compile(r"([a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?")
_NAME = re.compile(
    r"(?P<repository>[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*)"
    r"(:(?P<tag>[a-zA-Z0-9_][a-zA-Z0-9._-]{0,127}))?"
)


class ImageReference(NamedTuple):
    """A tagged image, with Docker's defaults filled in."""

    registry: str
    repository: str
    tag: str

    def pin(self, digest: str) -> str:
        """Return the reference to one digest of the repository."""
        return f"{self.registry}/{self.repository}@{digest}"


def has_digest(image: str) -> bool:
    """Return whether an image is named by digest, and so cannot change."""
    return "@" in image


def normalize_registry(host: str) -> str:
    """Return a registry's host in lower case, with one name for Docker Hub."""
    return DOCKER_HUB if host.lower() in _DOCKER_HUB_ALIASES else host.lower()


def is_registry_pattern(pattern: str) -> bool:
    """Return whether the text is a host with an optional port and an optional leading ``*.``."""
    return bool(_REGISTRY.fullmatch(pattern.removeprefix("*.")))


def matches_registry(image: str, pattern: str) -> bool:
    """Return whether an image's registry matches a pattern. ``*.`` matches any subdomain."""
    registry, pattern = get_registry(image), normalize_registry(pattern)
    return registry.endswith(pattern[1:]) if pattern.startswith("*.") else registry == pattern


def get_registry(image: str) -> str:
    """Return the host, and port if any, of an image's registry."""
    return _split_registry(image)[0]


def parse(image: str) -> ImageReference:
    """Parse a reference without a digest. Raises ValueError."""
    registry, name = _split_registry(image)
    match = _NAME.fullmatch(name)
    if match is None or not _REGISTRY.fullmatch(registry):
        raise ValueError("it is not of the form registry/repository:tag")
    is_official = registry == DOCKER_HUB and "/" not in match["repository"]
    repository = f"library/{match['repository']}" if is_official else match["repository"]
    return ImageReference(registry, repository, match["tag"] or "latest")


def _split_registry(image: str) -> tuple[str, str]:
    first, slash, rest = image.partition("/")
    if slash and (first == "localhost" or "." in first or ":" in first):
        return normalize_registry(first), rest
    return DOCKER_HUB, image
