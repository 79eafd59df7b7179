"""Measure ``check -R`` on generated GitOps repositories of two sizes.

``python -m benchmarks.repository [SMALL LARGE]``, in files. Each application has a base, two
overlays with a patch, and a chart with its HelmRelease. The CPU time includes kustomize and Git.
"""

from __future__ import annotations

import json
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

FILES_PER_APPLICATION = 10


def build_application(number: int) -> dict[str, object]:
    """Return the files of one application. Half are Knative Services, half InferenceServices."""
    name = f"app-{number}"
    metadata = {"name": name}
    if number % 2:
        kind = {"apiVersion": "serving.knative.dev/v1", "kind": "Service"}
        spec: object = {"template": {"spec": {"containers": [{"image": "registry.example/a:1"}]}}}
    else:
        kind = {"apiVersion": "serving.kserve.io/v1beta1", "kind": "InferenceService"}
        spec = {
            "predictor": {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://a/1"}}
        }
    database = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": f"{name}-db"}}
    release = {
        "apiVersion": "helm.toolkit.fluxcd.io/v2",
        "kind": "HelmRelease",
        "metadata": metadata,
    }
    files: dict[str, object] = {
        "base/kustomization.yaml": {"resources": ["service.yaml", "database.yaml", "release.yaml"]},
        "base/service.yaml": {**kind, "metadata": metadata, "spec": spec},
        "base/database.yaml": {**database, "spec": {"ports": [{"port": 5432}]}},
        "base/release.yaml": release,
        "chart/Chart.yaml": {"apiVersion": "v2", "name": name},
        "chart/templates/job.yaml": "{{ .Values.job }}",
    }
    for stage in ("staging", "prod"):
        files[f"overlays/{stage}/patch.yaml"] = {
            **kind,
            "metadata": {**metadata, "labels": {"stage": stage}},
        }
        files[f"overlays/{stage}/kustomization.yaml"] = {
            "namespace": f"team-{number // 10}",
            "resources": ["../../base"],
            "patches": [{"path": "patch.yaml"}],
        }
    return {f"apps/{name}/{path}": content for path, content in files.items()}


def measure(files: int) -> float:
    """Return the CPU seconds of checking a change to one file against the last commit."""
    with tempfile.TemporaryDirectory() as root:
        for number in range(files // FILES_PER_APPLICATION):
            for name, content in build_application(number).items():
                Path(root, name).parent.mkdir(parents=True, exist_ok=True)
                Path(root, name).write_text(yaml.safe_dump(content))
        identity = ("-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com")
        for arguments in (("init", "-q"), ("add", "."), (*identity, "commit", "-qm", "Add")):
            subprocess.run(["git", *arguments], cwd=root, check=True)
        changed = Path(root, "apps/app-1/base/service.yaml")
        changed.write_text(changed.read_text().replace("a:1", "a:2"))
        command = ("check", "-f", root, "-R", "--against", "git:HEAD", "--prune", "-q")
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run(
            [sys.executable, "-m", "ingressctl", *command], stdout=subprocess.DEVNULL, check=True
        )
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main(small: str = "500", large: str = "2000") -> None:
    """Print both times, and the ratio of the times per file."""
    times = measure(int(small)), measure(int(large))
    growth = times[1] / int(large) / (times[0] / int(small))
    print(json.dumps({"small_cpu": times[0], "large_cpu": times[1], "growth": growth}))


if __name__ == "__main__":
    main(*sys.argv[1:])
