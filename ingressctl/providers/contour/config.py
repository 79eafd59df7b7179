"""Knative's config-contour ConfigMap, which names the public and the cluster-local Contour."""

from collections.abc import Mapping
from typing import Annotated

import msgspec

from ingressctl.api.formats.go import durations
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import SECRET, SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.extensions.kingress.adapter import read_config
from ingressctl.extensions.kingress.config_parsing import parse_reference, parse_yaml
from ingressctl.providers.contour.http_proxy import NO_TIMEOUT

NAME = "config-contour"

_DEFAULT_VISIBILITY = """
ExternalIP: {class: contour-external, service: contour-external/envoy}
ClusterLocal: {class: contour-internal, service: contour-internal/envoy}
"""
_Token = Annotated[str, msgspec.Meta(pattern=r"^[a-zA-Z0-9!#$%&'*+.^_`|~-]+\Z")]
_NOT_EMPTY = msgspec.Meta(min_length=1)


class Installation(Value, frozen=True):
    """A Contour installation: its ingress class and the Service of its Envoys."""

    ingress_class: str
    service: Ref


class ContourConfig(Value, frozen=True):
    """The settings. `default_secret` is ``namespace/name``, and `cors` an HTTPProxy policy."""

    public: Installation
    local: Installation
    default_secret: str
    response_timeout: str
    idle_timeout: str
    cors: Raw | None

    def select(self, *, is_local: bool) -> Installation:
        """Return the installation for a visibility."""
        return self.local if is_local else self.public


class _Entry(msgspec.Struct):
    ingress_class: Annotated[str, _NOT_EMPTY] = msgspec.field(name="class")
    service: str


class _Visibility(msgspec.Struct, forbid_unknown_fields=True):
    ExternalIP: _Entry
    ClusterLocal: _Entry


class _CorsPolicy(msgspec.Struct, rename="camel", omit_defaults=True):
    allow_origin: Annotated[list[str], _NOT_EMPTY]
    allow_methods: Annotated[list[_Token], _NOT_EMPTY]
    allow_headers: list[_Token] = []
    expose_headers: list[_Token] = []
    allow_credentials: bool = False
    allow_private_network: bool = False
    max_age: str | int = ""


def load(reader: Reader) -> ContourConfig:
    """Return the settings, with net-contour's defaults. Raises ConfigError."""
    key = (NAME, reader.settings.knative_namespace)
    return reader.derived(key, lambda inner: parse(read_config(NAME, inner)))


def parse(data: Mapping[str, str]) -> ContourConfig:
    """Parse the ConfigMap's data. Raises ConfigError."""
    field = f"{NAME}: visibility"
    visibility = parse_yaml(data.get("visibility") or _DEFAULT_VISIBILITY, _Visibility, field)
    if secret := data.get("default-tls-secret", ""):
        parse_reference(secret, SECRET, f"{NAME}: default-tls-secret")
    return ContourConfig(
        _parse_installation(visibility.ExternalIP, f"{field}.ExternalIP"),
        _parse_installation(visibility.ClusterLocal, f"{field}.ClusterLocal"),
        secret,
        _parse_timeout(data, "timeout-policy-response"),
        _parse_timeout(data, "timeout-policy-idle"),
        _parse_cors(data["cors-policy"]) if data.get("cors-policy") else None,
    )


def _parse_installation(entry: _Entry, field: str) -> Installation:
    service = parse_reference(entry.service, SERVICE, f"{field}.service")
    return Installation(entry.ingress_class, service)


def _parse_timeout(data: Mapping[str, str], key: str) -> str:
    text = data.get(key) or NO_TIMEOUT
    if text != NO_TIMEOUT:
        _check_duration(text, key)
    return "0s" if text == "0" else text  # the CRD requires a unit


def _parse_cors(text: str) -> Raw:
    policy = parse_yaml(text, _CorsPolicy, f"{NAME}: cors-policy")
    policy.max_age = str(policy.max_age)
    if policy.max_age:
        _check_duration(policy.max_age, "cors-policy.maxAge")
    return dict(msgspec.to_builtins(policy))


def _check_duration(text: str, key: str) -> None:
    try:
        durations.parse_nanoseconds(text)
    except ValueError as error:
        raise ConfigError(f"{NAME}: {key}: {error}") from None
