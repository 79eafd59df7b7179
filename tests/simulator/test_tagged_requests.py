"""A tagged request is answered by the version that it names, or fails with a reason."""

from collections import Counter
from dataclasses import replace

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT
from tests.cli import cli_runner
from tests.predictions import releases
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES, PRIVATE_TAG, SERVICE, Desired, Model
from tests.simulator.network import FORWARDING, TAG_HEADER
from tests.simulator.pods import NEVER

GATEWAYS = ("istio", "gateway_api", "envoy")
TAGS = {"Standard": ("stable", "blue"), "Knative": ("prev", "latest")}
CANARY = {"canary": Model("v2", "blue"), "percent": 30}
HOST = Desired("Standard", "Standard").format_host("m")
ALIAS = f"m-incluster.{SERVICE.namespace}"


def build(mode, **fields):
    return Desired(mode, "Standard", has_tags=True, **fields)


def deploy(cluster, desired, *, is_declared=False, calls_alias=False):
    manifests = desired.build()
    service = manifests[SERVICE]
    if is_declared:
        variable = {"name": "PROPAGATE_HEADERS", "value": f"x-tenant, {TAG_HEADER}"}
        service["spec"]["transformer"]["containers"][0].setdefault("env", []).append(variable)
    if calls_alias:
        service["spec"]["transformer"]["containers"][0]["args"] = [f"--predictor_host={ALIAS}"]
    cluster.apply(*filter(None, manifests.values()))
    cluster.settle()


def start_canary(cluster, desired, **options):
    cluster.apply(*PREREQUISITES)
    deploy(cluster, desired, **options)
    deploy(cluster, replace(desired, **CANARY), **options)


def measure(cluster, tag, host=HOST, **request):
    shares = Counter()
    for answer in cluster.network.send(host, headers={TAG_HEADER: tag}, **request):
        shares[answer.text] += round(100 * answer.share)
    return dict(shares)


