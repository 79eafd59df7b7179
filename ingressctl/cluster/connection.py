"""How a cluster is reached: the kubeconfig as kubectl reads it, or a pod's own account.

Files are read, never written: a refreshed token stays in memory.
"""

from __future__ import annotations

from dataclasses import dataclass
from urllib.parse import quote

import aiohttp
from kubernetes.aio.client.api_client import ApiClient

from ingressctl.cluster.kubeconfig import proxies
from ingressctl.cluster.kubeconfig.configuration import ClientConfiguration
from ingressctl.cluster.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.kubeconfig.exec_plugin import PluginOptions
from ingressctl.cluster.kubeconfig.loader import ResolvedContext, load_context


class Unusable(Exception):
    """No cluster can be reached with what is given. The message is for people."""


@dataclass(frozen=True, slots=True)
class Choice:
    """What a person chose of kubectl's flags; "" leaves a choice to the kubeconfig."""

    kubeconfig: str = ""
    context: str = ""
    cluster: str = ""
    user: str = ""
    as_user: str = ""
    as_groups: tuple[str, ...] = ()
    use_terminal: bool = True
    """Whether an exec plugin may prompt and write to stderr."""

    def headers(self) -> dict[str, str]:
        """Impersonation of a user; groups go by `group_headers`, for there may be several."""
        return {"Impersonate-User": self.as_user} if self.as_user else {}

    def group_headers(self) -> list[tuple[str, str]]:
        """One header for each impersonated group."""
        return [("Impersonate-Group", group) for group in self.as_groups]


@dataclass(frozen=True, slots=True)
class Connection:
    """A configured client, and the namespace that the context names."""

    configuration: ClientConfiguration
    namespace: str


async def connect(choice: Choice, seconds: float | None = 30.0) -> Connection:
    """Load the kubeconfig and its credentials, giving a plugin `seconds`. Raises Unusable."""
    try:
        context = load_context(choice.kubeconfig, choice.context, choice.cluster, choice.user)
    except KubeconfigError as error:
        raise Unusable(str(error)) from None
    try:
        configuration = ClientConfiguration(context, PluginOptions(seconds, choice.use_terminal))
        await configuration.load_credentials()
    except KubeconfigError as error:
        raise Unusable(f"{context.source}: {error}") from None
    return Connection(configuration, context.namespace)


async def reauthenticate(configuration: ClientConfiguration, choice: Choice) -> None:
    """Reload the context in use, even if current-context has changed. Raises KubeconfigError."""
    name = configuration.context.name
    context = load_context(choice.kubeconfig, name, choice.cluster, choice.user)
    await configuration.reload_credentials(context)


def open_session(client: ApiClient) -> aiohttp.ClientSession:
    """Create the client's HTTP session, which is closed with the client."""
    session = proxies.create_session(client.configuration.proxy_url)
    client.rest_client.pool_manager = session
    return session


async def build_auth_headers(client: ApiClient, method: str, path: str) -> dict[str, str]:
    """Return the Authorization header, renewing expired credentials. Raises ConnectionError."""
    headers: dict[str, str] = {}
    try:
        await client.configuration.refresh_if_expired()
    except KubeconfigError as error:
        raise ConnectionError(f"cannot renew the credentials: {error}") from None
    await client.update_params_for_auth(headers, [], ["BearerToken"], path, method, None)
    return headers


def build_default_headers(context: ResolvedContext, choice: Choice) -> list[tuple[str, str]]:
    """Return the headers that are the same for every request. Raises Unusable."""
    headers = [("Accept", "application/json"), *_build_impersonation_headers(context, choice)]
    if context.cluster.disable_compression:
        headers.append(("Accept-Encoding", "identity"))
    return headers


def _build_impersonation_headers(context: ResolvedContext, choice: Choice) -> list[tuple[str, str]]:
    """Combine the flags with the kubeconfig. Each flag replaces only its own field."""
    user = context.user
    merged = Choice(
        as_user=choice.as_user or user.as_user, as_groups=choice.as_groups or user.as_groups
    )
    headers = [*merged.headers().items(), *merged.group_headers()]
    if user.as_uid:
        headers.append(("Impersonate-Uid", user.as_uid))
    for key, values in user.as_user_extra.items():
        headers += [(f"Impersonate-Extra-{quote(key, safe='')}", value) for value in values]
    if headers and not merged.as_user:
        raise Unusable(
            f"{context.source}: impersonating groups, a UID or extra fields requires a user; "
            "set `as` or --as"
        )
    for name, value in headers:
        if not value.isprintable():
            raise Unusable(f"{context.source}: {name} {value!r} contains a control character")
    return headers
