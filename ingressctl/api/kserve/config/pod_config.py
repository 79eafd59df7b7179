"""The keys of `inferenceservice-config` that configure the containers added to model pods.

Every key is optional. The defaults are those of the ConfigMap that KServe installs.
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Annotated, Any, Literal

from pydantic import AfterValidator, Field, StrictBool, StrictInt, StrictStr

from ingressctl.api.formats import quantities
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.configmaps import ConfigModel


def _check_quantity(text: str) -> str:
    if quantities.parse_quantity(text) is None:
        raise ValueError(f"{text!r} is not a quantity such as 100m or 1Gi")
    return str(quantities.canonicalize(text))


Quantity = Annotated[StrictStr, AfterValidator(_check_quantity)]


class ContainerConfig(ConfigModel):
    """The requests and limits of an injected container."""

    cpuRequest: Quantity = "100m"
    cpuLimit: Quantity = "1"
    memoryRequest: Quantity = "100Mi"
    memoryLimit: Quantity = "1Gi"

    @property
    def is_complete(self) -> bool:
        """Whether all four quantities are given, as KServe requires."""
        return self.model_fields_set >= ContainerConfig.model_fields.keys()

    def build_resources(self) -> dict[str, Any]:
        """Return the container's `resources` field."""
        return {
            "limits": {"cpu": self.cpuLimit, "memory": self.memoryLimit},
            "requests": {"cpu": self.cpuRequest, "memory": self.memoryRequest},
        }


class StorageInitializerConfig(ContainerConfig):
    """The `storageInitializer` key."""

    image: StrictStr = "kserve/storage-initializer:latest"
    caBundleConfigMapName: StrictStr = ""
    caBundleVolumeMountPath: StrictStr = "/etc/ssl/custom-certs"
    enableModelcar: StrictBool = False
    ociModelMode: Literal["", "modelcar", "native", "fetch"] = ""
    ociInsecureRegistry: StrictBool = False
    cpuModelcar: Quantity = "10m"
    memoryModelcar: Quantity = "15Mi"
    uidModelcar: StrictInt | None = None
    modelVolumeSource: dict[StrictStr, Any] | None = None


class AgentConfig(ContainerConfig):
    """The `agent` key."""

    image: StrictStr = "kserve/agent:latest"


class LogStorage(ConfigModel):
    """The object store that the logger writes to."""

    path: StrictStr = ""
    parameters: dict[StrictStr, StrictStr] = Field(default_factory=dict)
    serviceAccountName: StrictStr = "logger-sa"


class LoggerConfig(ContainerConfig):
    """The `logger` key. The logger runs in the agent, so its own resources are unused."""

    defaultUrl: StrictStr = "http://default-broker"
    caBundle: StrictStr = ""
    caCertFile: StrictStr = ""
    tlsSkipVerify: StrictBool = False
    storage: LogStorage | None = None


class BatcherConfig(ContainerConfig):
    """The `batcher` key. The batcher runs in the agent, so its own resources are unused."""

    maxBatchSize: StrictStr = ""
    maxLatency: StrictStr = ""


class S3Config(ConfigModel):
    """The names of the keys in an S3 Secret, and defaults for its settings."""

    s3AccessKeyIDName: StrictStr = ""
    s3SecretAccessKeyName: StrictStr = ""
    s3Endpoint: StrictStr = ""
    s3UseHttps: StrictStr = ""
    s3Region: StrictStr = ""
    s3VerifySSL: StrictStr = ""
    s3UseVirtualBucket: StrictStr = ""
    s3UseAccelerate: StrictStr = ""
    s3UseAnonymousCredential: StrictStr = ""
    s3CABundle: StrictStr = ""
    s3CABundleConfigMap: StrictStr = ""


class GcsConfig(ConfigModel):
    """The name of the key file in a Google Cloud Storage Secret."""

    gcsCredentialFileName: StrictStr = "gcloud-application-credentials.json"


class CredentialsConfig(ConfigModel):
    """The `credentials` key."""

    storageSpecSecretName: StrictStr = "storage-config"
    storageSecretNameAnnotation: StrictStr = "serving.kserve.io/storageSecretName"
    s3: S3Config = S3Config()
    gcs: GcsConfig = GcsConfig()


class MetricsConfig(ConfigModel):
    """The `metricsAggregator` key. The values are the strings "true" and "false"."""

    enableMetricAggregation: StrictStr = "false"
    enablePrometheusScraping: StrictStr = "false"


KEYS: Mapping[type[ConfigModel], str] = {
    StorageInitializerConfig: "storageInitializer",
    AgentConfig: "agent",
    LoggerConfig: "logger",
    BatcherConfig: "batcher",
    CredentialsConfig: "credentials",
    MetricsConfig: "metricsAggregator",
}

_STOCK_MODELCAR = {"enableModelcar": True, "uidModelcar": 1010}


@lru_cache(maxsize=64)
def parse[C: ConfigModel](model: type[C], text: str | None) -> C:
    """Parse a key. Missing and empty values get their defaults. Raises ConfigError."""
    key = KEYS[model]
    values = _drop_empty(configmaps.decode(text or "{}", key=key))
    config = configmaps.validate(model, values, key=key)
    if isinstance(config, StorageInitializerConfig) and not config.is_complete:
        # KServe accepts only a complete key, in which unset modelcar fields mean "off".
        return configmaps.validate(model, {**_STOCK_MODELCAR, **values}, key=key)
    return config


def _drop_empty(values: Mapping[str, Any]) -> dict[str, Any]:
    return {
        name: _drop_empty(value) if isinstance(value, dict) else value
        for name, value in values.items()
        if value != ""
    }
