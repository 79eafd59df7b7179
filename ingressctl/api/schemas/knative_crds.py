"""Define the CRDs of Knative Serving, which a test keeps in sync with crds/knative/.

The schemas describe only the outline of each kind and leave the details to the admission webhook.
Pod specs and statuses preserve unknown fields, so objects stored under Knative's own CRDs lose
nothing. Merge keys and defaults match Knative's, so applying a manifest again changes no template.
"""

from ingressctl.api.schemas.crds import CrdDefinition, PrinterColumn, Schema

_SERVING = "serving.knative.dev"
_AUTOSCALING = "autoscaling.internal.knative.dev"
_NETWORKING = "networking.internal.knative.dev"

_STRING: Schema = {"type": "string"}
_INTEGER: Schema = {"type": "integer", "format": "int64"}
_BOOLEAN: Schema = {"type": "boolean"}


def _build_object(**properties: Schema) -> Schema:
    """Return the schema of an object that has only these fields."""
    return {"type": "object", "properties": properties}


def _build_open_object(**properties: Schema) -> Schema:
    """Return the schema of an object that also keeps fields other than these."""
    schema = _build_object(**properties) if properties else {"type": "object"}
    return schema | {"x-kubernetes-preserve-unknown-fields": True}


def _build_list(item: Schema) -> Schema:
    return {"type": "array", "items": item}


def _build_keyed_list(key: str) -> Schema:
    """Return the schema of a list whose items server-side apply merges by a key."""
    item = _build_open_object(**{key: _STRING}) | {"required": [key]}
    return _build_list(item) | {
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": [key],
    }


_CONTAINER = _build_open_object(
    image=_STRING,
    env=_build_keyed_list("name"),
    ports=_build_list(_build_open_object(protocol=_STRING | {"default": "TCP"})),
    volumeMounts=_build_keyed_list("mountPath"),
)
_REVISION_SPEC = _build_open_object(
    containerConcurrency=_INTEGER,
    containers=_build_list(_CONTAINER),
    idleTimeoutSeconds=_INTEGER,
    imagePullSecrets=_build_keyed_list("name"),
    responseStartTimeoutSeconds=_INTEGER,
    timeoutSeconds=_INTEGER,
    volumes=_build_keyed_list("name"),
)
_STRING_MAP: Schema = {"type": "object", "additionalProperties": _STRING}
_TEMPLATE = _build_object(
    metadata=_build_open_object(name=_STRING, labels=_STRING_MAP, annotations=_STRING_MAP),
    spec=_REVISION_SPEC,
)
_TRAFFIC = _build_list(
    _build_object(
        configurationName=_STRING,
        latestRevision=_BOOLEAN,
        percent=_INTEGER,
        revisionName=_STRING,
        tag=_STRING,
        url=_STRING,
    )
)
_ANY = _build_open_object()

_READY = (
    PrinterColumn("Ready", ".status.conditions[?(@.type=='Ready')].status"),
    PrinterColumn("Reason", ".status.conditions[?(@.type=='Ready')].reason"),
)
_URL = PrinterColumn("URL", ".status.url")
_LATEST = (
    PrinterColumn("LatestCreated", ".status.latestCreatedRevisionName"),
    PrinterColumn("LatestReady", ".status.latestReadyRevisionName"),
)
_SERVING_LABEL = r".metadata.labels['serving\.knative\.dev/{}']"

_CATEGORIES = {
    _SERVING: ("all", "knative", "serving"),
    _AUTOSCALING: ("knative-internal", "autoscaling"),
    _NETWORKING: ("knative-internal", "networking"),
}


def _define(
    name: str,
    kind: str,
    columns: tuple[PrinterColumn, ...],
    *short: str,
    spec: Schema = _ANY,
    ducks: tuple[str, ...] = (),
) -> CrdDefinition:
    """Define the CRD named PLURAL.VERSION.GROUP.

    `ducks` are the duck types by which Knative Eventing discovers sinks and binding subjects.
    """
    plural, version, group = name.split(".", 2)
    metadata = {"type": "object"}
    return CrdDefinition(
        kind,
        plural,
        version,
        namespaced=not kind.startswith("Cluster"),
        model=_build_object(
            apiVersion=_STRING, kind=_STRING, metadata=metadata, spec=spec, status=_ANY
        ),
        columns=columns,
        short=short,
        status=True,
        group=group,
        categories=_CATEGORIES[group],
        labels={f"duck.knative.dev/{duck}": "true" for duck in ducks},
    )


DEFINITIONS = (
    _define(
        f"services.v1.{_SERVING}",
        "Service",
        (_URL, *_LATEST, *_READY),
        "kservice",
        "ksvc",
        spec=_build_object(template=_TEMPLATE, traffic=_TRAFFIC),
        ducks=("addressable", "podspecable"),
    ),
    _define(
        f"configurations.v1.{_SERVING}",
        "Configuration",
        (*_LATEST, *_READY),
        "config",
        "cfg",
        spec=_build_object(template=_TEMPLATE),
        ducks=("podspecable",),
    ),
    _define(
        f"revisions.v1.{_SERVING}",
        "Revision",
        (
            PrinterColumn("Config Name", _SERVING_LABEL.format("configuration")),
            PrinterColumn("Generation", _SERVING_LABEL.format("configurationGeneration")),
            *_READY,
            PrinterColumn("Actual Replicas", ".status.actualReplicas", "integer"),
            PrinterColumn("Desired Replicas", ".status.desiredReplicas", "integer"),
        ),
        "rev",
        spec=_REVISION_SPEC,
    ),
    _define(
        f"routes.v1.{_SERVING}",
        "Route",
        (_URL, *_READY),
        "rt",
        spec=_build_object(traffic=_TRAFFIC),
        ducks=("addressable",),
    ),
    _define(
        f"domainmappings.v1beta1.{_SERVING}",
        "DomainMapping",
        (_URL, *_READY),
        "dm",
        spec=_build_object(ref=_ANY, tls=_build_object(secretName=_STRING)),
    ),
    _define(
        f"podautoscalers.v1alpha1.{_AUTOSCALING}",
        "PodAutoscaler",
        (
            PrinterColumn("DesiredScale", ".status.desiredScale", "integer"),
            PrinterColumn("ActualScale", ".status.actualScale", "integer"),
            *_READY,
        ),
        "kpa",
        "pa",
    ),
    _define(f"metrics.v1alpha1.{_AUTOSCALING}", "Metric", _READY),
    _define(f"ingresses.v1alpha1.{_NETWORKING}", "Ingress", _READY, "kingress", "king"),
    _define(
        f"serverlessservices.v1alpha1.{_NETWORKING}",
        "ServerlessService",
        (
            PrinterColumn("Mode", ".spec.mode"),
            PrinterColumn("Activators", ".spec.numActivators", "integer"),
            PrinterColumn("ServiceName", ".status.serviceName"),
            PrinterColumn("PrivateServiceName", ".status.privateServiceName"),
            *_READY,
        ),
        "sks",
    ),
    _define(f"certificates.v1alpha1.{_NETWORKING}", "Certificate", _READY, "kcert"),
    _define(f"clusterdomainclaims.v1alpha1.{_NETWORKING}", "ClusterDomainClaim", (), "cdc"),
)
