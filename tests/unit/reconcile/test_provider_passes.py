"""Additional providers get routes of their own, and their failures leave the primary alone."""

from datetime import UTC, datetime

import pytest

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.provider_support.installed import load_providers
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions, route_status
from ingressctl.plan.simulate import engine
from tests import builders
from tests.builders import inference_service
from tests.kingress.builders import build

ALONE = Settings(assume="ready", write=frozenset({"routes", "workloads"}))
KINDS = {
    "ingress": "Ingress",
    "istio": "VirtualService",
    "gateway_api": "HTTPRoute",
    "contour": "HTTPProxy",
}
PAIRS = [(first, second) for first in KINDS for second in KINDS if first != second]


def build_service(annotations=None, labels=None):
    meta = {"annotations": annotations or {}, "labels": labels or {}}
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": "iris:1"}]}}
    return inference_service(spec, name="iris", namespace="ml", **meta)


def reconcile(
    primary, additional, *objects, mode="Standard", settings=ALONE, providers=None, **ingress
):
    config = builders.config(
        mode, provider={mode: primary}, additionalProviders=additional, **ingress
    )
    snapshot = (
        Snapshot.of((builders.autoscaler(), build_service())).overlay(objects).overlay([config])
    )
    return engine.run(
        snapshot, settings, now=datetime(2030, 1, 1, tzinfo=UTC), providers=providers
    ).snapshot


def list_routes(snapshot):
    return {
        (obj["kind"], ref_of(obj).name): obj["spec"]
        for obj in snapshot
        if obj["kind"] in KINDS.values()
    }


def list_kinds(snapshot):
    return {kind for kind, _ in list_routes(snapshot)}


def get_condition(snapshot, kind="AdditionalRoutesReady"):
    service = route_status.decode(snapshot.get(ref_of(build_service())))
    return conditions.get_condition(service["status"], kind)


@pytest.mark.parametrize("setup", ["ingressctl", "beside"])
@pytest.mark.parametrize(("old", "new"), PAIRS)
def test_each_stage_has_exactly_the_routes_of_its_providers(old, new, setup):
    settings = ALONE.with_setup(setup)
    before = reconcile(old, [], settings=settings)
    added = reconcile(old, [new], *before, settings=settings)
    swapped = reconcile(new, [old], *added, settings=settings)
    dropped = reconcile(new, [], *swapped, settings=settings)

    assert list_kinds(dropped) == {KINDS[new]}
    assert list_routes(added) == list_routes(swapped) == list_routes(before) | list_routes(dropped)
    assert get_condition(added)["message"] == f"served by {new}"
    assert not get_condition(dropped)


def test_the_next_primary_keeps_its_routes_until_the_controller_restarts():
    outdated = Settings(assume="ready", write=ALONE.write, provider="ingress")
    assert list_kinds(reconcile("istio", ["ingress"], settings=outdated)) == {
        "Ingress",
        "VirtualService",
    }


@pytest.mark.parametrize(("old", "new"), PAIRS)
def test_a_paused_service_that_becomes_private_closes_at_both(old, new):
    private = build_service(
        {"ingressctl.dev/paused": "true"}, {"networking.kserve.io/visibility": "cluster-local"}
    )
    assert not list_routes(reconcile(old, [new], *reconcile(old, [new]).overlay([private])))


@pytest.mark.parametrize(("old", "new"), [("ingress", "istio"), ("istio", "ingress")])
def test_keys_withdraw_only_the_ingress(old, new):
    stored = reconcile(old, [new]).overlay([build_service({"ingressctl.dev/api-keys": "keys"})])
    after = reconcile(old, [new], *stored, secondHop="ingressctl/gateway")
    assert list_kinds(after) == {"VirtualService"}


@pytest.mark.parametrize(
    ("mode", "additional", "cause"),
    [
        ("Standard", "envoy", "envoy writes no route objects"),
        ("Standard", "gateway-api", "correct its name"),
        ("Knative", "ingress", "cannot rewrite the Host"),
    ],
)
def test_a_refused_provider_leaves_the_service_ready(mode, additional, cause):
    after = reconcile("istio", [additional], mode=mode)
    assert list_kinds(after) == {"VirtualService"}
    assert get_condition(after, "Ready")["status"] == "True"
    assert get_condition(after)["status"] == "False"
    assert cause in get_condition(after)["message"]


