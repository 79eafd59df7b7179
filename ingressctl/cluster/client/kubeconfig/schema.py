"""The kubeconfig v1 file format. Unknown fields are ignored, as in kubectl."""

from typing import Any, Literal

from msgspec import Struct, field


class NamedExtension(Struct):
    """An entry of `extensions`."""

    name: str = ""
    extension: Any = None


class Cluster(Struct, rename="kebab"):
    """The address and TLS settings of an API server."""

    server: str = ""
    tls_server_name: str = ""
    insecure_skip_tls_verify: bool = False
    certificate_authority: str = ""
    certificate_authority_data: str = ""
    proxy_url: str = ""
    disable_compression: bool = False
    extensions: tuple[NamedExtension, ...] = ()


class EnvVar(Struct):
    """An environment variable for an exec plugin."""

    name: str = ""
    value: str = ""


class ExecConfig(Struct, rename="camel"):
    """A command that prints an ExecCredential."""

    command: str = ""
    args: tuple[str, ...] = ()
    env: tuple[EnvVar, ...] = ()
    api_version: str = ""
    install_hint: str = ""
    provide_cluster_info: bool = False
    interactive_mode: str = ""


class AuthProvider(Struct):
    """A legacy built-in credential provider."""

    name: str = ""
    config: dict[str, str] = field(default_factory=dict)


class User(Struct, rename="kebab"):
    """Credentials and impersonation settings."""

    client_certificate: str = ""
    client_certificate_data: str = ""
    client_key: str = ""
    client_key_data: str = ""
    token: str = ""
    token_file: str = field(default="", name="tokenFile")
    username: str = ""
    password: str = ""
    as_user: str = field(default="", name="as")
    as_uid: str = ""
    as_groups: tuple[str, ...] = ()
    as_user_extra: dict[str, tuple[str, ...]] = field(default_factory=dict)
    auth_provider: AuthProvider | None = None
    exec: ExecConfig | None = None

    def __repr__(self) -> str:
        return "User(<redacted>)"


class Context(Struct):
    """The names of a cluster, a user and a default namespace."""

    cluster: str = ""
    user: str = ""
    namespace: str = ""


class NamedEntry(Struct):
    """A list entry. `source` is the file that defines it, set by the parser."""

    name: str = ""
    source: str = field(default="", name="_source")


class NamedCluster(NamedEntry):
    """An entry of `clusters`."""

    cluster: Cluster = field(default_factory=Cluster)


class NamedUser(NamedEntry):
    """An entry of `users`."""

    user: User = field(default_factory=User)


class NamedContext(NamedEntry):
    """An entry of `contexts`."""

    context: Context = field(default_factory=Context)


class Kubeconfig(Struct, rename="kebab"):
    """The content of one file, or of several merged files."""

    api_version: Literal["v1", ""] = field(default="v1", name="apiVersion")
    kind: Literal["Config", ""] = "Config"
    current_context: str = ""
    clusters: tuple[NamedCluster, ...] = ()
    users: tuple[NamedUser, ...] = ()
    contexts: tuple[NamedContext, ...] = ()
