"""Find the settings of a revision template that are accepted but should be changed."""

import json
from collections.abc import Iterator

from ingressctl.api.knative import autoscaling, autoscaling_hints
from ingressctl.api.knative.admission import metadata, probes
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.autoscaler_config import HPA, KPA, AutoscalerConfig
from ingressctl.api.knative.serving_config import FEATURES, Features
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError

CODE = "IC1920"

_ROLLOUT_DURATION = "serving.knative.dev/rollout-duration"
_POD_OR_CONTAINER_FIELDS = ("runAsNonRoot", "seccompProfile")
_FIELDS = ("allowPrivilegeEscalation", "capabilities", *_POD_OR_CONTAINER_FIELDS)


def find_mistakes(obj: Raw) -> Iterator[FieldError]:
    """Yield the deprecated and ineffective settings. Raises WrongTypeError."""
    template = _get_template(obj)
    annotations = template.get_child("metadata").get_child("annotations")
    for key in filter(annotations.has, metadata.SIDECAR_PERCENTAGE):
        remedy = "use the annotations for the queue-proxy's CPU and memory requests and limits"
        yield annotations.refuse(key, "the annotation is deprecated", remedy)
    if annotations.has(_ROLLOUT_DURATION):
        message = "the annotation is ignored on the template"
        yield annotations.refuse(_ROLLOUT_DURATION, message, "move it to metadata.annotations")
    for context in _list_security_contexts(template.get_child("spec")):
        capabilities = context.get_child("capabilities")
        if capabilities.data.get("drop") == ["all"]:
            yield capabilities.refuse("drop", '"all" drops no capability', "write ALL")
    yield from _check_autoscaling(annotations)
    for path, value in _iter_string_fields(template.get_child("spec")):
        if isinstance(value, int | float):
            text = json.dumps(value)
            message = f"must be a string; the API server rejects the unquoted value {text}"
            yield FieldError(message, path, f'write "{text}" in quotes')


def find_default_violations(obj: Raw) -> Iterator[FieldError]:
    """Yield the annotations that the default config-autoscaler forbids. Raises WrongTypeError."""
    meta = _get_template(obj).get_child("metadata")
    for refusal in metadata.validate_autoscaling_annotations(meta, AutoscalerConfig()):
        message = f"rejected unless config-autoscaler allows it: {refusal.message}"
        yield FieldError(message, refusal.path, refusal.remedy)


def describe_unknown_class(name: str) -> str:
    """Return the consequence of an autoscaler class that is not built in, or ""."""
    if name in (KPA, HPA):
        return ""
    return f"no built-in autoscaler has the class {name!r}, so its revisions get no Service"


def find_insecure_defaults(obj: Raw, features: Features) -> Iterator[FieldError]:
    """Yield each security context that leaves fields to Kubernetes. Raises WrongTypeError."""
    if features.has_secure_defaults:
        return
    pod = _get_template(obj).get_child("spec")
    inherited = set(filter(pod.get_child("securityContext").has, _POD_OR_CONTAINER_FIELDS))
    for context in _list_security_contexts(pod):
        if unset := [key for key in _FIELDS if key not in inherited and not context.has(key)]:
            message = f"Kubernetes defaults are insecure for {', '.join(unset)}"
            yield context.refuse("", message, f"set them, or secure-pod-defaults in {FEATURES}")


def find_unmet_requests(obj: Raw, config: AutoscalerConfig) -> Iterator[FieldError]:
    """Yield the settings that config-autoscaler makes ineffective. Raises WrongTypeError."""
    annotations = _get_template(obj).get_child("metadata").get_child("annotations")
    written = autoscaling.Annotations(annotations.data)
    if written.get("min-scale") == "0" and not config.enable_scale_to_zero:
        message = "min-scale 0 does not scale to zero, because enable-scale-to-zero is false"
        remedy = "use 1, or change that key of config-autoscaler"
        yield annotations.refuse(written.get_key("min-scale"), message, remedy)
    elif config.pod_autoscaler_class == HPA and written.get("class") is None:
        yield from (annotations.refuse(*hint) for hint in autoscaling_hints.find_kpa_only(written))


def _check_autoscaling(annotations: Node) -> Iterator[FieldError]:
    texts = {str(key): str(value) for key, value in annotations.data.items()}
    yield from (annotations.refuse(*hint) for hint in autoscaling_hints.find_ignored(texts))
    key = f"{autoscaling.PREFIX}class"
    name = annotations.get_text(key)
    if annotations.has(key) and (problem := describe_unknown_class(name)):
        yield annotations.refuse(key, problem, autoscaling_hints.suggest_class(name))


def _iter_string_fields(pod: Node) -> Iterator[tuple[str, object]]:
    """Yield the path and value of the free-form strings, which YAML may read as another type."""
    selector = pod.get_child("nodeSelector")
    yield from ((selector.locate(str(key)), value) for key, value in selector.data.items())
    for container in _list_containers(pod):
        requests = (container.get_child(key).get_child("httpGet") for key in probes.PROBES)
        headers = (item for request in requests for item in request.list_children("httpHeaders"))
        for item in (*container.list_children("env"), *headers):
            yield item.locate("value"), item.data.get("value")
        for key in ("command", "args"):
            if isinstance(words := container.data.get(key), list):
                for index, word in enumerate(words):
                    yield f"{container.locate(key)}[{index}]", word


def _get_template(obj: Raw) -> Node:
    return Node(dict(obj)).get_child("spec").get_child("template")


def _list_security_contexts(pod: Node) -> list[Node]:
    return [container.get_child("securityContext") for container in _list_containers(pod)]


def _list_containers(pod: Node) -> list[Node]:
    return [*pod.list_children("containers"), *pod.list_children("initContainers")]
