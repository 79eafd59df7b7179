"""What the kubelet's reports mean for a rollout, before and after the cache trims them."""

import pytest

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
