"""`wait` watches a cluster, and exits early when waiting cannot help."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from ingressctl.cli.waiters import ReasonLog
from tests import tiers
from tests.apiserver import builders
from tests.apiserver.threaded import CUT, HOLD, ThreadedApiServer
from tests.cli.cli_runner import CommandResult, run
from tests.unit.plan.describe import owner_chains
from tests.unit.plan.describe.owner_chains import build_object, ready

INPUTS = Path(__file__).parent / "inputs"


def wait(
    api: ThreadedApiServer, tmp_path: Path, *words: str, timeout: str = "30s"
) -> CommandResult:
    """Wait for the condition alone, because the fixtures have no routes and no running pods."""
    config = api.kubeconfig(tmp_path / "config", namespace="a")
    return run(
        "wait", "--for=condition=Ready", *words, "--kubeconfig", config, "--timeout", timeout
    )


def starting() -> list[dict[str, Any]]:
    isvc = owner_chains.service(**ready("Unknown", "Starting"))
    deployments = [
        build_object("apps/v1", "Deployment", name, owner=isvc,
             status=ready(state, "Slow", kind="Available"))
        for name, state in (("m-predictor", "Unknown"), ("m-two-predictor", "True"))
    ]  # fmt: skip
    return [isvc, *deployments, owner_chains.RUNTIME]


def event(obj: dict[str, Any], kind: str = "MODIFIED", version: str = "101") -> dict[str, Any]:
    metadata = {**obj["metadata"], "resourceVersion": version}
    return {"type": kind, "object": {**obj, "metadata": metadata}}


def watches(api: ThreadedApiServer, plural: str) -> list[str]:
    return [path for _, path, _ in api.requests if f"/{plural}?" in path and "watch=true" in path]


READY = owner_chains.service(**ready("True"))


def test_a_service_that_becomes_ready_ends_with_0(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    api.watch_scripts["inferenceservices"] = [[event(READY), HOLD]]
    done = wait(api, tmp_path, "isvc/m")
    assert (done.code, done.out) == (
        0,
        "inferenceservice.serving.kserve.io/m condition met\n",
    )
    lines = [line for line in done.err.splitlines() if re.match(r" *\d+\.\ds ", line)]
    assert len(lines) == 1
    assert lines[0].endswith("Deployment a/m-predictor: Slow")
    assert {method for method, _, _ in api.requests} == {"GET"}
    (asked,) = watches(api, "inferenceservices")
    assert asked.startswith("/apis/serving.kserve.io/v1beta1/namespaces/a/")
    assert "resourceVersion=100" in asked
    assert "allowWatchBookmarks=true" in asked


def test_ready_object_is_not_watched(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += [READY, owner_chains.RUNTIME]
    assert wait(api, tmp_path, "isvc/m").code == 0
    assert not [path for _, path, _ in api.requests if "watch" in path]


def test_timeout_exits_3_with_the_root_cause(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    done = wait(api, tmp_path, "isvc/m", timeout="3s")
    assert (done.code, done.out) == (3, "")
    assert re.search(r"error: InferenceService a/m is not ready after \d+s: Deployment", done.err)


def test_zero_timeout_checks_once_without_watching(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    assert wait(api, tmp_path, "isvc/m", timeout="0").code == 3
    assert not [path for _, path, _ in api.requests if "watch" in path]


@pytest.mark.slow
def test_repeated_reasons_are_collapsed(api: ThreadedApiServer, tmp_path: Path) -> None:
    objects = starting()
    api.manifests += objects
    slow = objects[1]
    other = {**slow, "status": ready("Unknown", "Slower", kind="Available")}
    api.watch_scripts["deployments"] = [
        [event(slow), event(slow, version="102"), HOLD],
    ]
    done = wait(api, tmp_path, "isvc/m", timeout="3s")
    assert done.err.count("Deployment a/m-predictor: Slow\n") == 2  # once waiting, once at the end
    assert " ...\n" not in done.err
    api.watch_scripts["deployments"] = [[event(other), HOLD]]
    done = wait(api, tmp_path, "isvc/m", timeout="3s")
    assert "s Deployment a/m-predictor: Slower\n" in done.err


def test_a_reason_is_printed_once_it_has_lasted() -> None:
    lines: list[str] = []
    log = ReasonLog(lines.append)
    states = [(0, "a"), (0.1, "a"), (2, "b"), (2.2, "a"), (3.3, "a"), (4, "c"), (4.2, "d")]
    for elapsed, reason in (*states, (4.9, "d"), (5.3, "d"), (9, "d")):
        log.add(reason, elapsed)
    assert [line.split() for line in lines] == [["0.0s", "a"], ["4.2s", "d"]]


@pytest.mark.parametrize(
    "first",
    tiers.sample(
        [
            pytest.param([410], id="the place is forgotten at once"),
            pytest.param(
                [{"type": "ERROR", "object": {"kind": "Status", "code": 410, "message": "old"}}],
                id="the place is forgotten in the stream",
            ),
            pytest.param([429], id="too many requests"),
            pytest.param([503], id="the server starts"),
            pytest.param([CUT], id="the stream is cut"),
            pytest.param([], id="the stream ends"),
        ],
        2,
    ),
)
def test_broken_watch_is_resumed(first: list[Any], api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    api.watch_scripts["inferenceservices"] = [first, [event(READY), HOLD]]
    assert wait(api, tmp_path, "isvc/m").code == 0
    assert len(watches(api, "inferenceservices")) == 2


def test_expired_watch_triggers_a_relist(api: ThreadedApiServer, tmp_path: Path) -> None:
    """The service becomes ready between two watches, so there is no event for it."""
    api.manifests += starting()
    gone = {"type": "ERROR", "object": {"kind": "Status", "code": 410, "message": "old"}}
    api.watch_scripts["inferenceservices"] = [[event(READY, "QUIETLY"), gone], [HOLD]]
    api.manifests = [obj for obj in api.manifests if obj["kind"] != "InferenceService"]
    api.manifests.append(starting()[0])

    real = api.store

    def store(sent: dict[str, Any]) -> None:
        real({**sent, "type": "MODIFIED"} if sent["type"] == "QUIETLY" else sent)

    api.store = store  # type: ignore[method-assign]
    assert wait(api, tmp_path, "isvc/m").code == 0


def test_a_bookmark_is_where_the_next_watch_begins(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    mark = {"type": "BOOKMARK", "object": {"kind": "InferenceService", "metadata": {
        "resourceVersion": "555"}}}  # fmt: skip
    api.watch_scripts["inferenceservices"] = [[mark], [event(READY), HOLD]]
    assert wait(api, tmp_path, "isvc/m").code == 0
    assert "resourceVersion=555" in watches(api, "inferenceservices")[1]


@pytest.mark.slow
def test_forbidden_watch_falls_back_to_polling(api: ThreadedApiServer, tmp_path: Path) -> None:
    objects = starting()
    api.manifests += objects
    api.groups = (*api.groups, "networking.k8s.io")
    api.watch_scripts["inferenceservices"] = [[403]]
    available = {**objects[1], "status": ready("True", kind="Available")}
    api.watch_scripts["deployments"] = [[event(available), event(READY), HOLD]]
    done = wait(api, tmp_path, "isvc/m")
    assert done.code == 0
    assert (
        "no permission to watch inferenceservices.serving.kserve.io in namespace a "
        "(polling instead)" in done.err
    )


def test_an_object_that_is_deleted_ends_the_wait(api: ThreadedApiServer, tmp_path: Path) -> None:
    objects = starting()
    api.manifests += objects
    api.watch_scripts["inferenceservices"] = [[event(objects[0], "DELETED"), HOLD]]
    done = wait(api, tmp_path, "isvc/m")
    assert done.code == 3
    assert "will not become ready: it was deleted" in done.err


def test_a_deployment_that_gave_up_ends_the_wait(api: ThreadedApiServer, tmp_path: Path) -> None:
    objects = starting()
    api.manifests += objects
    failed = {
        **objects[1],
        "status": ready("False", "ProgressDeadlineExceeded", "no progress", kind="Progressing"),
    }
    api.watch_scripts["deployments"] = [[event(failed), HOLD]]
    done = wait(api, tmp_path, "isvc/m")
    assert done.code == 3
    assert (
        "error: InferenceService a/m will not become ready: Deployment a/m-predictor: "
        "ProgressDeadlineExceeded: no progress\n"
        "  help: see ingressctl describe inferenceservice.serving.kserve.io/m -n a --kubeconfig "
        in done.err
    )


def test_missing_object_exits_2(api: ThreadedApiServer, tmp_path: Path) -> None:
    assert wait(api, tmp_path, "isvc/m").code == 2


def test_kind_without_readiness_is_rejected(api: ThreadedApiServer, tmp_path: Path) -> None:
    isvc = starting()[0]
    api.groups = (*api.groups, "networking.istio.io")
    api.manifests += [
        isvc,
        build_object("networking.istio.io/v1", "VirtualService", "m", owner=isvc),
    ]
    done = wait(api, tmp_path, "vs/m")
    assert done.code == 2
    command = "ingressctl wait inferenceservice.serving.kserve.io/m -n a"
    assert f"wait for its owner instead: {command}" in done.err


@pytest.mark.slow
def test_another_condition_is_waited_for_by_name(api: ThreadedApiServer, tmp_path: Path) -> None:
    objects = starting()
    api.manifests += objects
    words = ("deploy/m-two-predictor", "--for", "condition=Available")
    assert wait(api, tmp_path, *words).code == 0
    words = ("deploy/m-two-predictor", "--for", "condition=available=False")
    done = wait(api, tmp_path, *words, timeout="3s")
    assert done.code == 3
    assert "is not available=False" in done.err


def test_a_crd_that_is_missing_ends_the_wait(api: ThreadedApiServer, tmp_path: Path) -> None:
    """The API server lacks networking.k8s.io, so the routes can never be created."""
    objects = starting()
    objects[1]["status"] = ready("True", kind="Available")
    api.manifests += objects
    done = wait(api, tmp_path, "isvc/m")
    assert done.code == 3
    assert "the cluster does not serve ingresses.networking.k8s.io" in done.err
    assert "install the CRD" in done.err


def test_files_are_checked_once(tmp_path: Path) -> None:
    words = ("-f", INPUTS / "model.yaml", "--against", INPUTS / "base")
    assert run("wait", "isvc/churn", *words).code == 0
    waits = tmp_path / "m.yaml"
    status = '{conditions: [{type: Ready, status: "False", reason: Slow}]}'
    waits.write_text(
        "apiVersion: serving.knative.dev/v1\nkind: Service\n"
        f"metadata: {{name: s, namespace: a}}\nstatus: {status}\n"
    )
    done = run("wait", "ksvc/s", "-f", waits)
    assert (done.code, done.out) == (3, "")
    assert "error: KService a/s is not ready: Slow" in done.err


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (("isvc/m", "--for", "delete"), "--for"),
        (("isvc/m", "--timeout", "soon"), "invalid --timeout value 'soon'"),
        (("isvc",), "use KIND/NAME"),
    ],
)
def test_mistakes_are_named(words: tuple[str, ...], message: str) -> None:
    done = run("wait", *words)
    assert (done.code, done.out) == (2, "")
    assert message in done.err


def test_kind_missing_from_its_group_is_not_watched(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += starting()
    api.errors["inferencegraphs"] = 404
    api.watch_scripts["inferenceservices"] = [[event(READY), HOLD]]
    assert wait(api, tmp_path, "isvc/m").code == 0
    assert not watches(api, "inferencegraphs")


def with_route_status(state: str, reason: str = "") -> dict[str, Any]:
    """A service that KServe reports as ready, with the route status published beside it."""
    published = {**ready(state, reason, kind="IngressReady"), "url": "http://served.example.com"}
    return owner_chains.service(
        url="http://kserve.example.com",
        conditions=[{"type": kind, "status": "True"} for kind in ("PredictorReady", "Ready")],
        annotations={"ingressctl.dev/route-status": json.dumps(published)},
    )


def test_route_status_beside_kserve_decides(api: ThreadedApiServer, tmp_path: Path) -> None:
    api.manifests += [with_route_status("Unknown", "GatewaySettling"), *starting()[1:]]
    assert wait(api, tmp_path, "isvc/m", timeout="0").code == 3
    described = run("describe", "isvc/m", "--kubeconfig", str(tmp_path / "config")).out
    assert "GatewaySettling" in described
    assert "http://served.example.com" in described
    api.watch_scripts["inferenceservices"] = [[event(with_route_status("True")), HOLD]]
    assert wait(api, tmp_path, "isvc/m").code == 0


def test_beside_kserve_its_ready_alone_is_not_enough(
    api: ThreadedApiServer, tmp_path: Path
) -> None:
    api.manifests += [READY, owner_chains.RUNTIME]
    assert wait(api, tmp_path, "isvc/m", "--beside", "kserve", timeout="0").code == 3


def test_missing_knative_ends_the_wait(api: ThreadedApiServer, tmp_path: Path) -> None:
    isvc = owner_chains.service(**ready("Unknown"), deploymentMode="Knative")
    isvc["metadata"]["annotations"] = {}
    del isvc["spec"]["canary"]
    api.manifests += [isvc, owner_chains.RUNTIME]
    done = wait(api, tmp_path, "isvc/m", timeout="0")
    assert "will not become ready: ServerlessModeRejected" in done.err


@pytest.mark.parametrize(
    ("reason", "is_terminal"), [("AccessPolicyNotSupported", True), ("Deploying", False)]
)
def test_keys_that_no_gateway_enforces_end_the_wait(api, tmp_path, reason, is_terminal):
    isvc = owner_chains.service(**ready("False"))
    isvc["status"]["conditions"] = [{"type": "Ready", "status": "False", "reason": reason}]
    isvc["metadata"]["annotations"]["ingressctl.dev/api-keys"] = "keys"
    keys = build_object("v1", "Secret", "keys", data={"alice": "dGhlLWtleS1vZi1hbGljZQ=="})
    available = ready("True", kind="Available")
    pods = build_object("apps/v1", "Deployment", "m-predictor", owner=isvc, status=available)
    api.manifests += [isvc, keys, pods, owner_chains.RUNTIME, builders.config()]
    done = wait(api, tmp_path, "isvc/m", timeout="0")
    assert (done.code, "will not become ready" in done.err) == (3, is_terminal), done.err


def test_services_created_during_the_wait_are_seen(api: ThreadedApiServer, tmp_path: Path) -> None:
    """A foreign Service in the predictor's place ends the wait only if Services are watched."""
    api.manifests += starting()
    api.watch_scripts["services"] = [
        [event(build_object("v1", "Service", "m-predictor"), "ADDED"), HOLD]
    ]
    done = wait(api, tmp_path, "isvc/m", "--write", "routes,workloads")
    assert "will not become ready: Service a/m-predictor" in done.err
