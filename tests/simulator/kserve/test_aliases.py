"""Beside KServe's own routes, an alias gives a canary its share, and changes nothing else."""

import json
import shutil

import pytest

from ingressctl.api.annotations.keys import SPLIT_IN_CLUSTER
from ingressctl.api.formats.mappings import select_keys
from ingressctl.api.kserve import held_canaries, inferencegraphs
from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.api.refs import Ref, annotations_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, GATEWAY, HTTP_ROUTE
from ingressctl.core.routing import alias_service
from ingressctl.plan.installation import setup_detection
from ingressctl.reconcile.diff import equality
from tests import tiers
from tests.cli import cli_runner
from tests.predictions import releases
from tests.simulator import installations, unreadable
from tests.simulator.kserve import aliases
from tests.simulator.kserve.aliases import ALIAS, ALIAS_HOST, ROUTE, AliasCluster, service
from tests.simulator.tagged_callers import NAMESPACE, at, graph, host, measure

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")

SPLIT = {"v1": 70, "v2": 30}
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}


@pytest.fixture
def cluster():
    with AliasCluster(1) as running:
        yield running


def ask(cluster, folder, *words):
    dump = releases.write(folder / "dump.json", list(cluster.api.objects.values()))
    flags = ("-n", NAMESPACE, "--against", dump, "--setup=rollouts", "--kserve-release=0.21")
    return cli_runner.run(*words, *flags)


def list_codes(result, key="findings"):
    assert result.out, result.err
    findings = json.loads(result.out)[key]
    return sorted(item["code"] for item in findings if item["level"] != "info")


def list_parents(cluster):
    parents = cluster.api.objects[ROUTE]["spec"]["parentRefs"]
    return [f"{item['namespace']}/{item['name']}" for item in parents]


@pytest.mark.parametrize("seed", tiers.sample(range(12), 1))
def test_no_edit_loses_a_request(seed):
    aliases.run(seed)


def test_a_canary_alone_gets_no_alias_and_the_check_prints_the_edit(cluster, tmp_path):
    cluster.deploy(service(calls_alias=False), service("v1", "v2", 30, calls_alias=False))
    assert {ALIAS, ROUTE}.isdisjoint(cluster.api.objects)
    assert "annotations" not in cluster.get(service())["status"]
    assert measure(cluster, "") == {"v1": 100}
    assert f"--predictor_host=m-incluster.{NAMESPACE}" in ask(cluster, tmp_path, "check").out


def test_an_annotation_requests_the_alias(cluster):
    annotations = {SPLIT_IN_CLUSTER: "true"}
    cluster.deploy(service("v1", "v2", 30, calls_alias=False, annotations=annotations))
    assert measure(cluster, "", ALIAS_HOST) == SPLIT


def test_the_commands_agree_with_the_controller(cluster, tmp_path):
    cluster.deploy(service(), service("v1", "v2", 30))
    assert measure(cluster, "") == SPLIT
    assert list_codes(ask(cluster, tmp_path, "check", "-ojson")) == []
    status = json.loads(ask(cluster, tmp_path, "canary", "m", "status", "-ojson").out)
    assert [item["configured"] for item in status["variants"]] == [70, 30]
    assert "m-blue-predictor" in ask(cluster, tmp_path, "explain", f"http://{ALIAS_HOST}/").out

    unchanged = releases.write(tmp_path / "same.json", [service("v1", "v2", 30)])
    assert "HTTPRoute m-incluster" not in ask(cluster, tmp_path, "preview", "-f", unchanged).out
    raised = releases.write(tmp_path / "raised.json", [service("v1", "v2", 60)])
    preview = ask(cluster, tmp_path, "preview", "-f", raised).out
    assert "HTTPRoute m-incluster" in preview
    assert "30% -> 60%" in preview


