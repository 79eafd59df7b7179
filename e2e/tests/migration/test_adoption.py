"""Take over a gRPC-first service whose fields KServe's field manager owns."""

import json

from e2e import charts, controllers
from e2e.bed import bed as beds
from e2e.raw_services import VALUES, apply, available, eventually, get
from tests.apiserver.builders import config, get_condition_status
from tests.controller.kserve_status import KSERVE_STATUS, READY
from tests.controller.service_ports import grpc_first, ingress_ports
from tests.unit.plan.simulate.simulation import Simulation

PARTS = (beds.CRDS,)
FLAGS = ("--config-namespace=kserve", "--providers=ingress", "--settle-seconds=0")
RBAC = {**VALUES, "providers": ["ingress"]}


def with_probe(**handler):
    obj = grpc_first()
    obj["spec"]["predictor"]["containers"][0]["readinessProbe"] = handler
    return obj


def deploy_like_kserve(bed):
    apply(bed, config(enableGatewayApi=False), with_probe(tcpSocket={"port": 8080}))
    for obj in Simulation(get(bed, "inferenceservice", "iris"), "ingress", "kserve").snapshot:
        if obj["metadata"].get("ownerReferences"):
            bed.kubectl("create", "--field-manager=manager", "-f", "-", stdin=json.dumps(obj))
    available(bed, "iris-predictor")
    patch = ("--subresource=status", "--type=merge", "-p", json.dumps({"status": KSERVE_STATUS}))
    bed.kubectl("patch", "inferenceservice", "iris", "-n", "team-a", *patch)


def test_beside_then_alone(bed):
    def status():
        return get(bed, "inferenceservice", "iris")["status"]

    def routed_ports():
        return ingress_ports(get(bed, "ingress.networking.k8s.io", "iris")["spec"])

    charts.require_helm()
    charts.make_namespaces(bed)
    deploy_like_kserve(bed)
    beside = controllers.start_controller(bed, *FLAGS, "--beside=kserve", values=RBAC)
    eventually("route status", lambda: status()["annotations"].get(READY) == "True")
    assert {**status(), "annotations": {}} == {**KSERVE_STATUS, "annotations": {}}
    assert routed_ports() == {8080}
    beside.stop()

    apply(bed, with_probe(httpGet={"port": 8080}))
    controllers.start_controller(bed, *FLAGS, "--write=routes,workloads", values=RBAC)
    eventually("own status", lambda: READY not in status()["annotations"])
    assert get_condition_status({"status": status()}, "Ready") == "True", status()
    assert routed_ports() == {8080}
    ports = get(bed, "service", "iris-predictor")["spec"]["ports"]
    assert {(port["port"], port["targetPort"], port.get("appProtocol")) for port in ports} == {
        (80, 9000, "kubernetes.io/h2c"),
        (8080, 8080, None),
    }
    pod = get(bed, "deployment", "iris-predictor")["spec"]["template"]["spec"]
    assert "tcpSocket" not in pod["containers"][0]["readinessProbe"]
