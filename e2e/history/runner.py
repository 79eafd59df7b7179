"""Take one service through a sequence of steps, as a user would, and check each outcome."""

import contextlib
import json
import re
import threading
import time
import traceback
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from e2e import charts, velero
from e2e.addons import chart, manifests
from e2e.bed.bed import Bed
from e2e.history import steps
from e2e.history.installations import Installation
from e2e.history.load import RATE, TIMEOUT_SECONDS, Failure, Load
from e2e.history.service import GRAPH, MODES, NAME, Service, Url
from e2e.history.steps import FIRST, Change, State
from e2e.load.loop import BackgroundLoop
from e2e.mesh import scenarios
from e2e.terminal import Terminal
from ingressctl.plan.traffic.probes import WILDCARD_LABEL

SAMPLES = 100
TOLERANCE = 20
"""Five standard deviations of a 20% share of the samples, in percent."""

_RESTARTING = threading.Lock()


class History:
    """A service under load. Raises AssertionError if an outcome differs from its preview."""

    def __init__(self, bed: Bed, shell: Terminal, service: Service, state: State = FIRST) -> None:
        self.load = Load(service, state, service.installation.log_in(bed))
        self._bed, self._shell, self._service = bed, shell, service
        self._namespace, self._state = service.namespace, state
        self._predicted: dict[str, dict[str, float]] = {}
        self._warnings: set[str] = set()
        """The codes of the last preview's warnings."""

    @contextlib.contextmanager
    def serve(self, rate: float) -> Iterator[None]:
        """Deploy the service, send requests from Ready to the block's end, and then delete it."""
        self._service.installation.add_namespace(self._bed, self._namespace)
        manifests.apply(self._bed, self._service.build_prerequisites())
        self._preview(self._state)
        self._apply(self._state)
        with BackgroundLoop() as self._loop:
            self._wait_for_first_routes()
            self._loop.run(self.load.start(rate))
            try:
                self._wait()
                self.load.unready.clear()
                yield
            finally:
                self._loop.run(self.load.stop(), seconds=2 * TIMEOUT_SECONDS)
                print(self.load.describe(), flush=True)
        self._bed.kubectl("delete", "namespace", self._namespace, "--wait=false")

    def run(self, sequence: Sequence[str], seed: int) -> None:
        """Apply the steps. Those after `idle` find a Knative-mode service without pods."""
        for batch in steps.iter_batches(sequence, self._state, seed):
            names = (change.step for change in batch)
            print(time.strftime("%H:%M:%S"), self._namespace, *names, flush=True)
            if batch[0].step == "idle":
                self._idle()
                continue
            self._preview(batch[-1].state)
            for change in batch:
                time.sleep(change.delay)
                self._begin(change)
                self.load.is_paused = False
            if any(change.step == "restart" for change in batch):
                chart.wait_for_release(self._bed)
            self._wait()
            self.load.settle()
            self._compare_with_preview()
        if self.load.is_paused:
            self.load.is_paused = False
            self._compare_with_preview()

    def _begin(self, change: Change) -> None:
        if change.step == "restore":
            self._restore()
            return
        self.load.begin(change.step, change.state)
        if change.step == "restart":
            with _RESTARTING:  # kubectl refuses two restarts within a second
                self._bed.kubectl("rollout", "restart", "deployment", "-n", charts.NAMESPACE)
                time.sleep(1)
        else:
            self._apply(change.state)

    def _idle(self) -> None:
        if self._service.mode == "Knative":
            self.load.is_paused = True
            scenarios.wait_for_zero_pods(self._bed, NAME, self._namespace)

    def _restore(self) -> None:
        """No request has to succeed until the service is Ready again, but it stays protected."""
        backup = velero.back_up(self._bed, self._namespace)
        self.load.begin("delete", replace(self._state, is_deleted=True))
        self._delete_namespace()
        self.load.begin("restore", self._state)
        self._service.installation.add_namespace(self._bed, self._namespace)
        velero.restore(self._bed, backup)

    def _delete_namespace(self) -> None:
        """Kubernetes looks again after half of the pods' grace period, or at an update."""
        name = self._namespace
        self._shell.run(
            f"kubectl delete namespace {name} --wait=false\n"
            f"kubectl wait pod --all -n {name} --for=delete --timeout=5m\n"
            f"until kubectl wait namespace/{name} --for=delete --timeout=8s; do\n"
            f"  kubectl annotate namespace {name} --overwrite checked=$SECONDS || true\n"
            "done"
        )

    def _write(self, state: State) -> str:
        path = self._shell.folder / f"{self._namespace}.json"
        items = self._service.build(state)
        path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
        return str(path)

    def _apply(self, state: State) -> None:
        if self._state.has_domain and not state.has_domain:
            target = ("domainmapping", self._service.domain, "-n", self._namespace)
            self._bed.kubectl("delete", *target)
        self._bed.kubectl("apply", "-f", self._write(state))
        self._state = state

    def _wait_for_first_routes(self) -> None:
        self._wait_until_ready(f"inferenceservice/{NAME}")

    def _wait(self) -> None:
        wait = f"wait -n {self._namespace} --timeout=4m"
        self._shell.run(f"ingressctl {wait} inferenceservice/{NAME} --for=rollout")
        mappings = [f"domainmapping/{self._service.domain}"] if self._state.has_domain else []
        self._wait_until_ready(f"inferencegraph/{GRAPH}", *mappings)

    def _wait_until_ready(self, *objects: str) -> None:
        flags = f"-n {self._namespace} --timeout=4m --for=condition=Ready"
        self._shell.run(f"kubectl wait {' '.join(objects)} {flags}")

    def _preview(self, state: State) -> None:
        self.preview_file(self._write(state))

    def preview_file(self, path: str) -> None:
        """Record the backends that `preview` predicts for each URL that changes."""
        command = f"ingressctl preview -f {path} -o traffic-json --exit-zero"
        report = json.loads(self._shell.run(f"{command} --show-all"))
        errors = [finding for finding in report["findings"] if finding["level"] == "error"]
        assert not errors, errors
        self._warnings = {item["code"] for item in report["findings"] if item["level"] == "warning"}
        for change in (change for group in report["groups"] for change in group["changes"]):
            if (request := change.get("request")) and not request["headers"]:
                address = re.sub(r"^\w+://|:\d+|/$", "", request["url"])
                address = re.sub(rf"^{WILDCARD_LABEL}[^/]*/", "example.com/", address)
                self._predicted[address] = (change["after"] or {}).get("backends", {})

    def _compare_with_preview(self) -> None:
        for url in self._service.list_urls():
            if url.kind in ("tag", "graph"):
                continue  # the load checks which versions answer these
            predicted = self._predicted.get(url.host + url.prefix, {})
            if url.is_served(self._state):
                self._compare_shares(url, predicted)
            elif url.kind != "domain":  # a file cannot express that the mapping is deleted
                backends = [name for name in predicted if not name.startswith("status ")]
                assert not backends, f"{url} is not served, but preview has {backends}"

    def _compare_shares(self, url: Url, predicted: dict[str, float]) -> None:
        expected = {name.partition(".")[0]: share for name, share in predicted.items() if share}
        count = SAMPLES if len(expected) > 1 else 5
        pods = self._loop.run(self.load.sample(url, count), seconds=2 * TIMEOUT_SECONDS)
        actual = Counter(_get_backend(pod) for pod in pods.elements() if pod)
        message = f"{url} in {self._state}: preview has {expected}, but {actual} answered"
        assert actual.keys() == expected.keys(), message
        for name, share in expected.items():
            assert abs(100 * actual[name] / actual.total() - share) <= TOLERANCE, message


def run_all(
    bed: Bed,
    shell: Terminal,
    installation: Installation,
    name: str,
    sequences: Mapping[int, Sequence[str]],
    *,
    state: State,
) -> list[Failure]:
    """Run the sequence of each seed in both modes, all at once, and return the failed requests."""
    count = len(MODES) * len(sequences)

    def run(mode: str, seed: int) -> Load:
        service = Service(installation, mode, f"{name}{seed}-{mode.lower()}")
        history = History(bed, shell, service, state)
        try:
            with history.serve(RATE / count):
                history.run(sequences[seed], seed)
        except Exception:  # the test reports only the first, and only after the others have ended
            print(service.namespace, traceback.format_exc(), flush=True)
            raise
        return history.load

    with ThreadPoolExecutor(count) as pool:
        runs = [pool.submit(run, mode, seed) for seed in sequences for mode in MODES]
    return [failure for item in runs for failure in item.result().failures]


def _get_backend(pod: str) -> str:
    return pod.rsplit("-", 2)[0].removesuffix("-deployment")
