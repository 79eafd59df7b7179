"""Beside KServe, one edit promotes or removes a Standard-mode canary, and no request notices."""

import shutil
from contextlib import contextmanager

import pytest

from ingressctl.api.kserve import held_canaries
from ingressctl.api.kserve.rollouts import PLAN_ANNOTATION
from ingressctl.cluster.client.api_errors import ApiStatusError
from tests.simulator.gitops.webhooks import Webhooks
from tests.simulator.in_cluster_callers import ask
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import PREREQUISITES
from tests.simulator.pods import NEVER
from tests.simulator.tagged_callers import TRANSFORMER, build, measure, model

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")

LOAD_SECONDS = 20


def service(stable="v1", *, predictor=(), spec=(), annotations=(), **canaries):
    """Each keyword is the name of a canary, with its model and its share."""
    spec = {"predictor": model(stable, **dict(predictor)), **dict(spec)}
    for name, (version, percent) in canaries.items():
        entry = {"trafficPercent": percent, "predictor": model(version, name=name)}
        spec["canary"] = [*spec.get("canary", ()), entry]
    obj = build("InferenceService", "m", "Standard", spec)
    obj["metadata"]["annotations"].update(annotations)
    return obj


class Platform(KServeCluster):
    is_down = False

    def sync(self, manifest):
        admitted = Webhooks(self, "--values=values/beside-kserve.yaml").admit(manifest)
        self.apply({key: admitted[key] for key in manifest})

    def watch(self, seconds):
        samples = []
        for _ in range(seconds * 4):
            self.run(0.25)
            samples.append(measure(self, ""))
        return samples

    def list_canaries(self):
        return list(held_canaries.map_entries(self.get(service())))


@contextmanager
def start(*manifests, gateway="istio"):
    with Platform(gateway, 1) as cluster:
        cluster.apply(*PREREQUISITES)
        for manifest in manifests:
            cluster.sync(manifest)
            cluster.settle()
        cluster.pods.default_start_seconds = LOAD_SECONDS
        cluster.timing.draw_load = lambda: 2
        yield cluster


def find_peak(samples, key):
    return max(sample.get(key, 0) for sample in samples)


@pytest.mark.parametrize(
    ("gateway", "percent"), [("istio", 100), ("envoy_gateway", 30), ("envoy", 100)]
)
def test_a_promoted_canary_keeps_its_share_until_the_predictor_has_its_model(gateway, percent):
    with start(service(), service(next=("v2", percent)), gateway=gateway) as cluster:
        cluster.sync(service("v2"))
        samples = cluster.watch(2 * LOAD_SECONDS + 10)
        assert (find_peak(samples, "v1"), find_peak(samples, "failed")) == (100 - percent, 0)
        assert (samples[-1], cluster.list_canaries()) == ({"v2": 100}, [])


@pytest.mark.parametrize("gateway", ["istio", "envoy_gateway"])
@pytest.mark.parametrize("stable", ["v1", "v3"])
def test_a_removed_canary_loses_its_share_at_once_and_fails_no_request(gateway, stable):
    with start(service(), service(next=("bad", 30)), gateway=gateway) as cluster:
        cluster.sync(service(stable))
        samples = cluster.watch(15)
        assert (find_peak(samples[12:], "bad"), find_peak(samples, "failed")) == (0, 0)
        assert not cluster.list_canaries()
        assert not cluster.pods.list_all("bad")


def test_wait_waits_until_the_route_has_left_a_canary_that_kserve_deleted(tmp_path):
    def wait():
        return ask(cluster, tmp_path, "wait", "isvc/m", "--for", "rollout")

    with start(service(), service(next=("bad", 30))) as cluster:
        cluster.crash()
        cluster.is_down = True
        cluster.sync(service())
        cluster.run(60)
        waited = wait()
        assert (waited.code, "still sends traffic" in waited.out + waited.err) == (3, True)
        cluster.is_down = False
        cluster.start()
        cluster.run(60)
        assert wait().code == 0


