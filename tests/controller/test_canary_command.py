"""`canary`, `wait --for rollout` and `describe` against an API server and a controller."""

import asyncio
import copy
import json
import signal
import sys

import pytest

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.api.refs import Ref
from ingressctl.cli.canary import promotion
from ingressctl.cluster.client.rest import RestClient
from ingressctl.plan.describe.inspector import Description, RootCause
from tests.apiserver import fake_controllers
from tests.apiserver.replica import TIMEOUT_SECONDS, eventually, running_replica
from tests.cli.cli_runner import run
from tests.cli.compare_servers import predict, route_by_tag, serve
from tests.controller.steps import SERVICE, annotate
from tests.unit.plan.describe import owner_chains
from tests.unit.plan.installation.objects import deployment

WAIT = "wait isvc/m --for rollout --timeout"
UNVERIFIABLE_PLAN = """
steps: [{weight: 5}]
gates: [{name: up, query: up, min: 1}]
interval: 1s
inconclusiveLimit: 1
"""


@pytest.fixture
async def cli(server, kubeconfig):
    service = owner_chains.service()
    del service["status"], service["metadata"]["uid"]
    service["metadata"]["namespace"] = "team-a"
    server.put(service, {**owner_chains.RUNTIME, "metadata": {"name": "sklearn"}})
    flags = ("--kubeconfig", kubeconfig, "-n", "team-a")
    async with fake_controllers.run(server):
        yield lambda words: asyncio.to_thread(run, *words.split(), *flags)


def get_weight(server):
    return server.get(SERVICE, "m")["spec"]["canary"][0]["trafficPercent"]


async def test_wait_ends_when_the_route_has_the_new_weights(server, kubeconfig, cli):
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    assert (await cli("canary m set 40 --dry-run")).code == 0
    assert get_weight(server) == 10
    assert (await cli("canary m set 40")).code == 0
    variant = json.loads((await cli("canary m -o json")).out)["variants"][1]
    assert (variant["desired"], variant["configured"]) == (40, 10)
    assert "stable has 90% of the traffic, not 60%" in (await cli(f"{WAIT} 0")).err
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    assert (await cli("canary m promote")).code == 0
    spec = server.get(SERVICE, "m")["spec"]
    assert (spec.get("canary"), spec["predictor"]["model"]["storageUri"]) == (None, "s3://2")


async def test_a_canary_that_no_caller_reaches_is_shown_at_0_and_not_promoted(
    server, kubeconfig, cli
):
    service = copy.deepcopy(server.get(SERVICE, "m"))
    service["spec"]["transformer"] = {"containers": [{"name": "kserve-container", "image": "t"}]}
    server.put(service)
    async with running_replica(kubeconfig):
        await eventually("the status", lambda: "CanaryBypassed" in str(server.get(SERVICE, "m")))
    variant = json.loads((await cli("canary m -o json")).out)["variants"][1]
    assert (variant["desired"], variant["configured"]) == (10, 0)
    assert "no canary gets traffic" in (await cli("canary m")).out
    refusal = await cli("canary m promote")
    assert (refusal.code, get_weight(server)) == (2, 10)
    assert (await cli(refusal.err.split("`")[1].removeprefix("ingressctl"))).code == 0
    assert (await cli("canary m promote")).code == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("key", "value"),
    [
        (PLAN_ANNOTATION, "steps: [{weight: 5}, {weight: 50}]"),
        ("ingressctl.dev/weights", "external"),
    ],
)
async def test_abort_overrides_other_sources_of_weights(server, kubeconfig, cli, key, value):
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
        annotate(server, key, value, "m")
        assert (await cli(f"{WAIT} 30s")).code == 0
        assert ("Succeeded, step 2" in (await cli("canary m")).out) == (key == PLAN_ANNOTATION)
        assert (await cli("canary m abort")).code == 0
        assert (await cli(f"{WAIT} 30s")).code == 0
        assert json.loads((await cli("canary m -o json")).out)["variants"][1]["configured"] == 0


