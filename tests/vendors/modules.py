"""Fetch third-party CRDs from Go modules instead of copying them into the repository."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

ARGO_CD = "github.com/argoproj/argo-cd/v3@v3.4.19"
CONTOUR = "github.com/projectcontour/contour@v1.33.5"
ENVOY_GATEWAY = "github.com/envoyproxy/gateway@v1.9.1"
GATEWAY_API = "sigs.k8s.io/gateway-api@v1.6.3"
OLDEST_GATEWAY_API = "sigs.k8s.io/gateway-api@v1.4.1"
ISTIO = "istio.io/api@v1.32.0"
KNATIVE_NETWORKING = "knative.dev/networking@v0.0.0-20260120131110-a7cdca238a0d"
KNATIVE_SERVING = "knative.dev/serving@v0.48.1"
OPENSHIFT = "github.com/openshift/api@v0.0.0-20260501191448-a49973eaef53"
TRAEFIK = "github.com/traefik/traefik/v3@v3.7.13"


def folder(module: str) -> Path:
    """Download a module and return its folder. If that fails, skip (in CI, fail)."""
    go = shutil.which("go")
    if go is None:
        _skip_or_fail(
            "Go is not installed; install Go 1.27 or newer to check against vendors' CRDs"
        )
    process = subprocess.run(
        [str(go), "mod", "download", "-json", module],
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
        env={**os.environ, "GOFLAGS": "-mod=mod"},
    )
    if process.returncode:
        _skip_or_fail(
            f"cannot download {module}: {process.stderr.strip() or process.stdout.strip()}"
        )
    return Path(json.loads(process.stdout)["Dir"])


def _skip_or_fail(reason: str) -> None:
    if os.environ.get("CI"):
        pytest.fail(reason)
    pytest.skip(f"VENDOR CRDS NOT CHECKED: {reason}")
