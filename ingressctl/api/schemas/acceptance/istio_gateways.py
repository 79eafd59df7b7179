"""The schema of Istio's Gateway."""

from collections.abc import Iterator

from ingressctl.api.dns import is_address
from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import kubernetes
from ingressctl.api.schemas.acceptance.istio_values import STRINGS, is_host, is_label
from ingressctl.api.schemas.acceptance.kubernetes import METADATA, SUBDOMAIN
from ingressctl.api.schemas.acceptance.schema import (
    BOOLEAN,
    TEXT,
    Problem,
    choice,
    integer,
    list_of,
    map_of,
    reject_if,
    struct,
    text,
    text_that,
    unique,
)

_PLAIN_HTTP = frozenset({"HTTP", "HTTP2", "HTTP_PROXY", "GRPC", "GRPC-WEB"})
_WITH_TLS = frozenset({"HTTPS", "TLS"})
_PROTOCOLS = _PLAIN_HTTP | _WITH_TLS | {"TCP", "UDP", "MONGO", "REDIS", "MYSQL"}
_FILES = ("caCertificates", "privateKey", "serverCertificate")
_SECRETS = ("credentialName", "credentialNames")
_SOCKET = "unix://"


def _is_server_host(value: str) -> bool:
    """Return whether a server's host is valid, such as ``*``, ``a.example.com`` or ``./*.org``."""
    namespace, has_namespace, host = value.rpartition("/")
    if has_namespace and namespace not in ("*", ".") and not is_label(namespace):
        return False
    is_qualified = "." in host and "*" not in host.removeprefix("*.")
    return host == "*" or (is_qualified and (is_host(host) or is_address(host)))


def _has_key_pair(files: Raw) -> bool:
    return bool(files.get("serverCertificate") and files.get("privateKey"))


def _check_certificates(tls: Raw) -> Iterator[Problem]:
    """Check that a server has the certificates that its TLS mode needs, from one source."""
    mode = tls["mode"]
    secrets = [field for field in _SECRETS if tls.get(field)]
    source_count = len(secrets) + _has_key_pair(tls) + bool(tls.get("tlsCertificates"))
    if mode == "ISTIO_MUTUAL":
        if source_count or any(map(tls.get, _FILES)):
            yield Problem("has mode ISTIO_MUTUAL and a certificate", "use mode MUTUAL")
    elif source_count > 1:
        yield Problem("has certificates from several sources", "keep only credentialName")
    elif "PASSTHROUGH" not in mode and not secrets:
        yield from _check_certificate_files(tls)


def _check_certificate_files(tls: Raw) -> Iterator[Problem]:
    """Check a server that terminates TLS without a Secret, and so needs files."""
    mode = tls["mode"]
    if not all(map(_has_key_pair, tls.get("tlsCertificates") or [tls])):
        yield Problem(f"has mode {mode} but no certificate", "set credentialName")
    elif mode != "SIMPLE" and not tls.get("caCertificates"):
        yield Problem(f"has mode {mode} but no CA", "set caCertificates")
    elif mode == "SIMPLE" and tls.get("caCrl"):
        yield Problem("has a caCrl with mode SIMPLE", "use mode MUTUAL, or remove caCrl")


def _check_server(server: Raw) -> Iterator[Problem]:
    """Check that a server's port number and TLS settings fit its address and protocol."""
    port, tls = server["port"], server.get("tls")
    protocol = port["protocol"].upper()
    is_socket = server.get("bind", "").startswith(_SOCKET)
    if is_socket != (port["number"] == 0):
        yield Problem(f"has the number {port['number']}", "use 0 only for a Unix socket", "port")
    if tls is None:
        if protocol in _WITH_TLS:
            yield Problem(f"has protocol {protocol} but no tls", "set tls.mode and credentialName")
        return
    # A block with only httpsRedirect has the default mode, PASSTHROUGH, and no files.
    is_redirect_only = "PASSTHROUGH" in tls["mode"] and not any(map(tls.get, _FILES))
    if protocol in _PLAIN_HTTP and is_redirect_only:
        return
    if protocol in _PROTOCOLS - _WITH_TLS:
        remedy = "use protocol HTTPS, or keep only tls.httpsRedirect on an HTTP port"
        yield Problem(f"has TLS mode {tls['mode']} on a {protocol} port", remedy)


def _is_bind_address(value: str) -> bool:
    """Return whether a value is empty, an IP address, ``unix:///PATH`` or ``unix://@NAME``."""
    return not value or is_address(value) or value.startswith((f"{_SOCKET}/", f"{_SOCKET}@"))


_TLS_VERSION = choice("TLS_AUTO TLSV1_0 TLSV1_1 TLSV1_2 TLSV1_3")
_TLS_MODE = choice("PASSTHROUGH SIMPLE MUTUAL AUTO_PASSTHROUGH ISTIO_MUTUAL OPTIONAL_MUTUAL")
_TLS = struct(
    **dict.fromkeys((*_FILES, "caCertCredentialName", "caCrl", "credentialName"), TEXT),
    **dict.fromkeys(("alpnProtocols", "cipherSuites", "ecdhCurves"), STRINGS),
    credentialNames=list_of(TEXT, 2, least=1),
    httpsRedirect=BOOLEAN,
    insecureSkipVerify=BOOLEAN,
    maxProtocolVersion=_TLS_VERSION,
    minProtocolVersion=_TLS_VERSION,
    mode=_TLS_MODE.defaulting_to("PASSTHROUGH"),
    subjectAltNames=STRINGS,
    tlsCertificates=list_of(struct(**dict.fromkeys(_FILES, TEXT)), 2, least=1),
    verifyCertificateHash=STRINGS,
    verifyCertificateSpki=STRINGS,
).where(_check_certificates)
_PORT = struct(
    "name number protocol",
    name=text(),
    number=integer(0, 65535),
    protocol=text_that(
        lambda name: name.upper() in _PROTOCOLS,
        "protocol",
        "use HTTP, HTTPS, HTTP2, GRPC, TLS or TCP",
    ),
    targetPort=integer().where(
        reject_if(bool, "has no effect in a Gateway", "set it on the gateway's Service instead")
    ),
)
_SERVER = struct(
    "hosts port",
    bind=text_that(
        _is_bind_address,
        "address",
        "use an IP address or unix:///PATH",
    ),
    defaultEndpoint=TEXT,
    hosts=list_of(
        text_that(
            _is_server_host, "host", "use a fully qualified name or a wildcard, without a port"
        ),
        least=1,
    ),
    name=TEXT,
    port=_PORT,
    tls=_TLS,
).where(_check_server)
_NAME = SUBDOMAIN.where(
    reject_if(lambda name: not is_label(name), "is not a DNS label", "use a name without dots")
)

GATEWAY = kubernetes.build_object(
    struct(
        "servers",
        selector=map_of(TEXT),
        servers=list_of(_SERVER, least=1).where(
            unique("port name", lambda server: server["port"]["name"])
        ),
    ),
    struct(**{**METADATA.fields, "name": _NAME}),
)
