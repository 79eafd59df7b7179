"""Name the verifiers, which check credentials on behalf of a policy's hosts.

Envoy shares nothing between route tables, and a service can have hundreds of hosts. A verifier is
a route table of its own that holds the only copy of some keys. Hosts send it the headers of each
request over a listener that exists only inside Envoy. Its name does not depend on the keys or on
any route, so cached signing keys outlive changes to the hosts.
"""

import hashlib
import re
from collections.abc import Iterator

import msgspec

from ingressctl.api.refs import Ref
from ingressctl.core.access import policy
from ingressctl.core.model import Access, Jwt
from ingressctl.core.values import Value
from ingressctl.providers.envoy import names

KEY_VERIFIER_HEADER = "x-ingressctl-key-verifier"
"""Gives a token verifier the path at which to try the request's `x-api-key` first."""

_REFERENCE = re.compile(rf"/({names.VERIFIER}/[0-9a-f]{{32}})/check".encode())


class KeyVerifier(Value, frozen=True, tag=True):
    """Accepts the API keys of one Secret, and responds with the client's name."""

    secret: Ref


class KeyIndex(Value, frozen=True, tag=True):
    """Accepts the API keys of several Secrets, and responds with the index of each match."""

    secrets: tuple[Ref, ...]


class TokenVerifier(Value, frozen=True, tag=True):
    """Accepts the tokens of some issuers, and responds with the client's name."""

    namespace: str
    issuers: tuple[Jwt, ...]


Verifier = KeyVerifier | KeyIndex | TokenVerifier


def get_key_verifier(access: Access) -> KeyVerifier | None:
    """Return the verifier of a policy's API keys, or None if it accepts none."""
    if access.error or not access.api_keys:
        return None
    return KeyVerifier(policy.get_secret_ref(access, access.api_keys))


def get_token_verifier(access: Access) -> TokenVerifier | None:
    """Return the verifier of a policy's tokens, or None if it accepts none."""
    if access.error or not access.jwt:
        return None
    return TokenVerifier(access.holder.namespace, access.jwts)


def format_name(verifier: Verifier) -> str:
    """Return the name of a verifier's scope and route table."""
    digest = hashlib.blake2b(msgspec.json.encode(verifier), digest_size=16).hexdigest()
    return names.format_route_configuration(names.VERIFIER, digest)


def format_path(verifier: Verifier) -> str:
    """Return the path prefix at which a verifier checks a request."""
    return f"/{format_name(verifier)}/check"


def is_verifier(name: str) -> bool:
    """Return whether a name is that of a verifier's scope or route table, or of their listener."""
    return name.partition("/")[0] == names.VERIFIER


def list_called(table: bytes) -> Iterator[str]:
    """Yield the names of the verifiers that a serialized route table calls."""
    return (name.decode() for name in _REFERENCE.findall(table))
