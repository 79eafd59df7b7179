"""Run kubectl, retrying the transient errors of a newly started cluster."""

import os
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from e2e.bed import go_build, programs

TIMEOUT_SECONDS = 60
RETRY_SECONDS = 20
RETRY_INTERVAL = 0.2

TRANSIENT_ERRORS = (
    # Storage and discovery take a moment to pick up new CRDs.
    "storage is (re)initializing",
    "no matches for kind",
    "the server could not find the requested resource",
    "doesn't have a resource type",
)


class KubectlError(Exception):
    """kubectl failed; `text` is its stderr."""

    def __init__(self, args: tuple[str, ...], text: str) -> None:
        self.text = text
        super().__init__(f"kubectl {' '.join(args)}: {text.strip()}")


@dataclass(frozen=True, slots=True)
class Kubectl:
    """A callable kubectl bound to one kubeconfig."""

    kubeconfig: Path
    cache: Path

    def __call__(self, *args: str, stdin: str = "", retry_seconds: float = RETRY_SECONDS) -> str:
        """Return stdout, retrying transient errors for a while. Raises KubectlError."""
        deadline = time.monotonic() + retry_seconds
        while True:
            try:
                return self._run(args, stdin)
            except KubectlError as error:
                transient = any(part in error.text for part in TRANSIENT_ERRORS)
                if not transient or time.monotonic() > deadline:
                    raise
            time.sleep(RETRY_INTERVAL)

    def _run(self, args: tuple[str, ...], stdin: str) -> str:
        global_flags = (f"--kubeconfig={self.kubeconfig}", f"--cache-dir={self.cache}")
        has_own_timeout = any(arg.startswith("--timeout=") for arg in args)
        result = subprocess.run(
            [go_build.ensure_built(programs.KUBECTL), *global_flags, *args],
            input=stdin,
            capture_output=True,
            text=True,
            timeout=None if has_own_timeout else TIMEOUT_SECONDS,
            check=False,
            env=_build_environment(),
        )
        if result.returncode:
            raise KubectlError(args, result.stderr)
        return result.stdout


def _build_environment() -> dict[str, str]:
    """Return the environment without KUBECONFIG or proxies, which cannot reach loopback."""
    excluded = {"http_proxy", "https_proxy", "all_proxy", "kubeconfig"}
    return {key: value for key, value in os.environ.items() if key.lower() not in excluded}
