"""Load config-istio for the adapter, which refuses to work with an invalid one."""

from collections.abc import Mapping

from ingressctl.api.knative import istio_config
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, Visibility
from ingressctl.api.knative.istio_config import NAME, IstioConfig
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import read_config

HTTPS_PORTS: Mapping[Visibility, int] = {EXTERNAL: 443, CLUSTER_LOCAL: 8444}


def load(reader: Reader) -> IstioConfig:
    """Return the parsed ConfigMap, or the defaults if it is missing. Raises ConfigError."""
    return reader.derived(
        (NAME, reader.settings.knative_namespace, reader.settings.cluster_domain),
        lambda inner: parse(read_config(NAME, inner), inner.settings),
    )


def parse(data: Mapping[str, str], settings: Settings) -> IstioConfig:
    """Parse the ConfigMap's data. Raises ConfigError."""
    config = istio_config.parse(data, settings.knative_namespace, settings.cluster_domain)
    if config.problems:
        raise ConfigError(config.problems[0])
    return config
