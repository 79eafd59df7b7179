"""Parsers for config-domain and config-network, which determine Knative host names.

Results are cached by content, because all services share the two ConfigMaps. Legacy camelCase keys
of config-network are accepted, but kebab-case keys take precedence.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache

import yaml

from ingressctl.api.formats import gotemplate
from ingressctl.api.knative import serving_config
from ingressctl.api.knative.serving_config import ConfigKeyError
from ingressctl.api.kserve.configmaps import EXAMPLE_KEY, ConfigError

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

Pairs = tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Domain:
    """A config-domain entry. An entry without a selector is the default domain."""

    name: str
    selector: Pairs = ()


@dataclass(frozen=True, slots=True)
class NetworkConfig:
    """The config-network settings that affect hosts and URLs."""

    domain_template: str = DOMAIN_TEMPLATE
    tag_template: str = TAG_TEMPLATE
    scheme: str = "http"
    tls: bool = False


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
    return to_pairs(selector)


@lru_cache(maxsize=64)
def parse_network(data: Pairs) -> NetworkConfig:
    """Parse the host and URL settings of config-network."""
    values = dict(data)

    def get(key: str, legacy: str, default: str) -> str:
        return values.get(key) or values.get(legacy) or default

    tls = get("external-domain-tls", "auto-tls", values.get("autoTLS", ""))
    return NetworkConfig(
        get("domain-template", "domainTemplate", DOMAIN_TEMPLATE),
        get("tag-template", "tagTemplate", TAG_TEMPLATE),
        get("default-external-scheme", "defaultExternalScheme", "http"),
        tls.lower() == "enabled",
    )


def validate_network(data: Mapping[str, str]) -> None:
    """Raise ConfigKeyError if Knative would reject this config-network."""
    serving_config.parse_integer(data, "rollout-duration", 0)
    for key, choices in _CHOICES.items():
        if data.get(key, "").lower() not in ("", *choices):
            raise ConfigKeyError(key, f"is {data[key]!r}; use {' or '.join(choices)}")
    _render_sample(data, "tag-template", TAG_STRINGS, frozenset())
    host = _render_sample(data, "domain-template", HOST_STRINGS, HOST_MAPS)
    if host is not None and (not host or "/" in host):
        raise ConfigKeyError("domain-template", f"must produce a host name, not {host!r}")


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
