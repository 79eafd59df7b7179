"""With default settings, a mistake in the installation's ConfigMaps takes no URL down."""

import json
from contextlib import contextmanager

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Ref, ref_of
from ingressctl.reconcile.guard.approval import APPROVAL
from ingressctl.reconcile.resources import rbac
from tests import tiers
from tests.builders import inference_service
from tests.kingress.builders import build
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.network import PREDICT

NAMESPACE = "team-a"
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
TYPO_SERVICE = "locl.gateways.svc.cluster.local"


def build_service(name, mode, labels=()):
    model = {"modelFormat": {"name": "plain"}, "storageUri": "pvc://models/v1"}
    model["env"] = [{"name": "VERSION", "value": "v1"}]
    meta = {"annotations": {"serving.kserve.io/deploymentMode": mode}, "labels": dict(labels)}
    spec = {"predictor": {"model": model}}
    return inference_service(spec, name=name, namespace=NAMESPACE, **meta)


@contextmanager
def start(gateway, *services):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        cluster.apply(*PREREQUISITES, *services)
        cluster.settle()
        yield cluster


def apply(cluster, *objects):
    cluster.apply(*objects)
    cluster.run(30)


def configure(cluster, approval="", **ingress):
    config = cluster.installation.build_domain_config(**ingress)[0]
    config["metadata"]["annotations"] = {APPROVAL: approval}
    apply(cluster, config)


def edit_gateways(cluster, name, key, /, **fields):
    config = cluster.api.objects[Ref("", "ConfigMap", "knative-serving", name)]
    (entry,) = json.loads(config["data"][key])
    data = config["data"] | {key: json.dumps([entry | fields])}
    apply(cluster, installations.build_knative_config(name, data))


def get_held_id(cluster):
    stored = cluster.api.objects[Ref("", "ConfigMap", "kserve", rbac.BASELINE)]
    return json.loads(stored["data"]["default"])["held"]


def answers(cluster, host):
    return {answer.status for answer in cluster.network.send(host)} == {200}


def list_routes(cluster):
    kinds = ("VirtualService", "HTTPRoute", "Service")
    return {ref: obj["spec"] for ref, obj in cluster.api.objects.items() if ref.kind in kinds}


@pytest.mark.parametrize("private_count", [0, 5])
def test_a_typo_in_the_domain_is_held_for_the_only_public_service(private_count):
    private = (build_service(f"p{n}", "Standard", PRIVATE) for n in range(private_count))
    with start("istio", build_service("m", "Standard"), *private) as cluster:
        configure(cluster, domain="exmaple.com")
        assert answers(cluster, "m-team-a.example.com")
        configure(cluster, get_held_id(cluster), domain="exmaple.com")
        assert not answers(cluster, "m-team-a.example.com")


@pytest.mark.parametrize(
    ("gateway", "mode", "key", "value"),
    [
        ("istio", "Standard", "ingressGateway", "gateways/publc"),
        ("istio", "Knative", "ingressGateway", "gateways/publc"),
        ("istio", "Knative", "localGateway", "gateways/locl"),
        ("istio", "Knative", "localGatewayService", TYPO_SERVICE),
        ("istio", "Knative", "knativeLocalGatewayService", "local.gateways.svc.cluster.locl"),
        ("gateway_api", "Standard", "kserveIngressGateway", "gateway/public"),
        ("gateway_api", "Knative", "localGatewayService", TYPO_SERVICE),
    ],
)
def test_a_setting_that_names_a_missing_gateway_changes_no_route(gateway, mode, key, value, caplog):
    with start(gateway, build_service("m", mode)) as cluster:
        working = list_routes(cluster)
        configure(cluster, **{key: value})
        assert list_routes(cluster) == working
        assert value in caplog.text
        cluster.crash()
        cluster.start()
        cluster.run(30)
        assert list_routes(cluster) == working
        assert answers(cluster, "m-team-a.example.com")
        configure(cluster)
        assert not get_held_id(cluster)


def test_a_missing_gateway_is_held_for_one_of_many_services():
    others = (build_service(f"s{n}", "Standard") for n in range(5))
    with start("istio", build_service("m", "Knative"), *others) as cluster:
        configure(cluster, knativeLocalGatewayService=TYPO_SERVICE)
        assert answers(cluster, "m-team-a.example.com")


@pytest.mark.parametrize(
    ("gateway", "name", "key", "fields"),
    [
        ("istio", "config-istio", "external-gateways", {"name": "publc"}),
        ("istio", "config-istio", "external-gateways", {"name": "local"}),
        ("istio", "config-istio", "local-gateways", {"name": "locl"}),
        ("istio", "config-istio", "local-gateways", {"service": TYPO_SERVICE}),
        ("gateway_api", "config-gateway", "local-gateways", {"gateway": "gateways/locl"}),
    ],
)
def test_a_change_of_knatives_gateways_waits_for_approval(gateway, name, key, fields):
    with start(gateway, build_service("m", "Knative")) as cluster:
        working = list_routes(cluster)
        edit_gateways(cluster, name, key, **fields)
        assert list_routes(cluster) == working
        assert answers(cluster, "m-predictor-team-a.example.com")
        assert get_held_id(cluster)
        configure(cluster, get_held_id(cluster))
        assert not get_held_id(cluster)