def test_the_set_up_is_detected_without_a_controllers_deployment(cluster):
    cluster.deploy(service())
    evidence = setup_detection.detect(cluster.snapshot)
    assert (evidence.setup, evidence.has_rollouts) == ("kserve", True)
    assert not evidence.has_released_plans


def test_the_route_is_only_at_the_local_gateway_and_reads_no_tag(cluster):
    cluster.deploy(service("v1", "v2", 0, annotations={TAG_ANNOTATION: "true"}))
    assert list_parents(cluster) == ["gateways/local"]
    assert measure(cluster, "blue", ALIAS_HOST) == {"v1": 100}
    assert "annotations" not in cluster.get(service())["status"]


def test_a_public_gateway_gets_no_route(cluster):
    public = cluster.installation.listeners[0]
    cluster.configure(localGateway=installations.PUBLIC_GATEWAY, localGatewayService=public.host)
    cluster.api.remove(Ref(*GATEWAY, "gateways", "local"))
    cluster.deploy(service("v1", "v2", 30))
    assert ROUTE not in cluster.api.objects
    assert measure(cluster, "") == {"v1": 100}
    assert any("gateway is public" in event.message for event in cluster.events)


@pytest.mark.parametrize("calls_alias", [True, False])
def test_kserves_routes_are_left_alone_even_if_the_service_becomes_private(cluster, calls_alias):
    cluster.deploy(service(calls_alias=calls_alias))
    cluster.kserve.stop()
    before = [obj for obj in cluster.api.list_kind(HTTP_ROUTE) if ref_of(obj) != ROUTE]
    cluster.sync(service(calls_alias=calls_alias, labels=PRIVATE))
    cluster.run(120)
    assert [obj for obj in cluster.api.list_kind(HTTP_ROUTE) if ref_of(obj) != ROUTE] == before
    assert measure(cluster, "", host("m")) == {"v1": 100}


@pytest.mark.parametrize("is_restored", [False, True])
def test_an_uninstall_leaves_the_alias_at_the_predictor_whatever_the_shares(cluster, is_restored):
    cluster.deploy(service(), service("v1", "v2", 80))
    if is_restored:
        unreadable.restore(cluster, NAMESPACE, last="InferenceService")
    cluster.mark_released()
    for _ in range(150):
        cluster.run(1)
        assert "failed" not in measure(cluster, "")
    alias = cluster.api.objects[ALIAS]
    assert alias["spec"]["externalName"] == f"m-predictor.{NAMESPACE}.svc.cluster.local"
    assert alias_service.MOVED_AT not in annotations_of(alias)
    assert ROUTE not in cluster.api.objects


def test_an_alias_that_gets_its_owner_back_by_hand_leaves_the_gateway_without_a_failure(cluster):
    cluster.deploy(service(), service("v1", "v2", 30))
    cluster.crash()
    alias = cluster.api.objects[ALIAS]
    cluster.api.remove(ALIAS)
    metadata = select_keys(alias["metadata"], "name", "namespace", "labels", "ownerReferences")
    cluster.api.put({**alias, "metadata": metadata}, manager="velero-server")
    cluster.start()
    cluster.mark_released()
    for _ in range(75):
        cluster.run(2)
        assert "failed" not in measure(cluster, "")
    assert cluster.api.objects[ALIAS]["spec"]["externalName"].startswith("m-predictor.")


@pytest.mark.parametrize("kind", [inferencegraphs.KIND, DEPLOYMENT])
def test_an_uninstall_waits_while_a_denied_list_may_hide_a_caller(cluster, kind):
    caller = graph(at(ALIAS.name))
    cluster.deploy(service(), service("v1", "v2", 30))
    cluster.apply(caller)
    cluster.settle()
    cluster.crash()
    cluster.deny_list(kind)
    cluster.start()
    cluster.mark_released()
    for _ in range(40):
        cluster.run(5)
        assert "failed" not in measure(cluster, "")
    assert alias_service.MOVED_AT in annotations_of(cluster.api.objects[ALIAS])

    cluster.allow_lists()
    cluster.run(150)
    assert alias_service.MOVED_AT not in annotations_of(cluster.api.objects[ALIAS])
    assert "kubectl.kubernetes.io/restartedAt" in annotations_of(cluster.get(caller))


