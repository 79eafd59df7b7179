"""A Standard-mode canary gets its share from every caller, and no caller loses a request."""

import json
import shlex
from dataclasses import replace

import pytest

from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.records import replace as replace_settings
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import HPA, VIRTUAL_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.inferenceservice import views
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass
from tests import tiers
from tests.access import builders
from tests.cli import cli_runner
from tests.kingress.builders import build
from tests.predictions import releases
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.in_cluster_callers import (
    ALIAS,
    ALIAS_HOST,
    BEHIND_TRANSFORMER,
    CALLERS,
    CANARY,
    PLAIN,
    ask,
    deploy,
    get_generation,
    measure,
    read_bypass,
    read_status,
    require_answers,
    start,
)
from tests.simulator.installations import ROUTER_IMAGE, Installation
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import GRAPH, MAPPING, PREREQUISITES, SERVICE, Model
from tests.webhook.harness import apply_patch


def build_reader(cluster):
    installation = cluster.installation
    listed = frozenset(ref.group_kind for ref in cluster.api.objects)
    settings = replace_settings(installation.settings, listed=listed)
    return Reader(cluster.snapshot, settings, providers=installation.providers)


def review(cluster, manifest):
    return decisions.review_object(manifest, cluster.get(manifest), build_reader(cluster)).errors


def build_with_canary(desired):
    return replace(desired, **CANARY).build()[SERVICE]


def read_configured(cluster, folder):
    status = json.loads(ask(cluster, folder, "canary", "m", "status", "-ojson").out)
    return status["variants"][1]["configured"]


def run_printed_patch(cluster, text):
    """Apply the kubectl command in a message, and return the patched manifest."""
    command = shlex.split(text.split("`")[1])
    _, _, kind, name, _, namespace, _, _, patch = command
    (stored,) = (
        obj
        for ref, obj in cluster.api.objects.items()
        if (ref.kind.lower(), ref.namespace, ref.name) == (kind, namespace, name)
    )
    metadata = {key: stored["metadata"].get(key, {}) for key in ("labels", "annotations")}
    manifest = build(
        stored["apiVersion"], stored["kind"], name, namespace, meta=metadata, spec=stored["spec"]
    )
    patched = apply_patch(json.loads(json.dumps(manifest)), json.loads(patch))
    cluster.apply(patched)
    cluster.settle()
    return patched


@pytest.mark.parametrize("gateway", ["istio", "gateway_api", "envoy"])
@pytest.mark.parametrize("caller", CALLERS)
def test_the_share_holds_through_a_canarys_life_and_no_request_fails(caller, gateway):
    desired, host = CALLERS[caller]
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start(cluster, desired)
        assert ALIAS not in cluster.api.objects
        cluster.pods.start_seconds[ROUTER_IMAGE] = 0.1
        require_answers(cluster, host)
        deploy(cluster, desired, **CANARY)
        assert measure(cluster, host) == {"v1": 80, "v2": 20}
        assert not read_bypass(cluster)
        assert read_status(cluster)["canaryStatuses"][0]["trafficPercent"] == 20
        assert {answer.status for answer in cluster.network.send_anonymous(ALIAS_HOST)} == {404}

        name = {"transformer": "m-transformer", "graph": GRAPH.name}.get(caller)
        moved = name and get_generation(cluster, name)
        deploy(cluster, desired, **CANARY | {"percent": 70})
        assert measure(cluster, host) == {"v1": 30, "v2": 70}
        deploy(cluster, desired, stable=Model("v2"))
        assert measure(cluster, host) == {"v2": 100}
        deploy(cluster, desired, stable=Model("v2"), canary=Model("v1", "green"), percent=10)
        assert measure(cluster, host) == {"v2": 90, "v1": 10}
        deploy(cluster, desired, stable=Model("v2"))
        assert moved == (name and get_generation(cluster, name))


def test_a_new_service_starts_its_transformer_once():
    with Cluster(installations.ISTIO) as cluster:
        start(cluster, replace(BEHIND_TRANSFORMER, **CANARY))
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 80, "v2": 20}
        assert get_generation(cluster, "m-transformer") == 1


def test_the_status_claims_no_share_until_the_transformer_has_moved(tmp_path):
    with Cluster(installations.ISTIO) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        cluster.pods.start_seconds["t1"] = 60
        cluster.apply(replace(BEHIND_TRANSFORMER, **CANARY).build()[SERVICE])
        cluster.run(40)
        assert read_bypass(cluster)["reason"] == "CallersMoving"
        assert read_status(cluster)["canaryStatuses"][0]["trafficPercent"] == 0
        assert read_configured(cluster, tmp_path) == 0
        cluster.settle()
        assert not read_bypass(cluster)
        assert read_configured(cluster, tmp_path) == 20


