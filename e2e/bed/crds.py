"""The CRDs installed in the test cluster.

Vendor CRDs come from their Go modules, and KServe's from this project's crds/ directory. The
remaining kinds get schemaless CRDs, which can store and watch objects but not validate them.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from e2e.bed import go_modules

PROJECT_CRDS = Path(__file__).resolve().parents[2] / "crds"

VENDORS = (
    (go_modules.GATEWAY_API, "config/crd/standard/*.yaml"),
    (go_modules.ISTIO_API, "kubernetes/customresourcedefinitions.gen.yaml"),
    (go_modules.OPENSHIFT_API, "route/v1/zz_generated.crd-manifests/routes.crd.yaml"),
    (go_modules.TRAEFIK, "integration/fixtures/k8s/01-traefik-crd.yml"),
    (go_modules.CONTOUR, "examples/contour/01-crds.yaml"),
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


def load_all() -> list[dict[str, Any]]:
    """Return all CRDs, preferring real ones to schemaless ones. Raises UnavailableError."""
    by_name: dict[str, dict[str, Any]] = {}
    for crd in (
        *load_vendor_crds(go_modules.ALL),
        *load_project_crds(),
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


def load_vendor_crds(modules: Collection[str]) -> Iterator[dict[str, Any]]:
    """Yield the CRDs of the `VENDORS` among these modules. Raises UnavailableError."""
    for module, pattern in VENDORS:
        if module in modules:
            yield from filter(_is_crd, go_modules.load_manifests(module, pattern))


def load_project_crds(pattern: str = "*.yaml") -> Iterator[dict[str, Any]]:
    """Yield the CRDs in the files of crds/ that match a glob; by default, KServe's."""
    for path in sorted(PROJECT_CRDS.glob(pattern)):
        yield from filter(_is_crd, filter(None, yaml.load_all(path.read_text(), yaml.CSafeLoader)))


def _is_crd(obj: dict[str, Any]) -> bool:
    return obj.get("kind") == "CustomResourceDefinition"
