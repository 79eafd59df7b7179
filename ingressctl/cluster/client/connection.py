"""Load client configuration from a kubeconfig or the pod's service account.

The kubeconfig is resolved as kubectl does. It is never written: refreshed tokens stay in memory.
"""

from urllib.parse import quote

import aiohttp
from kubernetes.aio.client.api_client import ApiClient

from ingressctl.api.records import Record
from ingressctl.cluster.client.kubeconfig import proxies
from ingressctl.cluster.client.kubeconfig.configuration import ClientConfiguration
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.exec_plugin import PluginOptions
from ingressctl.cluster.client.kubeconfig.loader import ResolvedContext, load_context


class ClusterAccessError(Exception):
    """The cluster cannot be accessed with this configuration. The message is user-facing.

    `remedy` replaces a command's usual advice if the cause is neither kubeconfig nor network.
    """

    def __init__(self, *args: object, remedy: str = "") -> None:
        super().__init__(*args)
        self.remedy = remedy


class KubeOptions(Record):
    """kubectl-style connection flags. Empty values defer to the kubeconfig."""

    kubeconfig: str = ""
    context: str = ""
    cluster: str = ""
    user: str = ""
    as_user: str = ""
    as_groups: tuple[str, ...] = ()
    use_terminal: bool = True
    """Whether an exec plugin may prompt and write to stderr."""

    def build_user_headers(self) -> dict[str, str]:
        """Return the Impersonate-User header, if a user is impersonated."""
        return {"Impersonate-User": self.as_user} if self.as_user else {}

    def build_group_headers(self) -> list[tuple[str, str]]:
        """Return one Impersonate-Group header per impersonated group."""
        return [("Impersonate-Group", group) for group in self.as_groups]


class Connection(Record):
    """A client configuration and its context's default namespace."""

    configuration: ClientConfiguration
    namespace: str


async def connect(kube_options: KubeOptions, seconds: float | None = 30.0) -> Connection:
    """Load the kubeconfig and its credentials. Raises ClusterAccessError.

    `seconds` is the timeout for an exec plugin.
    """
    try:
        context = load_context(
            kube_options.kubeconfig, kube_options.context, kube_options.cluster, kube_options.user
        )
    except KubeconfigError as error:
        raise ClusterAccessError(str(error)) from None
    try:
        configuration = ClientConfiguration(
            context, PluginOptions(seconds, kube_options.use_terminal)
        )
        await configuration.load_credentials()
    except KubeconfigError as error:
        raise ClusterAccessError(f"{context.source}: {error}") from None
    return Connection(configuration, context.namespace)


async def reauthenticate(configuration: ClientConfiguration, kube_options: KubeOptions) -> None:
    """Reload the context in use, even if current-context has changed. Raises KubeconfigError."""
    name = configuration.context.name
    context = load_context(kube_options.kubeconfig, name, kube_options.cluster, kube_options.user)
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


def build_default_headers(
    context: ResolvedContext, kube_options: KubeOptions
) -> list[tuple[str, str]]:
    """Return the headers that are the same for every request. Raises ClusterAccessError."""
    headers = [("Accept", "application/json"), *_build_impersonation_headers(context, kube_options)]
    if context.cluster.disable_compression:
        headers.append(("Accept-Encoding", "identity"))
    return headers


def _build_impersonation_headers(
    context: ResolvedContext, kube_options: KubeOptions
) -> list[tuple[str, str]]:
    """Combine the flags with the kubeconfig. Each flag replaces only its own field."""
    user = context.user
    merged = KubeOptions(
        as_user=kube_options.as_user or user.as_user,
        as_groups=kube_options.as_groups or user.as_groups,
    )
    headers = [*merged.build_user_headers().items(), *merged.build_group_headers()]
    if user.as_uid:
        headers.append(("Impersonate-Uid", user.as_uid))
    for key, values in user.as_user_extra.items():
        headers += [(f"Impersonate-Extra-{quote(key, safe='')}", value) for value in values]
    if headers and not merged.as_user:
        raise ClusterAccessError(
            f"{context.source}: impersonating groups, a UID or extra fields requires a user; "
            "set `as` or --as"
        )
    for name, value in headers:
        if not value.isprintable():
            raise ClusterAccessError(
                f"{context.source}: {name} {value!r} contains a control character"
            )
    return headers
