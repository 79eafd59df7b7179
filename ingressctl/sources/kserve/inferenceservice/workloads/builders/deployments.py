"""Build a component's Deployment in Standard mode.

The pod spec comes from the runtime and the service. The pod webhook adds the storage initializer
and the agent.
"""

from typing import Any

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.refs import Raw
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.inferenceservice.workloads.builders import readiness_probes

ROLLING_UPDATE = {"maxSurge": "25%", "maxUnavailable": "25%"}


def build_deployment(workload: Workload, rollout: Raw, *, replicas: int | None) -> Raw:
    """Return the component's Deployment.

    `rollout` comes from `build_rollout_fields`. `replicas` is None if an autoscaler sets it.
    """
    labels = {**workload.labels, "app": workload.app}
    skeleton = workload.build_skeleton("apps/v1", "Deployment", labels, workload.annotations)
    metadata = omit_keys(skeleton["metadata"], "ownerReferences")
    spec: dict[str, Any] = {
        "selector": {"matchLabels": {"app": workload.app}},
        **rollout,
        "template": {"metadata": metadata, "spec": _build_pod_spec(workload)},
    }
    if replicas is not None:
        spec["replicas"] = replicas
    return {**skeleton, "spec": spec}


def build_rollout_fields(workload: Workload, *, config: KServeConfig) -> dict[str, Any]:
    """Return the component's deployment strategy, or else the configured default."""
    strategy = workload.raw.get("deploymentStrategy")
    if strategy:
        return {"strategy": strategy}
    rolling = {**ROLLING_UPDATE, **config.rollout}
    return {
        "strategy": {"type": "RollingUpdate", "rollingUpdate": rolling},
        "revisionHistoryLimit": 10,
        "progressDeadlineSeconds": 600,
    }


def _build_pod_spec(workload: Workload) -> dict[str, Any]:
    spec = workload.pod.build_spec()
    spec["containers"] = [
        readiness_probes.add_default({"imagePullPolicy": "IfNotPresent", **container}, workload)
        for container in spec["containers"]
    ]
    if spec.get("serviceAccount"):  # the API server gives both names of the field one value
        account = spec.get("serviceAccountName") or spec["serviceAccount"]
        spec |= {"serviceAccount": account, "serviceAccountName": account}
    return spec
