"""Parse config-kourier into options of the built-in gateway."""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ingressctl.api.formats.go import durations
from ingressctl.api.kserve.config.configmaps import EXAMPLE_KEY, ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP, SECRET
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.providers.envoy.options import Authorization, GatewayOptions

NAME = "config-kourier"
AUTHZ_HOST = "extauthz-host"

Data = Mapping[str, str]
Fields = Mapping[str, tuple[str, Callable[[str], Any]]]
"""For each key, the field that it sets and the parser of its value."""

_MAX_NUMBER = 2**31 - 1
_ADDRESS = re.compile(r"(?:\[([0-9a-fA-F:.]+)\]|([\w.-]+)):(\d{1,5})", re.ASCII)
_CIPHER_SUITE = re.compile(
    r"ECDHE-(ECDSA|RSA)-CHACHA20-POLY1305"
    r"|(ECDHE-(ECDSA|RSA)-)?AES(128(-GCM-SHA256|-SHA)|256(-GCM-SHA384|-SHA))"
)


def _parse_bool(text: str) -> bool:
    if text.lower() not in ("1", "t", "true", "0", "f", "false"):
        raise ValueError("must be true or false")
    return text.lower() in ("1", "t", "true")


def _parse_number(text: str) -> int:
    if not (text.isascii() and text.isdecimal() and int(text) <= _MAX_NUMBER):
        raise ValueError(f"must be a number from 0 to {_MAX_NUMBER}")
    return int(text)


def _parse_seconds(text: str) -> float:
    return min(durations.parse_nanoseconds(text) / 1e9, _MAX_NUMBER)


def _parse_cipher_suites(text: str) -> tuple[str, ...]:
    suites = tuple(dict.fromkeys(filter(None, map(str.strip, text.split(",")))))
    for suite in suites:
        is_group = suite.startswith("[") and suite.endswith("]")
        if not all(map(_CIPHER_SUITE.fullmatch, suite[1:-1].split("|") if is_group else (suite,))):
            raise ValueError(f"{suite!r} is not a TLS 1.2 cipher suite that Envoy supports")
    return suites


def _parse_protocol(text: str) -> bool:
    """Return whether the protocol is gRPC."""
    if text not in ("grpc", "http", "https"):
        raise ValueError("must be grpc or http")
    return text == "grpc"


def parse_address(text: str) -> tuple[str, int]:
    """Return the host and port of an authorization service. Raises ValueError."""
    match = _ADDRESS.fullmatch(text)
    if match is None or not 0 < int(match[3]) < 65536:
        raise ValueError("must be HOST:PORT")
    return match[1] or match[2], int(match[3])


def parse_path(text: str) -> str:
    """Return the path prefix of an authorization service. Raises ValueError."""
    if not re.fullmatch(r"/[!-~]*", text):
        raise ValueError("must start with / and have no spaces")
    return text


_GATEWAY_FIELDS: Fields = {
    "enable-service-access-logging": ("access_log", _parse_bool),
    "enable-proxy-protocol": ("proxy_protocol", _parse_bool),
    "stream-idle-timeout": ("stream_idle_timeout_seconds", _parse_seconds),
    "trusted-hops-count": ("trusted_hops", _parse_number),
    "cipher-suites": ("cipher_suites", _parse_cipher_suites),
}
_AUTHZ_FIELDS: Fields = {
    AUTHZ_HOST: ("address", parse_address),
    "extauthz-protocol": ("is_grpc", _parse_protocol),
    "extauthz-failure-mode-allow": ("allow_on_failure", _parse_bool),
    "extauthz-max-request-body-bytes": ("max_body_bytes", _parse_number),
    "extauthz-timeout": ("timeout_milliseconds", _parse_number),
    "extauthz-path-prefix": ("path_prefix", parse_path),
    "extauthz-pack-as-byte": ("body_as_bytes", _parse_bool),
    "extauthz-pack-as-bytes": ("body_as_bytes", _parse_bool),
}
_CERTIFICATE_KEYS = ("certs-secret-namespace", "certs-secret-name", "cluster-cert-secret")

_FIXED = {
    "use-remote-address": ("true", "Envoy always uses it; set trusted-hops-count behind a proxy"),
    "disable-envoy-server-header": ("true", "Envoy never sets the Server header; remove the key"),
    "enable-cryptomb": ("false", "CryptoMB is not supported; remove the key"),
    "service-access-log-template": ("", "the access log is always JSON; remove the key"),
    "listen-ip-addresses": ("", "use --gateway-address instead"),
}
"""Settings that the gateway does not have, each with the value that matches it and a remedy."""


def apply(options: GatewayOptions, data: Data, namespace: str) -> GatewayOptions:
    """Override `options` with the keys that are set. Raises ConfigError."""
    options = _set_fields(options, _GATEWAY_FIELDS, data)
    if _get(data, AUTHZ_HOST):
        options = replace(options, authorization=_set_fields(Authorization(), _AUTHZ_FIELDS, data))
    public_namespace, public, local = (_get(data, key) for key in _CERTIFICATE_KEYS)
    if bool(public) != bool(public_namespace):
        raise ConfigError(f"{NAME}: set both certs-secret-name and certs-secret-namespace")
    if public:
        secret = Ref(*SECRET, public_namespace, public)
        options = replace(options, certificates=(*options.certificates, secret))
    if local:
        options = replace(options, local_certificates=(Ref(*SECRET, namespace, local),))
    return options


def find_ignored(data: Data, namespace: str) -> Iterator[Finding]:
    """Yield a finding for each setting that the gateway does not honor."""
    ref = Ref(*CONFIG_MAP, namespace, NAME)
    for key in sorted(data):
        if remedy := _get_remedy(key, _get(data, key)):
            yield Finding.of(
                codes.CONFIG_KOURIER_SETTING_IGNORED,
                ref,
                path=f"data.{key}",
                key=key,
                remedy=remedy,
            )


def _get_remedy(key: str, value: str) -> str:
    if (key, value) == ("extauthz-protocol", "https"):
        return "as in Kourier, the authorization service is called without TLS; use http or grpc"
    if not value or key in (EXAMPLE_KEY, *_GATEWAY_FIELDS, *_AUTHZ_FIELDS, *_CERTIFICATE_KEYS):
        return ""
    if key in _FIXED:
        matching, remedy = _FIXED[key]
        return "" if value.lower() == matching else remedy
    if key.startswith("tracing-"):
        return "the gateway forwards trace headers but exports no spans; remove the key"
    return "check the spelling, or remove the key"


def _set_fields[T: (GatewayOptions, Authorization)](target: T, fields: Fields, data: Data) -> T:
    changes = {}
    for key, (name, parse) in fields.items():
        try:
            if text := _get(data, key):
                changes[name] = parse(text)
        except ValueError as error:
            raise ConfigError(f"{NAME}: {key}: {error}") from None
    return replace(target, **changes)


def _get(data: Data, key: str) -> str:
    return data.get(key, "").strip()
