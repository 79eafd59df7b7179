"""Ask a registry for the digest of a tag, by the OCI distribution protocol.

Users choose the registry, so nothing that it sends is trusted: responses are bounded, and no part
of them appears in an error.
"""

import contextlib
import hashlib
import re
import urllib.request
from collections.abc import AsyncIterator, Mapping, Sequence
from http import HTTPStatus
from typing import NamedTuple, cast

import aiohttp
from aiohttp.abc import AbstractResolver
from aiohttp.connector import Connection
from yarl import URL

from ingressctl.api.formats.image_references import DIGEST, ImageReference
from ingressctl.api.formats.mappings import get_mapping, parse_json
from ingressctl.cluster.images import addresses
from ingressctl.cluster.images.addresses import ForbiddenAddressError, PrivateAddressError

MAX_BODY_BYTES = 4 * 2**20
MAX_REQUESTS = 6
"""The limit on the redirects and authentication challenges of one lookup."""

_MANIFEST_TYPES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
_ACCEPT_MANIFEST = ",".join(_MANIFEST_TYPES)
_REDIRECTS = (301, 302, 303, 307, 308)
_FORBIDDEN = "is a link-local or reserved address, which is never contacted"
_PRIVATE = "is a private address, and a public registry may not refer to one"
_PARAMETER = re.compile(r'\b(\w+)=(?:"([^"]*)"|([^,\s]*))')
_TOKEN = re.compile(r"[!-~]+")


class RegistryError(Exception):
    """A tag could not be resolved. The message is user-facing."""


class NoCredentialsError(RegistryError):
    """The registry requires credentials, and no pull secret applies to the image."""


class _DeniedError(RegistryError):
    """The credentials are missing or were rejected."""


class _Response(NamedTuple):
    status: int
    headers: Mapping[str, str]
    body: bytes
    is_public: bool
    """Whether the server is on the internet, and so may refer only to others that are."""


class _PeerResponse(aiohttp.ClientResponse):
    """Remembers the server's address, which is unavailable once the connection is released."""

    peer = ""

    async def start(self, connection: Connection) -> aiohttp.ClientResponse:
        address = connection.transport and connection.transport.get_extra_info("peername")
        self.peer = str(address[0]) if address else ""
        return await super().start(connection)


class Sessions(NamedTuple):
    """Connection pools for `resolve`. `public` connects only to addresses on the internet."""

    unrestricted: aiohttp.ClientSession
    public: aiohttp.ClientSession
    resolver: AbstractResolver


@contextlib.asynccontextmanager
async def open_sessions(resolver: AbstractResolver | None = None) -> AsyncIterator[Sessions]:
    """Open the sessions for `resolve`. Addresses are checked as they are connected to."""
    resolver = resolver or aiohttp.ThreadedResolver()
    unrestricted, public = (
        aiohttp.ClientSession(
            connector=aiohttp.TCPConnector(resolver=resolver, socket_factory=factory),
            cookie_jar=aiohttp.DummyCookieJar(),
            response_class=_PeerResponse,
        )
        for factory in (addresses.create_socket, addresses.create_public_socket)
    )
    async with unrestricted, public:
        yield Sessions(unrestricted, public, resolver)


async def resolve(sessions: Sessions, image: ImageReference, credentials: Sequence[str]) -> str:
    """Return the digest, trying each Basic authorization header in turn. Raises RegistryError."""
    try:
        for credential in credentials or ("",):
            try:
                return await _resolve_with_any_scheme(sessions, image, credential)
            except _DeniedError:
                continue
    except aiohttp.ClientConnectorError as error:
        raise RegistryError(_describe_connect_error(error)) from None
    except ForbiddenAddressError as error:
        raise RegistryError(f"{error} {_FORBIDDEN}") from None
    except aiohttp.ClientError, OSError, ValueError:  # their text may quote a header
        raise RegistryError(f"{image.registry} sent an invalid response") from None
    if credentials:
        raise RegistryError(f"{image.registry} rejected the credentials in imagePullSecrets")
    raise NoCredentialsError(
        f"{image.registry} denied access, and no imagePullSecret applies to it"
    )


async def _resolve_with_any_scheme(
    sessions: Sessions, image: ImageReference, credential: str
) -> str:
    """Resolve a tag over HTTPS, and fall back to HTTP for a registry in a private network.

    Plain HTTP carries no credentials, except to a loopback address.
    """
    url = URL(f"https://{image.registry}/v2/{image.repository}/manifests/{image.tag}")
    try:
        return await _Lookup(sessions, image, credential).find_digest(url)
    except aiohttp.ClientConnectorError as error:
        is_untrusted = isinstance(error, aiohttp.ClientConnectorCertificateError)
        if is_untrusted or not addresses.is_private(url):
            raise
    plain = URL(f"http://{image.registry}{url.path}")
    lookup = _Lookup(sessions, image, credential if addresses.is_loopback(url) else "")
    return await lookup.find_digest(plain)


