"""Locate Go modules in the module cache, from which vendor manifests are read."""

import functools
import json
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import go_build
from e2e.bed.prerequisites import UnavailableError

FETCH_SECONDS = 300

ARGO_CD = "github.com/argoproj/argo-cd/v3@v3.4.19"
GATEWAY_API = "sigs.k8s.io/gateway-api@v1.6.3"
OLDEST_GATEWAY_API = "sigs.k8s.io/gateway-api@v1.4.1"
ISTIO_API = "istio.io/api@v1.32.0"
OPENSHIFT_API = "github.com/openshift/api@v0.0.0-20260501191448-a49973eaef53"
PROMETHEUS_OPERATOR = "github.com/prometheus-operator/prometheus-operator@v0.85.0"
TRAEFIK = "github.com/traefik/traefik/v3@v3.7.13"
# This must match tools/istio/go.mod.
ISTIO = "istio.io/istio@v0.0.0-20260827124520-eed52ebb66ad"
ENVOY_GATEWAY = "github.com/envoyproxy/gateway@v1.9.1"  # must match tools/istio/go.mod
# This must match tools/picker/go.mod.
INFERENCE_EXTENSION = "sigs.k8s.io/gateway-api-inference-extension@v1.5.0"
# These must match tools/knative/go.mod.
CONTOUR = "github.com/projectcontour/contour@v1.33.5"
KNATIVE_SERVING = "knative.dev/serving@v0.48.1"
KNATIVE_NETWORKING = "knative.dev/networking@v0.0.0-20260120131110-a7cdca238a0d"
KNATIVE_CACHING = "knative.dev/caching@v0.0.0-20260120130310-f1fc03b7f5ee"

ALL = (
    *(GATEWAY_API, ISTIO, ISTIO_API, OPENSHIFT_API, TRAEFIK, ENVOY_GATEWAY, PROMETHEUS_OPERATOR),
    *(CONTOUR, KNATIVE_SERVING, KNATIVE_NETWORKING, KNATIVE_CACHING, INFERENCE_EXTENSION),
    *(ARGO_CD, OLDEST_GATEWAY_API),
)


def load_manifests(module: str, *patterns: str) -> Iterator[dict[str, Any]]:
    """Yield the objects in a module's files that match these globs. Raises UnavailableError."""
    for pattern in patterns:
        for path in sorted(download(module).glob(pattern)):
            yield from filter(None, yaml.load_all(path.read_text(), yaml.CSafeLoader))


@functools.cache
def download(module: str) -> Path:
    """Download MODULE@VERSION if needed and return its directory. Raises UnavailableError."""
    try:
        result = subprocess.run(
            [go_build.find_go(), "mod", "download", "-json", module],
            cwd=tempfile.gettempdir(),  # outside of any module
            env=go_build.build_environment(),
            capture_output=True,
            text=True,
            timeout=FETCH_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise UnavailableError(
            f"downloading {module} timed out", "check the network or set GOPROXY"
        ) from None
    if result.returncode:
        output = result.stderr.strip() or result.stdout.strip()
        raise UnavailableError(
            f"cannot download {module}: {output}", "check the network or set GOPROXY"
        )
    return Path(json.loads(result.stdout)["Dir"])
