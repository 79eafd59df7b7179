"""``python -m benchmarks.repository [FILES]``: measure ``check -R`` on generated repositories.

Each application has a base, two overlays with a patch, and a chart with its HelmRelease. A change
to one application is checked against the last commit. The CPU time includes kustomize and Git.
"""

import os
import resource
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

from benchmarks.output import print_figures
from e2e.bed import releases

FILES_PER_APPLICATION = 10
ROUNDS = 3
"""The fastest round of each case counts, because other load only ever adds CPU time."""


def build_workload(name: str, number: int, *, is_routed: bool) -> dict[str, Any]:
    """Return a Deployment, or in turn a Knative Service and an InferenceService."""
    pod = {"containers": [{"name": "main", "image": "registry.example/a:1"}]}
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://a/1"}
    labels = {"app": name}
    spec: dict[str, Any]
    if not is_routed:
        version, kind = "apps/v1", "Deployment"
        template = {"metadata": {"labels": labels}, "spec": pod}
        spec = {"selector": {"matchLabels": labels}, "template": template}
    elif number % 2:
        version, kind, spec = "serving.kserve.io/v1beta1", "InferenceService", {}
        spec["predictor"] = {"model": model}
    else:
        version, kind, spec = "serving.knative.dev/v1", "Service", {"template": {"spec": pod}}
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def build_application(number: int, routed_every: int) -> dict[str, object]:
    """Return the files of one application. One in `routed_every` has routes."""
    name = f"app-{number}"
    workload = build_workload(name, number // routed_every, is_routed=number % routed_every == 0)
    database = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": f"{name}-db"}}
    release = {
        "apiVersion": "helm.toolkit.fluxcd.io/v2",
        "kind": "HelmRelease",
        "metadata": {"name": name},
    }
    files: dict[str, object] = {
        "base/kustomization.yaml": {"resources": ["service.yaml", "database.yaml", "release.yaml"]},
        "base/service.yaml": workload,
        "base/database.yaml": {**database, "spec": {"ports": [{"port": 5432}]}},
        "base/release.yaml": release,
        "chart/Chart.yaml": {"apiVersion": "v2", "name": name},
        "chart/templates/job.yaml": "{{ .Values.job }}",
    }
    for stage in ("staging", "prod"):
        files[f"overlays/{stage}/patch.yaml"] = {
            "apiVersion": workload["apiVersion"],
            "kind": workload["kind"],
            "metadata": {"name": name, "labels": {"stage": stage}},
        }
        files[f"overlays/{stage}/kustomization.yaml"] = {
            "namespace": f"team-{number // 10}",
            "resources": ["../../base"],
            "patches": [{"path": "patch.yaml"}],
        }
    return {f"apps/{name}/{path}": content for path, content in files.items()}


def write_repository(root: Path, files: int, *, routed_every: int) -> Path:
    """Commit a repository, and change the image of one Knative Service in its work tree."""
    for number in range(files // FILES_PER_APPLICATION):
        for name, content in build_application(number, routed_every).items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(yaml.safe_dump(content))
    identity = ("-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com")
    for arguments in (("init", "-q"), ("add", "."), (*identity, "commit", "-qm", "Add")):
        subprocess.run(["git", *arguments], cwd=root, check=True)
    changed = root / "apps/app-0/base/service.yaml"
    changed.write_text(changed.read_text().replace("a:1", "a:2"))
    return root


def measure(checkout: Path, repository: Path) -> float:
    """Return the CPU seconds of one check."""
    command = ("check", "-f", str(repository), "-R", "--against", "git:HEAD", "--prune", "-q")
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(
        [sys.executable, "-m", "ingressctl", *command],
        cwd=checkout,
        env={**os.environ, "KUBECONFIG": os.devnull},
        stdout=subprocess.DEVNULL,
        check=True,
    )
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def run(files: int) -> dict[str, float]:
    """Take all measurements. Raises UnavailableError."""
    released = releases.ensure_checkout(releases.BENCHMARKED)
    for checkout in (released, releases.ROOT):
        releases.compile_package(checkout)
    with tempfile.TemporaryDirectory() as name:
        mixed = write_repository(Path(name, "mixed"), files, routed_every=10)
        cases = {
            "mixed_cpu": (releases.ROOT, mixed),
            "released_cpu": (released, mixed),
            **{
                case: (releases.ROOT, write_repository(Path(name, case), size, routed_every=1))
                for case, size in (("small_cpu", files // 4), ("large_cpu", files))
            },
        }
        rounds = [{case: measure(*cases[case]) for case in cases} for _ in range(ROUNDS)]
    figures = {case: min(times[case] for times in rounds) for case in cases}
    return figures | {
        "mixed_to_release": figures["mixed_cpu"] / figures["released_cpu"],
        "growth": figures["large_cpu"] / 4 / figures["small_cpu"],
    }


def main() -> None:
    """Run the benchmark and print its figures."""
    print_figures(lambda: run(int(sys.argv[1]) if len(sys.argv) > 1 else 2000))


if __name__ == "__main__":
    main()
