"""Simulated pods start, serve, fail, roll out and terminate as they do on a cluster."""

import asyncio
import json
from typing import Any

import aiohttp
import pytest

from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.bed.bed import Bed
from e2e.pods import objects, runtime
from e2e.pods.runtime import PodRuntime

PARTS = (beds.CONTROLLERS,)
SECONDS = 60
FOREVER = 10_000


@pytest.fixture(scope="module", autouse=True)
def client(bed: Bed, pods: PodRuntime) -> str:
    sleeping = {"image": "shell", "args": ["-c", f"sleep {FOREVER}"]}
    bed.apply(objects.dump_yaml(objects.build_pod("client", sleeping)))
    _wait_ready(bed, "pod/client")
    return "client"


def test_a_deployment_answers_by_its_service(bed: Bed, pods: PodRuntime, client: str) -> None:
    _deploy(bed, "model", replicas=2)
    address = _get(bed, "service/model")["spec"]["clusterIP"]
    for host in (address, "model", "model.default.svc.cluster.local"):
        _wait_served(pods, client, f"http://{host}/", _names(bed, "model"))
        seen = pods.fetch("default", client, f"http://{host}/a?b")
        assert seen["path"] == "/a?b"
        assert seen["peer"] == _get(bed, "pod/client")["status"]["podIP"]
    assert asyncio.run(_fetch(f"http://{address}/"))["pod"] in _names(bed, "model")


def test_a_pod_reaches_itself_by_its_service(bed: Bed, pods: PodRuntime) -> None:
    """Hairpin traffic works, as it does with kube-proxy."""
    _deploy(bed, "lonely")
    (name,) = _names(bed, "lonely")
    assert pods.fetch("default", name, "http://lonely/")["pod"] == name


def test_headless_and_external_name_services_resolve(
    bed: Bed, pods: PodRuntime, client: str
) -> None:
    _deploy(bed, "far", namespace="other")
    headless = {"clusterIP": "None", "selector": {"app": "far"}, "ports": [{"port": 8080}]}
    alias = {"type": "ExternalName", "externalName": "far.other.svc.cluster.local"}
    far_pods = objects.build_service("far-pods", namespace="other", **headless)
    bed.apply(objects.dump_yaml(far_pods, objects.build_service("near", **alias)))
    url = "http://far-pods.other:8080/"
    poll.until("an endpoint", lambda: _try(pods, client, url), seconds=SECONDS)
    assert pods.fetch("default", client, "http://near/")["host"] == "near"
    assert _try(pods, client, "http://nobody/") is None


def test_a_pod_that_is_not_ready_gets_no_requests(bed: Bed, pods: PodRuntime, client: str) -> None:
    _deploy(bed, "moody", replicas=2)
    one, other = sorted(_names(bed, "moody"))
    own = f"http://{_get(bed, f'pod/{one}')['status']['podIP']}:8080"
    pods.fetch("default", client, f"{own}/fail")
    poll.until("one endpoint", lambda: _ready(bed, "moody") == {other}, seconds=SECONDS)
    _wait_served(pods, client, "http://moody/", {other})
    assert _get(bed, f"pod/{one}")["status"]["containerStatuses"][0]["restartCount"] == 0
    pods.fetch("default", client, f"{own}/fail?off")
    poll.until("two endpoints", lambda: _ready(bed, "moody") == {one, other}, seconds=SECONDS)


def test_a_rolling_update_loses_no_request(bed: Bed) -> None:
    _deploy(bed, "rolling", replicas=2)
    address = _get(bed, "service/rolling")["spec"]["clusterIP"]

    async def roll() -> list[str]:
        load = asyncio.create_task(_load(f"http://{address}/"))
        await asyncio.sleep(0.5)
        await asyncio.to_thread(_deploy, bed, "rolling", replicas=2, version="v2")
        await asyncio.sleep(0.5)
        load.cancel()
        return await load

    versions = asyncio.run(roll())
    assert set(versions) == {"v1", "v2"}
    assert versions[-1] == "v2"


