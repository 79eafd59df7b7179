"""Build the Knative Service that runs a graph's router."""

from typing import Any

from ingressctl.api import deployer_metadata
from ingressctl.api.formats.mappings import omit_keys, select_keys
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import CLUSTER_LOCAL, KNATIVE_VISIBILITY
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.sources.kserve.common import (
    configuration,
    initial_scale,
    template_metadata,
    visibility,
)
from ingressctl.sources.kserve.inferencegraph import graph_checksum, privacy, router_pod
from ingressctl.sources.kserve.inferencegraph.scope import GRAPH_LABEL, KIND_LABEL, GraphScope

PASSTHROUGH = "serving.knative.openshift.io/enablePassthrough"
AUTOSCALING = "autoscaling.knative.dev/"
KPA = "kpa.autoscaling.knative.dev"
HPA = "hpa.autoscaling.knative.dev"


def build_service(scope: GraphScope) -> Raw:
    """Return the router's Knative Service. Raises ConfigError."""
    graph = scope.graph
    stored = scope.reader.get(scope.build_ref(KNATIVE_SERVICE))
    router = router_pod.build_container(scope, stored)
    if scope.router.imagePullPolicy:
        router["imagePullPolicy"] = scope.router.imagePullPolicy
    spec = router_pod.build_pod_spec(scope, router)
    if graph.spec.timeout is not None:
        spec["timeoutSeconds"] = graph.spec.timeout
    template = {
        "metadata": {
            "labels": _build_template_labels(scope),
            "annotations": _build_template_annotations(scope),
        },
        "spec": spec,
    }
    skeleton = scope.build_skeleton(
        "serving.knative.dev/v1",
        "Service",
        _build_service_labels(scope),
        _build_service_annotations(scope),
    )
    service = {**skeleton, "spec": {"template": template}}
    return template_metadata.keep_stored(service, graph.raw, scope.reader)


def render_host(scope: GraphScope) -> str:
    """Return the host that Knative assigns to the graph. Raises ConfigError, InvalidNameError."""
    graph = scope.graph
    return knative_hosts.render_host(
        graph.name,
        graph.namespace,
        labels=_build_service_labels(scope),
        annotations=graph.annotations,
        reader=scope.reader,
    )


def render_public_host(scope: GraphScope) -> str:
    """Return the graph's host, or "" if the graph is cluster-local."""
    is_local = knative_hosts.is_local(_build_service_labels(scope), reader=scope.reader)
    return "" if is_local else render_host(scope)


def is_known_to_be_public(scope: GraphScope) -> bool:
    """Return whether Knative would give the graph a public host. Raises ConfigError."""
    return knative_hosts.is_known_to_be_public(_build_service_labels(scope), reader=scope.reader)


def _build_service_labels(scope: GraphScope) -> dict[str, str]:
    """Return the labels that Knative copies to the routes, but not to the revisions."""
    labels = dict(scope.graph.labels)
    if scope.reader.is_enabled(Switch.LABEL_ROUTES):
        labels[GRAPH_LABEL] = scope.graph.name
    is_labeled = visibility.has_local_label(scope.graph, "Knative", scope.reader)
    if is_labeled or (
        scope.writes_workloads and privacy.find_obstacle(scope.graph.raw, scope.reader)
    ):
        labels[KNATIVE_VISIBILITY] = CLUSTER_LOCAL
    return labels


def _build_service_annotations(scope: GraphScope) -> dict[str, str]:
    """Return the annotations that Knative copies to the routes."""
    own = select_keys(scope.graph.annotations, PASSTHROUGH)
    if not scope.reader.is_enabled(Switch.GRAPH_SERVICE_ANNOTATIONS):
        return own
    disallowed = configuration.load_disallowed_annotations(scope.reader)
    copied = omit_keys(scope.get_propagated_annotations(), *disallowed)
    skipped = [AUTOSCALING]  # Knative rejects these on the Service itself
    if scope.reader.is_enabled(Switch.GRAPH_FILTER_ANNOTATIONS):
        skipped.append("serving.kserve.io/")  # no route reads them
    return own | {
        key: text
        for key, text in copied.items()
        if not key.startswith(tuple(skipped)) and not deployer_metadata.is_deployer_key(key)
    }


def _build_template_labels(scope: GraphScope) -> dict[str, str]:
    labels = omit_keys(scope.graph.labels, KNATIVE_VISIBILITY)
    labels[GRAPH_LABEL] = scope.graph.name
    if scope.reader.settings.controller.has(Feature.GRAPH_KIND_LABEL):
        labels[KIND_LABEL] = scope.graph.ref.kind
    return labels


def _build_template_annotations(scope: GraphScope) -> dict[str, str]:
    own = omit_keys(scope.get_propagated_annotations(), PASSTHROUGH)
    if not is_initial_scale_valid(scope):
        own.pop(initial_scale.ANNOTATION, None)
    spec = scope.graph.spec
    scale: dict[str, Any] = {
        "target": spec.scaleTarget,
        "metric": spec.scaleMetric,
        "min-scale": 1 if spec.minReplicas is None else spec.minReplicas,
        "max-scale": spec.maxReplicas or None,
    }
    if scope.reader.is_enabled(Switch.GRAPH_AUTOSCALING):
        scale.update(_get_annotated_bounds(scope))
    scaling = {
        f"{AUTOSCALING}{key}": str(value) for key, value in scale.items() if value is not None
    }
    own.setdefault(f"{AUTOSCALING}class", _select_autoscaler_class(scope))
    return {**own, **scaling, **graph_checksum.build_annotations(scope)}


def is_initial_scale_valid(scope: GraphScope) -> bool:
    """Return whether Knative accepts the initial-scale annotation. Raises ConfigError."""
    try:
        return initial_scale.is_valid(scope.graph, scope.reader)
    except ConfigError as error:
        text = f"fails to retrieve the config-autoscaler configmap: {error}"
        raise ConfigError(text) from None


def _get_annotated_bounds(scope: GraphScope) -> dict[str, str]:
    """Return the min-scale and max-scale annotations whose spec fields are unset."""
    spec, own = scope.graph.spec, scope.graph.annotations
    fields = {"min-scale": spec.minReplicas, "max-scale": spec.maxReplicas or None}
    names = (name for name, value in fields.items() if value is None)
    return {name: own[AUTOSCALING + name] for name in names if AUTOSCALING + name in own}


def _select_autoscaler_class(scope: GraphScope) -> str:
    """Select Knative's autoscaler class. Only the HPA class supports CPU and memory."""
    by_resource = scope.graph.spec.scaleMetric in ("cpu", "memory")
    return HPA if by_resource and scope.reader.is_enabled(Switch.GRAPH_AUTOSCALING) else KPA
