"""Parsers for config-domain and config-network, which determine how Routes are served.

Results are cached by content, because all services share the two ConfigMaps. Legacy camelCase keys
of config-network are accepted, but kebab-case keys take precedence.
"""

from collections.abc import Callable, Mapping
from functools import lru_cache

import yaml

from ingressctl.api.formats.go import gotemplate
from ingressctl.api.knative import serving_config
from ingressctl.api.knative.serving_config import ConfigKeyError, parse_boolean
from ingressctl.api.kserve.config.configmaps import EXAMPLE_KEY, ConfigError
from ingressctl.api.records import Record

CERTIFICATE_CLASS = "cert-manager.certificate.networking.knative.dev"
DOMAIN_TEMPLATE = "{{.Name}}.{{.Namespace}}.{{.Domain}}"
TAG_TEMPLATE = "{{.Tag}}-{{.Name}}"
HOST_STRINGS = frozenset({"Name", "Namespace", "Domain"})
HOST_MAPS = frozenset({"Annotations", "Labels"})
TAG_STRINGS = frozenset({"Name", "Tag"})
"""The fields of the two templates."""

_SAMPLE_VALUES: Mapping[str, gotemplate.Value] = {
    **dict.fromkeys(HOST_STRINGS | TAG_STRINGS, "sample"),
    **{name: {} for name in HOST_MAPS},
}
_CHOICES = {
    "http-protocol": ("enabled", "redirected", "disabled"),
    "cluster-local-domain-tls": ("enabled", "disabled"),
    "system-internal-tls": ("enabled", "disabled"),
}
_BOOLEANS = (
    "autocreate-cluster-domain-claims",
    "enable-mesh-pod-addressability",
    "internal-encryption",
)
LEGACY_KEYS = {
    "autoTLS": "external-domain-tls",
    "auto-tls": "external-domain-tls",
    "autocreateClusterDomainClaims": "autocreate-cluster-domain-claims",
    "certificate.class": "certificate-class",
    "defaultExternalScheme": "default-external-scheme",
    "domainTemplate": "domain-template",
    "httpProtocol": "http-protocol",
    "ingress.class": "ingress-class",
    "rolloutDuration": "rollout-duration",
    "tagTemplate": "tag-template",
}
"""Current keys by legacy key. Of two legacy keys, the later one takes precedence."""

Pairs = tuple[tuple[str, str], ...]


class Domain(Record):
    """A config-domain entry. An entry without a selector is the default domain."""

    name: str
    selector: Pairs = ()


class NetworkConfig(Record):
    """The settings of config-network. `tls` applies to public hosts."""

    domain_template: str = DOMAIN_TEMPLATE
    tag_template: str = TAG_TEMPLATE
    scheme: str = "http"
    tls: bool = False
    local_tls: bool = False
    internal_tls: bool = False
    """Whether gateways connect to revisions over TLS."""
    http_protocol: str = "enabled"
    ingress_class: str = ""
    certificate_class: str = CERTIFICATE_CLASS
    rollout_seconds: int = 0
    creates_claims: bool = False
    """Whether a DomainMapping creates its own ClusterDomainClaim."""
    pod_addressability: bool = False
    """Whether requests can be sent to a particular pod through a service mesh."""
    mesh_mode: str = "auto"
    """Whether pods are reached through their Service: enabled, disabled or auto."""


def to_pairs(data: Mapping[str, object] | None) -> Pairs:
    """Convert a ConfigMap's data to a hashable value."""
    return tuple(sorted((key, str(value or "")) for key, value in (data or {}).items()))


@lru_cache(maxsize=64)
def parse_domains(data: Pairs) -> tuple[Domain, ...]:
    """Parse config-domain. Raises ConfigError."""
    return tuple(
        Domain(name, _parse_selector(name, text)) for name, text in data if name != EXAMPLE_KEY
    )