@pytest.mark.parametrize("caller", ["graph", "status.address"])
def test_wait_ends_only_when_the_callers_have_moved(caller, tmp_path):
    desired, host = CALLERS[caller]
    with Cluster(installations.ISTIO) as cluster:
        start(cluster, desired)
        cluster.pods.start_seconds |= {"v2": 0.1, ROUTER_IMAGE: 30}
        cluster.apply(replace(desired, **CANARY).build()[SERVICE])
        cluster.run(20 if caller == "graph" else 1)
        assert read_bypass(cluster)["reason"] == "CallersMoving"
        assert ask(cluster, tmp_path, "wait", "isvc/m").code == 3
        cluster.settle()
        assert ask(cluster, tmp_path, "wait", "isvc/m").code == 0
        assert measure(cluster, host) == {"v1": 80, "v2": 20}


@pytest.mark.parametrize("is_beside", [False, True], ids=["alone", "beside"])
@pytest.mark.parametrize("transformer", ["", "t1"])
def test_explain_agrees_with_the_requests_to_a_graph(is_beside, transformer, tmp_path):
    desired, host = CALLERS["graph"]
    with KServeCluster("istio") if is_beside else Cluster(installations.ISTIO) as cluster:
        start(cluster, replace(desired, transformer=transformer, **CANARY))
        output = ask(cluster, tmp_path, "explain", f"http://{host}/", "-ojson").out
        (call,) = json.loads(output)["calls"]
        shares = [round(100 * backend["share"]) for backend in call["attempt"]["backends"]]
        assert shares == list(measure(cluster, host).values()) == ([100] if is_beside else [80, 20])


def test_promote_refuses_a_canary_that_could_not_have_served(tmp_path):
    with KServeCluster("istio") as cluster:
        start(cluster, replace(BEHIND_TRANSFORMER, **CANARY))
        objects = [*PREREQUISITES, build_with_canary(BEHIND_TRANSFORMER)]
        manifest = releases.write(tmp_path / "m.json", objects)
        result = ask(cluster, tmp_path, "canary", "m", "promote", "-f", manifest)
        assert result.code == 2
        assert "canary blue has not served its share" in result.err
        offline = ("-f", manifest, "--setup", "beside", "--provider", "istio", "--dry-run")
        result = cli_runner.run("canary", "m", "promote", "-n", SERVICE.namespace, *offline)
        assert result.code == 0
        assert "warning: canary blue has not served its share" in result.err


def test_beside_kserve_a_private_services_clients_must_be_told_the_alias():
    desired, _ = CALLERS["private service"]
    with KServeCluster("istio") as cluster:
        start(cluster, desired)
        edited = build_with_canary(desired)
        (refusal,) = review(cluster, edited)
        assert f"call http://{ALIAS_HOST}" in dict(refusal.args)["remedy"]
        edited["metadata"]["annotations"][SPLIT_IN_CLUSTER] = "true"
        assert not review(cluster, edited)
        cluster.apply(edited)
        cluster.settle()
        assert measure(cluster, ALIAS_HOST) == {"v1": 80, "v2": 20}
        assert not read_bypass(cluster)


def test_httproutes_use_the_local_gateway_of_istio():
    """KServe's usual cluster has Gateway API for Standard mode, and Istio for Knative."""
    installation = Installation("mixed", "gateway_api", more_providers=("istio",), added="istio")
    local = installation.listeners[1]
    installation.__dict__["listeners"] = tuple(
        replace(item, is_added=True) if item == local else item for item in installation.listeners
    )
    objects = [
        installations.build_istio_gateway(local)[0]
        if (obj["kind"], obj["metadata"]["name"]) == ("Gateway", "local")
        else obj
        for obj in (*installation.build_objects(), *installation.build_domain_config())
    ]
    with Cluster(installation, objects=objects) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        require_answers(cluster, PLAIN.format_host("m"))
        deploy(cluster, BEHIND_TRANSFORMER, **CANARY)
        assert Ref(*VIRTUAL_SERVICE, *ALIAS[2:]) in cluster.api.objects
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 80, "v2": 20}


@pytest.mark.parametrize("gateway", tiers.sample(["istio", "gateway_api", "envoy"]))
@pytest.mark.parametrize("caller", ["transformer", "graph"])
def test_beside_kserve_the_printed_edit_is_enough(caller, gateway):
    desired, host = CALLERS[caller]
    with KServeCluster(gateway, 1) as cluster:
        start(cluster, desired)
        require_answers(cluster, host)
        deploy(cluster, desired, **CANARY)
        assert measure(cluster, host) == {"v1": 100}
        assert read_bypass(cluster)
        reader = build_reader(cluster)
        (bypass,) = split_bypass.find_bypasses(
            views.read(cluster.api.objects[SERVICE], reader), reader
        )
        run_printed_patch(cluster, bypass.help)
        assert measure(cluster, host) == {"v1": 80, "v2": 20}
        assert not read_bypass(cluster)


