"""What the kubelet's reports mean for a rollout, before and after the cache trims them."""

from datetime import timedelta
from types import SimpleNamespace

import pytest

from ingressctl.api.formats.timestamps import format_timestamp, parse_timestamp
from ingressctl.api.kserve.rollout_waits import Lack
from ingressctl.sources.kserve.pods import names, pod_health

EARLY, LATE = "2030-01-01T00:00:00Z", "2030-01-01T00:01:00Z"
KILLED = {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}
REBOOTED = {"terminated": {"exitCode": 255, "reason": "Unknown"}}
RUNNING, RESTARTED = {"running": {"startedAt": EARLY}}, {"running": {"startedAt": LATE}}


def build_pod(state, restarts=0, last=None, *, ready=False, since=EARLY):
    container = {"name": names.MAIN, "ready": ready, "restartCount": restarts, "state": state}
    status = {
        "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": since}],
        "containerStatuses": [{**container, "lastState": last or {}}],
    }
    metadata = {"name": "a", "labels": {names.SERVICE_LABEL: "iris"}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "status": status}


def observe(pod):
    health = pod_health.observe([pod])
    assert pod_health.observe([pod_health.trim_pod(pod)]) == health
    return health


@pytest.mark.parametrize(
    ("pod", "crashes", "is_crashed"),
    [
        pytest.param(build_pod({"waiting": {}}), 0, False, id="pulling"),
        pytest.param(build_pod(RUNNING), 0, False, id="loading"),
        pytest.param(build_pod(RUNNING, ready=True, since=LATE), 0, False, id="ready"),
        pytest.param(build_pod(RUNNING, since=LATE), 1, True, id="hanging"),
        pytest.param(build_pod(KILLED), 1, True, id="killed"),
        pytest.param(build_pod(KILLED, 1, KILLED), 2, True, id="killed again"),
        pytest.param(build_pod(RUNNING, since=None), 0, False, id="no transition time"),
        pytest.param(build_pod(RESTARTED, 1, KILLED), 1, True, id="loading again"),
        pytest.param(build_pod(RESTARTED, 1, KILLED, ready=True), 1, False, id="recovered"),
        pytest.param(
            build_pod({"waiting": {"reason": "CrashLoopBackOff"}}, 1, KILLED),
            2,
            True,
            id="backing off",
        ),
        pytest.param(build_pod({"waiting": {}}, 1, KILLED), 1, True, id="restarting"),
        pytest.param(
            build_pod(RESTARTED, 1, KILLED, since="2030-01-01T00:01:01Z"),
            1,
            True,
            id="reported late",
        ),
        pytest.param(build_pod(RESTARTED, 1, REBOOTED), 1, False, id="node restarted"),
    ],
)
def test_each_crash_counts_once(pod, crashes, is_crashed):
    health = observe(pod)
    assert (sum(health.crashes.values()), health.is_crashed) == (crashes, is_crashed)


@pytest.mark.parametrize(
    ("part", "fields"),
    [
        ("metadata", {"deletionTimestamp": LATE}),
        ("status", {"phase": "Failed"}),
        ("status", {"conditions": [{"type": "DisruptionTarget", "status": "True"}]}),
    ],
)
def test_an_evicted_pod_is_neither_ready_nor_crashed(part, fields):
    for pod in (build_pod(KILLED), build_pod(RUNNING, ready=True)):
        pod[part] |= fields
        assert observe(pod) == pod_health.observe(())


@pytest.mark.parametrize(("ready", "count"), [(False, 2), (True, 1)])
def test_a_stored_count_falls_only_once_the_pod_is_ready(ready, count):
    health = observe(build_pod(RESTARTED, 1, KILLED, ready=ready))
    assert health.merge_crashes({"a": 2, "deleted": 1}) == {"a": count}


def test_a_pod_has_the_highest_count_and_the_last_restart_of_its_containers():
    pod = build_pod(RESTARTED, 1, REBOOTED)
    pod["status"]["containerStatuses"] += build_pod(RUNNING, 2, KILLED)["status"][
        "containerStatuses"
    ]
    assert (observe(pod).crashes, observe(pod).is_crashed) == ({"a": 2}, True)
    assert format_timestamp(pod_health.find_last_restart(pod)) == LATE
    assert pod_health.find_last_restart(build_pod(RUNNING)) is None


@pytest.mark.parametrize(
    ("is_container_ready", "status", "second", "is_crashed"),
    [
        (False, "False", 6, True),
        (False, "False", 5, False),
        (False, "Unknown", 6, False),
        (True, "False", 6, False),
    ],
)
def test_a_container_hangs_if_it_has_made_a_ready_pod_unready(
    is_container_ready, status, second, is_crashed
):
    pod = build_pod(RUNNING, ready=is_container_ready, since=f"2030-01-01T00:00:0{second}Z")
    pod["status"]["conditions"][0]["status"] = status
    assert observe(pod).is_crashed == is_crashed


