"""Load the settings that shape a Revision's pods from Knative's ConfigMaps."""

from collections.abc import Callable, Mapping

from ingressctl.api.knative import (
    autoscaler_config,
    deployment_config,
    observability_config,
    serving_config,
)
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common.reconciliation import read_config_map

_LOGGING = "config-logging"
_LOG_LEVEL_KEY = "loglevel.queueproxy"
_LOG_LEVELS = ("", "debug", "info", "warn", "error", "dpanic", "panic", "fatal")

_POD_KEYS = {
    deployment_config.NAME: ("queue-sidecar-", "default-affinity-type", "runtime-class-name"),
    serving_config.FEATURES: ("queueproxy.", "multi-container-probing", "autodetect-http2"),
    _LOGGING: ("zap-logger-config", _LOG_LEVEL_KEY),
    observability_config.NAME: ("tracing-", "request-metrics-", "runtime-", "logging.", "metrics-"),
}
"""Prefixes of the keys that end up in the pod template.

Adding a prefix restarts the pods in every cluster that sets such a key.
"""


class RevisionConfig(Record, kw_only=True):
    """The parsed ConfigMaps."""

    namespace: str
    deployment: deployment_config.DeploymentConfig
    autoscaler: autoscaler_config.AutoscalerConfig
    features: serving_config.Features
    observability: Raw
    logger_config: str
    log_level: str
    pod_settings: Mapping[str, str]
    """The settings that affect the pod template, as the user wrote them."""


def load(reader: Reader) -> RevisionConfig:
    """Return the configuration. Raises ConfigError, which names the ConfigMap."""
    return reader.derived("revision-config", _load)


def _load(reader: Reader) -> RevisionConfig:
    _reject_internal_tls(reader)
    return RevisionConfig(
        namespace=reader.settings.knative_namespace,
        deployment=_parse(deployment_config.NAME, deployment_config.parse, reader),
        autoscaler=_parse(autoscaler_config.NAME, autoscaler_config.parse, reader),
        features=_parse(serving_config.FEATURES, serving_config.Features, reader),
        observability=_parse(observability_config.NAME, observability_config.parse, reader),
        logger_config=read_config_map(_LOGGING, reader).get("zap-logger-config", ""),
        log_level=_parse(_LOGGING, _parse_log_level, reader),
        pod_settings={
            f"{name}/{key}": value
            for name, prefixes in _POD_KEYS.items()
            for key, value in deployment_config.normalize(read_config_map(name, reader)).items()
            if key.startswith(prefixes)
        },
    )


def _parse[T](name: str, parse: Callable[[Mapping[str, str]], T], reader: Reader) -> T:
    try:
        return parse(read_config_map(name, reader))
    except ConfigError as error:
        raise ConfigError(
            f"ConfigMap {reader.settings.knative_namespace}/{name}: {error}"
        ) from None


def _parse_log_level(data: Mapping[str, str]) -> str:
    level = data.get(_LOG_LEVEL_KEY, "").lower().replace("warning", "warn")
    if level not in _LOG_LEVELS:
        problem = f"is {data[_LOG_LEVEL_KEY]!r}; use debug, info, warn or error"
        raise serving_config.ConfigKeyError(_LOG_LEVEL_KEY, problem)
    return level


def _reject_internal_tls(reader: Reader) -> None:
    """Refuse to start pods without the encryption that the cluster's settings ask for."""
    if knative_hosts.load_network_config(reader).internal_tls:
        raise ConfigError(
            f"ConfigMap {reader.settings.knative_namespace}/config-network: system-internal-tls is "
            "not supported; disable it and encrypt pod traffic with a mesh or the network plugin"
        )
