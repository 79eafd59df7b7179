"""The documented change of domain, there and back, fails no request and opens no model."""

import json

from e2e.addons import chart
from e2e.bed import bed as beds
from e2e.history import installations, load
from e2e.history.moves import NEW_DOMAIN, OLD, Move
from e2e.history.service import MODES, Service
from e2e.history.steps import State
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.finding_codes import codes

PARTS = (beds.CONTROLLERS,)
LAYERS = (installations.ENVOY_GATEWAY, installations.ISTIO)


def with_domains(values, primary, *additional):
    ingress = {
        "ingressDomain": primary.domain,
        "additionalIngressDomains": [endpoint.domain for endpoint in additional],
    }
    return apply_merge_patch(values, {"configuration": {"ingress": ingress}})


def change_domain(move, values, routes, old, new):
    assert codes.URL_STOPS_ANSWERING not in move.upgrade("add", with_domains(values, old, old, new))
    assert codes.URL_STOPS_ANSWERING in move.upgrade("change", with_domains(values, new, old, new))
    move.start_clients_during_hold(new)
    move.edit("canary")
    move.restart_controller()
    move.edit("promote")
    move.stop_clients(old)
    move.approve()
    move.wait_until_absent("isvc,ig", old.domain)
    assert codes.URL_STOPS_ANSWERING in move.upgrade("drop", with_domains(values, new))
    move.approve()
    move.wait_until_absent(routes, old.domain)


def test_there_and_back(bed, pods, layer):
    shell = layer.install(bed, "--set massChangeGuard.percent=0")
    values = json.loads(shell.run("helm get values ingressctl -n ingressctl -o json"))
    routes = "virtualservices" if layer is installations.ISTIO else "httproutes"
    states = {
        Service(layer, mode, f"{name}-{mode.lower()}"): State(has_keys=name == "keys")
        for name in ("open", "keys")
        for mode in MODES
    }
    move = Move(bed, shell, states)
    with move.serve():
        change_domain(move, values, routes, OLD, NEW_DOMAIN)
        change_domain(move, values, routes, NEW_DOMAIN, OLD)
    failures = move.list_failures()
    assert not failures, "\n".join(load.summarize(failures))
    chart.check_controllers(bed)