def _parse_selector(domain: str, text: str) -> Pairs:
    try:
        value = yaml.load(text, yaml.CSafeLoader)
    except yaml.YAMLError:
        raise ConfigError(f"config-domain: the value of {domain} is not valid YAML") from None
    if value is None:
        return ()
    selector = value.get("selector") if isinstance(value, dict) else False
    if selector is None:
        return ()
    if not isinstance(selector, dict):
        raise ConfigError(f"config-domain: the value of {domain} must be empty or have a selector")
    for label, content in selector.items():
        if isinstance(content, dict | list):
            raise ConfigError(
                f"config-domain: the selector of {domain} must map labels to strings, but "
                f"{str(label)[:100]!r} is nested; write each label directly below `selector:`"
            )
    return to_pairs(selector)


@lru_cache(maxsize=64)
def parse_network(data: Pairs) -> NetworkConfig:
    """Parse config-network. Values that `validate_network` rejects do not raise an error."""
    values = {key: value for key, value in _rename_legacy_keys(dict(data)).items() if value}

    def is_enabled(key: str) -> bool:
        return values.get(key, "").lower() == "enabled"

    def get[T](parse: Callable[[Mapping[str, str], str, T], T], key: str, default: T) -> T:
        try:
            return parse(values, key, default)
        except ConfigKeyError:
            return default

    mesh_mode = values.get("mesh-compatibility-mode", "").lower()
    return NetworkConfig(
        values.get("domain-template", DOMAIN_TEMPLATE),
        values.get("tag-template", TAG_TEMPLATE),
        values.get("default-external-scheme", "http"),
        is_enabled("external-domain-tls"),
        local_tls=is_enabled("cluster-local-domain-tls"),
        internal_tls=is_enabled("system-internal-tls")
        or get(parse_boolean, "internal-encryption", False),
        http_protocol=values.get("http-protocol", "enabled").lower(),
        ingress_class=values.get("ingress-class", ""),
        certificate_class=values.get("certificate-class", CERTIFICATE_CLASS),
        rollout_seconds=get(serving_config.parse_integer, "rollout-duration", 0),
        creates_claims=get(parse_boolean, "autocreate-cluster-domain-claims", False),
        pod_addressability=get(parse_boolean, "enable-mesh-pod-addressability", False),
        mesh_mode=mesh_mode if mesh_mode in ("enabled", "disabled") else "auto",
    )


@lru_cache(maxsize=64)
def parse_valid_network(data: Pairs) -> NetworkConfig:
    """Parse config-network. Raises ConfigError if Knative would reject it."""
    try:
        validate_network(dict(data))
    except ConfigKeyError as error:
        raise ConfigError(f"config-network: {error}") from None
    return parse_network(data)


def validate_network(data: Mapping[str, str]) -> None:
    """Raise ConfigKeyError if Knative would reject this config-network."""
    data = _rename_legacy_keys(data)
    serving_config.parse_integer(data, "rollout-duration", 0)
    for key in _BOOLEANS:
        parse_boolean(data, key, False)
    for key, choices in _CHOICES.items():
        if data.get(key, "").lower() not in ("", *choices):
            raise ConfigKeyError(key, f"is {data[key]!r}; use {' or '.join(choices)}")
    _render_sample(data, "tag-template", TAG_STRINGS, frozenset())
    host = _render_sample(data, "domain-template", HOST_STRINGS, HOST_MAPS)
    if host is not None and (not host or "/" in host):
        raise ConfigKeyError("domain-template", f"must produce a host name, not {host!r}")


def _rename_legacy_keys(data: Mapping[str, str]) -> dict[str, str]:
    renamed = {key: data[old] for old, key in LEGACY_KEYS.items() if data.get(old)}
    return {**renamed, **{key: text for key, text in data.items() if text or key not in renamed}}


def _render_sample(
    data: Mapping[str, str], key: str, strings: frozenset[str], maps: frozenset[str]
) -> str | None:
    """Render the template at a key, or return None if the key is absent."""
    if key not in data:
        return None
    try:
        return gotemplate.parse(data[key], strings, maps).render(_SAMPLE_VALUES)
    except gotemplate.TemplateError as error:
        raise ConfigKeyError(key, f"is not a valid template: {error}") from None
