"""The controller advances rollouts and stores their progress."""

from dataclasses import replace

import pytest

from ingressctl.api.kserve import rollouts
from ingressctl.core.settings import Settings
from ingressctl.sources.kserve.inferenceservice.status import next_revision
from tests.apiserver import builders, fake_controllers
from tests.apiserver.replica import build_config, eventually, running_replica
from tests.controller.knative_services import KSVC, SERVED
from tests.controller.rollouts import GATED, OPTIONS, STEPS, create, reach, routed_weight
from tests.controller.steps import PART, SERVICE, annotate, list_kind, wait_until_ready
from tests.controller.xds_listener import Listener, envoy
from tests.prometheus import running_prometheus

pytestmark = pytest.mark.virtual_clock


def reasons(server):
    return [item["reason"] for item in list_kind(server, "Event") if "Rollout" in item["reason"]]


@pytest.mark.parametrize("settings", [build_config().settings, Settings(beside_kserve=True)])
async def test_steps_follow_written_routes(server, kubeconfig, settings):
    create(server)
    async with fake_controllers.run(server):
        async with running_replica(kubeconfig, build_config(options=OPTIONS)):
            await wait_until_ready(server)
        before = [
            obj["spec"] for kind in (SERVICE, "Deployment") for obj in list_kind(server, kind)
        ]
        server.forbidden |= {(verb, "httproutes") for verb in ("patch", "apply")}
        annotate(server, rollouts.PLAN_ANNOTATION, STEPS)
        async with running_replica(kubeconfig, build_config(options=OPTIONS, settings=settings)):
            await reach(server, "reach the gateway", step=1)
            server.forbidden.clear()
            await eventually("Event", lambda: "RolloutSucceeded" in reasons(server))
    assert routed_weight(server) == 100
    assert reasons(server).count("RolloutStepStarted") == 3
    assert before == [
        obj["spec"] for kind in (SERVICE, "Deployment") for obj in list_kind(server, kind)
    ]


async def test_failed_query_rolls_back_and_old_pods_get_no_traffic(server, kubeconfig):
    create(server, GATED)
    async with running_replica(kubeconfig, build_config(options=OPTIONS)):
        await reach(server, "available pod", serving_since=None)
        async with fake_controllers.run(server):
            await reach(server, "--prometheus-url", phase="RolledBack", step=1)
            await eventually("no traffic", lambda: routed_weight(server) == 0)
            await eventually("Event", lambda: "RolloutRolledBack" in reasons(server))
        annotate(server, rollouts.PLAN_ANNOTATION, STEPS)
        fixed = {"name": "blue", "containers": [{"name": "kserve-container", "image": "fixed"}]}
        server.patch(
            SERVICE, "iris", {"spec": {"canary": [{"trafficPercent": 0, "predictor": fixed}]}}
        )
        await reach(server, "finish updating", phase="Progressing", weight=0)
        async with fake_controllers.run(server):
            await reach(server, phase="Succeeded", weight=100)


@pytest.mark.slow
@pytest.mark.real_clock
async def test_follower_serves_the_weight_and_continues_the_pause(server, kubeconfig, tmp_path):
    def weights(proxy):
        groups = [
            group for routes in proxy.routes.values() for route in routes for group in route.groups
        ]
        return {rule.splits[-1].weight for group in groups for rule in group.rules}

    plan = "steps: [{weight: 10}, {weight: 40, pause: 1h}]\n" + GATED.removeprefix(STEPS)
    follower = Listener()
    with running_prometheus(tmp_path) as url:
        config = replace(envoy(), options=replace(OPTIONS, prometheus_url=url))
        create(server)
        async with (
            fake_controllers.run(server),
            running_replica(kubeconfig, config, Listener()) as leader,
        ):
            await wait_until_ready(server)
            async with running_replica(kubeconfig, replace(config, identity="second"), follower):
                annotate(server, rollouts.PLAN_ANNOTATION, plan)
                paused = await reach(server, "pausing", step=2)
                await eventually("same weights", lambda: weights(follower) == {40})
                leader.cancel()
                await eventually("stopped", leader.done)
                annotate(
                    server,
                    rollouts.PLAN_ANNOTATION,
                    plan.replace("max: 1", "max: 0") + "\nfailureLimit: 1",
                )
                await reach(
                    server, "1 is above 0", phase="RolledBack", serving_since=paused.serving_since
                )
                await eventually("rolled back", lambda: weights(follower) == {0})


async def test_knative_steps_follow_the_reported_traffic(server, kubeconfig):
    async def report(revision, percent):
        def has_percent():
            obj = server.get(KSVC, "iris-predictor")
            return obj and obj["spec"]["traffic"][0]["percent"] == percent and obj

        obj = await eventually(f"{percent}%", has_percent)
        status = SERVED | next_revision.build_ready_status(revision, obj)
        status["observedGeneration"] = obj["metadata"]["generation"]
        server.patch(
            KSVC, "iris-predictor", {"status": status}, subresource="status", manager="knative"
        )
        return obj["spec"]["template"]

    annotations = {"serving.kserve.io/deploymentMode": "Knative", rollouts.PLAN_ANNOTATION: STEPS}
    server.put({**builders.service("iris", annotations=annotations), "spec": {"predictor": PART}})
    async with running_replica(kubeconfig, build_config("istio", knative=True, options=OPTIONS)):
        await report("iris-predictor-00001", 100)
        await wait_until_ready(server)
        new = {"containers": [{"name": "kserve-container", "image": "new"}]}
        server.patch(SERVICE, "iris", {"spec": {"predictor": new}})
        templates = [await report("iris-predictor-00002", percent) for percent in (10, 50, 100)]
        await reach(server, "all steps", phase="Succeeded")
    assert templates == [templates[0]] * 3
