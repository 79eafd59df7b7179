"""Send one Knative probe to one gateway pod and judge the response.

The gateway replaces the hash header with the version of the route that it serves, and the backend's
queue-proxy or the activator echoes it. The request is written by hand because HTTP clients cannot
put a PROXY protocol header in front of the TLS handshake.
"""

import asyncio
import os
import re
import ssl
from functools import cache
from http import HTTPStatus
from urllib.parse import quote

from ingressctl.api.knative.ingresses import HASH_HEADER, HASH_OVERRIDE
from ingressctl.api.records import replace
from ingressctl.core.results.probes import ProbeRequest, ProbeResult

TIMEOUT_SECONDS = 2.0

_PROBE_HEADER = "K-Network-Probe"
_GATEWAY_HEADERS = {
    "User-Agent": "Knative-Ingress-Probe",
    _PROBE_HEADER: "probe",
    HASH_HEADER: HASH_OVERRIDE,
}
_PROXY_LOCAL = b"\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00"
"""The PROXY protocol v2 header of a connection that is not relayed for a client."""

_END_OF_HEADERS = b"\r\n\r\n"
_STATUS = re.compile(rb"HTTP/1\.[01] (\d{3})")
_HASH = re.compile(rb"\r\n%s:[ \t]*(\S*)" % HASH_HEADER.encode(), re.IGNORECASE)
_HTTPS_REDIRECT = re.compile(rb"\r\nlocation:[ \t]*https://", re.IGNORECASE)
_PASSED = ProbeResult(True)
_CERTIFICATE_REQUIRED = "TLSV13_ALERT_CERTIFICATE_REQUIRED"
_INVALID = "sent no valid HTTP response"
_CLOSED = "closed the connection without a response (is it short of memory?)"
_DENIALS = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.FOUND, HTTPStatus.SEE_OTHER)
"""The redirects lead to a login page. Redirects to HTTPS are permanent."""

_SIDECAR_REFUSALS = (
    _CLOSED,
    "could not be reached (connection reset by peer)",
    "answered 403",
    "answered 503",  # from the controller's own sidecar
)


async def send(request: ProbeRequest) -> ProbeResult:
    """Send the request on a new connection. Failures are results, never exceptions."""
    result = await _send_once(request)
    if request.plain_port and result.answer in _SIDECAR_REFUSALS:
        fallback = await _send_once(replace(request, port=request.plain_port))
        return fallback if fallback.passed else result
    return result


async def _send_once(request: ProbeRequest) -> ProbeResult:
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS):
            return judge(request, await _fetch_response(request))
    except TimeoutError:
        return ProbeResult(False, f"did not answer within {TIMEOUT_SECONDS:g} s")
    except ssl.SSLError as error:
        if getattr(error, "reason", "") == _CERTIFICATE_REQUIRED:
            return _PASSED  # the host's listener is open, and no probe can get any further
        return ProbeResult(False, "failed the TLS handshake")
    except OSError as error:
        cause = os.strerror(error.errno) if (error.errno or 0) > 0 and error.errno else "no answer"
        return ProbeResult(False, f"could not be reached ({cause.lower()})")
    except asyncio.IncompleteReadError as error:
        return ProbeResult(False, _INVALID if error.partial else _CLOSED)
    except asyncio.LimitOverrunError, ValueError:
        return ProbeResult(False, _INVALID)


def judge(request: ProbeRequest, headers: bytes) -> ProbeResult:
    """Judge the start of a response. Raises ValueError if it is not HTTP.

    A 200 without the hash passes: it comes from a backend that is not a Knative revision, such as
    the target of a DomainMapping, which can never report a version.
    """
    line = _STATUS.match(headers)
    if line is None:
        raise ValueError("not an HTTP response")
    status, echoed = int(line[1]), _HASH.search(headers)
    if request.accepts_denial and status in _DENIALS:
        return _PASSED
    if status != HTTPStatus.OK:
        is_redirect = line[1].startswith(b"3") and _HTTPS_REDIRECT.search(headers)
        is_expected = request.accepts_redirect and is_redirect
        return _PASSED if is_expected else ProbeResult(False, f"answered {status}")
    if request.component:
        is_expected = headers.endswith(_END_OF_HEADERS + request.component.encode())
        return _PASSED if is_expected else ProbeResult(False, f"is not the {request.component}")
    if echoed is None or echoed[1] == request.version.encode():
        return _PASSED
    return ProbeResult(False, "answered 200 from an earlier generation")


async def _fetch_response(request: ProbeRequest) -> bytes:
    """Return the headers, and of a 200 as much of the body as a component's name would take."""
    reader, writer = await asyncio.open_connection(request.address, request.port)
    try:
        if request.proxy_protocol:
            writer.write(_PROXY_LOCAL)
        if request.scheme == "https":
            await writer.start_tls(_get_tls_context(), server_hostname=request.host)
        writer.write(_encode(request))
        headers = await reader.readuntil(_END_OF_HEADERS)
        is_ok = (line := _STATUS.match(headers)) and int(line[1]) == HTTPStatus.OK
        return headers + await reader.readexactly(len(request.component) if is_ok else 0)
    finally:
        writer.transport.abort()


def _encode(request: ProbeRequest) -> bytes:
    probe = {_PROBE_HEADER: request.component} if request.component else _GATEWAY_HEADERS
    headers = {**dict(request.headers), "Host": request.host, **probe, "Connection": "close"}
    lines = (f"{name}: {value}\r\n" for name, value in headers.items())
    path = quote(request.path, safe="/%:@!$&'()*+,;=")
    return f"GET {path} HTTP/1.1\r\n{''.join(lines)}\r\n".encode()


@cache
def _get_tls_context() -> ssl.SSLContext:
    """Return a TLS context that verifies no certificate.

    A probe carries no secret, and the certificate's issuer is unknown.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context