def test_a_promotion_under_a_plan_keeps_the_share_that_the_plan_has_reached():
    plan = {PLAN_ANNOTATION: "{steps: [{weight: 100}]}"}
    with start(service(annotations=plan), service(annotations=plan, next=("v2", 0))) as cluster:
        cluster.run(120)
        assert measure(cluster, "") == {"v2": 100}
        cluster.sync(service("v2", annotations=plan))
        assert all(sample == {"v2": 100} for sample in cluster.watch(2 * LOAD_SECONDS + 10))
        assert not cluster.list_canaries()


def test_the_next_canary_can_come_with_the_promotion():
    with start(service(), service(blue=("v2", 100))) as cluster:
        cluster.pods.start_seconds["v3"] = 1
        cluster.sync(service("v2", green=("v3", 10)))
        samples = cluster.watch(2 * LOAD_SECONDS + 10)
        assert (find_peak(samples, "v1"), find_peak(samples, "failed")) == (0, 0)
        assert (samples[-1], cluster.list_canaries()) == ({"v2": 90, "v3": 10}, ["green"])


def test_a_repeated_sync_and_a_restart_change_nothing():
    with start(service(), service(next=("v2", 100))) as cluster:
        cluster.sync(service("v2"))
        cluster.run(5)
        held = cluster.get(service())["spec"]
        cluster.crash()
        cluster.start()
        cluster.sync(service("v2"))
        assert cluster.get(service())["spec"] == held
        assert all(sample == {"v2": 100} for sample in cluster.watch(2 * LOAD_SECONDS))
        assert not cluster.list_canaries()


@pytest.mark.parametrize(
    ("revert", "shares"),
    [(service(), {"v1": 100}), (service(next=("v2", 30)), {"v1": 70, "v2": 30})],
    ids=["both commits", "the promotion"],
)
def test_a_revert_during_the_hold_takes_effect_at_once(revert, shares):
    with start(service(), service(next=("v2", 30))) as cluster:
        cluster.sync(service("v2"))
        cluster.run(5)
        cluster.sync(revert)
        assert all(sample == shares for sample in cluster.watch(20)[12:])
        assert not held_canaries.map_held(cluster.get(service()))


@pytest.mark.parametrize("limit", ["quota", "nodes"])
def test_a_predictor_without_room_gets_that_of_the_canary(limit):
    with start(service(), service(next=("v2", 100))) as cluster:
        cluster.pods.limit(**{limit: 2})
        cluster.sync(service("v2"))
        samples = cluster.watch(LOAD_SECONDS + 25)
        assert (samples[-1], find_peak(samples, "failed")) == ({"v2": 100}, 0)


def test_a_promoted_canary_serves_while_the_predictor_cannot_start():
    with start(service(), service(next=("v2", 100))) as cluster:
        cluster.pods.start_seconds["v2"] = NEVER
        cluster.sync(service("v2"))
        cluster.run(900)
        assert measure(cluster, "") == {"v2": 100}


def test_a_withdrawn_model_stops_even_if_its_route_cannot_be_written():
    def deny(write):
        if write.ref.kind == "VirtualService":
            raise ApiStatusError(403, "denied by a policy", reason="Forbidden")

    with start(service(), service(next=("bad", 30))) as cluster:
        cluster.api.intercept = deny
        cluster.sync(service())
        cluster.run(30)
        assert "bad" not in measure(cluster, "")


def test_nothing_is_held_while_no_controller_runs():
    with start(service(), service(next=("bad", 30))) as cluster:
        cluster.crash()
        cluster.is_down = True
        cluster.sync(service())
        cluster.run(2)
        assert not cluster.list_canaries()
        assert not cluster.pods.list_all("bad")


@pytest.mark.parametrize(
    "edit",
    [
        service("v2", predictor={"name": "next"}),
        service(annotations={"serving.kserve.io/stop": "true"}),
        service(annotations={"ingressctl.dev/paused": "true"}),
        service(spec={"predictor": TRANSFORMER}),
    ],
    ids=["adopted", "stopped", "paused", "no model"],
)
def test_a_canary_is_not_held_if_that_would_fail_or_never_end(edit):
    with start(service(), service(next=("v2", 30))) as cluster:
        cluster.sync(edit)
        assert not cluster.list_canaries()
