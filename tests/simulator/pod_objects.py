"""The object of a simulated pod, with the status that Kubernetes would give it."""

import json
import zlib

from ingressctl.api.refs import labels_of
from tests.kingress.builders import build

NO_NODE = "0/1 nodes are available: 1 Insufficient nvidia.com/gpu."
OVER_QUOTA = 'pods "m-1" is forbidden: exceeded quota: team, requested: pods=1'
DENIED = 'admission webhook "policy.example.com" denied the request: the image is not signed'
GATED = "Scheduling is blocked due to non-empty scheduling gates"
_KILLED = {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}


def build_pod(pods, **meta):
    digest = zlib.crc32(json.dumps(pods.template, sort_keys=True).encode())
    meta["labels"] = {**labels_of(pods.template), "pod-template-hash": f"h{digest:x}"}
    pod = build("v1", "Pod", pods.name, pods.deployment.namespace, meta=meta)
    return {**pod, "spec": {"containers": pods.template["spec"]["containers"]}}


def _build_failed_download(pods):
    initializer = {
        "name": "storage-initializer",
        "restartCount": pods.restarts,
        "state": {"waiting": {"reason": "CrashLoopBackOff"}},
        "lastState": {"terminated": {"exitCode": 1, "message": "no such bucket"}},
    }
    server = {"name": "kserve-container", "state": {"waiting": {"reason": "PodInitializing"}}}
    return {
        "phase": "Pending",
        "conditions": [{"type": "PodScheduled", "status": "True"}],
        "initContainerStatuses": [initializer],
        "containerStatuses": [server],
    }


def build_status(pods):
    if pods.lacks:
        refusal = {"status": "False", "reason": "Unschedulable", "message": NO_NODE}
        if pods.is_gated:
            refusal |= {"reason": "SchedulingGated", "message": GATED}
        return {"phase": "Pending", "conditions": [{"type": "PodScheduled", **refusal}]}
    if pods.is_downloading:
        return _build_failed_download(pods)
    container = {
        "name": pods.template["spec"]["containers"][0]["name"],
        "ready": pods.is_ready,
        "restartCount": pods.restarts,
        "state": {"running": {"startedAt": pods.started_at}},
    }
    if pods.is_crashed:
        container["state"] = {"waiting": {"reason": "CrashLoopBackOff"}}
    if pods.is_crashed or pods.restarts:
        container["lastState"] = _KILLED
    ready = {"type": "Ready", "status": str(pods.is_ready), "lastTransitionTime": pods.changed_at}
    evicted = [{"type": "DisruptionTarget", "status": "True"}] if pods.is_evicted else []
    return {
        "phase": "Running",
        "podIP": pods.address,
        "conditions": [ready, *evicted],
        "containerStatuses": [container],
    }
