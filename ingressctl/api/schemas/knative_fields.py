"""The valid field names of Knative's kinds, except KIngress, whose source checks them.

The levels at which admission already refuses unknown fields are open here, so that a field is
reported once.
"""

from collections.abc import Mapping

from ingressctl.api.refs import Kind
from ingressctl.api.schemas.unknown_fields import METADATA, FieldTree, build_object_tree, build_tree


def _build_open_tree(**children: FieldTree) -> FieldTree:
    return FieldTree(frozenset(), children, is_open=True)


_HEADERS = build_tree("name value")
_PROBE = _build_open_tree(httpGet=_build_open_tree(httpHeaders=_HEADERS))
_SOURCE = build_tree("name optional")
_KEY = build_tree("key name optional")
_CONTAINER = _build_open_tree(
    env=_build_open_tree(valueFrom=_build_open_tree(configMapKeyRef=_KEY, secretKeyRef=_KEY)),
    envFrom=build_tree("prefix", configMapRef=_SOURCE, secretRef=_SOURCE),
    livenessProbe=_PROBE,
    readinessProbe=_PROBE,
    securityContext=_build_open_tree(
        capabilities=build_tree("add drop"), seccompProfile=build_tree("localhostProfile type")
    ),
    startupProbe=build_tree(
        "failureThreshold initialDelaySeconds periodSeconds successThreshold "
        "terminationGracePeriodSeconds timeoutSeconds",
        exec=build_tree("command"),
        grpc=build_tree("port service"),
        httpGet=build_tree("host path port scheme", httpHeaders=_HEADERS),
        tcpSocket=build_tree("host port"),
    ),
)

_ITEMS = build_tree("key mode path")
_PROJECTED_OBJECT = build_tree("name optional", items=_ITEMS)
_PROJECTION = build_tree(
    configMap=_PROJECTED_OBJECT,
    downwardAPI=build_tree(
        items=build_tree(
            "mode path",
            fieldRef=build_tree("apiVersion fieldPath"),
            resourceFieldRef=build_tree("containerName divisor resource"),
        )
    ),
    secret=_PROJECTED_OBJECT,
    serviceAccountToken=build_tree("audience expirationSeconds path"),
)
_POD = _build_open_tree(
    containers=_CONTAINER,
    imagePullSecrets=build_tree("name"),
    initContainers=_CONTAINER,
    volumes=_build_open_tree(
        configMap=build_tree("defaultMode name optional", items=_ITEMS),
        projected=build_tree("defaultMode", sources=_PROJECTION),
        secret=build_tree("defaultMode optional secretName", items=_ITEMS),
    ),
)
_WITH_TEMPLATE = _build_open_tree(template=_build_open_tree(metadata=METADATA, spec=_POD))

_REFERENCE = build_tree("apiVersion fieldPath kind name namespace resourceVersion uid")
_SPECS: Mapping[str, Mapping[str, FieldTree]] = {
    "serving.knative.dev": {
        "Configuration": _WITH_TEMPLATE,
        "DomainMapping": _build_open_tree(),
        "Revision": _POD,
        "Route": _build_open_tree(),
        "Service": _WITH_TEMPLATE,
    },
    "autoscaling.internal.knative.dev": {
        "Metric": build_tree("panicWindow scrapeTarget stableWindow"),
        "PodAutoscaler": build_tree(
            "containerConcurrency protocolType reachability", scaleTargetRef=_REFERENCE
        ),
    },
    "networking.internal.knative.dev": {
        "Certificate": build_tree("dnsNames domain secretName"),
        "ClusterDomainClaim": build_tree("namespace"),
        "ServerlessService": build_tree("mode numActivators protocolType", objectRef=_REFERENCE),
    },
}

FIELD_TREES: Mapping[Kind, FieldTree] = {
    (group, kind): build_object_tree(spec)
    for group, specs in _SPECS.items()
    for kind, spec in specs.items()
}
