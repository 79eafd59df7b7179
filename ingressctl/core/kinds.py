"""API resources, and the well-known kinds that sources, providers and checks share."""

from __future__ import annotations

from dataclasses import dataclass

from ingressctl.api.refs import Kind

VIRTUAL_SERVICE: Kind = ("networking.istio.io", "VirtualService")
ISTIO_GATEWAY: Kind = ("networking.istio.io", "Gateway")
HTTP_ROUTE: Kind = ("gateway.networking.k8s.io", "HTTPRoute")
GATEWAY: Kind = ("gateway.networking.k8s.io", "Gateway")
HTTP_PROXY: Kind = ("projectcontour.io", "HTTPProxy")
REFERENCE_GRANT: Kind = ("gateway.networking.k8s.io", "ReferenceGrant")
INGRESS: Kind = ("networking.k8s.io", "Ingress")
INGRESS_CLASS: Kind = ("networking.k8s.io", "IngressClass")
KNATIVE_SERVICE: Kind = ("serving.knative.dev", "Service")
KNATIVE_INGRESS: Kind = ("networking.internal.knative.dev", "Ingress")
SERVICE: Kind = ("", "Service")
POD: Kind = ("", "Pod")
COLLECTOR: Kind = ("opentelemetry.io", "OpenTelemetryCollector")
SECRET: Kind = ("", "Secret")
CONFIG_MAP: Kind = ("", "ConfigMap")
FLUX_KUSTOMIZATION: Kind = ("kustomize.toolkit.fluxcd.io", "Kustomization")
ARGO_APPLICATION: Kind = ("argoproj.io", "Application")


@dataclass(frozen=True, slots=True)
class Resource:
    """An API resource, with its versions in order of preference."""

    group: str
    kind: str
    plural: str
    versions: tuple[str, ...]
    namespaced: bool = True

    @property
    def identity(self) -> Kind:
        """The (group, kind) pair."""
        return (self.group, self.kind)

    def api_version(self, version: str) -> str:
        """Return ``group/version``, or just the version for the core group."""
        return f"{self.group}/{version}" if self.group else version

    def path(self, version: str, namespace: str = "") -> str:
        """Return the collection's URL path, in one namespace or cluster-wide."""
        root = f"{'/apis' if self.group else '/api'}/{self.api_version(version)}"
        scope = f"/namespaces/{namespace}" if namespace else ""
        return f"{root}{scope}/{self.plural}"
