"""The other documented installations work on a cluster that has Istio."""

import json

import pytest

from e2e import charts, terminal
from e2e.addons import chart, istio, manifests
from e2e.bed import bed as beds
from e2e.bed import helm, poll
from e2e.terminal import Terminal
from ingressctl.api.kserve.config import configmaps

PARTS = (beds.CRDS, beds.CONTROLLERS)
MODEL = """
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris, namespace: default}
spec:
  predictor:
    containers: [{name: kserve-container, image: echo}]
"""
PROXY_CRD = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: proxies.gateway.example.org}
spec:
  group: gateway.example.org
  scope: Namespaced
  names: {kind: Proxy, plural: proxies}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
"""
TEMPLATES = {
    "provider.yaml": """
name: my-gateway
unit: host
kinds: [{group: gateway.example.org, kind: Proxy, version: v1}]
""",
    "proxy.yaml.j2": """
apiVersion: gateway.example.org/v1
kind: Proxy
metadata:
  name: "{{ route.name }}-{{ group.index }}-{{ host.index }}"
  namespace: "{{ route.namespace }}"
spec: {host: "{{ host.name }}"}
""",
    "read.yaml.j2": "",
}


@pytest.fixture(scope="module")
def address(bed, pods):
    return istio.install(bed)


@pytest.fixture(scope="module")
def shell(bed, pods):
    charts.require_helm()
    charts.make_namespaces(bed)
    return Terminal(bed)


@pytest.fixture
def install(bed, shell):
    """Provide a function that runs a section's `helm install`, with one replica."""

    def run(heading, flags=""):
        command = terminal.read_helm_install(heading)
        shell.run(f"{command} --set replicas=1,gateway.replicas=1 {flags}")
        manifests.wait_for_deployments(bed, charts.NAMESPACE)

    yield run
    chart.check_controllers(bed)
    shell.run("""
        kubectl delete isvc --all --cascade=foreground
        helm uninstall ingressctl -n ingressctl --wait --cascade=foreground
    """)


def test_on_istio(bed, shell, install, address):
    install("On Istio")
    bed.apply(MODEL)
    secret = "-n istio-system secret ingressctl-ingressctl-self-signed"
    echoed = shell.run(f"""
        kubectl wait isvc/iris --for=condition=Ready --timeout=2m >&2
        kubectl get {secret} -o=jsonpath='{{.data.tls\\.crt}}' | base64 -d > gateway.crt
        curl -fsS --cacert gateway.crt --connect-to ::{address}: https://iris-default.example.com/
    """)
    assert json.loads(echoed)["host"] == "iris-default.example.com"
    assert shell.check() == []


def test_on_a_gateway_api_implementation(bed, shell, install, address):
    """The test cluster's istiod deploys no proxy for a Gateway, so only its verdict is checked."""
    install("On a Gateway API implementation")
    bed.apply(MODEL)
    shell.run("kubectl wait isvc/iris --for=condition=Ready --timeout=2m")
    attached = "-o=jsonpath={.status.listeners[*].attachedRoutes}"
    poll.until(
        "both listeners have the routes",
        lambda: bed.kubectl("get", "gtw", "ingressctl", "-n", charts.NAMESPACE, attached) == "2 2",
        seconds=60,
        interval=poll.KUBECTL_INTERVAL,
    )


def test_beside_kserve(bed, shell, install):
    config = {"ingress": json.dumps(configmaps.KSERVE_DEFAULTS["ingress"])}
    manifests.apply(bed, [manifests.build_config_map("kserve", "inferenceservice-config", config)])
    install("Take over the routes", "--set dryRun=false")
    codes = [finding["code"] for finding in shell.check()]
    assert codes == ["IC5706", "IC5710"], "only KServe and its Gateway are missing"