def read_refusal(cluster, tag, host=HOST, **request):
    (answer,) = cluster.network.send(host, headers={TAG_HEADER: tag}, **request)
    assert answer.status in (400, 500)
    return answer.text


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("mode", TAGS)
def test_a_transformer_that_may_drop_the_tag_refuses_it_and_names_a_host_that_works(mode, gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start_canary(cluster, build(mode, transformer="t1"))
        assert measure(cluster, "") == {"v1": 70, "v2": 30}
        for tag, version in zip(TAGS[mode], ("v1", "v2"), strict=True):
            host = build(mode).format_host(f"{tag}-m-predictor")
            assert f"{host} for {tag}" in read_refusal(cluster, tag)
            assert measure(cluster, tag, host) == {version: 100}


@pytest.mark.parametrize("gateway", GATEWAYS)
@pytest.mark.parametrize("mode", TAGS)
def test_the_tag_selects_the_predictor_behind_a_transformer_that_forwards_it(mode, gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        desired = build(mode, transformer=FORWARDING)
        start_canary(cluster, desired, is_declared=True, calls_alias=mode == "Knative")
        assert [measure(cluster, tag) for tag in TAGS[mode]] == [{"v1": 100}, {"v2": 100}]
        assert measure(cluster, "") == {"v1": 70, "v2": 30}
        assert "names no version" in read_refusal(cluster, "red")
        alias = cluster.network.send_anonymous(f"{ALIAS}.svc.cluster.local")
        assert {answer.status for answer in alias} == {404}


@pytest.mark.parametrize("mode", TAGS)
def test_beside_kserve_the_transformer_must_call_the_alias(mode):
    desired = build(mode, transformer=FORWARDING)
    with KServeCluster("istio", 1) as cluster:
        start_canary(cluster, desired, is_declared=True)
        assert "not known to forward" in read_refusal(cluster, TAGS[mode][1])
        deploy(cluster, replace(desired, **CANARY), is_declared=True, calls_alias=True)
        assert measure(cluster, TAGS[mode][1]) == {"v2": 100}


@pytest.mark.parametrize("gateway", GATEWAYS)
def test_moving_a_knative_transformer_to_the_alias_loses_no_request_and_keeps_the_predictor(
    gateway,
):
    desired = build("Knative", transformer=FORWARDING)
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        start_canary(cluster, desired)

        def check():
            assert set(measure(cluster, "")) <= {"v1", "v2"}
            assert "v1" not in measure(cluster, "latest")

        cluster.on_change = lambda: cluster.loop.call_soon(check)
        cluster.api.watchers.append(lambda *_: cluster.on_change())
        deploy(cluster, replace(desired, **CANARY), is_declared=True)
        deploy(cluster, replace(desired, **CANARY), is_declared=True, calls_alias=True)
        assert measure(cluster, "latest") == {"v2": 100}
        third = Ref(*DEPLOYMENT, SERVICE.namespace, "m-predictor-00003-deployment")
        assert third not in cluster.api.objects


@pytest.mark.parametrize("gateway", GATEWAYS)
def test_wait_ends_for_a_canary_at_zero_behind_a_transformer_that_forwards(gateway, tmp_path):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        cluster.apply(*PREREQUISITES)
        desired = build("Standard", transformer=FORWARDING, canary=Model("v2", "blue"), percent=0)
        deploy(cluster, desired, is_declared=True)
        dump = releases.write(tmp_path / "dump.json", list(cluster.api.objects.values()))
        flags = ("--against", dump, "--setup", "ingressctl", "--provider", gateway)
        done = cli_runner.run("wait", "isvc/m", "-n", SERVICE.namespace, *flags)
        assert done.code == 0, done.err
        assert measure(cluster, "blue") == {"v2": 100}


@pytest.mark.parametrize("lacks", ["header", "alias"])
@pytest.mark.parametrize("setup", [*GATEWAYS, "beside KServe"])
def test_the_tag_is_refused_while_old_pods_of_the_transformer_would_drop_it(setup, lacks):
    is_beside = setup not in GATEWAYS
    cluster = KServeCluster("istio", 1) if is_beside else Cluster(installations.BY_NAME[setup], 1)
    with cluster:
        first = build("Standard", transformer=FORWARDING if lacks == "alias" else "t1")
        has_alias = lacks != "alias"
        start_canary(cluster, first, is_declared=not has_alias, calls_alias=has_alias)
        cluster.pods.start_seconds[f"{FORWARDING}-2"] = NEVER
        for version in (2, 3):
            desired = build("Standard", transformer=f"{FORWARDING}-{version}", **CANARY)
            deploy(cluster, desired, is_declared=True, calls_alias=True)
            # Without KServe, the controller has moved the old pods to the alias by itself.
            if version == 2 and (has_alias or is_beside):
                assert "not known to forward" in read_refusal(cluster, "blue")
            else:
                assert measure(cluster, "blue") == {"v2": 100}


@pytest.mark.parametrize("gateway", GATEWAYS)
def test_an_unknown_or_unready_tag_is_not_split_by_weight(gateway):
    with Cluster(installations.BY_NAME[gateway], 1) as cluster:
        cluster.pods.start_seconds["v2"] = NEVER
        start_canary(cluster, build("Standard"))
        assert measure(cluster, "stable") == {"v1": 100}
        for tag in ("blue", "red"):
            assert "ingressctl canary m tags -n" in read_refusal(cluster, tag)


@pytest.mark.parametrize("mode", TAGS)
def test_an_explainer_refuses_the_tag_of_a_canary(mode):
    with Cluster(installations.ISTIO, 1) as cluster:
        start_canary(cluster, build(mode, explainer="e1"))
        tag = TAGS[mode][1]
        assert measure(cluster, tag) == {"v2": 100}
        assert "The explainer" in read_refusal(cluster, tag, path="/v1/models/m:explain")


@pytest.mark.parametrize(("mode", "tag"), [("Standard", "stable"), ("Knative", "latest")])
def test_without_a_canary_the_only_tag_passes_any_transformer(mode, tag):
    with Cluster(installations.ISTIO, 1) as cluster:
        cluster.apply(*PREREQUISITES)
        deploy(cluster, build(mode, transformer="t1"))
        assert measure(cluster, tag) == {"v1": 100}


def test_a_private_tag_is_not_reached_through_a_public_transformer():
    with Cluster(installations.ISTIO, 1) as cluster:
        desired = build("Knative", transformer=FORWARDING)
        start_canary(cluster, desired, is_declared=True, calls_alias=True)
        labels = {"networking.knative.dev/visibility": "cluster-local"}
        placeholder = cluster.api.objects[PRIVATE_TAG]
        metadata = {"name": PRIVATE_TAG.name, "namespace": PRIVATE_TAG.namespace, "labels": labels}
        cluster.apply(
            {key: placeholder[key] for key in ("apiVersion", "kind")} | {"metadata": metadata}
        )
        cluster.settle()
        assert "names no version" in read_refusal(cluster, "latest")
        assert measure(cluster, "prev") == {"v1": 100}
