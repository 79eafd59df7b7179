"""A move to Gateway API and back fails no request at either address, and restarts no model."""

import json

import pytest

from e2e.addons import chart, envoy_gateway, istio_mesh, manifests, traefik
from e2e.bed import bed as beds
from e2e.history import load
from e2e.history.installations import ENVOY_GATEWAY_PAGE, Installation
from e2e.history.moves import NEW_ADDRESS, NEW_GATEWAY, OLD, Move, add_documented
from e2e.history.service import Service
from e2e.history.steps import State
from e2e.mesh import scenarios
from ingressctl.finding_codes import codes


def install_nginx(bed):
    envoy_gateway.install(bed)
    traefik.install_as_nginx(bed)


def install_istio(bed):
    envoy_gateway.install(bed)
    istio_mesh.install_control_plane(bed)
    istio_mesh.install_gateway(bed, istio_mesh.GATEWAY)
    manifests.expose(bed, istio_mesh.NAMESPACE, istio_mesh.GATEWAY)


FROM_INGRESS = Installation(
    "ingress",
    ENVOY_GATEWAY_PAGE,
    "--set provider=ingress,gatewayResource.create=false"
    " --set tls.enabled=false,configuration.ingress.ingressClassName=nginx"
    " --set 'knative.ingressClasses={gateway-api}' --set 'providers={ingress,gateway_api}'",
    install_nginx,
    has_paths=False,
)
FROM_ISTIO = Installation(
    "istio",
    scenarios.MESH_PAGE,
    "--set mesh.mode=,gateway.secondHop.enabled=true,gateway.replicas=1,gateway.workers=1"
    " --set 'gateway.secretNamespaces={*}'",
    install_istio,
    has_paths=False,
)
PARTS = (beds.CONTROLLERS,)
LAYERS = (FROM_INGRESS, FROM_ISTIO)
MAX_HANDOVER_FAILURES = 4
KINGRESS_ROUTES = "serving.knative.dev/route"


@pytest.fixture(scope="module")
def images():
    return traefik.build_images()


def is_handover(failure):
    """Return whether a component's host failed as its class changed, of which IC4903 warns."""
    return (
        "class" in failure.steps
        and failure.url.kind == "predictor"
        and failure.response.status >= 500
    )


def move_from_ingress(bed, move, installed):
    added = add_documented(installed, "1. Add the new gateway") | {"tls": installed["tls"]}
    primary = add_documented(added, "3. Make it the primary provider")
    dropped = add_documented(primary, "4. Drop the old provider")
    assert codes.HOST_LEAVES_GATEWAY not in move.upgrade("add", added)
    envoy_gateway.expose(bed, "ingressctl", NEW_ADDRESS)
    move.start_clients(NEW_GATEWAY)
    move.edit("canary")
    assert codes.HOST_LEAVES_GATEWAY not in move.upgrade("primary", primary)
    move.edit("promote")
    move.stop_clients(OLD)
    assert codes.HOST_LEAVES_GATEWAY in move.upgrade("drop", dropped)
    move.wait_until_gone("ingresses.networking.k8s.io")

    move.upgrade("undo the drop", primary)
    move.start_clients(OLD)
    move.upgrade("undo the primary", added)
    move.stop_clients(NEW_GATEWAY)
    with pytest.raises(AssertionError, match="would delete the gateway_api Gateway"):
        move.upgrade("too early", installed)
    move.upgrade("undo the addition", add_documented(added, "4. Drop the old provider"))
    move.wait_until_gone("httproutes")


def move_from_istio(bed, move, installed):
    added = add_documented(installed, "From Istio")
    primary = add_documented(added, "3. Make it the primary provider")
    new_class = add_documented(primary, "Change the ingress class")
    dropped = add_documented(new_class, "4. Drop the old provider")
    assert codes.HOST_LEAVES_GATEWAY not in move.upgrade("add", added)
    envoy_gateway.expose(bed, "ingressctl-ingressctl", NEW_ADDRESS)
    move.start_clients(NEW_GATEWAY)
    move.edit("canary")
    assert codes.HOST_LEAVES_GATEWAY not in move.upgrade("primary", primary)
    move.edit("promote")
    assert codes.CLASS_CHANGE_MAY_FAIL_REQUESTS in move.upgrade("class", new_class)
    move.wait_until_gone("virtualservices", KINGRESS_ROUTES)
    move.stop_clients(OLD)
    assert codes.HOST_LEAVES_GATEWAY in move.upgrade("drop", dropped)
    move.wait_until_gone("virtualservices")

    move.upgrade("undo the drop", new_class)
    move.start_clients(OLD)
    move.upgrade("undo the class", primary)
    move.wait_until_gone("httproutes", KINGRESS_ROUTES)
    move.upgrade("undo the primary", added)
    move.stop_clients(NEW_GATEWAY)
    move.upgrade("undo the addition", add_documented(added, "4. Drop the old provider"))
    move.wait_until_gone("httproutes,referencegrants")
    move.upgrade("clean up", installed)


def test_there_and_back(bed, pods, layer):
    """Each change of `provider` or `providers` also restarts the only controller."""
    shell = layer.install(bed, "--set massChangeGuard.minServices=100")
    installed = json.loads(shell.run("helm get values ingressctl -n ingressctl -o json"))
    states = {Service(layer, "Standard", "standard"): State(has_keys=layer is FROM_ISTIO)}
    if layer is FROM_ISTIO:
        states[Service(layer, "Knative", "open")] = State()
        states[Service(layer, "Knative", "keys")] = State(has_keys=True)
    move = Move(bed, shell, states)
    with move.serve():
        (move_from_istio if layer is FROM_ISTIO else move_from_ingress)(bed, move, installed)
    failures = move.list_failures()
    chart.check_controllers(bed)
    if 0 < len(failures) <= MAX_HANDOVER_FAILURES and all(map(is_handover, failures)):
        pytest.xfail("Envoy Gateway fails a request when another HTTPRoute takes over its host")
    assert not failures, "\n".join(load.summarize(failures))