def test_crash_is_counted_and_reported_in_the_status(
    bed: Bed, pods: PodRuntime, client: str
) -> None:
    crashing = {"image": "shell", "args": ["-c", "echo no more; sleep 1; exit 7"]}
    bed.apply(objects.dump_yaml(objects.build_pod("crashing", crashing)))

    def read_status() -> dict[str, Any]:
        statuses = _get(bed, "pod/crashing")["status"].get("containerStatuses", [{}])
        return statuses[0] if statuses[0].get("restartCount", 0) >= 2 else {}

    status = poll.until("two restarts", read_status, seconds=SECONDS)
    last = status["lastState"]["terminated"]
    assert (last["exitCode"], last["message"]) == (7, "no more\n")


def test_liveness_probe_restarts_a_hung_container(bed: Bed) -> None:
    probe = {"exec": {"command": ["/bin/false"]}, "periodSeconds": 1, "failureThreshold": 2}
    hanging = {
        "image": "shell",
        "args": ["-c", "trap '' TERM; while true; do sleep 1; done"],
        "livenessProbe": probe | {"terminationGracePeriodSeconds": 1},
    }
    bed.apply(objects.dump_yaml(objects.build_pod("hanging", hanging)))

    def last_code() -> int:
        statuses = _get(bed, "pod/hanging")["status"].get("containerStatuses", [{}])
        return int(statuses[0].get("lastState", {}).get("terminated", {}).get("exitCode", 0))

    assert poll.until("a restart", last_code, seconds=SECONDS) == 137


def test_init_containers_run_in_order(bed: Bed, pods: PodRuntime) -> None:
    mounts = {"volumeMounts": [{"name": "shared", "mountPath": "/mnt/shared"}]}

    def step(name: str, script: str) -> dict[str, Any]:
        return {"name": name, "image": "shell", "args": ["-ec", script], **mounts}

    body = objects.build_pod("ordered", step("main", f"cat /mnt/shared/steps; sleep {FOREVER}"))
    body["spec"]["volumes"] = [{"name": "shared", "emptyDir": {}}]
    fails_once = "test -e /mnt/shared/tried || { touch /mnt/shared/tried; exit 1; }"
    body["spec"]["initContainers"] = [
        step("first", f"{fails_once}; sleep 0.5; echo first >> /mnt/shared/steps"),
        step("second", "echo second >> /mnt/shared/steps"),
    ]
    bed.apply(objects.dump_yaml(body))
    _wait_ready(bed, "pod/ordered")
    _wait_log(pods, "ordered", "main", "first\nsecond\n")
    inits = _get(bed, "pod/ordered")["status"]["initContainerStatuses"]
    assert [item["restartCount"] for item in inits] == [1, 0]


def test_environment_and_files_are_those_of_the_object(bed: Bed, pods: PodRuntime) -> None:
    script = "echo $WHO $PLACE $a $(BOTH); cat /etc/of-the-pod/b; sleep 10000"
    container = {
        "image": "shell",
        "args": ["-c", script],
        "envFrom": [{"configMapRef": {"name": "settings"}}],
        "env": [
            {"name": "WHO", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
            {"name": "PLACE", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
            {"name": "BOTH", "value": "$(WHO)-$(a)"},
        ],
        "volumeMounts": [{"name": "files", "mountPath": "/etc/of-the-pod"}],
    }
    body = objects.build_pod("reading", container)
    body["spec"]["volumes"] = [{"name": "files", "configMap": {"name": "settings"}}]
    bed.apply(objects.dump_yaml(body))  # the ConfigMap comes later, and the pod waits for it
    settings = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}}
    bed.apply(objects.dump_yaml(settings | {"data": {"a": "1", "b": "two"}}))
    _wait_ready(bed, "pod/reading")
    address = _get(bed, "pod/reading")["status"]["podIP"]
    _wait_log(pods, "reading", "c", f"reading {address} 1 reading-1\ntwo")


