"""Take a service through the same edits with KServe alone, and with ingressctl beside it."""

import json
import re
import shlex
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

import yaml

from e2e.addons import manifests
from e2e.addons.manifests import Object
from e2e.bed import poll
from e2e.history import kserve_cluster
from e2e.history.load import RATE, TIMEOUT_SECONDS, Failure
from e2e.history.runner import History
from e2e.history.service import GRAPH, MODES, NAME, Service
from e2e.history.steps import State
from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    MODE_ANNOTATION,
)
from ingressctl.core.status import workload_progress
from ingressctl.sources.kserve.inferenceservice import edit_identity

QUIET_SECONDS = 5
"""KServe's status does not tell when it has finished, so its objects must stop changing."""

Edits = Mapping[str, Mapping[str, Any]]
"""The fields of `State` that each step changes, by the step's name."""


class StepResult(NamedTuple):
    """The requests that failed during a step, and the codes with which `preview` warned of it."""

    failures: list[Failure]
    warnings: set[str]


def classify(failure: Failure) -> tuple[bool, bool]:
    """Tell lost requests from answers of the wrong model, and the graph's from the gateway's."""
    return failure.url.kind == "graph", bool(failure.response.pod)


class KServeService(Service):
    """A service with the visibility label that KServe reads, and a graph in the same mode."""

    def build(self, state: State) -> list[Object]:
        """Return the InferenceService and the graph."""
        service, graph = super().build(state)
        graph["metadata"]["annotations"][MODE_ANNOTATION] = self.mode
        if state.is_private and self.mode == "Knative":
            service["metadata"]["labels"] = {KNATIVE_VISIBILITY: CLUSTER_LOCAL}
        return [service, graph]

    def _build_model(self, version: int) -> Object:
        """KServe accepts a new predictor name only together with a new storageUri, and an
        update of a canary only if its model has a name.

        Its router would keep a connection until the pod exits. That can lose a request at the exit,
        and it delays the outage of a deleted Service until the next step.
        """
        model = super()._build_model(version)
        env = [*model["env"], {"name": "CLOSE_ON_DRAIN", "value": "true"}]
        return model | {"name": "", "storageUri": f"gs://models/v{version}", "env": env}


class KServeHistory(History):
    """A service whose workloads KServe writes. Each step settles before the next."""

    def run_edits(self, edits: Edits) -> dict[str, StepResult]:
        """Deploy the service, apply the edits under load, and return the result of each."""
        results = {}
        with self.serve(RATE / 2 / len(MODES)):
            for step, changes in edits.items():
                results[step] = StepResult([], self.run_edit(step, changes))
        for failure in self.load.failures:
            step = failure.steps.removeprefix("after ") or "create"
            results.setdefault(step, StepResult([], set())).failures.append(failure)
        return results

    def run_edit(self, step: str, changes: Mapping[str, Any]) -> set[str]:
        """Apply one edit while the service serves, and return the codes of its warnings."""
        state = replace(self._state, **changes)
        self._preview(state)
        print(time.strftime("%T"), self._namespace, step, *self._warnings, flush=True)
        self.load.begin(step, state)
        self._apply(state)
        self._wait()
        self.load.settle()
        self._compare_with_preview()
        return self._warnings

    def wait_for_prediction(self) -> None:
        """Wait until a KServe that has just started serves what `preview` has predicted."""

        def is_served() -> bool:
            self._wait_for_kserve()
            with suppress(AssertionError):
                self._compare_with_preview()
                return True
            return False

        with suppress(poll.WaitTimeoutError):
            poll.until("the prediction", is_served, seconds=120)
        self._wait_for_kserve()
        self._compare_with_preview()

    def _write(self, state: State) -> str:
        """kubectl validates a List itself, before KServe's webhook can add required defaults."""
        path = self._shell.folder / f"{self._namespace}.yaml"
        path.write_text(yaml.safe_dump_all(self._build(state)))
        return str(path)

    def _build(self, state: State) -> list[Object]:
        return self._service.build(state)

    def _wait_for_kserve(self) -> None:
        previous: list[tuple[str, int]] = []

        def is_settled() -> bool:
            nonlocal previous
            kinds = "deployments" if self._service.mode == "Standard" else "ksvc"
            text = self._bed.kubectl("get", kinds, "-n", self._namespace, "-o=json")
            workloads = json.loads(text)["items"]
            current = [(obj["metadata"]["uid"], obj["metadata"]["generation"]) for obj in workloads]
            if not all(map(_is_ready, workloads)):
                current = []
            is_unchanged, previous = current == previous, current
            return is_unchanged and bool(current)

        poll.until(
            f"KServe's workloads in {self._namespace}",
            is_settled,
            seconds=manifests.ROLLOUT_SECONDS,
            interval=QUIET_SECONDS,
        )


