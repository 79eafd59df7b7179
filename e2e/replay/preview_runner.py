"""Run `ingressctl preview` as a process with read-only permissions."""

import os
import subprocess
import sys
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import orjson
import yaml

from e2e import audit
from e2e.bed.bed import Bed
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.preview import redaction
from ingressctl.reconcile.resources import kinds
from tests.cases import comparison

NAMESPACE, NAME = "elsewhere", "reader"
READER = audit.format_username(NAMESPACE, NAME)
FIELDS = frozenset("exit prints maxSeconds sameAsApplied".split())
TIMEOUT_SECONDS = 120
SORTED = orjson.OPT_SORT_KEYS


class PreviewRunner:
    """Runs previews and checks the latest one."""

    def __init__(self, bed: Bed, compat: str, work_dir: Path) -> None:
        self._bed, self._compat = bed, compat
        self._file = work_dir / "input.yaml"
        self._result: subprocess.CompletedProcess[str] | None = None
        self._duration = 0.0

    async def run(self, objects: Iterable[Raw]) -> None:
        """Preview the InferenceServices among these objects."""
        services = [
            _strip_status(obj) for obj in objects if ref_of(obj)[:2] == kinds.INFERENCE_SERVICE
        ]
        self._file.write_text(yaml.safe_dump_all(services))
        began = time.monotonic()
        self._result = subprocess.run(
            self._build_command(),
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
            env={**os.environ, "COLUMNS": "80", "NO_COLOR": "1"},
        )
        self._duration = time.monotonic() - began

    def _build_command(self) -> list[str]:
        return [
            sys.executable,
            "-m",
            "ingressctl",
            "preview",
            f"--filename={self._file}",
            f"--kubeconfig={create_reader(self._bed)}",
            "--against=cluster",
            "--config-namespace=kserve",
            f"--compat={self._compat}",
            "--output=yaml",
        ]

    def check(self, expected: Mapping[str, Any], world: Snapshot) -> list[str]:
        """Return the latest preview's failures; `world` is what the controller created."""
        result = self._result
        if set(expected) - FIELDS or result is None:
            return [f"not supported on a cluster: {dict(expected)}"]
        failures = []
        if result.returncode != expected.get("exit", result.returncode):
            failures.append(f"preview exits with {result.returncode}: {result.stderr}")
        printed = result.stdout + result.stderr
        failures += [
            f"preview does not print {text!r}, but {printed}"
            for text in expected.get("prints") or ()
            if text not in printed
        ]
        if self._duration > float(expected.get("maxSeconds", self._duration)):
            failures.append(f"preview takes {self._duration:.1f} s")
        if expected.get("sameAsApplied"):
            failures += _compare_with_stored(result.stdout, world)
        return failures


def _compare_with_stored(printed: str, world: Snapshot) -> list[str]:
    """Check that the printed and stored objects serialize identically.

    InferenceServices are skipped because users own them, and API versions are not compared.
    """
    expected = [
        obj
        for obj in comparison.parse_documents(printed)
        if ref_of(obj)[:2] != kinds.INFERENCE_SERVICE
    ]
    stored = [
        {**redaction.redact(world.get(ref_of(obj)) or {}), "apiVersion": obj["apiVersion"]}
        for obj in expected
    ]
    previewed, actual = (
        [orjson.dumps(obj, option=SORTED) for obj in each] for each in (expected, stored)
    )
    return (
        []
        if expected and previewed == actual
        else [f"preview prints {previewed}, the cluster has {actual}"]
    )


def _strip_status(obj: Raw) -> Raw:
    return {key: value for key, value in obj.items() if key != "status"}


def create_reader(bed: Bed) -> Path:
    """Return a kubeconfig that can only get and list."""
    common = {"apiVersion": "rbac.authorization.k8s.io/v1", "metadata": {"name": NAME}}
    subject = {"kind": "ServiceAccount", "name": NAME, "namespace": NAMESPACE}
    rule = {"apiGroups": ["*"], "resources": ["*"], "verbs": ["get", "list"]}
    role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": NAME}
    account = bed.account(NAMESPACE, NAME)
    bed.apply(
        yaml.safe_dump_all(
            [
                {**common, "kind": "ClusterRole", "rules": [rule]},
                {**common, "kind": "ClusterRoleBinding", "subjects": [subject], "roleRef": role},
            ]
        )
    )
    return account