class _Lookup:
    """The requests for one image with one credential, which may be empty."""

    def __init__(self, sessions: Sessions, image: ImageReference, credential: str) -> None:
        self._sessions, self._image, self._credential = sessions, image, credential

    async def find_digest(self, url: URL) -> str:
        """Return a manifest's digest from a HEAD request, or else compute it from a GET.

        HEAD does not count against pull limits, but some registries omit the digest from it.
        """
        response = await self._fetch_manifest("HEAD", url)
        digest = response.headers.get("Docker-Content-Digest", "")
        if DIGEST.fullmatch(digest):
            return digest
        response = await self._fetch_manifest("GET", url)
        if "schemaVersion" not in get_mapping(parse_json(response.body)):
            raise RegistryError(f"{self._image.registry} did not send an image manifest")
        return f"sha256:{hashlib.sha256(response.body).hexdigest()}"

    async def _fetch_manifest(self, method: str, url: URL) -> _Response:
        credential, authorization, is_public = self._credential, "", False
        for _ in range(MAX_REQUESTS):
            response = await self._send(
                method, url, authorization, _ACCEPT_MANIFEST, only_public=is_public
            )
            is_public = response.is_public
            if response.status in _REDIRECTS:
                target = _check_target(url, response.headers.get("Location", ""))
                if target.origin() != url.origin():
                    credential = authorization = ""
                url = target
            elif response.status == HTTPStatus.UNAUTHORIZED and not authorization:
                authorization = await self._answer_challenge(url, response, credential)
            elif response.status == HTTPStatus.NOT_FOUND:
                raise RegistryError("the repository or tag does not exist (404 Not Found)")
            else:
                return _check_status(response, url)
        raise RegistryError(f"{self._image.registry} redirected too often")

    async def _answer_challenge(self, url: URL, denial: _Response, credential: str) -> str:
        """Return the Authorization header, fetching a token if the registry asks for one."""
        challenge = denial.headers.get("WWW-Authenticate", "")
        scheme = challenge.partition(" ")[0].lower()
        if scheme == "basic" and credential:
            return credential
        if scheme != "bearer":
            raise _DeniedError
        given = {key.lower(): quoted or bare for key, quoted, bare in _PARAMETER.findall(challenge)}
        scope = given.get("scope") or f"repository:{self._image.repository}:pull"
        query = {"scope": scope, **({"service": given["service"]} if "service" in given else {})}
        realm = _check_target(url, given.get("realm", "")).update_query(query)
        response = await self._send(
            "GET", realm, credential, "application/json", only_public=denial.is_public
        )
        fields = get_mapping(parse_json(_check_status(response, realm).body))
        token = fields.get("token") or fields.get("access_token")
        if not isinstance(token, str) or not _TOKEN.fullmatch(token):
            raise RegistryError(f"{realm.host} did not send a token")
        return f"Bearer {token}"

    async def _send(
        self, method: str, url: URL, authorization: str, accept: str, *, only_public: bool
    ) -> _Response:
        addresses.check(url.host or "")  # a proxy would connect to it on the controller's behalf
        headers = {"Accept": accept, **({"Authorization": authorization} if authorization else {})}
        proxy, sessions = _find_proxy(url), self._sessions
        is_public = bool(proxy) and await addresses.is_public_by_name(url, sessions.resolver)
        if only_public and proxy and not is_public:
            raise RegistryError(f"{url.host} {_PRIVATE}")
        session = sessions.public if only_public and not proxy else sessions.unrestricted
        async with session.request(
            method, url, headers=headers, allow_redirects=False, proxy=proxy
        ) as response:
            body = bytearray()
            async for chunk in response.content.iter_any():
                body += chunk
                if len(body) > MAX_BODY_BYTES:
                    raise RegistryError(f"{url.host} sent more than {MAX_BODY_BYTES >> 20} MiB")
            if not proxy:
                is_public = addresses.is_public(cast("_PeerResponse", response).peer)
            return _Response(response.status, response.headers, bytes(body), is_public)


def _describe_connect_error(error: aiohttp.ClientConnectorError) -> str:
    if isinstance(error, aiohttp.ClientConnectorCertificateError):
        return f"cannot verify the certificate of {error.host}:{error.port}"
    if isinstance(error.os_error, ForbiddenAddressError):
        return f"{error.host} {_FORBIDDEN}"
    if isinstance(error.os_error, PrivateAddressError):
        return f"{error.host} {_PRIVATE}"
    return f"cannot connect to {error.host}:{error.port}"


def _check_status(response: _Response, url: URL) -> _Response:
    if response.status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
        raise _DeniedError
    if response.status != HTTPStatus.OK:
        raise RegistryError(f"{url.host} answered {response.status}")
    return response


def _check_target(url: URL, location: str) -> URL:
    """Return the URL of a redirect or token service, unless following it would be unsafe."""
    target = url.join(URL(location)).with_user(None)
    if target.scheme != "https" and (target.scheme, target.host) != (url.scheme, url.host):
        raise RegistryError(f"{url.host} refers to a URL that does not use HTTPS")
    return target


def _find_proxy(url: URL) -> str | None:
    """Follow HTTPS_PROXY and NO_PROXY. aiohttp's trust_env would also send logins from .netrc."""
    if addresses.is_loopback(url) or urllib.request.proxy_bypass(url.host or ""):
        return None
    return urllib.request.getproxies().get(url.scheme)
