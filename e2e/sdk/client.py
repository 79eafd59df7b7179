"""The test side of a session with the kserve SDK, which runs in a subprocess."""

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

SCRIPT = Path(__file__).with_name("session.py")
STOP_TIMEOUT_SECONDS = 10


class SdkError(AssertionError):
    """The SDK raised an exception or exited."""


class Sdk:
    """An SDK session, usable as a component of the test cluster. Calls may raise SdkError."""

    name = "kserve SDK"

    def __init__(self, python: Path, kubeconfig: Path, *, log: Path) -> None:
        self._command = [str(python), str(SCRIPT), str(kubeconfig)]
        self._log = log
        self._process: subprocess.Popen[str] | None = None

    @property
    def pid(self) -> int:
        """The process ID, or 0 if it is not running."""
        return self._process.pid if self._process else 0

    def start(self) -> None:
        """Start and wait until kserve is imported, which takes seconds."""
        with self._log.open("a") as log:
            self._process = subprocess.Popen(
                self._command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
            )
        self._read_response()

    def check(self) -> None:
        """Assert that the process has not exited."""
        assert self._process is None or self._process.poll() is None, self._log.read_text()[-2000:]

    def stop(self) -> None:
        """Kill the process."""
        process, self._process = self._process, None
        if process is not None:
            process.kill()
            process.communicate(timeout=STOP_TIMEOUT_SECONDS)

    def create(self, body: dict[str, Any]) -> int:
        """Create an InferenceService and return its generation."""
        return int(self._call("create", body=body))

    def patch(self, body: dict[str, Any]) -> int:
        """Patch an InferenceService and return its new generation."""
        return int(self._call("patch", body=body))

    def delete(self, name: str, namespace: str) -> None:
        """Delete an InferenceService."""
        self._call("delete", name=name, namespace=namespace)

    def wait(self, name: str, namespace: str, *, seconds: float) -> None:
        """Wait for an InferenceService with the SDK's `wait_isvc_ready`."""
        self._call("wait", name=name, namespace=namespace, seconds=seconds)

    def predict(
        self, protocol: str, address: str, host: str, values: Sequence[int], *, model: str
    ) -> list[Any]:
        """Return a model's prediction over ``v1``, ``v2`` or ``grpc``."""
        arguments = {"address": address, "host": host, "model": model, "values": list(values)}
        return list(self._call("predict", protocol=protocol, **arguments))

    def _call(self, method: str, **arguments: Any) -> Any:
        assert self._process is not None
        assert self._process.stdin is not None
        self._process.stdin.write(json.dumps({"do": method, **arguments}) + "\n")
        self._process.stdin.flush()
        return self._read_response()

    def _read_response(self) -> Any:
        assert self._process is not None
        assert self._process.stdout is not None
        line = self._process.stdout.readline()
        if not line:
            raise SdkError(f"the SDK process exited: {self._log.read_text()[-2000:]}")
        response = json.loads(line)
        if "error" in response:
            raise SdkError(response["error"])
        return response["result"]
