"""Load inferenceservice-config for a reconcile.

Keys are read through the recording reader, so changing one re-queues only the objects that use it.
Parsed values are cached.
"""

from collections.abc import Mapping

from ingressctl.api import dns
from ingressctl.api.kserve.config import config_checks, configmaps, known_settings
from ingressctl.api.kserve.config.config_checks import InvalidKey
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import kserve_keys
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes

NAME = configmaps.NAME

DEFAULT_CONFIG = {"security": '{"autoMountServiceAccountToken": true}'}
"""The defaults from KServe's stock ConfigMap that admission uses if there is no ConfigMap."""


class KServeConfig(Value, frozen=True):
    """The settings that every reconcile step needs.

    `rollout` is the Deployment rollout strategy, if one is configured.
    """

    default_mode: str
    disallowed_annotations: frozenset[str]
    disallowed_labels: frozenset[str]
    rollout: Mapping[str, str | int]


def load(reader: Reader) -> KServeConfig:
    """Return the settings that every step needs. Raises ConfigError."""
    key = (
        "config",
        reader.settings.config_namespace,
        reader.settings.controller.lacking,
        reader.is_enabled(Switch.DEFAULT_DISALLOWED_METADATA),
        reader.is_enabled(Switch.NUMERIC_ROLLOUT_STRATEGY),
    )
    return reader.derived(key, _load)


def _load(reader: Reader) -> KServeConfig:
    always = reader.is_enabled(Switch.DEFAULT_DISALLOWED_METADATA)
    controller = reader.settings.controller
    if controller.has(Feature.METADATA_LISTS):
        text = kserve_keys.read(reader, "inferenceService")
        annotations, labels = configmaps.parse_disallowed_metadata(text, always=always)
    else:
        annotations, labels = configmaps.parse_disallowed_metadata(None, always=True)
    # Beside KServe, the routes do not depend on whether KServe accepts its configuration.
    if controller.routes.needs_release_config and (errors := find_release_errors(reader)):
        raise configmaps.ConfigError(errors[0].message)
    mode = configmaps.parse_default_mode(kserve_keys.read(reader, "deploy"))
    numbers = reader.is_enabled(Switch.NUMERIC_ROLLOUT_STRATEGY)
    rollout = configmaps.parse_rollout_strategy(kserve_keys.read(reader, "deploy"), numbers=numbers)
    return KServeConfig(mode, annotations, labels, rollout)


def find_release_errors(reader: Reader) -> tuple[InvalidKey, ...]:
    """Return the settings that only a later release of KServe accepts."""
    data = {key: kserve_keys.read(reader, key) for key in ("deploy", "ingress")}
    try:
        errors = known_settings.find_errors(data, reader.settings.controller.lacking)
    except configmaps.ConfigError:
        return ()  # no release accepts it
    return tuple(InvalidKey(key, message) for key, message in errors.items())


def load_ingress(reader: Reader) -> configmaps.IngressConfig:
    """Return the `ingress` key, which is parsed only for routing. Raises ConfigError.

    When ingressctl runs beside KServe, the options that disable KServe's routing are ignored: they
    hand routing over to ingressctl and do not mean that there should be no routes.
    """
    settings = reader.settings
    key = (
        "ingress",
        settings.config_namespace,
        settings.setup,
        settings.kserve_release,
        settings.cluster_domain,
        reader.is_enabled(Switch.OPTIONAL_INGRESS_GATEWAY),
    )
    return reader.derived(key, _parse_ingress)


def load_ingress_or_default(reader: Reader) -> configmaps.IngressConfig:
    """Load the ingress settings, or return the defaults if they are invalid.

    Use it where a check reports the invalid key.
    """
    try:
        return load_ingress(reader)
    except configmaps.ConfigError:
        return configmaps.IngressConfig()


