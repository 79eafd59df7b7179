"""List the fields of Flux and Argo CD whose effect is known. Any other makes the objects unknown.

A table maps the path of a mapping, without list indexes, to the fields that it may have. The
content of a field that has no entry of its own is passed on whole, or has no effect.
"""

from collections.abc import Iterator, Mapping
from typing import Any

KnownFields = Mapping[str, str]

_OVERLAY = "components ignoreMissingComponents images namePrefix nameSuffix patches"
_FLUX_SCHEDULING = "dependsOn healthCheckExprs interval serviceAccountName suspend timeout"

FLUX_KUSTOMIZATION: KnownFields = {
    "": f"{_OVERLAY} commonMetadata ignore kubeConfig path postBuild sourceRef targetNamespace "
    # These decide only when and how the objects are applied.
    f"{_FLUX_SCHEDULING} buildMetadata decryption deletionPolicy force healthChecks prune "
    "retryInterval validation wait",
    "commonMetadata": "annotations labels",
    "postBuild": "substitute substituteFrom substituteStrategy",
    "postBuild.substituteFrom": "kind name optional",
}
HELM_RELEASE: KnownFields = {
    "": "chart chartRef commonMetadata kubeConfig postRenderers releaseName storageNamespace "
    "targetNamespace values valuesFrom "
    # These decide only when and how the objects are applied.
    f"{_FLUX_SCHEDULING} driftDetection install maxHistory persistentClient postRenderStrategy "
    "rollback test uninstall upgrade waitStrategy",
    "chart": "kind metadata spec",
    "chart.spec": "chart ignoreMissingValuesFiles interval reconcileStrategy ref sourceRef url "
    "valuesFiles verify version "
    # These decide only when and how the chart is downloaded.
    "certSecretRef insecure provider proxySecretRef secretRef serviceAccountName suspend timeout",
    "commonMetadata": "annotations labels",
    "postRenderers": "kustomize",
    "postRenderers.kustomize": "images patches",
    "postRenderers.kustomize.patches": "patch target",
    "valuesFrom": "kind literal name optional targetPath valuesKey",
}
ARGO_SOURCE: KnownFields = {
    "": "chart directory helm kustomize name path ref repoURL tagPrefix targetRevision",
    "directory": "exclude include jsonnet recurse",
    "helm": "apiVersions fileParameters ignoreMissingValueFiles kubeVersion namespace parameters "
    "releaseName valueFiles values valuesObject "
    # These change no route.
    "passCredentials skipCrds skipSchemaValidation skipTests version",
    "helm.fileParameters": "name path",
    "helm.parameters": "forceString name value",
    "kustomize": f"{_OVERLAY} apiVersions commonAnnotations commonLabels forceCommonAnnotations "
    "forceCommonLabels kubeVersion labelIncludeTemplates labelWithoutSelector namespace replicas "
    "version",
}
APPLICATION: KnownFields = {
    "": "destination ignoreDifferences source sourceHydrator sources syncPolicy "
    # These decide only when and how the objects are applied.
    "info project revisionHistoryLimit",
    "destination": "name namespace server",
}
APPLICATION_SET: KnownFields = {
    "": "generators goTemplate goTemplateOptions template templatePatch "
    # These decide only when and how the Applications are updated.
    "applyNestedSelectors ignoreApplicationDifferences preservedFields strategy syncPolicy",
}
KUSTOMIZE_CHART: KnownFields = {
    "": "additionalValuesFiles apiVersions kubeVersion name namespace releaseName repo "
    "valuesFile valuesInline valuesMerge version "
    # These change no route.
    "debug devel includeCRDs skipHooks skipTests",
}


def find_unknown(settings: Any, known: KnownFields) -> dict[str, Any]:
    """Return the values of the fields that are set but not listed, by their dotted paths."""
    found: dict[str, Any] = {}
    for path, value in _iter_unknown(settings, "", known):
        found.setdefault(path, []).append(value)
    return dict(sorted(found.items()))


def _iter_unknown(value: Any, path: str, known: KnownFields) -> Iterator[tuple[str, Any]]:
    if isinstance(value, list):
        for item in value:
            yield from _iter_unknown(item, path, known)
    elif isinstance(value, dict):
        for key, item in value.items():
            field = f"{path}.{key}".lstrip(".")
            if key not in known[path].split():
                if item:
                    yield field, item
            elif field in known:
                yield from _iter_unknown(item, field, known)
