"""The annotations and configuration keys that KServe's own controller reads.

They are listed, so that KServe is never credited with a setting that ingressctl adds.
"""

import json
from collections.abc import Mapping
from functools import lru_cache

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.releases import Feature, Features

_PREFIX = "serving.kserve.io/"
_ANNOTATIONS = frozenset(
    _PREFIX + name
    for name in (
        "autoscalerClass deploymentMode disable-auto-update enable-metric-aggregation "
        "enable-prometheus-scraping enable-tag-routing gke-accelerator gpu-resource-types metrics "
        "server-type stop storage-initializer-uid storageSecretName targetUtilizationPercentage"
    ).split()
)

INGRESS_KEYS = frozenset(
    (
        "additionalIngressDomains disableHTTPRouteTimeout disableIngressCreation "
        "disableIstioVirtualHost domainTemplate enableGatewayApi enableLLMInferenceServiceTLS "
        "ingressClassName ingressDomain ingressGateway knativeLocalGatewayService "
        "kserveIngressGateway localGateway localGatewayService loraModelRoutingStrategy "
        "modelBasedRoutingHeaderName modelBasedRoutingMode pathTemplate urlScheme"
    ).split()
)

LATER_FIELDS: Mapping[tuple[str, ...], Feature] = {
    ("spec", "canary"): Feature.CANARY_FIELDS,
    ("spec", "predictor", "name"): Feature.CANARY_FIELDS,
    ("spec", "routerTimeouts"): Feature.ROUTER_TIMEOUTS,
    ("spec", "predictor", "workerSpec"): Feature.MULTI_NODE,
    ("spec", "predictor", "storageContainerName"): Feature.STORAGE_CONTAINER_NAME,
    ("spec", "*", "autoScaling"): Feature.AUTO_SCALING,
    ("spec", "*", "storageUris"): Feature.STORAGE_URIS,
    ("spec", "nodeName"): Feature.ROUTER_POD_FIELDS,
    ("spec", "nodeSelector"): Feature.ROUTER_POD_FIELDS,
    ("spec", "serviceAccountName"): Feature.ROUTER_POD_FIELDS,
    ("spec", "tolerations"): Feature.ROUTER_POD_FIELDS,
    ("spec", "nodes", "*", "steps", "*", "mapPredictionsToInstances"): Feature.PREDICTION_MAPPING,
    ("spec", "router", "gateway", "refs", "*", "sectionName"): Feature.LISTENER_NAMES,
    ("spec", "router", "route", "group"): Feature.TRAFFIC_GROUPS,
    ("spec", "router", "route", "weight"): Feature.TRAFFIC_GROUPS,
}
"""The fields of KServe's kinds that earlier releases lack. "*" stands for any key or index."""
LATER_KEYS: Mapping[tuple[str, str], Feature] = {
    ("ingress", "disableHTTPRouteTimeout"): Feature.OPTIONAL_ROUTE_TIMEOUT,
    ("ingress", "enableGatewayApi"): Feature.GATEWAY_API,
    ("ingress", "knativeLocalGatewayService"): Feature.KNATIVE_GATEWAY_SERVICE,
    ("inferenceService", "serviceAnnotationDisallowedList"): Feature.METADATA_LISTS,
    ("inferenceService", "serviceLabelDisallowedList"): Feature.METADATA_LISTS,
    ("security", "autoMountServiceAccountToken"): Feature.TOKEN_AUTOMOUNT,
    ("service", "serviceClusterIPNone"): Feature.HEADLESS_SERVICES,
}
"""The fields that older releases ignore, by the ConfigMap's key and their name."""


def is_unknown_annotation(key: str) -> bool:
    """Return whether an annotation has KServe's prefix, although KServe merely copies it."""
    return key.startswith(_PREFIX) and key not in _ANNOTATIONS


@lru_cache(maxsize=64)
def select_ingress_keys(text: str, lacking: Features) -> str:
    """Return the `ingress` key with only the fields that a release reads. Raises ConfigError."""
    read = {
        name.lower() for name in INGRESS_KEYS if LATER_KEYS.get(("ingress", name)) not in lacking
    }
    values = configmaps.decode(text, key="ingress")
    return json.dumps({name: value for name, value in values.items() if name.lower() in read})


def find_errors(data: Mapping[str, str | None], lacking: Features) -> dict[str, str]:
    """Return the messages, by key, for settings that only later releases accept.

    Raises ConfigError.
    """
    errors = {}
    if Feature.NEW_MODE_NAMES in lacking:
        deploy = configmaps.decode(data.get("deploy") or "{}", key="deploy")
        mode = configmaps.fold_keys(configmaps.DeployConfig, deploy).get("defaultDeploymentMode")
        if old := configmaps.OLD_MODE_NAMES.get(str(mode)):
            since = Feature.NEW_MODE_NAMES.since
            errors["deploy"] = f"the deployment mode {mode} needs KServe {since}; use {old}"
    if Feature.OPTIONAL_INGRESS_SERVICE in lacking and (text := data.get("ingress")):
        ingress = configmaps.decode(text, key="ingress")
        is_assumed = ingress == configmaps.KSERVE_DEFAULTS["ingress"]
        if not (is_assumed or ingress.get("ingressService")):
            since = Feature.OPTIONAL_INGRESS_SERVICE.since
            errors["ingress"] = f"ingressService is required before KServe {since}"
    return errors
