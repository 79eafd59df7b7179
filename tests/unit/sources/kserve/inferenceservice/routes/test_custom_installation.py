"""Nothing is hard-coded: in a cluster with other names, the routes differ only by those names."""

import json

import pytest

from tests.unit.specification import INGRESS, PATH_TEMPLATE, Cluster, build_config_map

RENAMED = {
    "cluster.local": "k8s.internal",
    "example.com": "models.test",
    "edge": "mesh-system",
    "demo": "team-b",
    "iris": "wine",
}
TAGS = "annotations: {serving.kserve.io/enable-tag-routing: 'true'}"
PRIVATE = "labels: {networking.knative.dev/visibility: cluster-local}"
COMPONENTS = "transformer: {}, explainer: {}"
CANARIES = (
    "canary: [{trafficPercent: 20, predictor: {name: blue}},"
    " {trafficPercent: 5, predictor: {name: green}}]"
)
SETTINGS = PATH_TEMPLATE | {"additionalIngressDomains": ["a.test", "b.test"]}


def rename(text):
    for old, new in RENAMED.items():
        text = text.replace(old, new).replace(old.replace(".", r"\\."), new.replace(".", r"\\."))
    return text


def describe(cluster):
    objects = [(obj["metadata"]["name"], obj["spec"]) for obj in cluster.result.output.objects]
    urls = [cluster.status.get("url"), cluster.status.get("address")]
    return json.dumps([objects, urls, cluster.codes], indent=1)


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "ingress"])
@pytest.mark.parametrize(
    ("mode", "metadata", "spec"),
    [
        ("Standard", TAGS, f"{COMPONENTS}, {CANARIES}"),
        ("Standard", PRIVATE, CANARIES),
        ("Knative", TAGS, COMPONENTS),
        ("Knative", PRIVATE, COMPONENTS),
    ],
    ids=["standard", "standard-private", "knative", "knative-private"],
)
def test_other_names_change_only_the_names(provider, mode, metadata, spec):
    manifest = f"{{metadata: {{name: iris, namespace: demo, {metadata}}}, spec: {{{spec}}}}}"
    usual = Cluster(manifest, mode=mode, provider=provider, ingress=SETTINGS)
    custom = Cluster(
        rename(manifest),
        mode=mode,
        provider=provider,
        ingress=json.loads(rename(json.dumps(INGRESS | SETTINGS))),
        objects=[build_config_map("knative-serving", "config-domain", {"models.test": ""})],
        cluster_domain=RENAMED["cluster.local"],
    )
    assert describe(custom) == rename(describe(usual))


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_every_configured_gateway_serves_every_public_host(mode):
    gateways = ["edge/public", "edge/partners", "other/third"]
    shared = {"ingressGateways": gateways, "pathTemplateHosts": ["api.test", "ml.test"]}
    cluster = Cluster(mode=mode, ingress=SETTINGS | shared)
    own = "iris.demo" if mode == "Knative" else "iris-demo"
    urls = [f"http://{own}.{domain}/" for domain in ("example.com", "a.test", "b.test")]
    urls += ["http://api.test/demo/iris", "http://ml.test/demo/iris"]
    missing = [
        (url, name) for url in urls for name in gateways if not cluster.send(url, gateway=name)
    ]
    assert missing == []


def test_knative_mode_forwards_to_knatives_own_gateway_and_aliases_the_other():
    cluster = Cluster(
        mode="Knative",
        ingress={"knativeLocalGatewayService": "kourier.knative.svc.cluster.local"},
    )
    assert cluster.get_weights("http://iris.demo.example.com/") == {"kourier:80": 100}
    assert cluster.get("Service")["spec"]["externalName"] == "local.edge.svc.cluster.local"


@pytest.mark.parametrize(
    ("domain", "is_public"), [("svc.k8s.internal", False), ("k8s.internal", True)]
)
def test_the_service_domain_of_the_cluster_is_private(domain, is_public):
    cluster = Cluster(ingress={"ingressDomain": domain}, cluster_domain="k8s.internal")
    assert bool(cluster.list_hosts()) == is_public
