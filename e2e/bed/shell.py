"""``make e2e-shell``: an interactive shell with a running test cluster."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

from e2e.bed import go_build, programs, timing
from e2e.bed.bed import Bed


def run() -> int:
    """Run a cluster until the shell exits; return the exit code. Raises UnavailableError."""
    for number in (signal.SIGTERM, signal.SIGHUP):  # clean up when the terminal closes
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    with Bed.start() as bed:
        _run_shell(bed)
    return 0


def _run_shell(bed: Bed) -> None:
    for span in timing.spans:
        print(timing.format_span(*span))
    print(f"logs: {bed.logs}")
    print("KUBECONFIG is set, kubectl, helm and ingressctl are on PATH; exit stops the cluster.")
    print("There is no node: pods stay Pending, and the controller is `ingressctl run --dev`.")
    print(f"GATEWAY={bed.gateway.address} is Envoy, once a Gateway has a listener at port 80.")
    sys.stdout.flush()
    previous = signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C belongs to the shell
    try:
        subprocess.run(
            [os.environ.get("SHELL", "/bin/sh")], env=_build_environment(bed), check=False
        )
    finally:
        signal.signal(signal.SIGINT, previous)


def _build_environment(bed: Bed) -> dict[str, str]:
    folders = [
        str(go_build.ensure_built(program).parent) for program in (programs.KUBECTL, programs.HELM)
    ]
    path = os.pathsep.join((*folders, os.path.dirname(sys.executable), os.environ.get("PATH", "")))
    overrides = {"PATH": path, "KUBECONFIG": str(bed.kubeconfig), "GATEWAY": bed.gateway.address}
    return {**os.environ, **overrides}
