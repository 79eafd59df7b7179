"""Validate the internal networking kinds, KIngress and ServerlessService."""

from collections.abc import Iterator

from ingressctl.api import limits
from ingressctl.api.formats.messages import field_paths
from ingressctl.api.knative import ingress_validation, ingresses
from ingressctl.api.knative.admission import fields, metadata
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.refusals import FieldError


def validate_ingress(root: Node) -> Iterator[FieldError]:
    """Refuse a KIngress that its reconciler would reject."""
    try:
        violations = list(ingress_validation.validate(ingresses.parse(root.data)))
    except ingresses.IngressTypeError as error:
        violations = [limits.Violation(error.path, error.problem)]
    for path, problem in violations:
        yield FieldError(_summarize(root, path), path, problem)


def _summarize(root: Node, path: str) -> str:
    """Return Knative's message for an invalid field of a KIngress."""
    value, field = field_paths.get_value(root.data, path), path.rpartition(".")[2]
    if not value:
        return fields.format_absence(field)
    if field == "serviceNamespace":
        return "service namespace must match ingress namespace"
    if field == "splits":
        total = sum(split.get_number("percent") for split in Node({"": value}).list_children(""))
        return f"traffic split percentage must total to 100, but was {total}"
    return "invalid value" if isinstance(value, dict | list) else f"invalid value: {value}"


def validate_serverless_service(root: Node) -> Iterator[FieldError]:
    """Validate a ServerlessService."""
    yield from metadata.validate_networking_annotations(root.get_child("metadata"))
    spec = root.get_child("spec")
    yield from fields.require(spec, "mode", "protocolType")
    yield from fields.check_choice(spec, "mode", "Serve", "Proxy")
    yield from fields.check_choice(spec, "protocolType", "http1", "h2c")
    if spec.get_number("numActivators") < 0:
        yield spec.refuse_value("numActivators", "use a positive number, or 0 for all activators")
    target, required = spec.get_child("objectRef"), ("apiVersion", "kind", "name")
    yield from fields.require(target, *required)
    yield from fields.check_fields(target, required)