def test_beside_kserve_a_share_is_refused_until_the_transformer_has_moved():
    with KServeCluster("istio", 1) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        require_answers(cluster, PLAIN.format_host("m"))
        edited = replace(BEHIND_TRANSFORMER, **CANARY).build()[SERVICE]
        assert not review(
            cluster, replace(BEHIND_TRANSFORMER, **CANARY | {"percent": 0}).build()[SERVICE]
        )
        (refusal,) = review(cluster, edited)
        moved = run_printed_patch(cluster, dict(refusal.args)["remedy"])
        edited["spec"]["transformer"] = moved["spec"]["transformer"]
        assert not review(cluster, edited)
        cluster.apply(edited)
        cluster.settle()
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 80, "v2": 20}


def test_without_a_local_gateway_nothing_claims_the_share():
    installation = installations.ISTIO
    objects = [
        obj
        for obj in (*installation.build_objects(), *installation.build_domain_config())
        if obj["metadata"]["name"] != "local"
    ]
    with Cluster(installation, objects=objects) as cluster:
        start(cluster, BEHIND_TRANSFORMER)
        (refusal,) = review(cluster, replace(BEHIND_TRANSFORMER, **CANARY).build()[SERVICE])
        assert "set ingress.localGateway" in dict(refusal.args)["remedy"]
        deploy(cluster, BEHIND_TRANSFORMER, **CANARY)
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 100}
        assert read_bypass(cluster)["reason"] == "NoCallerIsSplit"
        assert read_status(cluster)["canaryStatuses"][0]["trafficPercent"] == 0
        autoscaler = cluster.api.objects[Ref(*HPA, SERVICE.namespace, "m-predictor")]
        assert autoscaler["spec"]["minReplicas"] == 2
        assert get_generation(cluster, "m-transformer") == 1
        assert not review(
            cluster, replace(BEHIND_TRANSFORMER, **CANARY | {"percent": 5}).build()[SERVICE]
        )


@pytest.mark.parametrize("gateway", tiers.sample(["istio", "gateway_api", "envoy"]))
def test_a_later_policy_that_stops_the_gateway_fails_no_caller(gateway):
    spec = {"podSelector": {}, "ingress": [{"from": [{"podSelector": {}}]}]}
    policy = build("networking.k8s.io/v1", "NetworkPolicy", "own", SERVICE.namespace, spec=spec)
    with Cluster(installations.BY_NAME[gateway]) as cluster:
        start(cluster, replace(BEHIND_TRANSFORMER, **CANARY))
        require_answers(cluster, PLAIN.format_host("m"))
        cluster.apply(policy)
        cluster.run(90)
        assert measure(cluster, ALIAS_HOST) == {"v1": 100}
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 100}
        assert "NetworkPolicy" in read_bypass(cluster)["message"]


def test_a_foreign_domain_cannot_publish_the_alias_of_a_private_model():
    with Cluster(installations.ISTIO) as cluster:
        start(cluster, replace(PLAIN, is_private=True, **CANARY))
        spec = {"type": "ExternalName", "externalName": ALIAS_HOST}
        mapping = builders.mapping(MAPPING.name, "v1", "Service", "front")
        mapping["metadata"]["namespace"] = "other"
        step = {"serviceUrl": f"http://{ALIAS_HOST}/v1/models/m:predict"}
        graph = builders.graph(GRAPH.name, {}, "Standard", step)
        cluster.apply(build("v1", "Service", "front", "other", spec=spec), mapping, graph)
        cluster.settle()
        for host in (MAPPING.name, PLAIN.format_host(GRAPH.name)):
            assert 200 not in {answer.status for answer in cluster.network.send_anonymous(host)}


def test_false_moves_the_callers_back():
    with Cluster(installations.ISTIO) as cluster:
        start(cluster, replace(BEHIND_TRANSFORMER, **CANARY))
        require_answers(cluster, PLAIN.format_host("m"))
        manifest = replace(BEHIND_TRANSFORMER, **CANARY).build()[SERVICE]
        manifest["metadata"]["annotations"][SPLIT_IN_CLUSTER] = "false"
        cluster.apply(manifest)
        cluster.settle()
        assert measure(cluster, PLAIN.format_host("m")) == {"v1": 100}
        assert measure(cluster, ALIAS_HOST) == {"v1": 80, "v2": 20}
