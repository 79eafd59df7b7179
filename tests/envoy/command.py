"""Run `ingressctl up` as a process and call its gateway."""

import os
import subprocess
import sys

from tests.envoy.local_proxy import TIMEOUT_SECONDS

PROGRAM = [sys.executable, "-m", "ingressctl", "up"]
ENVIRONMENT = {**os.environ, "NO_COLOR": "1", "COLUMNS": "80"}


def call(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*PROGRAM, *words],
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
        env=ENVIRONMENT,
    )