def _parse_ingress(reader: Reader) -> configmaps.IngressConfig:
    text = kserve_keys.read(reader, "ingress")
    optional = reader.is_enabled(Switch.OPTIONAL_INGRESS_GATEWAY)
    controller = reader.settings.controller
    if text is not None and controller.release and not controller.routes.reads_extensions:
        text = known_settings.select_ingress_keys(text, controller.release)
    if controller.overrides_disabled_routing:
        config = configmaps.parse_ingress_alongside_kserve(text, gateway_optional=optional)
    else:
        config = configmaps.parse_ingress(text, gateway_optional=optional)
    domain = reader.settings.cluster_domain
    if domain == dns.DEFAULT_CLUSTER_DOMAIN or not reader.is_enabled(Switch.CUSTOM_CLUSTER_DOMAIN):
        return config
    keys = ("localGatewayService", "knativeLocalGatewayService")
    moved = {key: dns.move_to_cluster_domain(getattr(config, key), domain) for key in keys}
    return config.model_copy(update=moved)


def build_invalid_key_finding(configmap: Ref, error: InvalidKey) -> Finding:
    """Return the finding for an invalid ConfigMap key."""
    return Finding.of(
        codes.INVALID_CONFIG,
        configmap,
        path=f"data.{error.path}",
        text=error.message,
        name=configmap.name,
        namespace=configmap.namespace,
        key=error.path.partition(".")[0],
    )


def check_keys(reader: Reader, *, graphs: bool) -> tuple[Finding, ...]:
    """Return a finding for each invalid key. With `graphs`, the router's key counts too."""
    ref = Ref("", "ConfigMap", reader.settings.config_namespace, NAME)
    data = (reader.get(ref) or {}).get("data") or {}
    optional = reader.is_enabled(Switch.OPTIONAL_INGRESS_GATEWAY)
    errors = config_checks.find_errors(data, gateway_optional=optional, graphs=graphs)
    return tuple(build_invalid_key_finding(ref, error) for error in errors)


def is_headless(reader: Reader) -> bool:
    """Return whether component Services are headless."""
    if not reader.settings.controller.has(Feature.HEADLESS_SERVICES):
        return False
    return reader.derived(("headless", reader.settings.config_namespace), _parse_headless)


def _parse_headless(reader: Reader) -> bool:
    return configmaps.parse_service(kserve_keys.read(reader, "service")).serviceClusterIPNone


def load_router(reader: Reader) -> configmaps.RouterConfig:
    """Return the `router` key. Raises ConfigError."""
    return configmaps.parse_router(kserve_keys.read(reader, "router"))


def load_autoscaler(reader: Reader) -> configmaps.AutoscalerConfig:
    """Return KEDA's stabilization windows. Raises ConfigError."""
    return configmaps.parse_autoscaler(kserve_keys.read(reader, "autoscaler"))


def load_metric_scaler_endpoint(reader: Reader) -> str:
    """Return the endpoint that KEDA queries for pod metrics. Raises ConfigError."""
    return configmaps.parse_collector(
        kserve_keys.read(reader, "opentelemetryCollector")
    ).metricScalerEndpoint


def load_art_explainer(reader: Reader) -> configmaps.ArtConfig:
    """Return the image settings for ART explainers. Raises ConfigError."""
    return configmaps.parse_explainers(kserve_keys.read(reader, "explainers")).art


def load_disallowed_annotations(reader: Reader) -> frozenset[str]:
    """Return the annotations never to propagate, with defaults if none are configured."""
    return configmaps.parse_disallowed_metadata(
        kserve_keys.read(reader, "inferenceService"), always=True
    )[0]


def list_knative_domains(reader: Reader) -> tuple[str, ...]:
    """Return the keys of config-domain, except `_example`."""
    obj = reader.get(Ref("", "ConfigMap", reader.settings.knative_namespace, "config-domain"))
    data = (obj or {}).get("data") or {}
    return tuple(sorted(key for key in data if key != configmaps.EXAMPLE_KEY))
