"""The CRDs installed in the test cluster.

Vendor CRDs come from their Go modules, and KServe's from this project's crds/ directory. The
remaining kinds get schemaless CRDs, which can store and watch objects but not validate them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import go_modules

PROJECT_CRDS = Path(__file__).resolve().parents[2] / "crds"

_GATEWAY_API = "sigs.k8s.io/gateway-api@v1.6.3"
_ISTIO = "istio.io/api@v1.32.0"
_OPENSHIFT = "github.com/openshift/api@v0.0.0-20260501191448-a49973eaef53"
_TRAEFIK = "github.com/traefik/traefik/v3@v3.7.13"

VENDORS = (
    (_GATEWAY_API, "config/crd/standard/*.yaml"),
    (_ISTIO, "kubernetes/customresourcedefinitions.gen.yaml"),
    (_OPENSHIFT, "route/v1/zz_generated.crd-manifests/routes.crd.yaml"),
    (_TRAEFIK, "integration/fixtures/k8s/01-traefik-crd.yml"),
)
"""Each vendor's Go module and the glob of its CRD files."""


@dataclass(frozen=True, slots=True)
class Schemaless:
    """A kind whose CRD accepts any field."""

    group: str
    kind: str
    plural: str
    version: str
    namespaced: bool = True
    short: tuple[str, ...] = ()


_KSERVE, _SERVING = "serving.kserve.io", "serving.knative.dev"
_NETWORKING, _AUTOSCALING = "networking.internal.knative.dev", "autoscaling.internal.knative.dev"

SCHEMALESS_KINDS = (
    Schemaless("keda.sh", "ScaledObject", "scaledobjects", "v1alpha1", short=("so",)),
    Schemaless(_KSERVE, "TrainedModel", "trainedmodels", "v1alpha1", short=("tm",)),
    Schemaless(_SERVING, "Service", "services", "v1", short=("ksvc", "kservice")),
    Schemaless(_SERVING, "Configuration", "configurations", "v1", short=("cfg",)),
    Schemaless(_SERVING, "Revision", "revisions", "v1", short=("rev",)),
    Schemaless(_SERVING, "Route", "routes", "v1", short=("rt",)),
    Schemaless(_SERVING, "DomainMapping", "domainmappings", "v1beta1", short=("dm",)),
    Schemaless(_NETWORKING, "Ingress", "ingresses", "v1alpha1", short=("kingress", "king")),
    Schemaless(_NETWORKING, "ServerlessService", "serverlessservices", "v1alpha1", short=("sks",)),
    Schemaless(
        _NETWORKING,
        "ClusterDomainClaim",
        "clusterdomainclaims",
        "v1alpha1",
        namespaced=False,
        short=("cdc",),
    ),
    Schemaless(_AUTOSCALING, "PodAutoscaler", "podautoscalers", "v1alpha1", short=("kpa", "pa")),
)


def download_vendor_modules() -> None:
    """Download vendor modules before the network is isolated. Raises UnavailableError."""
    for module, _ in VENDORS:
        go_modules.download(module)


def load_all() -> list[dict[str, Any]]:
    """Return all CRDs, preferring real ones to schemaless ones. Raises UnavailableError."""
    by_name: dict[str, dict[str, Any]] = {}
    for crd in (
        *_load_vendor_crds(),
        *_load_files(sorted(PROJECT_CRDS.glob("*.yaml"))),
        *map(build_schemaless, SCHEMALESS_KINDS),
    ):
        by_name.setdefault(crd["metadata"]["name"], crd)
    return list(by_name.values())


def list_api_paths(crds: Iterable[dict[str, Any]]) -> Iterator[str]:
    """Yield the list path of every served version of the CRDs."""
    for crd in crds:
        spec = crd["spec"]
        for version in spec["versions"]:
            if version["served"]:
                yield f"/apis/{spec['group']}/{version['name']}/{spec['names']['plural']}"


def build_schemaless(kind: Schemaless) -> dict[str, Any]:
    """Return a CRD that accepts any field."""
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    names = {"kind": kind.kind, "plural": kind.plural, "singular": kind.kind.lower()}
    version = {
        "name": kind.version,
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": schema},
        "subresources": {"status": {}},
    }
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{kind.plural}.{kind.group}"},
        "spec": {
            "group": kind.group,
            "names": {**names, "shortNames": list(kind.short)},
            "scope": "Namespaced" if kind.namespaced else "Cluster",
            "versions": [version],
        },
    }


def _load_vendor_crds() -> Iterator[dict[str, Any]]:
    for module, pattern in VENDORS:
        yield from _load_files(sorted(go_modules.download(module).glob(pattern)))


def _load_files(files: Iterable[Path]) -> Iterator[dict[str, Any]]:
    for path in files:
        for obj in yaml.load_all(path.read_text(), yaml.CSafeLoader):
            if obj and obj.get("kind") == "CustomResourceDefinition":
                yield obj
