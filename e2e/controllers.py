"""Run `ingressctl run` against a test cluster with only the chart's RBAC permissions."""

import contextlib
import os
import re
import signal
import sys
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from e2e import charts
from e2e.bed import ports
from e2e.bed.bed import Bed
from e2e.bed.processes import Process

ROLES = ("Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding", "ServiceAccount")
READY_SECONDS = 60
DENIED_REQUESTS = re.compile(r'rest_client_requests_total\{code="(401|403)"[^}]*\} ([1-9]\S*)')


class MissingPermissionError(AssertionError):
    """The API server denied a controller request, so the chart lacks a permission."""


class Controller:
    """One controller replica, run as a component of the test cluster."""

    name = "ingressctl run"

    def __init__(
        self,
        bed: Bed,
        arguments: Sequence[str],
        *,
        kubeconfig: Path,
        log: Path,
        environment: Mapping[str, str],
        checkout: Path | None = None,
    ) -> None:
        self.health, self.metrics_port = ports.allocate(2)
        command = [
            sys.executable,
            "-m",
            "ingressctl",
            "run",
            f"--kubeconfig={kubeconfig}",
            f"--health-port={self.health}",
            f"--metrics-port={self.metrics_port}",
            *arguments,
        ]
        self.log = log
        self._process = Process(
            self.name, command, log=log, environment=environment, folder=checkout
        )

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""
        return self._process.pid

    def start(self, seconds: float = READY_SECONDS) -> None:
        """Start, and wait until it is ready."""
        self._process.start(lambda: _fetch(self.health, "/readyz") is not None, seconds=seconds)

    def check(self) -> None:
        """Raise ProcessExitedError if it exited, or MissingPermissionError if it was denied."""
        self._process.check()
        if self.pid:
            found = DENIED_REQUESTS.search(self.metrics())
            if found:
                raise MissingPermissionError(f"{found[0]}\n{self._process.tail_log(40)}")

    def stop(self) -> None:
        """Shut the controller down gracefully."""
        self._process.stop()

    def kill(self) -> None:
        """Kill the controller with SIGKILL, as in a node failure."""
        if self.pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)
        self._process.stop()

    def metrics(self) -> str:
        """Scrape and return the metrics."""
        return _fetch(self.metrics_port, "/metrics") or ""

    def value(self, name: str) -> float:
        """Return the sum of a metric over all its labels."""
        lines = (line for line in self.metrics().splitlines() if not line.startswith("#"))
        pairs = (line.rpartition(" ") for line in lines)
        return sum(float(value) for key, _, value in pairs if key.partition("{")[0] == name)


def start_controller(
    bed: Bed,
    *arguments: str,
    values: Mapping[str, Any] | None = None,
    pod: str = "controller-0",
    through: Callable[[Path], Path] | None = None,
    checkout: Path | None = None,
    seconds: float = READY_SECONDS,
) -> Controller:
    """Start a replica with the RBAC of these chart values and wait until it is ready.

    The cluster stops it. `through` may map its kubeconfig to one that goes through a proxy.
    `checkout` is a release to run instead of the working tree. Call `charts.make_namespaces` first.
    """
    kubeconfig = create_account(bed, values or {})
    controller = Controller(
        bed,
        arguments,
        kubeconfig=through(kubeconfig) if through else kubeconfig,
        log=bed.logs / f"{pod}.log",
        environment={"POD_NAMESPACE": charts.NAMESPACE, "POD_NAME": pod},
        checkout=checkout,
    )
    controller.start(seconds)
    bed.processes.append(controller)
    return controller


def create_account(bed: Bed, values: Mapping[str, Any]) -> Path:
    """Apply the chart's RBAC for these values and return its ServiceAccount's kubeconfig."""
    objects = charts.render(values)
    bed.apply(yaml.safe_dump_all(obj for obj in objects if obj["kind"] in ROLES))
    return bed.account(charts.NAMESPACE, "ingressctl")


def _fetch(port: int, path: str) -> str | None:
    """Return the body of a successful GET, or None."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=5) as response:
            return str(response.read().decode())
    except urllib.error.HTTPError as error:
        error.close()
        return None
    except OSError:
        return None
