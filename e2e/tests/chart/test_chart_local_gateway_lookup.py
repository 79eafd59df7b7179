"""What the chart decides about its local Gateway from the objects of a cluster with KServe."""

import json

import pytest

from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import crds, poll
from e2e.terminal import Terminal

PARTS = (beds.CRDS,)
GROUP = "gateway.envoyproxy.io"
INSTALL = (
    "helm upgrade --install ingressctl templates/chart -n ingressctl --create-namespace --no-hooks"
    " -f templates/chart/values/beside-kserve.yaml"
    " --set knative.enabled=false,webhook.enabled=false"
)
INGRESS = {"enableGatewayApi": True, "kserveIngressGateway": "kserve/public"}
PLATFORM = """
{apiVersion: v1, kind: Namespace, metadata: {name: kserve}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: envoy-gateway-system}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge}
spec:
  controllerName: gateway.envoyproxy.io/gatewayclass-controller
  parametersRef: {group: gateway.envoyproxy.io, kind: EnvoyProxy, name: edge, namespace: kserve}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public, namespace: kserve}
spec: {gatewayClassName: edge, listeners: [{name: http, port: 80, protocol: HTTP}]}
"""
ALIAS_ROUTE = """
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: %s-incluster, namespace: default}
spec: {parentRefs: [{name: ingressctl-local, namespace: kserve}]}
"""
GRAPH = """
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata: {name: shop, namespace: kserve}
spec:
  nodes:
    root: {routerType: Sequence, steps: [{serviceUrl: "http://iris-incluster.default.svc/v2"}]}
"""
CONTAINER = {"name": "envoy", "image": "envoy:1"}
SIDECAR = {**CONTAINER, "name": "shutdown-manager"}
HOST_PORT = {**CONTAINER, "ports": [{"containerPort": 10080, "hostPort": 80}]}


def patch_pods(**spec):
    return {"patch": {"value": {"spec": {"template": {"spec": spec}}}}}


@pytest.fixture(scope="module")
def shell(bed):
    kinds = {"EnvoyProxy": "envoyproxies", "ClientTrafficPolicy": "clienttrafficpolicies"}
    definitions = (crds.Schemaless(GROUP, *names, "v1alpha1") for names in kinds.items())
    manifests.apply(bed, list(map(crds.build_schemaless, definitions)))
    bed.kubectl("wait", "crd", f"envoyproxies.{GROUP}", "--for=condition=Established")
    bed.apply(PLATFORM)
    return Terminal(bed)


@pytest.fixture(autouse=True)
def _reset(bed, shell):
    configure(bed)
    set_class(bed)
    yield
    shell.run("helm uninstall ingressctl -n ingressctl --no-hooks")


def configure(bed, **settings):
    data = {"ingress": json.dumps({**INGRESS, **settings})}
    manifests.apply(bed, [manifests.build_config_map("kserve", "inferenceservice-config", data)])


def set_class(bed, **settings):
    metadata = {"name": "edge", "namespace": "kserve"}
    spec = {"provider": {"type": "Kubernetes", "kubernetes": settings}}
    proxy = {"apiVersion": f"{GROUP}/v1alpha1", "kind": "EnvoyProxy", "metadata": metadata}
    bed.kubectl("delete", "envoyproxy", "edge", "-n", "kserve", "--ignore-not-found")
    manifests.apply(bed, [{**proxy, "spec": spec}])


def has_local_gateway(bed):
    command = ("get", "gateways.gateway.networking.k8s.io", "-n", "kserve", "-o=name")
    return "ingressctl-local" in bed.kubectl(*command)


def read_settings(bed):
    text = bed.kubectl("get", "envoyproxy", "ingressctl-local", "-n", "kserve", "-o=json")
    return json.loads(text)["spec"]["provider"]["kubernetes"]


def test_a_dry_run_creates_none_but_keeps_one(bed, shell):
    shell.run(f"{INSTALL} --set dryRun=true")
    assert not has_local_gateway(bed)
    shell.run(INSTALL)
    assert "envoyHpa" not in read_settings(bed)
    shell.run(f"{INSTALL} --set dryRun=true")
    assert has_local_gateway(bed)


def test_it_stays_once_the_configuration_names_it(bed, shell):
    shell.run(INSTALL)
    service = "ingressctl-ingressctl-local.envoy-gateway-system.svc.cluster.local"
    configure(bed, localGateway="kserve/ingressctl-local", localGatewayService=service)
    shell.run(INSTALL)
    assert has_local_gateway(bed)


def test_only_an_alias_with_a_caller_prevents_its_removal(bed, shell):
    shell.run(INSTALL)
    for name in ("idle", "iris"):
        route = ALIAS_ROUTE % name
        shell.run(f"kubectl apply --server-side --field-manager=ingressctl -f - <<'END'{route}END")
    bed.apply(GRAPH)
    removal = f"{INSTALL} --set localGateway.create=false"
    refusal = shell.run(f"! {removal} 2>&1")
    assert "InferenceGraph kserve/shop calls iris-incluster.default" in refusal
    assert "idle" not in refusal

    bed.kubectl("delete", "inferencegraph", "shop", "-n", "kserve")
    shell.run(removal)
    assert not has_local_gateway(bed)


@pytest.mark.parametrize(
    "settings",
    [
        {"envoyService": {"patch": {"value": {"spec": {"clusterIP": "10.96.0.80"}}}}},
        {"envoyDeployment": patch_pods(containers=[HOST_PORT])},
        {"envoyDaemonSet": patch_pods(hostNetwork=True)},
    ],
)
def test_a_class_whose_patches_may_expose_it_gets_none(bed, shell, settings):
    set_class(bed, **settings)
    shell.run(INSTALL)
    assert not has_local_gateway(bed)


def test_an_installed_one_gives_up_the_host_ports_of_its_class(bed, shell):
    shell.run(INSTALL)
    set_class(bed, envoyDaemonSet={"name": "edge", **patch_pods(containers=[HOST_PORT])})
    shell.run(INSTALL)
    settings = read_settings(bed)
    assert "envoyDeployment" not in settings
    assert settings["envoyDaemonSet"]["name"].startswith("envoy-kserve-ingressctl-local-")
    pods = settings["envoyDaemonSet"]["patch"]["value"]["spec"]["template"]["spec"]
    assert pods == {"hostNetwork": False, "containers": [CONTAINER]}


def create_proxy(shell, gateway, spec):
    owner = f"{GROUP}/owning-gateway"
    labels = {f"{owner}-name": gateway, f"{owner}-namespace": "kserve"}
    metadata = {"name": "proxy", "namespace": "ingressctl", "labels": labels}
    spec = {"serviceAccountName": "ingressctl", "containers": [CONTAINER], **spec}
    pod = json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
    return shell.run(f"echo '{pod}' | kubectl create --dry-run=server -f - 2>&1 || true")


@pytest.mark.parametrize("spec", [{"hostNetwork": True}, {"containers": [HOST_PORT]}])
def test_only_its_pods_with_ports_of_the_node_are_refused(shell, spec):
    shell.run(INSTALL)
    poll.until(
        "the policy is in force",
        lambda: "a port of the node would expose" in create_proxy(shell, "ingressctl-local", spec),
        seconds=60,
    )
    assert "pod/proxy created" in create_proxy(shell, "public", spec)
    private = {"containers": [{**CONTAINER, "ports": [{"containerPort": 10080}]}, SIDECAR]}
    assert "pod/proxy created" in create_proxy(shell, "ingressctl-local", private)
