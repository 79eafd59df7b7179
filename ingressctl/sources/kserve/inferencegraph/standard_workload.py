"""Build the Service and Deployment of a graph's router in Standard mode."""

from typing import Any

from ingressctl.api.formats.mappings import get_mapping, omit_keys
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.routing import service_protocols
from ingressctl.sources.kserve.common import configuration, template_metadata
from ingressctl.sources.kserve.common.autoscaling import CLASS_ANNOTATION
from ingressctl.sources.kserve.inferencegraph import graph_checksum, router_pod
from ingressctl.sources.kserve.inferencegraph.scope import GRAPH_LABEL, GraphScope

PORT = 80
DEFAULT_TIMEOUT = 60
"""The router's default request timeout, in seconds."""

_GRACE_PERIOD = "terminationGracePeriodSeconds"
_DRAIN_SECONDS = 30
"""The longest that a router accepts requests after SIGTERM. KServe's grace period ends there."""


def get_app_label(scope: GraphScope) -> str:
    """Return the value of the `app` label that selects the router's pods."""
    return f"isvc.{scope.graph.name}"


def build_labels(scope: GraphScope) -> dict[str, str]:
    """Return the labels shared by the router's objects."""
    graph = scope.graph
    return {**graph.labels, GRAPH_LABEL: graph.name, "app": get_app_label(scope)}


def build_skeleton(scope: GraphScope, api_version: str, kind: str) -> dict[str, Any]:
    """Return apiVersion, kind and metadata for one of the router's objects."""
    annotations = scope.get_propagated_annotations()
    if CLASS_ANNOTATION in annotations:
        annotations[CLASS_ANNOTATION] = scope.autoscaler_class
    return scope.build_skeleton(api_version, kind, build_labels(scope), annotations)


def build_service(scope: GraphScope) -> Raw:
    """Return the router's Service."""
    port = {
        "name": service_protocols.name_http_port(scope.graph.name, scope.reader),
        "protocol": "TCP",
        "port": PORT,
        "targetPort": router_pod.PORT,
    }
    spec: dict[str, Any] = {"ports": [port], "selector": {"app": get_app_label(scope)}}
    if configuration.is_headless(scope.reader):
        spec["clusterIP"] = "None"
    return {**build_skeleton(scope, "v1", "Service"), "spec": spec}


def build_deployment(scope: GraphScope) -> Raw:
    """Return the router's Deployment. Raises ConfigError."""
    skeleton = build_skeleton(scope, "apps/v1", "Deployment")
    metadata = omit_keys(skeleton["metadata"], "ownerReferences")
    if checksum := graph_checksum.build_annotations(scope):
        metadata["annotations"] = {**metadata.get("annotations", {}), **checksum}
    spec: dict[str, Any] = {
        "selector": {"matchLabels": {"app": get_app_label(scope)}},
        "strategy": _build_strategy(scope),
        "revisionHistoryLimit": 10,
        "progressDeadlineSeconds": 600,
        "template": {"metadata": metadata, "spec": _build_pod_spec(scope)},
    }
    fixed = scope.autoscaler_class == "none"
    if fixed and scope.graph.spec.minReplicas is not None:
        spec["replicas"] = scope.graph.spec.minReplicas
    body = template_metadata.keep_stored({**skeleton, "spec": spec}, scope.graph.raw, scope.reader)
    is_graceful = scope.reader.is_enabled(Switch.GRACEFUL_PROMOTION)
    return _extend_grace_period(scope, body) if is_graceful and scope.writes_workloads else body


def _extend_grace_period(scope: GraphScope, deployment: Raw) -> Raw:
    """Let the last request that a router accepts finish, unless that alone replaces its pods."""
    if stored := scope.reader.get(ref_of(deployment)):
        running = get_mapping(stored, "spec", "template", "spec")
        unchanged = _with_grace_period(deployment, running.get(_GRACE_PERIOD, _DRAIN_SECONDS))
        if workloads.has_desired_template(stored, unchanged):
            return unchanged
    spec = scope.graph.spec
    timeouts = (spec.timeout, spec.routerTimeouts.serverWrite if spec.routerTimeouts else None)
    longest = max([DEFAULT_TIMEOUT, *filter(None, timeouts)])
    return _with_grace_period(deployment, _DRAIN_SECONDS + longest)


def _with_grace_period(deployment: Raw, seconds: int) -> Raw:
    template = deployment["spec"]["template"]
    template = {**template, "spec": {**template["spec"], _GRACE_PERIOD: seconds}}
    return {**deployment, "spec": {**deployment["spec"], "template": template}}


def _build_strategy(scope: GraphScope) -> dict[str, Any]:
    default = {"maxSurge": "25%", "maxUnavailable": "25%"}
    return {"type": "RollingUpdate", "rollingUpdate": dict(scope.config.rollout) or default}


def _build_pod_spec(scope: GraphScope) -> dict[str, Any]:
    router = {
        "name": scope.graph.name,
        "imagePullPolicy": scope.router.imagePullPolicy or "IfNotPresent",
        **router_pod.build_container(scope, scope.reader.get(scope.build_ref(DEPLOYMENT))),
        "terminationMessagePath": "/dev/termination-log",
        "terminationMessagePolicy": "File",
    }
    return {
        **router_pod.build_pod_spec(scope, router),
        "dnsPolicy": "ClusterFirst",
        "restartPolicy": "Always",
        _GRACE_PERIOD: _DRAIN_SECONDS,
        "securityContext": {},
        "schedulerName": "default-scheduler",
    }
