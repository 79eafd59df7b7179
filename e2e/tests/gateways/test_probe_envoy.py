"""`probe` during a move from real Istio to real Envoy Gateway, with faults in a Lua filter."""

import base64
import json

import pytest

from e2e import probes
from e2e.addons import chart, envoy_gateway, istio_mesh, manifests
from e2e.bed import bed as beds
from e2e.history.moves import NEW_ADDRESS, OLD_ADDRESS, add_documented
from e2e.mesh import scenarios
from e2e.probes import NAMESPACE, build_service, get_host
from ingressctl.api.access import settings
from tests import tls

PARTS = (beds.CONTROLLERS,)
KNATIVE = {"serving.kserve.io/deploymentMode": "Knative", "autoscaling.knative.dev/window": "6s"}
FLAGS = (
    "--set mesh.mode=,gateway.secondHop.enabled=true,gateway.replicas=1,gateway.workers=1"
    " --set 'gateway.secretNamespaces={*}'"
)
GATEWAY = "ingressctl-ingressctl"
SCRIPT = f"""
function envoy_on_request(handle)
  local host = handle:headers():get(":authority")
  if host == "{get_host("asleep")}" then
    handle:respond({{[":status"] = "404"}}, "")
  elseif host == "{get_host("open")}" then
    handle:respond({{[":status"] = "302", location = "https://login.example.org/"}}, "")
  elseif host == "{get_host("locked")}" or host == "{get_host("secret")}" then
    handle:headers():replace(":authority", "{get_host("open")}")
  end
end
"""
LUA = {
    "name": "envoy.filters.http.lua",
    "typed_config": {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua",
        "default_source_code": {"inline_string": SCRIPT},
    },
}
FAULTS = {
    ("IC9001", "asleep"),
    ("IC9006", "open"),
    ("IC9004", "locked"),
    ("IC9003", "secret"),
    *(("IC9007", name) for name in ("asleep", "open", "locked")),
}


def build_istio_patch():
    chain = {"filter": {"name": "envoy.filters.network.http_connection_manager"}}
    patch = {
        "applyTo": "HTTP_FILTER",
        "match": {"context": "GATEWAY", "listener": {"filterChain": chain}},
        "patch": {"operation": "INSERT_FIRST", "value": LUA},
    }
    return "networking.istio.io/v1alpha3", "EnvoyFilter", {"configPatches": [patch]}


def build_envoy_gateway_patch():
    operation = {"op": "add", "jsonPath": "..http_filters", "path": "/0", "value": LUA}
    patch = {
        "type": "type.googleapis.com/envoy.config.listener.v3.Listener",
        "name": f"{istio_mesh.NAMESPACE}/{GATEWAY}/https",
        "operation": operation,
    }
    target = {"group": "gateway.networking.k8s.io", "kind": "Gateway", "name": GATEWAY}
    spec = {"targetRef": target, "type": "JSONPatch", "jsonPatches": [patch]}
    return "gateway.envoyproxy.io/v1alpha1", "EnvoyPatchPolicy", spec


@pytest.fixture(scope="module")
def prober(bed, pods):
    envoy_gateway.install(bed)
    istio_mesh.install_control_plane(bed)
    istio_mesh.install_gateway(bed, istio_mesh.GATEWAY)
    manifests.expose(bed, istio_mesh.NAMESPACE, istio_mesh.GATEWAY)
    shell = scenarios.install(bed, scenarios.MESH_PAGE, FLAGS)
    chart.wait_for_release(bed)
    installed = json.loads(shell.run("helm get values ingressctl -n ingressctl -o json"))
    (shell.folder / "values.json").write_text(json.dumps(add_documented(installed, "From Istio")))
    shell.run("helm upgrade ingressctl templates/chart -n ingressctl -f values.json")
    chart.wait_for_release(bed)
    envoy_gateway.expose(bed, GATEWAY, NEW_ADDRESS)

    bed.kubectl("create", "namespace", NAMESPACE)
    bed.kubectl(
        "create", "secret", "generic", "keys", "-n", NAMESPACE, f"--from-literal=a={'k' * 32}"
    )
    services = [
        build_service("open"),
        build_service("asleep", KNATIVE, minReplicas=0),
        build_service("secret", KNATIVE, probes.PRIVATE, minReplicas=0),
        build_service("locked", KNATIVE | {settings.API_KEYS: "keys"}, minReplicas=0),
    ]
    manifests.apply(bed, services)
    shell.run(f"kubectl wait isvc --all -n {NAMESPACE} --for=condition=Ready --timeout=5m")
    secret = ("secret", f"{GATEWAY}-self-signed", "-n", istio_mesh.NAMESPACE)
    certificate = bed.kubectl("get", *secret, r"-o=jsonpath={.data.tls\.crt}")
    (bed.folder / "ca.pem").write_bytes(base64.b64decode(certificate))
    return probes.Prober(bed, bed.folder / "ca.pem")


def test_a_healthy_cluster_is_clean_and_stays_at_zero(bed, prober):
    scenarios.wait_for_zero_pods(bed, "asleep", NAMESPACE)
    report = prober.expect(set())
    seen = {(item["address"], item["url"], item["status"]) for item in report["probes"]}
    for address in (OLD_ADDRESS, NEW_ADDRESS):
        for name, status in {"open": 200, "asleep": 200, "locked": 401, "secret": 404}.items():
            assert (f"https://{address}:443", f"https://{get_host(name)}", status) in seen
    selector = "--selector=serving.kserve.io/inferenceservice=asleep"
    assert not bed.kubectl("get", "pods", "-n", NAMESPACE, selector, "-o=name")

    prober.expect(set(), "asleep", "-n", NAMESPACE, "--wake", "--response-timeout=2m")
    assert bed.kubectl("get", "pods", "-n", NAMESPACE, selector, "-o=name")


@pytest.mark.parametrize(
    ("build_patch", "address"),
    [(build_istio_patch, OLD_ADDRESS), (build_envoy_gateway_patch, NEW_ADDRESS)],
    ids=["istio", "envoy_gateway"],
)
def test_faults_at_one_gateway(bed, prober, build_patch, address):
    version, kind, spec = build_patch()
    metadata = {"name": "faults", "namespace": istio_mesh.NAMESPACE}
    manifests.apply(
        bed, [{"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}]
    )
    try:
        report = prober.expect(FAULTS)
    finally:
        bed.kubectl("delete", kind, "faults", "-n", istio_mesh.NAMESPACE)
    own = (item for item in report["findings"] if item["code"] != "IC9007")
    assert all(f" at {address}" in item["message"] for item in own)


def test_a_certificate_from_another_authority(bed, prober):
    (bed.folder / "other.pem").write_bytes(tls.Authority().pem)
    stranger = probes.Prober(bed, bed.folder / "other.pem")
    report = stranger.expect({("IC9002", "open")}, "open", "-n", NAMESPACE)
    assert len(report["findings"]) == 2
