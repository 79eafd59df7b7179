"""Lint and render this project's Helm chart, without installing it."""

import json
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import go_build, programs

CHART = Path(__file__).resolve().parents[2] / "templates" / "chart"
RELEASE = "ingressctl"
TIMEOUT_SECONDS = 60

Values = Mapping[str, Any]


class HelmError(Exception):
    """helm failed. The message is its output."""


def load_values(name: str) -> dict[str, Any]:
    """Return the content of one of the chart's values files."""
    values: dict[str, Any] = yaml.safe_load((CHART / "values" / f"{name}.yaml").read_text("utf-8"))
    return values


def lint(values: Values) -> str:
    """Lint the chart with these values. Raises HelmError, even for a warning."""
    return _run_helm("lint", "--strict", str(CHART), values=values)


def template(values: Values, *flags: str, namespace: str) -> list[dict[str, Any]]:
    """Render a release with these values and extra flags. Raises HelmError."""
    version = f"--kube-version={programs.KUBERNETES}"
    text = _run_helm(
        "template", RELEASE, str(CHART), "-n", namespace, version, *flags, values=values
    )
    return [obj for obj in yaml.load_all(text, yaml.CSafeLoader) if obj]


def _run_helm(*args: str, values: Values) -> str:
    result = subprocess.run(
        [go_build.ensure_built(programs.HELM), *args, "--values", "-"],
        input=json.dumps(dict(values)),
        capture_output=True,
        text=True,
        timeout=TIMEOUT_SECONDS,
        check=False,
        env={**os.environ, "KUBECONFIG": os.devnull},
    )
    if result.returncode:
        raise HelmError(f"{result.stdout}{result.stderr}")
    return result.stdout
