"""A shell beside a cluster that runs pods, for trying the manual by hand or from a script."""

import os
import shlex
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from e2e.addons import manifests
from e2e.bed import prerequisites, shell
from e2e.bed.bed import CONTROLLERS, Bed
from e2e.pods.runtime import PodRuntime
from e2e.terminal import ROOT, Terminal

_HINT = """\
Images are local programs (e2e/pods/images/table.py), and no registry is reachable. For Knative
mode, install with --set 'knativeServing.config.deployment.registries-skipping-tag-resolving=*'.
From another terminal, run `{logs}/enter COMMAND`, and `kill $(cat {logs}/pid)` to stop."""


def run(
    name: str,
    install: Callable[[Bed], object],
    hint: str,
    images: Mapping[str, Sequence[str]] | None = None,
    script: str = "",
) -> int:
    """Run a cluster with what `install` and `script` add, and return the shell's exit code."""
    logs = ROOT / "build" / "e2e" / name
    try:
        with Bed.start((CONTROLLERS,), logs=logs) as bed:
            pods = PodRuntime(bed.kubeconfig, logs=bed.logs, images=images)
            pods.start()
            bed.processes.append(pods)
            install(bed)
            commands = Terminal(bed)
            commands.run(script)
            variables = {**commands.environment, "GATEWAY": manifests.LOAD_BALANCER}
            (logs / "pid").write_text(f"{os.getpid()}\n")
            _write_entry_script(logs / "enter", variables)
            shell.run_shell(bed, f"{hint}\n{_HINT.format(logs=logs)}", **variables)
    except prerequisites.UnavailableError as error:
        return prerequisites.report(error)
    finally:
        for file in ("enter", "pid"):
            (logs / file).unlink(missing_ok=True)
    return 0


def _write_entry_script(path: Path, variables: Mapping[str, str]) -> None:
    """Write a script that runs a command in the cluster's private network."""
    enter = ("nsenter", f"--target={os.getpid()}", "--net", "--mount")
    assignments = (f"{name}={value}" for name, value in variables.items())
    path.write_text(
        f'#!/bin/sh\nexec {shlex.join(enter)} env -C "$PWD" {shlex.join(assignments)} "$@"\n'
    )
    path.chmod(0o755)
