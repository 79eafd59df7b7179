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
from e2e.bed.components import OLDEST, SELECTED
from e2e.bed.prerequisites import UnavailableError

FETCH_SECONDS = 300

ARGO_CD = SELECTED["argo-cd"].go_module
CONTOUR = SELECTED["contour"].go_module
ENVOY_GATEWAY = SELECTED["envoy-gateway"].go_module
GATEWAY_API = SELECTED["gateway-api"].go_module
OLDEST_GATEWAY_API = OLDEST["gateway-api"].go_module
INFERENCE_EXTENSION = SELECTED["endpoint-picker"].go_module
ISTIO = SELECTED["istio"].go_module
ISTIO_API = SELECTED["istio-api"].go_module
KNATIVE_CACHING = SELECTED["knative-caching"].go_module
KNATIVE_NETWORKING = SELECTED["knative-networking"].go_module
KNATIVE_SERVING = SELECTED["knative"].go_module
KNATIVE = (KNATIVE_SERVING, KNATIVE_NETWORKING, KNATIVE_CACHING)
OPENSHIFT_API = SELECTED["openshift-api"].go_module
PROMETHEUS_OPERATOR = SELECTED["prometheus-operator"].go_module
TRAEFIK = SELECTED["traefik-api"].go_module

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
