"""Find the settings of a revision template that are accepted but should be changed."""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.admission.refusals import Refusal
from ingressctl.api.knative.admission import metadata
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import FEATURES, Features
from ingressctl.api.refs import Raw

CODE = "IC1920"

_POD_OR_CONTAINER_FIELDS = ("runAsNonRoot", "seccompProfile")
_FIELDS = ("allowPrivilegeEscalation", "capabilities", *_POD_OR_CONTAINER_FIELDS)


def find_mistakes(obj: Raw) -> Iterator[Refusal]:
    """Yield the deprecated and ineffective settings. Raises WrongTypeError."""
    template = _get_template(obj)
    annotations = template.get_child("metadata").get_child("annotations")
    for key in filter(annotations.has, metadata.SIDECAR_PERCENTAGE):
        remedy = "use the annotations for the queue-proxy's CPU and memory requests and limits"
        yield annotations.refuse(key, "the annotation is deprecated", remedy)
    for context in _list_security_contexts(template.get_child("spec")):
        capabilities = context.get_child("capabilities")
        if capabilities.data.get("drop") == ["all"]:
            yield capabilities.refuse("drop", '"all" drops no capability', "write ALL")


def find_insecure_defaults(obj: Raw, features: Features) -> Iterator[Refusal]:
    """Yield each security context that leaves fields to Kubernetes. Raises WrongTypeError."""
    if features.has_secure_defaults:
        return
    pod = _get_template(obj).get_child("spec")
    inherited = set(filter(pod.get_child("securityContext").has, _POD_OR_CONTAINER_FIELDS))
    for context in _list_security_contexts(pod):
        if unset := [key for key in _FIELDS if key not in inherited and not context.has(key)]:
            message = f"Kubernetes defaults are insecure for {', '.join(unset)}"
            yield context.refuse("", message, f"set them, or secure-pod-defaults in {FEATURES}")


def _get_template(obj: Raw) -> Node:
    return Node(dict(obj)).get_child("spec").get_child("template")


def _list_security_contexts(pod: Node) -> list[Node]:
    containers = (*pod.list_children("containers"), *pod.list_children("initContainers"))
    return [container.get_child("securityContext") for container in containers]