def test_the_chart_finds_kserve_in_kubeflows_namespace(bed, shell):
    shell.run("""
        kubectl delete configmap inferenceservice-config -n kserve --ignore-not-found
        kubectl create namespace kubeflow
        kubectl create configmap inferenceservice-config -n kubeflow
        kubectl create deployment kserve-controller-manager -n kubeflow --image=echo
    """)
    beside = f"{terminal.read_helm_install('Take over the routes')} --dry-run=server"
    instead = f"{terminal.read_helm_install('On Istio')} --dry-run=server"
    try:
        assert "--config-namespace=kubeflow" in shell.run(beside)
        assert "KServe's controller runs in namespace kubeflow" in shell.run(f"! {instead} 2>&1")
        shell.run(f"{instead} --set ignoreKServe=true")
    finally:
        shell.run("kubectl delete deployments,configmaps --all -n kubeflow")


def test_the_chart_opens_istios_counters_only_where_they_are_isolated(bed, shell):
    values = helm.CHART / "values" / "rollouts.yaml"
    render = f"helm template ingressctl {helm.CHART} -n ingressctl -f {values} --dry-run=server"
    forced = f"{render} --set networkPolicy.istioGateways=true"

    def add_policy(name, selector):
        metadata = {"name": name, "namespace": "istio-system"}
        kind = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy"}
        bed.apply(json.dumps({**kind, "metadata": metadata, "spec": {"podSelector": selector}}))

    shell.run("kubectl create namespace istio-system --dry-run=client -o yaml | kubectl apply -f -")
    try:
        add_policy("istiod", {"matchLabels": {"app": "istiod"}})
        assert "ingressctl-gates" not in shell.run(render)
        assert "no NetworkPolicy isolates all pods" in shell.run(f"! {forced} 2>&1")
        add_policy("default-allow-same-namespace-istio-system", {})
        assert "ingressctl-gates" in shell.run(render)
        assert "ingressctl-gates" in shell.run(forced)
        assert "ingressctl-gates" not in shell.run(f"{render} --set prometheusUrl=http://a:9090")
    finally:
        shell.run("kubectl delete networkpolicy --all -n istio-system")


def test_the_chart_opens_knatives_activator_only_where_it_is_isolated(bed, shell):
    values = helm.CHART / "values" / "rollouts.yaml"
    render = f"helm template ingressctl {helm.CHART} -n ingressctl -f {values} --dry-run=server"
    forced = f"{render} --set networkPolicy.knativeActivator=true"
    metadata = {"name": "allow-istio-gateways-to-activator", "namespace": "knative-serving"}
    policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata}
    bed.apply(
        json.dumps(
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "knative-serving"}}
        )
    )
    assert "ingressctl-comparisons" not in shell.run(render)
    assert "has no NetworkPolicy" in shell.run(f"! {forced} 2>&1")
    bed.apply(
        json.dumps({**policy, "spec": {"podSelector": {"matchLabels": {"app": "activator"}}}})
    )
    try:
        assert "ingressctl-comparisons" in shell.run(render)
        assert "ingressctl-comparisons" in shell.run(forced)
    finally:
        shell.run(f"kubectl delete networkpolicy {metadata['name']} -n knative-serving")


def test_as_the_network_layer_of_knative(shell, install):
    settings = "gateway.service.type=ClusterIP,gateway.drain.delaySeconds=0"
    install("As Knative's network layer", f"--set {settings}")
    assert shell.check() == []


def test_a_template_provider_for_a_new_kind(bed, shell, install):
    bed.apply(PROXY_CRD)
    values = {
        "providers": ["my-gateway"],
        "provider": "my-gateway",
        "templateProviders": {"my-gateway": {"files": TEMPLATES}},
        "gatewayResource": {"create": False},
        "tls": {"enabled": False},
    }
    (shell.folder / "provider.json").write_text(json.dumps(values))
    install("On Istio", "-f provider.json")
    bed.apply(MODEL)
    shell.run("kubectl wait isvc/iris --for=condition=Ready --timeout=2m")
    hosts = bed.kubectl("get", "proxies.gateway.example.org", "-o=jsonpath={.items[*].spec.host}")
    assert "iris-default.example.com" in hosts.split()