async def test_abort_of_a_plan_succeeds_only_once_the_route_shows_it(server, kubeconfig, cli):
    annotate(server, PLAN_ANNOTATION, "steps: [{weight: 50}]", "m")
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    stalled = await cli("canary m abort --timeout 3s")
    assert (stalled.code, stalled.out) == (3, "")
    assert "two still has 50% of the traffic" in stalled.err
    watches = server.counts["watch", "httproutes"]
    aborting = asyncio.ensure_future(cli("canary m abort"))
    await eventually("watching", lambda: server.counts["watch", "httproutes"] > watches)
    async with running_replica(kubeconfig):
        done = await aborting
    assert (done.code, "traffic returns to" in done.out) == (0, True), done.err


async def test_abort_does_not_raise_an_externally_managed_weight(server, kubeconfig, cli):
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    service = server.get(SERVICE, "m")
    first = service["spec"]["canary"][0]
    other = {**first, "predictor": {**first["predictor"], "name": "other"}}
    canaries = [{**first, "trafficPercent": 40}, other]
    server.put({**service, "spec": {**service["spec"], "canary": canaries}})
    annotate(server, "ingressctl.dev/weights", "external", "m")
    assert (await cli("canary m abort other")).code == 0
    assert get_weight(server) == 10


async def test_a_rollback_ends_the_wait(server, kubeconfig, cli):
    annotate(server, PLAN_ANNOTATION, UNVERIFIABLE_PLAN, "m")
    async with running_replica(kubeconfig):
        done = await cli(f"{WAIT} 30s")
    assert done.code == 3
    assert "will not be fully rolled out: RolledBack" in done.err


@pytest.mark.parametrize(
    ("words", "concurrent", "code", "weight"),
    [
        ("set 40", {"metadata": {"labels": {"a": "b"}}}, 0, 40),
        ("set 40", {"spec": {"predictor": {"minReplicas": 2}}}, 2, 10),
        ("abort", {"spec": {"predictor": {"minReplicas": 2}}}, 0, 0),
    ],
)
async def test_a_concurrent_edit_is_detected(
    server, cli, monkeypatch, words, concurrent, code, weight
):
    get = RestClient.get

    async def get_then_edit(client, path, *args, **kwargs):
        obj = await get(client, path, *args, **kwargs)
        if not path.endswith("/inferenceservices/m"):  # discovery uses the same client
            return obj
        monkeypatch.setattr(RestClient, "get", get)
        await client.send("PATCH", path, None, concurrent, "application/merge-patch+json")
        return obj

    monkeypatch.setattr(RestClient, "get", get_then_edit)
    assert ((await cli(f"canary m {words}")).code, get_weight(server)) == (code, weight)


@pytest.mark.slow
async def test_watch_prints_changes_until_interrupted(kubeconfig, cli):
    words = ["-m", "ingressctl", "canary", "m", "-w", "-n", "team-a", "--kubeconfig", kubeconfig]
    process = await asyncio.create_subprocess_exec(
        sys.executable, *words, stdout=asyncio.subprocess.PIPE
    )
    try:
        async with asyncio.timeout(3 * TIMEOUT_SECONDS):
            await process.stdout.readuntil(b"90%")
            assert (await cli("canary m set 37")).code == 0
            await process.stdout.readuntil(b"63%")
    finally:
        process.terminate()
        await process.communicate()
    assert process.returncode == 128 + signal.SIGTERM