@pytest.mark.parametrize(
    ("model", "last", "since", "crashes"),
    [
        pytest.param(RESTARTED, KILLED, "00:09:00", 2, id="a later hang"),
        pytest.param(RESTARTED, REBOOTED, "00:09:00", 2, id="a hang after the node's restart"),
        pytest.param(RESTARTED, KILLED, "00:01:30", 1, id="the probe notices the restart"),
        pytest.param(RESTARTED, KILLED, "00:00:30", 1, id="the hang led to the restart"),
        pytest.param(KILLED, KILLED, "00:09:00", 2, id="the probe notices an exit"),
    ],
)
def test_a_hang_that_a_sidecar_reports_adds_to_the_models_restarts(model, last, since, crashes):
    pod = build_pod(RUNNING, since=f"2030-01-01T{since}Z")
    restarted = build_pod(model, 1, last, ready=model is RESTARTED)
    pod["status"]["containerStatuses"] += restarted["status"]["containerStatuses"]
    health = pod_health.observe([pod_health.trim_pod(pod)], probe_seconds=30)
    assert (health.crashes, health.interrupted) == ({"a": crashes}, frozenset())


@pytest.mark.parametrize(
    ("seconds", "stored", "counts", "delays"),
    [(12, None, {}, [8]), (12, {"a": 1}, {"a": 1}, [8]), (20, {}, {"a": 1}, [])],
)
def test_a_pod_that_is_briefly_unready_has_not_crashed(seconds, stored, counts, delays):
    """A kubelet's restart causes that."""
    requeued, health = [], observe(build_pod(RUNNING, since=LATE))
    now = parse_timestamp(LATE) + timedelta(seconds=seconds)
    reader = SimpleNamespace(requeue_after=requeued.append)
    assert (pod_health.count_crashes(health, stored, reader, now), requeued) == (counts, delays)


@pytest.mark.parametrize(
    ("condition", "shortage"),
    [
        ({"status": "True"}, None),
        ({"status": "False", "reason": "SchedulingGated"}, (Lack.GATE, "SchedulingGated")),
        ({"status": "False", "reason": "Unschedulable", "message": "GPU."}, (Lack.NODE, "GPU")),
    ],
)
def test_the_schedulers_refusal_is_kept(condition, shortage):
    pod = build_pod({})
    pod["status"]["conditions"].append({"type": "PodScheduled", **condition})
    assert observe(pod).unschedulable == shortage


@pytest.mark.parametrize(
    ("refusal", "lack"),
    [
        ('pods "a-1" is forbidden: exceeded quota: gpus, requested: pods=1', Lack.QUOTA),
        ('pods "a-1" is forbidden: failed quota: gpus: must specify limits.cpu', Lack.ADMISSION),
        ('admission webhook "x" denied the request: exceeded quota of images', Lack.ADMISSION),
    ],
)
def test_only_a_full_resource_quota_counts_as_one(refusal, lack):
    shortage = pod_health.find_shortage(pod_health.observe(()), refusal)
    assert (shortage.lack, "a-1" in shortage.message) == (lack, False)


def test_a_failed_download_is_cached_but_is_no_crash():
    pod = build_pod({"waiting": {}})
    pod["status"]["initContainerStatuses"] = [
        {"name": "storage-initializer", "state": {"terminated": {"exitCode": 1, "reason": "Error"}}}
    ]
    assert observe(pod).crashes == {}
    assert "initContainerStatuses" in pod_health.trim_pod(pod)["status"]


def test_pods_of_other_workloads_are_not_cached():
    assert pod_health.trim_pod({**build_pod(RUNNING), "metadata": {"name": "a"}}) is None


@pytest.mark.parametrize(
    ("conditions", "lack"),
    [
        pytest.param([], Lack.SCHEDULER, id="a ResourceClaim is missing"),
        pytest.param(
            [
                {"type": "PodScheduled", "status": "True"},
                {"type": "PodReadyToStartContainers", "status": "False"},
            ],
            Lack.VOLUME,
            id="a volume is on another node",
        ),
        pytest.param([{"type": "PodScheduled", "status": "True"}], None, id="downloading"),
    ],
)
def test_a_pod_that_stays_pending_without_a_cause_gets_one(conditions, lack):
    pod = build_pod({"waiting": {}}) | {"status": {"phase": "Pending", "conditions": conditions}}
    pod["metadata"]["creationTimestamp"] = EARLY
    pods, reader = [pod_health.trim_pod(pod)], SimpleNamespace(requeue_after=lambda _: None)

    def find_lack(age):
        now = parse_timestamp(EARLY) + age
        stall = pod_health.add_stall(pod_health.observe(pods), pods, reader, now).unschedulable
        return stall and stall.lack

    assert (find_lack(timedelta(seconds=10)), find_lack(pod_health.STALL_TIME)) == (None, lack)


@pytest.mark.parametrize("reason", ["Schedulable", "BindingError"])
def test_another_schedulers_reason_is_no_scheduling_gate(reason):
    condition = {"type": "PodScheduled", "status": "False", "reason": reason}
    pod = build_pod({"waiting": {}}) | {"status": {"phase": "Pending", "conditions": [condition]}}
    assert observe(pod).unschedulable == (Lack.SCHEDULER, reason)