def test_a_service_can_become_private_while_its_gateways_are_held():
    with start("istio", build_service("m", "Knative")) as cluster:
        edit_gateways(cluster, "config-istio", "external-gateways", name="publc")
        configure(cluster, ingressGateway="gateways/publc")
        apply(cluster, build_service("m", "Knative", PRIVATE))
        assert not answers(cluster, "m-team-a.example.com")
        assert not answers(cluster, "m-predictor-team-a.example.com")


def test_the_correction_of_an_approved_typo_is_not_held():
    with start("istio", build_service("m", "Knative")) as cluster:
        configure(cluster, localGatewayService=TYPO_SERVICE)
        configure(cluster, get_held_id(cluster), localGatewayService=TYPO_SERVICE)
        assert not answers(cluster, "m-team-a.example.com")
        configure(cluster)
        assert answers(cluster, "m-team-a.example.com")


def test_a_baseline_without_gateways_holds_nothing():
    with start("istio", build_service("m", "Knative")) as cluster:
        cluster.crash()
        stored = cluster.api.objects[Ref("", "ConfigMap", "kserve", rbac.BASELINE)]
        baseline = json.loads(stored["data"]["default"])
        del baseline["inputs"]["gateways"]
        data = {"default": json.dumps(baseline)}
        cluster.apply(build("v1", "ConfigMap", rbac.BASELINE, "kserve", data=data))
        cluster.start()
        cluster.run(30)
        assert not get_held_id(cluster)
        assert answers(cluster, "m-team-a.example.com")


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize("gateway", tiers.sample(["istio", "gateway_api"]))
def test_a_typo_in_the_path_is_held(gateway, mode):
    def is_served(prefix):
        sent = cluster.network.send("example.com", f"/{prefix}/{NAMESPACE}/m{PREDICT}")
        return {answer.status for answer in sent} == {200}

    old, new = (f"/{name}/{{{{ .Namespace }}}}/{{{{ .Name }}}}" for name in ("serving", "servng"))
    with start(gateway, build_service("m", mode)) as cluster:
        configure(cluster, pathTemplate=old)
        assert is_served("serving")
        configure(cluster, pathTemplate=new)
        cluster.crash()
        cluster.start()
        cluster.run(30)
        assert is_served("serving")
        configure(cluster, get_held_id(cluster), pathTemplate=new)
        assert (is_served("serving"), is_served("servng")) == (False, True)


def test_a_typo_is_held_for_one_of_many_services():
    others = (build_service(f"k{n}", "Knative") for n in range(5))
    with start("istio", build_service("m", "Standard"), *others) as cluster:
        configure(cluster, domainTemplate="{{ .Name }}{{ .Namespace }}.{{ .IngressDomain }}")
        assert answers(cluster, "m-team-a.example.com")


def set_gateway_hosts(cluster, *hosts):
    gateway, _ = installations.build_istio_gateway(cluster.installation.listeners[0])
    gateway["spec"]["servers"][0]["hosts"] = list(hosts)
    cluster.apply(gateway)
    return cluster.api.objects[ref_of(gateway)]["spec"]["servers"][0]["hosts"]


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_a_gateway_that_follows_the_typo_keeps_the_held_hosts_until_the_approval(mode):
    with start("istio", build_service("m", mode)) as cluster:
        set_gateway_hosts(cluster, "*.example.com", "wiki.example.org")
        assert set_gateway_hosts(cluster, "*.exmaple.com") == ["*.exmaple.com", "*.example.com"]
        apply(cluster, *cluster.installation.build_domain_config("exmaple.com"))
        assert answers(cluster, "m-team-a.example.com")
        configure(cluster, get_held_id(cluster), domain="exmaple.com")
        assert set_gateway_hosts(cluster, "*.exmaple.com") == ["*.exmaple.com"]


@pytest.mark.parametrize(
    ("gateway", "is_admitted"), [("istio", False), ("istio", True), ("gateway_api", True)]
)
def test_a_first_domain_gets_knatives_hosts_if_the_gateway_admits_them(gateway, is_admitted):
    with start(gateway, build_service("m", "Knative")) as cluster:
        if not is_admitted:
            set_gateway_hosts(cluster, "*.example.com")
        apply(cluster, *cluster.installation.build_domain_config("example.org"))
        assert answers(cluster, "m-predictor-team-a.example.com")
        assert answers(cluster, "m-predictor-team-a.example.org") == is_admitted
        assert all(map(ingresses.is_ready, cluster.api.list_kind(ingresses.KIND)))
