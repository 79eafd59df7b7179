"""Parsers for config-domain and config-network, which determine Knative host names.

Results are cached by content, because all services share the two ConfigMaps. Legacy camelCase keys
of config-network are accepted, but kebab-case keys take precedence.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache

import yaml

from ingressctl.api.kserve.configmaps import EXAMPLE_KEY, ConfigError

DOMAIN_TEMPLATE = "{{.Name}}.{{.Namespace}}.{{.Domain}}"
TAG_TEMPLATE = "{{.Tag}}-{{.Name}}"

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
