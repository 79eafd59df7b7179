"""Control the pod runtime from tests, as a component of the test cluster."""

import asyncio
import contextlib
import json
import shutil
import subprocess
import sys
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from e2e.bed import prerequisites, processes, timing
from e2e.pods.images import table
from e2e.pods.network import commands, lock, namespaces

START_SECONDS = lock.TIMEOUT_SECONDS + 60
STOP_TIMEOUT_SECONDS = 30
COMMAND_SECONDS = 30
FETCH = """
import sys, urllib.request
with urllib.request.urlopen(sys.argv[1], timeout=float(sys.argv[2])) as answer:
    sys.stdout.buffer.write(answer.read())
"""


class PodCommandError(Exception):
    """A command in a pod failed. The message is its stderr."""


class PodRuntime:
    """The process that runs a test cluster's pods. `images` maps extra patterns to commands."""

    name = "pods"

    def __init__(
        self,
        kubeconfig: Path,
        *,
        logs: Path,
        hosts: Sequence[str] = (),
        images: Mapping[str, Sequence[str]] | None = None,
    ) -> None:
        self._logs = logs
        shutil.rmtree(logs / "pods", ignore_errors=True)  # left by an earlier run
        (logs / "pods").mkdir(parents=True)
        self._command = [sys.executable, "-m", "e2e.pods", "--kubeconfig", str(kubeconfig)]
        self._command += ["--folder", str(logs / "pods")]
        self._command += [f"--host-address={host}" for host in hosts]
        if images:
            path = logs / "pods" / "images.json"
            path.write_text(json.dumps(images))
            self._command.append(f"--images={path}")
        self._process: subprocess.Popen[str] | None = None

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""
        return self._process.pid if self._process else 0

    def start(self) -> None:
        """Start and wait until pods can run. Raises UnavailableError."""
        reason = commands.check_prerequisites()
        if reason:
            raise prerequisites.UnavailableError(reason, commands.REMEDY)
        with timing.measure("start pods"):
            with (self._logs / "pods" / "kubelet.log").open("a") as log:
                self._process = subprocess.Popen(
                    self._command,
                    stdin=subprocess.PIPE,  # closing stdin stops the pods
                    stdout=subprocess.PIPE,
                    stderr=log,
                    text=True,
                    cwd=table.ROOT,
                    start_new_session=True,
                )
            self._wait_ready(self._process)

    def _wait_ready(self, process: subprocess.Popen[str]) -> None:
        watchdog = threading.Timer(START_SECONDS, process.kill)
        watchdog.start()
        try:
            assert process.stdout is not None
            line = process.stdout.readline().strip()
        finally:
            watchdog.cancel()
        if line != "ready":
            self.stop()
            raise processes.ProcessExitedError(f"pods did not start:\n{self.tail_log()}")

    def check(self) -> None:
        """Raise ProcessExitedError if the runtime has exited."""
        if self._process is not None and self._process.poll() is not None:
            code = self._process.returncode
            raise processes.ProcessExitedError(
                f"the pod runtime exited with code {code}:\n{self.tail_log()}"
            )

    def stop(self) -> None:
        """Stop all pods and delete their network namespaces."""
        process, self._process = self._process, None
        if process is None:
            return
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(STOP_TIMEOUT_SECONDS)
        self._kill(process)

    def crash(self) -> None:
        """Kill the runtime without cleanup, leaving its pods running."""
        process, self._process = self._process, None
        if process is not None:
            self._kill(process)

    def _kill(self, process: subprocess.Popen[str]) -> None:
        process.kill()
        process.wait()
        for pipe in (process.stdin, process.stdout):
            if pipe is not None:
                pipe.close()

    def tail_log(self) -> str:
        """Return the end of the kubelet log."""
        return (self._logs / "pods" / "kubelet.log").read_text()[-2000:]

    def log(self, namespace: str, pod: str, container: str) -> str:
        """Return a container's output across all its restarts."""
        return (self._logs / "pods" / f"{namespace}-{pod}-{container}.log").read_text()

    def execute(self, namespace: str, pod: str, *argv: str) -> str:
        """Run a command in a pod's network and return its stdout. Raises PodCommandError."""
        netns = asyncio.run(namespaces.find_for_pod(namespace, pod))
        result = subprocess.run(
            [commands.find_tool("ip"), "netns", "exec", netns, *argv],
            capture_output=True,
            text=True,
            timeout=COMMAND_SECONDS,
            check=False,
        )
        if result.returncode:
            raise PodCommandError(result.stderr.strip()[-500:])
        return result.stdout

    def fetch(self, namespace: str, pod: str, url: str, *, seconds: float = 10) -> Any:
        """GET a URL from inside a pod and return the decoded JSON."""
        argv = (sys.executable, "-I", "-c", FETCH, url, str(seconds))
        return json.loads(self.execute(namespace, pod, *argv))


def list_namespaces() -> list[str]:
    """Return the pod and node network namespaces of all runs on this machine."""
    return asyncio.run(namespaces.list_names())