def test_unknown_image_is_reported_in_the_status(bed: Bed) -> None:
    bed.apply(objects.dump_yaml(objects.build_pod("unknown", {"image": "registry.example/none:1"})))

    def reason() -> str:
        statuses = _get(bed, "pod/unknown")["status"].get("containerStatuses", [{}])
        return str(statuses[0].get("state", {}).get("waiting", {}).get("message", ""))

    poll.until("the reason", lambda: "no program is registered for" in reason(), seconds=SECONDS)


def test_nothing_is_left_of_a_deleted_pod(bed: Bed, pods: PodRuntime) -> None:
    script = "trap 'echo asked; exit' TERM; sleep 10000 & setsid sleep 10000 & wait"
    bed.apply(
        objects.dump_yaml(objects.build_pod("leaving", {"image": "shell", "args": ["-c", script]}))
    )
    _wait_ready(bed, "pod/leaving")
    (place,) = [
        namespace
        for namespace in runtime.list_namespaces()
        if namespace.endswith(".default.leaving")
    ]
    bed.kubectl("delete", "pod", "leaving", "--wait")
    assert pods.log("default", "leaving", "c") == "asked\n"
    assert place not in runtime.list_namespaces()


def test_runtime_restart_cleans_up_old_pods(bed: Bed, pods: PodRuntime) -> None:
    before = runtime.list_namespaces()
    assert before
    pods.crash()
    assert runtime.list_namespaces() == before
    pods.start()
    assert not set(before) & set(runtime.list_namespaces())
    _wait_ready(bed, "pod/client")


def _deploy(
    bed: Bed, name: str, *, replicas: int = 1, namespace: str = "default", version: str = "v1"
) -> None:
    made = objects.build_echo(name, replicas=replicas, namespace=namespace, version=version)
    bed.apply(objects.dump_yaml(objects.build_namespace(namespace), *made))
    bed.kubectl("rollout", "status", f"deployment/{name}", "-n", namespace, "--timeout=50s")


def _get(bed: Bed, name: str) -> dict[str, Any]:
    return dict(json.loads(bed.kubectl("get", name, "-o", "json")))


def _wait_ready(bed: Bed, name: str) -> None:
    bed.kubectl("wait", "--for=condition=Ready", name, f"--timeout={SECONDS - 5}s")


def _wait_log(pods: PodRuntime, pod: str, container: str, wanted: str) -> None:
    def is_written() -> bool:
        return pods.log("default", pod, container) == wanted

    poll.until(f"the log of {pod} is {wanted!r}", is_written, seconds=SECONDS)


def _names(bed: Bed, app: str) -> set[str]:
    listed = bed.kubectl("get", "pods", "-l", f"app={app}", "-o", "name").split()
    return {name.removeprefix("pod/") for name in listed}


def _ready(bed: Bed, service: str) -> set[str]:
    label = f"kubernetes.io/service-name={service}"
    slices = json.loads(bed.kubectl("get", "endpointslices", "-l", label, "-o", "json"))["items"]
    return {
        endpoint["targetRef"]["name"]
        for piece in slices
        for endpoint in piece.get("endpoints") or ()
        if endpoint["conditions"]["ready"]
    }


def _wait_served(pods: PodRuntime, client: str, url: str, wanted: set[str]) -> None:
    def served() -> bool:
        return {pods.fetch("default", client, url)["pod"] for _ in range(8)} == wanted

    poll.until(f"{url} is served by {wanted}", served, seconds=SECONDS)


def _try(pods: PodRuntime, client: str, url: str) -> Any:
    try:
        return pods.fetch("default", client, url)
    except runtime.PodCommandError:
        return None


async def _fetch(url: str) -> Any:
    async with aiohttp.ClientSession() as session, session.get(url) as response:
        return await response.json()


async def _load(url: str) -> list[str]:
    """Collect the responding versions until cancelled, with a new connection for each request."""
    seen: list[str] = []
    connector = aiohttp.TCPConnector(force_close=True)
    async with aiohttp.ClientSession(connector=connector, raise_for_status=True) as session:
        try:
            while True:
                async with session.get(url) as response:
                    seen.append((await response.json())["version"])
        except asyncio.CancelledError:
            return seen