def test_contour_beside_an_ingress_needs_a_class_of_its_own():
    refused = reconcile("ingress", ["contour"], ingressClassName="nginx")
    assert "set ingress.httpProxyClassName" in get_condition(refused)["message"]
    both = reconcile("ingress", ["contour"], ingressClassName="nginx", httpProxyClassName="edge")
    classes = {kind: spec["ingressClassName"] for (kind, _), spec in list_routes(both).items()}
    assert classes == {"Ingress": "nginx", "HTTPProxy": "edge"}


@pytest.mark.parametrize(("old", "new"), [("istio", "contour"), ("contour", "istio")])
def test_two_providers_share_the_in_cluster_name(old, new):
    alone, both = (reconcile(old, added, mode="Knative") for added in ([], [new]))
    alias = Ref("", "Service", "ml", "iris")
    assert both.get(alias)["spec"] == alone.get(alias)["spec"]
    assert list_kinds(both) == {"VirtualService", "HTTPProxy"}


@pytest.mark.parametrize(("kind", "status"), [("Mapping", "True"), ("Ingress", "False")])
def test_a_plugin_takes_part_if_its_kind_is_its_own(kind, status):
    class Plugin(type(load_providers()["ingress"])):
        name, kinds = "plugin", (("networking.k8s.io", kind),)

        def emit(self, routes, *, reads):
            output = super().emit(routes, reads=reads)
            return replace(output, objects=tuple({**obj, "kind": kind} for obj in output.objects))

    after = reconcile("ingress", ["plugin"], providers={**load_providers(), "plugin": Plugin()})
    assert get_condition(after)["status"] == status
    assert after.get(Ref("networking.k8s.io", kind, "ml", "iris"))
    assert list_kinds(after) == {"Ingress"}


def test_a_provider_that_fails_keeps_its_routes_while_the_other_changes():
    before = reconcile("istio", ["gateway_api"])
    domains = [f"example{number}.org" for number in range(16)]  # too many for an HTTPRoute
    after = reconcile("istio", ["gateway_api"], *before, additionalIngressDomains=domains)
    assert list_routes(after)["HTTPRoute", "iris"] == list_routes(before)["HTTPRoute", "iris"]
    assert "iris-ml.example15.org" in list_routes(after)["VirtualService", "iris"]["hosts"]
    assert get_condition(after)["reason"] == "RouteLimitExceeded"


def test_a_route_of_another_owner_is_left_alone():
    foreign = build("networking.k8s.io/v1", "Ingress", "iris", "ml", spec={"rules": []})
    after = reconcile("istio", ["ingress"], foreign)
    assert list_routes(after)["Ingress", "iris"] == {"rules": []}
    assert get_condition(after)["reason"] == "ObjectNotOwned"
    assert get_condition(after, "Ready")["status"] == "True"


def test_each_provider_takes_its_own_of_the_selected_gateways():
    istio, gateway_api = (
        builders.INGRESS["ingressGateway"],
        builders.INGRESS["kserveIngressGateway"],
    )

    def select(names):
        service = build_service({"serving.kserve.io/ingress-gateways": names})
        return reconcile("istio", ["gateway_api"], service)

    assert list_kinds(select(istio)) == {"VirtualService"}
    routes = list_routes(select(f"{istio},{gateway_api}"))
    assert routes["VirtualService", "iris"]["gateways"] == [istio]
    assert [parent["name"] for parent in routes["HTTPRoute", "iris"]["parentRefs"]] == [
        "kserve-ingress-gateway"
    ]


@pytest.mark.parametrize("setup", ["ingressctl", "beside"])
def test_the_added_gateway_forwards_knatives_hosts_to_the_local_gateway(setup):
    after = reconcile(
        "istio", {"Knative": ["gateway_api"]}, mode="Knative", settings=ALONE.with_setup(setup)
    )
    backends = {
        host: spec["rules"][-1]["backendRefs"][0]["name"]
        for (kind, _), spec in list_routes(after).items()
        if kind == "HTTPRoute"
        for host in spec["hostnames"]
    }
    assert backends == {
        "iris.ml.example.com": "knative-local-gateway",
        "iris-predictor.ml.example.com": "knative-local-gateway",
    }


def test_the_condition_names_the_provider_once():
    service = build_service({"nginx.ingress.kubernetes.io/auth-type": "basic"})
    snapshot = reconcile("ingress", ["gateway_api"], service, ingressClassName="nginx")
    assert get_condition(snapshot)["message"].startswith("provider gateway_api gets no public")
