"""Find the settings of a revision template that are accepted but should be changed."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.admission.refusals import Refusal
from ingressctl.api.knative.admission import metadata
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import FEATURES, Features
from ingressctl.api.refs import Raw

_POD_OR_CONTAINER_FIELDS = ("runAsNonRoot", "seccompProfile")
_CONTAINER_FIELDS = ("allowPrivilegeEscalation", "capabilities")


def find(obj: Raw, features: Features) -> Iterator[Refusal]:
    """Yield the warnings for a Service or Configuration. Raises WrongTypeError."""
    template = Node(dict(obj)).get_child("spec").get_child("template")
    annotations, pod = (
        template.get_child("metadata").get_child("annotations"),
        template.get_child("spec"),
    )
    for key in filter(annotations.has, metadata.SIDECAR_PERCENTAGE):
        remedy = "use the annotations for the queue-proxy's CPU and memory requests and limits"
        yield annotations.refuse(key, "the annotation is deprecated", remedy)
    for container in (*pod.list_children("containers"), *pod.list_children("initContainers")):
        context = container.get_child("securityContext")
        capabilities = context.get_child("capabilities")
        if capabilities.data.get("drop") == ["all"]:
            yield capabilities.refuse("drop", '"all" drops no capability', "write ALL")
        unset = _list_unset_fields(context, pod.get_child("securityContext"))
        if unset and not features.has_secure_defaults:
            message = f"Kubernetes defaults are insecure for {', '.join(unset)}"
            yield context.refuse("", message, f"set them, or secure-pod-defaults in {FEATURES}")


def _list_unset_fields(context: Node, pod_context: Node) -> list[str]:
    keys = (
        *(key for key in _POD_OR_CONTAINER_FIELDS if not pod_context.has(key)),
        *_CONTAINER_FIELDS,
    )
    return sorted(key for key in keys if not context.has(key))
