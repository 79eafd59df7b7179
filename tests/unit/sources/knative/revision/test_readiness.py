"""How a Revision's conditions follow its Deployment, pods and PodAutoscaler."""

import pytest

from ingressctl.api.knative import keys
from ingressctl.extensions.serving.resources import DEPLOYMENT, POD, POD_AUTOSCALER, REVISION
from tests.unit.sources.knative.revision.cluster import WORKLOAD, Cluster, build_spec, deploy

PROGRESSING = {"type": "Progressing", "status": "True"}
OVERDUE = {"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"}
UNSCHEDULABLE = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
NO_IMAGE = {"name": "model", "state": {"waiting": {"reason": "ErrImagePull", "message": "100%"}}}


def report_scale(cluster, ready, *, is_initialized):
    conditions = [
        {"type": "Ready", "status": ready},
        {"type": "ScaleTargetInitialized", "status": "True" if is_initialized else "Unknown"},
    ]
    status = {"serviceName": "iris", "conditions": conditions, "actualScale": 1, "desiredScale": -1}
    cluster.apply(POD_AUTOSCALER, status=status)


def start_pod(cluster, **status):
    cluster.apply(DEPLOYMENT, WORKLOAD, status={"conditions": [PROGRESSING]})
    cluster.apply(POD, metadata={"labels": cluster.template["metadata"]["labels"]}, status=status)


def build_exit(name, **terminated):
    return {"name": name, "lastState": {"terminated": terminated}}


def test_a_revision_is_ready_from_its_initial_scale_on_even_at_zero():
    cluster = deploy()
    start_pod(cluster)
    report_scale(cluster, "Unknown", is_initialized=False)
    assert cluster.get_condition("Ready")[:2] == ("Unknown", "Deploying")
    for active in ("True", "False"):
        report_scale(cluster, active, is_initialized=True)
        assert cluster.get_condition("Ready")[0] == "True"
        assert cluster.get_condition("Active")[0] == active
    status = cluster.get(REVISION)["status"]
    assert (status["actualReplicas"], status.get("desiredReplicas")) == (1, None)


def test_a_simulation_assumes_that_the_pods_start():
    cluster = Cluster(assume="ready")
    cluster.apply(REVISION, spec=build_spec(image="example.com/iris:1"))
    assert cluster.get_condition("Ready")[0] == "True"


@pytest.mark.parametrize(
    ("terminated", "reason", "text"),
    [
        ({"exitCode": 5, "message": "no model"}, "ExitCode5", "Container failed with: no model"),
        ({"exitCode": 5, "message": "\nno model\n"}, "ExitCode5", "failed with: no model"),
        ({"exitCode": 137, "reason": "OOMKilled"}, "ExitCode137", "out of memory"),
        ({"exitCode": 0}, "ExitCode0", "exited with no error"),
    ],
)
def test_a_crash_fails_the_revision_until_a_pod_is_ready(terminated, reason, text):
    cluster = deploy()
    cluster.apply(REVISION, metadata={"labels": {keys.ROUTING_STATE: "active"}})
    start_pod(cluster, containerStatuses=[build_exit("model", **terminated)])
    status, actual, message = cluster.get_condition("Ready")
    assert (status, actual) == ("False", reason)
    assert text in message
    assert cluster.get(POD_AUTOSCALER)["spec"]["reachability"] == "Unreachable"
    cluster.apply(DEPLOYMENT, WORKLOAD, status={"readyReplicas": 1, "availableReplicas": 1})
    report_scale(cluster, "True", is_initialized=True)
    assert cluster.get_condition("Ready")[0] == "True"


@pytest.mark.parametrize(
    ("status", "reason"),
    [
        ({"containerStatuses": [NO_IMAGE]}, "ErrImagePull"),
        ({"initContainerStatuses": [build_exit("storage-initializer", exitCode=1)]}, "ExitCode1"),
    ],
)
def test_a_stuck_pod_fails_at_the_deadline_and_the_cause_outlives_it(status, reason):
    cluster = deploy()
    start_pod(cluster, **status)
    assert cluster.get_condition("Ready")[0] == "Unknown"
    cluster.apply(DEPLOYMENT, WORKLOAD, status={"conditions": [OVERDUE]})
    assert cluster.get_condition("Ready")[:2] == ("False", reason)
    report_scale(cluster, "False", is_initialized=False)
    cluster.apply(DEPLOYMENT, WORKLOAD, spec={"replicas": 0}, status={"conditions": [PROGRESSING]})
    assert cluster.get_condition("Ready")[:2] == ("False", reason)


@pytest.mark.parametrize(("setting", "ready"), [("false", "False"), ("true", "Unknown")])
def test_an_unschedulable_pod_fails_unless_nodes_are_added_on_demand(setting, ready):
    cluster = deploy()
    cluster.configure("deployment", {"pod-is-always-schedulable": setting})
    start_pod(cluster, conditions=[UNSCHEDULABLE])
    assert cluster.get_condition("Ready")[0] == ready


def test_a_rejected_pod_is_reported():
    cluster = deploy()
    failure = {
        "type": "ReplicaFailure",
        "status": "True",
        "reason": "FailedCreate",
        "message": "quota",
    }
    cluster.apply(DEPLOYMENT, WORKLOAD, status={"conditions": [PROGRESSING, failure]})
    assert cluster.get_condition("Ready") == ("False", "FailedCreate", "quota")
