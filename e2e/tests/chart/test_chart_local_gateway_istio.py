"""The local Gateway of Istio's class ignores the defaults that are meant for public Gateways."""

import json

import yaml

from e2e import charts
from e2e.addons import manifests
from e2e.bed import bed as beds
from e2e.bed import go_modules, helm, istiod, poll

PARTS = (beds.CRDS,)
NAME = "ingressctl-local-istio"
PODS = {
    "hostNetwork": True,
    "priorityClassName": "edge",
    "containers": [{"name": "istio-proxy", "ports": [{"containerPort": 80, "hostPort": 80}]}],
}
DEFAULTS = {
    "deployment": {"spec": {"template": {"spec": PODS}}},
    "podDisruptionBudget": {"spec": {"minAvailable": 1}},
    "service": {
        "metadata": {"annotations": {"example.com/dns-name": "models.example.com"}},
        "spec": {
            "type": "LoadBalancer",
            "externalTrafficPolicy": "Local",
            "loadBalancerClass": "example.com/edge",
            "externalIPs": ["192.0.2.10"],
            "ports": [{"port": 80, "nodePort": 30080}],
        },
    },
}
INJECTOR_VALUES = {
    "global": {
        "hub": "registry.example.com",
        "tag": "1",
        "istioNamespace": istiod.NAMESPACE,
        "proxy": {"image": "proxyv2", "clusterDomain": "cluster.local"},
        "logging": {"level": "default:info"},
        "multiCluster": {},
        "sds": {"token": {"aud": "istio-ca"}},
    },
}


def start_istiod(bed):
    """Start istiod with its own template for the pods of Gateways."""
    chart = go_modules.download(go_modules.ISTIO) / "manifests/charts/istio-control/istio-discovery"
    templates = {"kube-gateway": (chart / "files" / "kube-gateway.yaml").read_text()}
    data = {
        "config": yaml.safe_dump({"defaultTemplates": [], "templates": templates}),
        "values": json.dumps(INJECTOR_VALUES),
    }
    injector = manifests.build_config_map(istiod.NAMESPACE, "istio-sidecar-injector", data)
    texts = {key: yaml.safe_dump(value) for key, value in DEFAULTS.items()}
    defaults = manifests.build_config_map(istiod.NAMESPACE, "defaults", texts)
    defaults["metadata"]["labels"] = {"gateway.istio.io/defaults-for-class": "istio"}
    manifests.apply(bed, [injector, defaults])
    bed.start_istiod("127.0.0.1", {"PILOT_ENABLE_GATEWAY_API_DEPLOYMENT_CONTROLLER": "true"})


def read(bed, kind):
    command = ("get", kind, NAME, "-n", charts.NAMESPACE, "--ignore-not-found", "-o=json")
    text = poll.until(f"Istio has created the {kind}", lambda: bed.kubectl(*command), seconds=120)
    return json.loads(text)


def test_it_gets_no_load_balancer_and_no_port_of_a_node(bed):
    charts.require_helm()
    charts.make_namespaces(bed)
    start_istiod(bed)
    values = {
        **helm.load_values("gateway-api"),
        "gatewayResource": {"create": True, "className": "istio"},
    }
    objects = charts.render(values)
    manifests.apply(bed, [obj for obj in objects if obj["metadata"]["name"] == "ingressctl-local"])

    service = read(bed, "service")
    assert service["spec"]["type"] == "ClusterIP"
    assert "externalIPs" not in service["spec"]
    assert not service["metadata"].get("annotations")
    targets = {port["port"]: port["targetPort"] for port in service["spec"]["ports"]}
    assert targets[80] == targets[9000] == 80
    pods = read(bed, "deployment")["spec"]["template"]["spec"]
    assert pods["priorityClassName"] == "edge"
    assert not pods.get("hostNetwork")
    ports = [port["containerPort"] for port in pods["containers"][0]["ports"]]
    assert ports == [15020, 15021, 15090]
    assert read(bed, "pdb")["spec"]["maxUnavailable"] == 1
