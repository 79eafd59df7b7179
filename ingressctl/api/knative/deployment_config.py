"""Parse config-deployment, which configures the pods of every Revision."""

from collections.abc import Mapping

import yaml

from ingressctl.api.knative import serving_config
from ingressctl.api.knative.config_values import parse_choice, parse_seconds
from ingressctl.api.knative.serving_config import RESOURCES, SIDES, ConfigKeyError, parse_boolean
from ingressctl.api.records import Record

NAME = "config-deployment"
IMAGE_KEY = "queue-sidecar-image"
DEFAULT_IMAGE = "gcr.io/knative-releases/knative.dev/serving/cmd/queue:v1.24.2"
FORMER_CHART_IMAGE = "gcr.io/knative-releases/knative.dev/serving/cmd/queue:v1.21.1"
"""The default that the chart wrote into this ConfigMap until 0.14.0. It now leaves the key out."""

_SPREAD = "prefer-spread-revision-over-nodes"
_LOCAL_REGISTRIES = "kind.local,ko.local,dev.local"
_LEGACY_KEYS = {
    "queueSidecarImage": IMAGE_KEY,
    "progressDeadline": "progress-deadline",
    "digestResolutionTimeout": "digest-resolution-timeout",
    "registriesSkippingTagResolving": "registries-skipping-tag-resolving",
    **{
        f"queueSidecar{legacy}{side.title()}": f"queue-sidecar-{name}-{side}"
        for legacy, name in zip(("CPU", "Memory", "EphemeralStorage"), RESOURCES, strict=True)
        for side in SIDES
    },
}


class DeploymentConfig(Record, kw_only=True):
    """The settings of config-deployment. Durations are in seconds."""

    queue_image: str
    """The configured image, or "" for the default."""
    queue_resources: Mapping[tuple[str, str], str]
    """Quantities by side and resource, as in ``("request", "cpu")``."""
    token_audiences: tuple[str, ...]
    root_ca: str
    progress_deadline: int
    digest_timeout: float
    unresolved_registries: tuple[str, ...]
    spreads_pods: bool
    is_always_schedulable: bool
    runtime_classes: Mapping[str, Mapping[str, str]]
    """The label selector of each RuntimeClass."""

    def select_runtime_class(self, labels: Mapping[str, str]) -> str:
        """Return the class with the most specific matching selector, or "" for none."""
        matches = (
            (-len(selector), name)
            for name, selector in self.runtime_classes.items()
            if selector.items() <= labels.items()
        )
        return min(matches, default=(0, ""))[1]


def normalize(data: Mapping[str, str]) -> dict[str, str]:
    """Rename the legacy camelCase keys. A kebab-case key takes precedence."""
    renamed = {_LEGACY_KEYS[key]: value for key, value in data.items() if key in _LEGACY_KEYS}
    return renamed | {key: value for key, value in data.items() if key not in _LEGACY_KEYS}


def parse(data: Mapping[str, str]) -> DeploymentConfig:
    """Parse the ConfigMap's data. Raises ConfigKeyError."""
    data = normalize(data)
    deadline = parse_seconds(data, "progress-deadline", "600s")
    if not deadline.is_integer():
        raise ConfigKeyError("progress-deadline", "must be a whole number of seconds")
    registries = data.get("registries-skipping-tag-resolving", _LOCAL_REGISTRIES)
    return DeploymentConfig(
        queue_image=data.get(IMAGE_KEY, "").strip(),
        queue_resources={
            (side, name): amount
            for side in SIDES
            for name, amount in serving_config.parse_resources(data, "queue-sidecar", side).items()
        },
        token_audiences=_split(data.get("queue-sidecar-token-audiences", "")),
        root_ca=data.get("queue-sidecar-rootca", ""),
        progress_deadline=int(deadline),
        digest_timeout=parse_seconds(data, "digest-resolution-timeout", "10s"),
        unresolved_registries=_split(registries),
        spreads_pods=parse_choice(data, "default-affinity-type", _SPREAD, "none") == _SPREAD,
        is_always_schedulable=parse_boolean(data, "pod-is-always-schedulable", False),
        runtime_classes=_parse_runtime_classes(data.get("runtime-class-name", "")),
    )


def _split(text: str) -> tuple[str, ...]:
    return tuple(sorted({item.strip() for item in text.split(",")} - {""}))


def _parse_runtime_classes(text: str) -> dict[str, dict[str, str]]:
    try:
        classes = yaml.load(text, yaml.CBaseLoader) or {}
        return {name: dict((entry or {}).get("selector") or {}) for name, entry in classes.items()}
    except yaml.YAMLError, AttributeError, TypeError, ValueError:
        problem = "must map each RuntimeClass to a selector, as in 'kata: {selector: {a: b}}'"
        raise ConfigKeyError("runtime-class-name", problem) from None
