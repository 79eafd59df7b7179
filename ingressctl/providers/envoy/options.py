"""Gateway settings that are delivered to Envoy over xDS."""

from collections.abc import Callable

from ingressctl.api.records import Record
from ingressctl.api.refs import Ref


class Authorization(Record):
    """An external service that must approve each request. `address` is its host and port."""

    address: tuple[str, int] = ("", 0)
    is_grpc: bool = True
    allow_on_failure: bool = False
    timeout_milliseconds: int = 2000
    max_body_bytes: int = 8192
    body_as_bytes: bool = False
    path_prefix: str = ""
    is_public_only: bool = False
    identity_headers: tuple[str, ...] = ()
    """Headers that only the service may set, in lower case. A client's own are removed."""


class GatewayOptions(Record):
    """Listener and connection pool settings. A timeout of 0 is disabled."""

    internal_port: int = 0
    """Port that serves cluster-local hosts. Off by default, because only the operator knows
    whether a second port on the proxies is private."""
    internal_address: str = ""
    """The address of that port, if it differs from that of the public one."""

    buffer_mib: int = 1
    """The largest request body that is buffered for a retry."""

    max_headers_kib: int = 128
    max_header_count: int = 1000
    header_timeout_seconds: float = 10

    idle_timeout_seconds: float = 900
    """Should exceed the load balancer's keep-alive timeout, so that the balancer closes first."""

    stream_idle_timeout_seconds: float = 3600

    upstream_idle_timeout_seconds: float = 1
    """Must be below the model server's keep-alive timeout. A request that is sent while the
    server closes the connection cannot be retried, because the server may have processed it."""

    trusted_hops: int = 0
    trusted_cidrs: tuple[str, ...] = ()
    """Peers to which `trusted_hops` applies. Empty means all peers."""

    access_log: bool = False

    logged_headers: tuple[str, ...] = ()
    """Request headers that the access log includes."""

    marks_requests: bool = False
    """Whether the public listener gives each request a unique `names.LOG_ID_HEADER`."""

    names_upstream: bool = False
    """Whether responses have `UPSTREAM_HEADER`. It reveals addresses, so only `up` sets it."""

    response_metrics: bool = False
    """Whether the responses to clients are counted by route and status code."""

    max_replicas: int = 0
    """The most pods that the proxies' local cluster can have. 0 means that they have no local
    cluster, so each applies a shared rate limit in full."""

    has_shared_limits: bool = False
    """Whether the listeners have the filters for shared rate limits."""

    https_port: int = 0
    internal_https_port: int = 0

    redirect_port: int = 0
    """The port in redirects to HTTPS. 0 leaves it out, as a Service maps 443 to `https_port`."""

    certificates: tuple[Ref, ...] = ()
    """The TLS Secrets of the public listener, in order of preference."""

    local_certificates: tuple[Ref, ...] = ()

    cipher_suites: tuple[str, ...] = ()
    """The cipher suites for TLS 1.2. Empty means Envoy's defaults."""

    proxy_protocol: bool = False
    """Whether the public listeners accept a PROXY protocol header."""

    authorization: Authorization | None = None

    trust_bundle: bytes = b""
    """The PEM certificates of the authorities that issue the certificates of TLS backends."""

    max_backend_requests: int = 5120
    max_backend_uploads: int = 512
    """Concurrent requests per backend, without and with a large body. 0 means no limit."""

    has_model_host: bool = False
    """Whether the public listener has the model host's scripts and metrics."""

    load_key_server_roots: Callable[[], bytes] = bytes
    """Returns the PEM certificates of the authorities that JWT key servers are verified against."""

    has_sidecar: bool = False
    """Whether requests to backends pass an Istio sidecar; see `upstream.sidecar`."""

    def get_authorization(self, *, is_public: bool) -> Authorization | None:
        """Return the external authorization of the public listener, or of the others."""
        config = self.authorization
        return config if config and (is_public or not config.is_public_only) else None


DEFAULTS = GatewayOptions()