class PredictedHistory(KServeHistory):
    """KServe and net-istio write the routes, and `preview` predicts each step."""

    def _wait_for_first_routes(self) -> None:
        if self._service.mode == "Standard":
            manifests.apply(self._bed, [_build_graph_route(self._namespace)])
        self._wait_until_ready(f"inferenceservice/{NAME}", f"inferencegraph/{GRAPH}")
        self._wait_for_kserve()

    def _apply(self, state: State) -> None:
        self._generations = self._read_generations()
        super()._apply(state)

    def _wait(self) -> None:
        """On a busy machine, KServe can be quiet for longer than `QUIET_SECONDS` before it acts."""
        if self._service.mode == "Standard":
            poll.until(
                f"KServe has acted on the edit in {self._namespace}",
                lambda: self._read_generations() != self._generations,
                seconds=manifests.ROLLOUT_SECONDS,
                interval=1,
            )
        self._wait_for_kserve()

    def _read_generations(self) -> str:
        """Return the versions of the objects of which each Standard-mode edit changes one."""
        fields = "-o=jsonpath={.items[*].metadata['uid','generation']}"
        return self._bed.kubectl("get", "deployments,httproutes", "-n", self._namespace, fields)


class AloneHistory(PredictedHistory):
    """The yardstick: the same, but no command of ingressctl is used."""

    def _preview(self, state: State) -> None:
        pass

    def _compare_with_preview(self) -> None:
        pass


class BesideHistory(KServeHistory):
    """ingressctl writes the routes, and `preview` predicts each step."""

    def _build(self, state: State) -> list[Object]:
        """Allow every edit, so that those which the webhook refuses are measured too."""
        objects = self._service.build(state)
        target = ("isvc", NAME, "-n", self._namespace, "--ignore-not-found", "-o=json")
        if stored := self._bed.kubectl("get", *target):  # a consent depends on the previous one
            edit = edit_identity.identify_edit(objects[0], json.loads(stored))
            objects[0]["metadata"]["annotations"][ALLOW_EDIT] = edit
        return objects

    def _preview(self, state: State) -> None:
        """Add the warnings that the edit's owner first sees. A refusal names its harm's code."""
        super()._preview(state)
        manifest = shlex.quote(yaml.safe_dump_all(self._service.build(state)))
        command = f"ingressctl preview -f - -o traffic-json --exit-zero <<< {manifest}"
        findings = json.loads(self._shell.run(f"{command} || [ $? = 2 ]"))["findings"]
        warnings = [item for item in findings if item["level"] != "info"]
        self._warnings |= set(re.findall(r"IC\d{4}", json.dumps(warnings)))

    def _apply(self, state: State) -> None:
        """Let the previous step end: an old router's exit makes KServe reconcile the graph."""
        target = ("deployment", GRAPH, "-n", self._namespace, "--ignore-not-found")
        field = "-o=jsonpath={.status.terminatingReplicas}"
        poll.until(
            "the previous routers have exited",
            lambda: self._bed.kubectl("get", *target, field) in ("", "0"),
            seconds=manifests.ROLLOUT_SECONDS,
            interval=2,
        )
        super()._apply(state)

    def _wait_for_first_routes(self) -> None:
        self._shell.run(
            f"ingressctl wait isvc/{NAME} -n {self._namespace} --timeout=4m --for=condition=Ready"
        )

    def _wait(self) -> None:
        self._wait_for_kserve()
        wait = f"ingressctl wait -n {self._namespace} --timeout=2m"
        self._shell.run(f"{wait} isvc/{NAME} --for=rollout\n{wait} ig/{GRAPH}")

    def _compare_with_preview(self) -> None:
        super()._compare_with_preview()
        (graph,) = (url for url in self._service.list_urls() if url.kind == "graph")
        pods = self._loop.run(self.load.sample(graph, 5), seconds=2 * TIMEOUT_SECONDS)
        entry = "transformer" if self._state.has_transformer else "predictor"
        assert all(f"-{entry}-" in pod for pod in pods), f"the graph calls {pods}, not the {entry}"


def _is_ready(workload: Object) -> bool:
    status = workload.get("status") or {}
    is_started = bool(status.get("conditions")) and not status.get("unavailableReplicas")
    return is_started and workload_progress.is_rolled_out(workload)


def _build_graph_route(namespace: str) -> Object:
    """Return the route that KServe's users write for a graph in Standard mode."""
    gateway_namespace, _, gateway = kserve_cluster.GATEWAY.partition("/")
    return {
        "apiVersion": "gateway.networking.k8s.io/v1",
        "kind": "HTTPRoute",
        "metadata": {"name": GRAPH, "namespace": namespace},
        "spec": {
            "parentRefs": [{"name": gateway, "namespace": gateway_namespace}],
            "hostnames": [f"{GRAPH}-{namespace}.example.com"],
            "rules": [{"backendRefs": [{"name": GRAPH, "port": 80}]}],
        },
    }
