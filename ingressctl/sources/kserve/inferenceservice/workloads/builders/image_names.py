"""Keep the short names of KServe's images in existing workloads.

`kserve/NAME` and `docker.io/kserve/NAME` are the same image. Changing from one to the other in a
runtime or the ConfigMap would restart every model for nothing.
"""

from ingressctl.api.refs import Raw, ref_of
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_REGISTRY = "docker.io/"
_FIELDS = ("containers", "initContainers")


def keep_short_names(workload: Raw, scope: ServiceScope) -> Raw:
    """Return a Deployment or Knative Service with the stored spelling of KServe's images.

    An image that the InferenceService names itself is used as written.
    """
    template = workload["spec"]["template"]
    qualified = {name for name in _list_images(workload) if name.startswith(f"{_REGISTRY}kserve/")}
    if not qualified:
        return workload
    stored = _list_images(scope.reader.get(ref_of(workload)) or {})
    short_names = {
        name: name.removeprefix(_REGISTRY)
        for name in qualified
        if name.removeprefix(_REGISTRY) in stored
        and not _has_value(scope.service.raw["spec"], name)
    }
    if not short_names:
        return workload
    pod = dict(template["spec"])
    for field in filter(pod.get, _FIELDS):
        pod[field] = [
            {**item, "image": short_names[item["image"]]}
            if item.get("image") in short_names
            else item
            for item in pod[field]
        ]
    return {**workload, "spec": {**workload["spec"], "template": {**template, "spec": pod}}}


def _list_images(workload: Raw) -> set[str]:
    pod = ((workload.get("spec") or {}).get("template") or {}).get("spec") or {}
    return {str(item.get("image")) for field in _FIELDS for item in pod.get(field) or ()}


def _has_value(tree: object, text: str) -> bool:
    if isinstance(tree, dict):
        tree = list(tree.values())
    return any(_has_value(item, text) for item in tree) if isinstance(tree, list) else tree == text
