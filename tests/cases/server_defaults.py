"""The defaults that the API server and CRD schemas add to workloads, as recorded in the cases."""

import copy
from typing import Any

from ingressctl.api.formats import quantities
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.common import autoscaling

ALL = {"type": "Percent", "value": 100, "periodSeconds": 15}
FOUR = {"type": "Pods", "value": 4, "periodSeconds": 15}
BEHAVIOR = {
    "scaleUp": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [FOUR, ALL]},
    "scaleDown": {"selectPolicy": "Max", "policies": [ALL]},
}
ROLLING_UPDATE = {"maxSurge": "25%", "maxUnavailable": "25%"}
POD = {
    "dnsPolicy": "ClusterFirst",
    "restartPolicy": "Always",
    "schedulerName": "default-scheduler",
    "securityContext": {},
    "terminationGracePeriodSeconds": 30,
}
CONTAINER = {"terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File"}
PROBE = {"timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3}
COLLECTOR = {
    "configVersions": 3,
    "daemonSetUpdateStrategy": {},
    "deploymentUpdateStrategy": {},
    "ingress": {"route": {}},
    "ipFamilyPolicy": "SingleStack",
    "observability": {"metrics": {}},
    "podDnsConfig": {},
    "targetAllocator": {
        "allocationStrategy": "consistent-hashing",
        "filterStrategy": "relabel-config",
        "observability": {"metrics": {}},
        "prometheusCR": {"scrapeInterval": "30s"},
        "resources": {},
    },
}

Fields = dict[str, Any]


def apply_defaults(obj: Raw) -> Raw:
    """Return a copy of the object as it would be stored."""
    spec = copy.deepcopy(obj["spec"])
    match obj["kind"]:
        case "HorizontalPodAutoscaler":
            cpu = autoscaling.build_utilization_metric("cpu", autoscaling.DEFAULT_TARGET)
            _fill(spec, {"metrics": [cpu]})
            for direction, rules in BEHAVIOR.items():
                _fill(spec["behavior"].setdefault(direction, {}), rules)
        case "Deployment":
            _default_deployment(spec)
        case "Pod":
            _default_pod(spec)
        case "Service" if "template" in spec:
            _normalize_containers(spec["template"]["spec"])
        case "Service":
            _fill(spec, {"type": "ClusterIP", "sessionAffinity": "None"})
        case "OpenTelemetryCollector":
            _fill(spec, COLLECTOR)
    return {**obj, "spec": spec}


def _fill(fields: Fields, defaults: Raw) -> None:
    for key, value in defaults.items():
        fields.setdefault(key, copy.deepcopy(value))


def _default_deployment(spec: Fields) -> None:
    _fill(spec, {"replicas": 1, "revisionHistoryLimit": 10, "progressDeadlineSeconds": 600})
    if spec["strategy"].setdefault("type", "RollingUpdate") == "RollingUpdate":
        _fill(spec["strategy"].setdefault("rollingUpdate", {}), ROLLING_UPDATE)
    _default_pod(spec["template"]["spec"])


def _normalize_containers(spec: Fields) -> list[Fields]:
    """Write the containers as Go does, and return them."""
    containers = [*spec["containers"], *spec.get("initContainers", ())]
    for container in containers:
        resources = container.setdefault("resources", {})
        resources.update(quantities.canonicalize_resources(resources))
        for port in container.get("ports", ()):
            port.setdefault("protocol", "TCP")
        for mount in container.get("volumeMounts", ()):
            if not mount.setdefault("readOnly", False):
                del mount["readOnly"]
    return containers


def _default_pod(spec: Fields) -> None:
    _fill(spec, POD)
    if "serviceAccountName" in spec:
        spec.setdefault("serviceAccount", spec["serviceAccountName"])
    for container in _normalize_containers(spec):
        _default_container(container)
    for volume in spec.get("volumes", ()):
        for source in volume.keys() & {"secret", "configMap", "projected", "downwardAPI"}:
            volume[source].setdefault("defaultMode", 0o644)
        if "hostPath" in volume:
            volume["hostPath"].setdefault("type", "")


def _default_container(container: Fields) -> None:
    name = container.get("image", "").rpartition("/")[2]
    is_latest = name.endswith(":latest") or ":" not in name
    _fill(container, {**CONTAINER, "imagePullPolicy": "Always" if is_latest else "IfNotPresent"})
    for probe in container.keys() & {"readinessProbe", "livenessProbe", "startupProbe"}:
        _fill(container[probe], PROBE)
        _fill(container[probe].get("httpGet", {}), {"path": "/", "scheme": "HTTP"})
        _fill(container[probe].get("grpc", {}), {"service": ""})
    for variable in container.get("env", ()):
        _fill(variable.get("valueFrom", {}).get("fieldRef", {}), {"apiVersion": "v1"})
