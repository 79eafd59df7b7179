"""Find the credentials that the kubelet would use to pull an image."""

import base64
import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from itertools import islice
from urllib.parse import quote

from ingressctl.api import dns
from ingressctl.api.formats.image_references import ImageReference, normalize_registry
from ingressctl.api.refs import Raw
from ingressctl.cluster.client.rest import RestClient, get_if_exists

MAX_SECRETS, MAX_ENTRIES, MAX_PATTERNS = 32, 1024, 64
"""Further Secrets of a pod, entries of a Secret and wildcard hosts of a pod are ignored."""

_API_PATHS = ("v1", "v2")
"""Paths that old tools append to a registry's URL. They do not name a repository."""


@dataclass(frozen=True, slots=True)
class Credential:
    """A Basic authorization header for the repositories below `path` of matching hosts."""

    host: str
    path: str
    authorization: str = field(repr=False)

    @property
    def is_pattern(self) -> bool:
        """Whether the host has wildcards, each of which costs a regular expression."""
        return "*" in self.host or "?" in self.host or "[" in self.host

    def applies_to(self, image: ImageReference) -> bool:
        """Return whether the image is covered. A wildcard matches within one DNS label."""
        labels, patterns = image.registry.split("."), self.host.split(".")
        is_host = image.registry == self.host or (
            self.is_pattern
            and len(labels) == len(patterns)
            and all(map(fnmatchcase, labels, patterns, strict=True))
        )
        return is_host and (not self.path or f"{image.repository}/".startswith(f"{self.path}/"))


async def fetch(
    client: RestClient, namespace: str, service_account: str, names: Sequence[str]
) -> list[Credential]:
    """Read the named Secrets and those of the ServiceAccount, ignoring any that do not exist.

    Raises ApiStatusError or TransportError.
    """
    account = await _get(client, namespace, "serviceaccounts", service_account)
    inherited = (item.get("name") or "" for item in account.get("imagePullSecrets") or ())
    credentials: list[Credential] = []
    for name in islice(dict.fromkeys((*names, *inherited)), MAX_SECRETS):
        credentials += parse_secret(await _get(client, namespace, "secrets", name))
    patterns = islice((item for item in credentials if item.is_pattern), MAX_PATTERNS)
    return [*(item for item in credentials if not item.is_pattern), *patterns]


def select(credentials: Iterable[Credential], image: ImageReference) -> list[str]:
    """Return the authorization headers to try for an image, the most specific first."""
    matching = [credential for credential in credentials if credential.applies_to(image)]
    matching.sort(key=lambda credential: ("*" in credential.host, -len(credential.path)))
    return list(dict.fromkeys(credential.authorization for credential in matching))


def parse_secret(secret: Raw) -> list[Credential]:
    """Return the credentials of a Docker configuration. A malformed one has none."""
    data = secret.get("data") or {}
    try:
        if ".dockerconfigjson" in data:
            entries = json.loads(base64.b64decode(data[".dockerconfigjson"]))["auths"]
        else:
            entries = json.loads(base64.b64decode(data[".dockercfg"]))
        return list(_parse_entries(entries))
    except ValueError, LookupError, TypeError, AttributeError, RecursionError:
        return []


def _parse_entries(entries: Raw) -> Iterator[Credential]:
    for url, entry in islice(entries.items(), MAX_ENTRIES):
        host, _, path = url.rpartition("://")[2].strip("/").partition("/")
        pair = base64.b64decode(entry.get("auth") or "")
        if not pair and entry.get("username"):
            pair = f"{entry['username']}:{entry.get('password') or ''}".encode()
        if pair and len(host) <= dns.SUBDOMAIN_LIMIT:
            header = f"Basic {base64.b64encode(pair).decode()}"
            yield Credential(normalize_registry(host), "" if path in _API_PATHS else path, header)


async def _get(client: RestClient, namespace: str, resource: str, name: str) -> Raw:
    if not name.strip("."):
        return {}
    path = f"/api/v1/namespaces/{namespace}/{resource}/{quote(name, safe='')}"
    return await get_if_exists(client, path) or {}
