"""A Service follows its pods to another port in steps, by way of the port's name."""

from ingressctl.sources.kserve.inferenceservice.workloads import port_changes
from ingressctl.sources.kserve.inferenceservice.workloads.port_changes import Pair

ROLLED_OUT = {"replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1}


def build_pair(number, name=None, status=ROLLED_OUT):
    port = {"containerPort": number} | ({"name": name} if name else {})
    template = {"spec": {"containers": [{"name": "kserve-container", "ports": [port]}]}}
    return Pair(
        {"spec": {"ports": [{"port": 80, "targetPort": number}]}},
        {"metadata": {}, "spec": {"replicas": 1, "template": template}, "status": status},
    )


def describe(pair):
    """Return the Service's target and the container's port."""
    [container] = pair.deployment["spec"]["template"]["spec"]["containers"]
    return pair.service["spec"]["ports"][0]["targetPort"], container["ports"][0]


def test_the_running_pods_name_their_port_first():
    step = port_changes.select_step(build_pair(9000), build_pair(8080))
    assert describe(step) == (8080, {"containerPort": 8080, "name": "serving"})


def test_the_service_then_targets_the_name():
    step = port_changes.select_step(build_pair(9000), build_pair(8080, "http"))
    assert describe(step) == ("http", {"containerPort": 8080, "name": "http"})


def test_without_pods_the_port_changes_at_once():
    desired = build_pair(9000)
    assert port_changes.select_step(desired, build_pair(8080, status={"replicas": 0})) == desired


def test_ports_with_different_names_can_fail_requests():
    stored = build_pair(8080, "old")
    assert port_changes.explain_loss(build_pair(9000, "old"), stored, takes_steps=True) == ""
    assert "one name" in port_changes.explain_loss(
        build_pair(9000, "new"), stored, takes_steps=True
    )


def build_dual_pair(grpc_target, http_target, annotations):
    pair = build_pair(8080, "http")
    template = pair.deployment["spec"]["template"]
    template["metadata"] = {"annotations": annotations}
    template["spec"]["containers"][0]["ports"].insert(0, {"name": "grpc", "containerPort": 9000})
    pair.service["spec"]["ports"] = [
        {"port": 9000, "targetPort": grpc_target},
        {"port": 80, "targetPort": http_target},
    ]
    return pair


def test_a_grpc_port_moves_to_the_agent_once_every_pod_has_one():
    desired = build_dual_pair(9081, 8080, {"logger": "true"})
    step = port_changes.select_step(desired, build_dual_pair(9000, 8080, {}))
    assert step == build_dual_pair(9000, 8080, {"logger": "true"})
    assert port_changes.select_step(desired, step) == desired


def test_rest_leaves_the_agent_of_a_grpc_port_without_new_pods():
    stored = build_dual_pair(9000, 9081, {"logger": "true"})
    desired = build_dual_pair(9081, 8080, {"logger": "true"})
    assert port_changes.select_step(desired, stored) == Pair(desired.service, stored.deployment)