@pytest.mark.slow
async def test_on_kserve_alone_a_canary_stays_until_the_predictor_has_its_model(
    server, kubeconfig, cli, monkeypatch
):
    monkeypatch.setattr(promotion, "PROPAGATION_SECONDS", 0)
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    stalled = await cli("canary m promote --setup kserve --kserve-release 0.21 --timeout 3s")
    assert (stalled.code, get_weight(server)) == (3, 10)
    assert server.get(SERVICE, "m")["spec"]["predictor"]["model"]["storageUri"] == "s3://2"
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    for _ in range(2):  # the second run finds the canary at 0% already
        undrained = await cli("canary m promote --setup kserve --kserve-release 0.21 --timeout 3s")
        assert (undrained.code, get_weight(server)) == (3, 0)
        assert "the routes still send traffic" in undrained.err
    # Start the controller only once the command has read the routes, or it may drain them first.
    watches = server.counts["watch", "httproutes"]
    promoting = asyncio.ensure_future(cli("canary m promote --setup kserve --kserve-release 0.21"))
    await eventually("watching", lambda: server.counts["watch", "httproutes"] > watches)
    async with running_replica(kubeconfig):
        done = await promoting
    assert done.code == 0, done.err
    assert "waiting for the traffic to leave" in done.err
    assert "canary" not in server.get(SERVICE, "m")["spec"]


async def test_on_kserve_alone_a_crash_ends_the_promotion(server, cli, monkeypatch):
    failures = [RootCause(Ref("", "Pod", "a", "new-x"), "CrashLoopBackOff", "no model")]
    monkeypatch.setattr(Description, "list_update_failures", lambda _: iter(failures))
    monkeypatch.setattr(promotion.ClusterPromotion, "_get_generation", lambda *_: object())
    done = await cli("canary m promote --setup kserve --kserve-release 0.21 --timeout 30s")
    assert (done.code, get_weight(server)) == (3, 10), done.err
    assert "Pod a/new-x: CrashLoopBackOff" in done.err
    assert "restore the earlier spec.predictor" in done.err


@pytest.mark.slow
async def test_compare_confirms_the_models_before_and_after_its_requests(server, kubeconfig, cli):
    async def compare(model):
        async with serve(route_by_tag(model)) as address:
            return await cli(f'canary m compare -d {{"instances":[1]}} --gateway {address}')

    def replace_model(tag):
        server.patch(SERVICE, "m", {"spec": {"predictor": {"model": {"storageUri": "s3://3"}}}})
        return predict(tag)

    annotate(server, "serving.kserve.io/enable-tag-routing", "true", "m")
    assert "its workload was not found" in (await compare(predict)).err
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    done = await compare(predict)
    assert done.code == 0, done.err
    server.forbidden |= {("list", "clusterservingruntimes"), ("list", "configmaps")}
    done = await compare(predict)
    assert done.code == 0, done.err
    server.forbidden.clear()
    done = await compare(replace_model)
    assert (done.code, done.out) == (2, "")
    assert "stable does not have the latest spec yet" in done.err


@pytest.mark.slow
async def test_compare_waits_for_a_terminating_pod_of_an_earlier_model(server, kubeconfig, cli):
    def answer(tag):
        assert server.get("Pod", "old") is None
        return predict(tag)

    annotate(server, "serving.kserve.io/enable-tag-routing", "true", "m")
    async with running_replica(kubeconfig):
        assert (await cli(f"{WAIT} 30s")).code == 0
    labels = {"app": "isvc.m-two-predictor", "pod-template-hash": "a"}
    metadata = {"name": "old", "namespace": "team-a", "labels": labels}
    metadata["deletionTimestamp"] = owner_chains.CREATED
    server.put({"apiVersion": "v1", "kind": "Pod", "metadata": metadata})
    lists = server.counts["list", "pods"]
    async with serve(route_by_tag(answer)) as address:
        words = f'canary m compare -d {{"instances":[1]}} --gateway {address}'
        comparing = asyncio.ensure_future(cli(words))
        await eventually("it polls", lambda: server.counts["list", "pods"] > lists + 1)
        server.delete("Pod", "old")
        done = await comparing
    assert (done.code, done.err.count("pod old could answer")) == (0, 1), done.err


async def test_no_flag_hides_that_kserve_runs_the_workloads(server, cli):
    kserve = deployment("kserve-controller-manager", kserve_controller.LABELS, namespace="kserve")
    manager = {"name": "manager", "image": "kserve/kserve-controller:v0.21.0"}  # it splits traffic
    kserve["spec"]["template"]["spec"]["containers"] = [manager]
    server.put(kserve)
    assert "several edits" in (await cli("canary m promote --provider istio --dry-run")).err
