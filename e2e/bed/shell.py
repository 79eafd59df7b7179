"""``make e2e-shell``: an interactive shell with a running test cluster."""

import os
import signal
import subprocess
import sys

from e2e.bed import go_build, programs, timing
from e2e.bed.bed import Bed


def run() -> int:
    """Run a cluster until the shell exits; return the exit code. Raises UnavailableError."""
    with Bed.start() as bed:
        return run_shell(
            bed,
            "There is no node: pods stay Pending, and the controller is `ingressctl run --dev`.\n"
            f"GATEWAY={bed.gateway.address} is Envoy, once a Gateway has a listener at port 80.",
            GATEWAY=bed.gateway.address,
        )


def run_shell(bed: Bed, hint: str, **variables: str) -> int:
    """Print a hint, and run the user's shell with access to the cluster until it exits.

    If the shell reads a script from standard input, return its exit code. Otherwise return 0.
    """
    for number in (signal.SIGTERM, signal.SIGHUP):  # clean up when the terminal closes
        signal.signal(number, lambda number, _: sys.exit(128 + number))
    for span in timing.spans:
        print(timing.format_span(*span))
    print(f"logs: {bed.logs}")
    print("KUBECONFIG is set, kubectl, helm and ingressctl are on PATH; exit stops the cluster.")
    print(hint, flush=True)
    # Ctrl-C belongs to the shell. Unlike a handler, SIG_IGN would be inherited by its commands.
    previous = signal.signal(signal.SIGINT, lambda *_: None)
    try:
        environment = {**_build_environment(bed), **variables}
        result = subprocess.run([os.environ.get("SHELL", "/bin/sh")], env=environment, check=False)
    finally:
        signal.signal(signal.SIGINT, previous)
    return 0 if sys.stdin.isatty() else result.returncode


def _build_environment(bed: Bed) -> dict[str, str]:
    folders = [
        str(go_build.ensure_built(program).parent) for program in (programs.KUBECTL, programs.HELM)
    ]
    path = os.pathsep.join((*folders, os.path.dirname(sys.executable), os.environ.get("PATH", "")))
    return {**os.environ, "PATH": path, "KUBECONFIG": str(bed.kubeconfig)}