def test_wait_ends_after_a_promotion_although_the_server_adds_a_weight(cluster, tmp_path):
    cluster.deploy(service(), service("v1", "v2", 30), service("v2"))
    route = cluster.api.objects[ROUTE]
    cluster.api.objects[ROUTE] = {**route, "spec": equality.normalize_spec(route)}
    assert "condition met" in ask(cluster, tmp_path, "wait", "isvc/m").out


def test_the_last_edit_of_a_promotion_gives_the_canary_no_share_again(cluster):
    cluster.deploy(service(), service("v2", "v2", 30), service("v2", "v2", 0))
    cluster.sync(service("v2"))
    held = held_canaries.map_held(cluster.get(service()))
    assert held["blue"]["trafficPercent"] == 0
    cluster.settle()
    assert "canary" not in cluster.get(service())["spec"]


def wait(cluster, folder, *flags):
    dump = releases.write(folder / "dump.json", list(cluster.api.objects.values()))
    flags = ("-n", NAMESPACE, "--against", dump, "--kserve-release=0.21", *flags)
    return cli_runner.run("wait", "isvc/m", *flags)


@pytest.mark.parametrize(
    ("setup", "remedy"),
    [("rollouts", "set --predictor_host to m-incluster"), ("kserve", "values/rollouts.yaml")],
)
def test_wait_fails_at_once_only_for_a_share_that_needs_an_edit(cluster, tmp_path, setup, remedy):
    cluster.deploy(service("v1", "v2", 0, calls_alias=False))
    result = wait(cluster, tmp_path, f"--setup={setup}")
    assert result.code == 0, result.err

    cluster.deploy(service("v1", "v2", 30, calls_alias=False))
    result = wait(cluster, tmp_path, f"--setup={setup}")
    assert result.code == 3
    assert "will not become ready" in result.err
    assert "not 70%, because requests from the transformer are not split" in result.err
    assert remedy in result.err


def test_wait_goes_on_while_the_gateway_of_an_alias_is_missing(cluster, tmp_path):
    cluster.api.remove(Ref(*GATEWAY, "gateways", "local"))
    cluster.deploy(service("v1", "v2", 30))
    error = wait(cluster, tmp_path, "--setup=rollouts").err
    assert "is not ready: stable has 100% of the traffic, not 70%, because requests" in error


def check_removal(cluster, folder, manifest):
    manifest["spec"]["canary"] = []  # an apply would keep the list if the manifest omitted it
    edit = releases.write(folder / "edit.json", [manifest])
    result = ask(cluster, folder, "check", "-f", edit, "-ojson")
    assert "the apply keeps" not in result.err
    return result


@pytest.mark.parametrize("stable", ["v1", "v2"], ids=["removal", "promotion"])
@pytest.mark.parametrize("labels", [None, PRIVATE], ids=["public", "private"])
def test_a_held_canary_draws_a_warning_only_for_kserves_routes(cluster, tmp_path, labels, stable):
    cluster.deploy(service(labels=labels), service("v1", "v2", 30, labels=labels))
    result = check_removal(cluster, tmp_path, service(stable, labels=labels))
    assert list_codes(result, "introduced") == ([] if labels else ["IC7403"])
    assert ("drains only the alias" in result.out) == (not labels)


def test_a_canary_without_an_alias_is_not_held(cluster, tmp_path):
    cluster.deploy(service("v1", "v2", 30, calls_alias=False))
    result = check_removal(cluster, tmp_path, service("v2", calls_alias=False))
    assert list_codes(result, "introduced") == ["IC7402", "IC7403"]
    assert "drains only the alias" not in result.out
