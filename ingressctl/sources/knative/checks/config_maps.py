"""Validate Knative's ConfigMaps, for `check` and for the webhook."""

from collections.abc import Callable, Iterator, Mapping

from ingressctl.api.knative import (
    autoscaler_config,
    config_mistakes,
    deployment_config,
    gc_config,
    network_config,
    observability_config,
    releases,
    serving_config,
)
from ingressctl.api.knative.admission import warnings
from ingressctl.api.knative.serving_config import ConfigKeyError
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.common import running_release

VALIDATORS: Mapping[str, Callable[[Mapping[str, str]], object]] = {
    serving_config.DEFAULTS: serving_config.parse_defaults,
    autoscaler_config.NAME: autoscaler_config.parse,
    deployment_config.NAME: deployment_config.parse,
    observability_config.NAME: observability_config.parse,
    gc_config.NAME: gc_config.parse,
    "config-network": network_config.validate_network,
    "config-domain": lambda data: network_config.parse_domains(network_config.to_pairs(data)),
}
"""A function for each ConfigMap that raises ConfigError if its data is invalid."""
NAMES = (*VALIDATORS, serving_config.FEATURES)

_EXPECTED_VALUES = {
    "strconv.ParseBool": '"true" or "false"',
    "strconv.ParseInt": 'a whole number such as "10"',
    "strconv.ParseFloat": 'a number such as "1.5"',
    ": time: ": "a duration with a unit, such as 60s",
}
"""The expected format of a value, keyed by the Go parser named in Knative's error message."""


def find(name: str, snapshot: Snapshot, settings: Settings) -> Raw | None:
    """Return one of Knative's ConfigMaps, or None."""
    return snapshot.get(Ref(*CONFIG_MAP, settings.knative_namespace, name))


def read_data(name: str, snapshot: Snapshot, settings: Settings) -> Mapping[str, str] | None:
    """Return the data of one of Knative's ConfigMaps, or None if it is missing."""
    obj = find(name, snapshot, settings)
    return None if obj is None else obj.get("data") or {}


def check(obj: Raw) -> Iterator[Finding]:
    """Report the ineffective keys and the first invalid one, if ingressctl reads the ConfigMap."""
    ref, data = ref_of(obj), obj.get("data") or {}
    for mistake in config_mistakes.find(ref.name, data):
        yield Finding.of(
            warnings.CODE, ref, path=mistake.path, text=mistake.message, remedy=mistake.remedy
        )
    try:
        if validate := VALIDATORS.get(ref.name):
            validate(data)
    except ConfigError as error:
        key = error.key if isinstance(error, ConfigKeyError) else _find_key(data, str(error))
        yield Finding.of(
            codes.INVALID_CONFIG,
            ref,
            path=f"data.{key}",
            text=_add_expected_value(str(error)),
            key=key,
            name=ref.name,
            namespace=ref.namespace,
        )


def check_unimplemented(snapshot: Snapshot, settings: Settings) -> Iterator[Finding]:
    """Report the key that Knative Serving acts on, but that ingressctl in its place does not."""
    key, obj = "namespace-wildcard-cert-selector", find("config-network", snapshot, settings)
    if obj and (obj.get("data") or {}).get(key):
        yield Finding.of(
            warnings.CODE,
            ref_of(obj),
            path=f"data.{key}",
            text=f"ingressctl ignores {key}, and requests no wildcard certificates",
            remedy="remove the key; a host that no existing certificate covers gets its own",
        )


def check_later_flags(snapshot: Snapshot, settings: Settings) -> Iterator[Finding]:
    """Report the feature flags that are turned on, but that the running Knative does not have."""
    obj = find(serving_config.FEATURES, snapshot, settings)
    version = running_release.find(snapshot, settings)
    if obj is None or version is None:
        return
    data = obj.get("data") or {}
    ignored = data.keys() - running_release.drop_later_flags(data, version).keys()
    for key in filter(serving_config.Features(data).is_allowed, sorted(ignored)):
        yield Finding.of(
            warnings.CODE,
            ref_of(obj),
            path=f"data.{key}",
            text=f"Knative {releases.format_version(version)} does not have the flag {key}",
            remedy="upgrade Knative, or remove the key",
        )


def _add_expected_value(message: str) -> str:
    expected = next((text for parser, text in _EXPECTED_VALUES.items() if parser in message), "")
    return f"{message}; use {expected}" if expected else message


def _find_key(data: Mapping[str, str], message: str) -> str:
    """Return the longest key that a message mentions."""
    return max((key for key in data if key in message), key=len, default="")
