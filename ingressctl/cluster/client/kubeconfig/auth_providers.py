"""The legacy `auth-provider` entries `oidc` and `gcp`. Refreshed tokens stay in memory."""

import asyncio
import base64
import json
import math
import ssl
from datetime import datetime
from typing import Any
from urllib.parse import quote_plus

import aiohttp
from kubernetes.aio.config.google_auth import google_auth_credentials
from yarl import URL

from ingressctl.cluster.client import api_errors
from ingressctl.cluster.client.kubeconfig import proxies
from ingressctl.cluster.client.kubeconfig.credentials import (
    Credentials,
    format_basic,
    format_bearer,
)
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.files import read_field
from ingressctl.cluster.client.kubeconfig.schema import AuthProvider
from ingressctl.cluster.client.kubeconfig.tls import create_context

EXPIRY_MARGIN_SECONDS = 10

_rotated_refresh_tokens: dict[str, str] = {}
"""The latest refresh token, by the one in the kubeconfig. Issuers may accept each only once."""


async def load_provider_credentials(provider: AuthProvider, timeout: float | None) -> Credentials:
    """Return the stored token, or a new one if it has expired. Raises KubeconfigError."""
    name = f"auth-provider {provider.name!r}"
    load = {"oidc": _load_oidc, "gcp": _load_gcp}.get(provider.name)
    if load is None:
        raise KubeconfigError(f"{name} is not supported; use an exec plugin")
    try:
        async with asyncio.timeout(timeout):
            return await load(provider.config)
    except KeyError as error:
        problem = f"{error} is missing"
    except (aiohttp.ClientError, OSError) as error:
        problem = api_errors.describe_failure(error)
    except ValueError, TypeError:
        problem = "the configuration, token or response is malformed"
    raise KubeconfigError(f"{name} cannot get a valid token: {problem}; log in again")


async def _load_gcp(config: dict[str, str]) -> Credentials:
    stored = _parse_access_token(config.get("access-token", ""), config.get("expiry", ""))
    if stored.authorization and not stored.is_expired():
        return stored
    issued = await google_auth_credentials(config)
    return _parse_access_token(issued.token, issued.expiry)


def _parse_access_token(token: str, expiry: str) -> Credentials:
    expires_at = datetime.fromisoformat(expiry).timestamp() if expiry else math.inf
    return Credentials(format_bearer(token), expires_at=expires_at - EXPIRY_MARGIN_SECONDS)


async def _load_oidc(config: dict[str, str]) -> Credentials:
    if config.get("id-token") and not (stored := _parse_id_token(config["id-token"])).is_expired():
        return stored
    return _parse_id_token(await _refresh_id_token(config))


def _parse_id_token(token: str) -> Credentials:
    _, payload, _ = token.split(".")
    expires_at = dict(json.loads(base64.urlsafe_b64decode(payload + "=="))).get("exp", math.inf)
    return Credentials(format_bearer(token), expires_at=expires_at - EXPIRY_MARGIN_SECONDS)


async def _refresh_id_token(config: dict[str, str]) -> str:
    """Refresh the token here: the kubernetes package does not verify the issuer's certificate."""
    original, field = config["refresh-token"], "idp-certificate-authority"
    tls = create_context(read_field(field, config.get(field, ""), config.get(f"{field}-data", "")))
    issuer = config["idp-issuer-url"].rstrip("/")
    discovery = await _request("GET", f"{issuer}/.well-known/openid-configuration", tls)
    token = _rotated_refresh_tokens.get(original, original)
    form = {"grant_type": "refresh_token", "refresh_token": token}
    client = {"client_id": config["client-id"], "client_secret": config.get("client-secret", "")}
    headers = {"Authorization": format_basic(*map(quote_plus, client.values()))}
    endpoint = discovery["token_endpoint"]
    try:
        response = await _request("POST", endpoint, tls, data=form, headers=headers)
    except aiohttp.ClientResponseError:  # Some issuers expect the client in the form.
        response = await _request("POST", endpoint, tls, data=form | client)
    _rotated_refresh_tokens[original] = response.get("refresh_token") or token
    return str(response["id_token"])


async def _request(method: str, url: str, tls: ssl.SSLContext, **options: Any) -> dict[str, Any]:
    async with (
        proxies.create_session(proxies.select_proxy(URL(url))) as session,
        session.request(method, url, ssl=tls, raise_for_status=True, **options) as response,
    ):
        return dict(await response.json(content_type=None))
