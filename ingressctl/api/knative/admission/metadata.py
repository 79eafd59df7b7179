"""Validate the names, labels and annotations of Knative's objects and revision templates."""

import re
from collections.abc import Iterator

from ingressctl.api import dns
from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import go_values
from ingressctl.api.knative import autoscaling, autoscaling_hints, keys, upstream
from ingressctl.api.knative.admission.fields import Node, format_absence
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.refusals import FieldError

_LABEL_PATTERN = "[a-z]([-a-z0-9]*[a-z0-9])?"
_LABEL_RULE = (
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an "
    "alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', "
    f"regex used for validation is '{_LABEL_PATTERN}')"
)
LABEL_REMEDY = "use at most 63 lower case letters, digits and hyphens, starting with a letter"
_NETWORKING = "networking.knative.dev"
_SIDECAR = "queue.sidecar.serving.knative.dev"
_SIDECAR_QUANTITIES = tuple(
    f"{_SIDECAR}/{resource}-resource-{side}"
    for resource in ("cpu", "memory", "ephemeral-storage")
    for side in ("request", "limit")
)
SIDECAR_PERCENTAGE = (f"{_SIDECAR}/resource-percentage", f"{_SIDECAR}/resourcePercentage")
_MIN_PERCENTAGE, _MAX_PERCENTAGE = 0.1, 100


def find_label_error(name: str, *, is_prefix: bool = False) -> str:
    """Return why a name is not a DNS-1035 label, or "". A prefix may end with a hyphen."""
    problems = []
    if len(name) > dns.LABEL_LIMIT:
        problems.append(f"must be no more than {dns.LABEL_LIMIT} characters")
    if not re.fullmatch(_LABEL_PATTERN + ("-*" if is_prefix else ""), name):
        problems.append(_LABEL_RULE)
    kind = "label prefix" if is_prefix else "label"
    return f"not a DNS 1035 {kind}: [{' '.join(problems)}]" if problems else ""


def validate_name(meta: Node) -> Iterator[FieldError]:
    """Validate the name of any kind but DomainMapping."""
    if not meta.get_text("name") and not meta.get_text("generateName"):
        yield meta.refuse("name", "name or generateName is required", "set a name")
    yield from _validate_name_syntax(meta, "")


def validate_domain_name(meta: Node, cluster_domain: str) -> Iterator[FieldError]:
    """Validate the name of a DomainMapping."""
    if meta.get_text("generateName"):
        yield meta.refuse_field("generateName", "set name to the domain instead")
    name = meta.get_text("name")
    problem = ""
    if not name:
        problem = "name: Required value"
    elif fault := dns.fqdn_fault(name):
        problem = f'name: Invalid value: "{name}": {fault}'
    elif name.endswith(f".{cluster_domain}"):
        problem = f'must not be a subdomain of cluster local domain "{cluster_domain}"'
    if problem:
        remedy = "name it after the public domain, such as api.example.com"
        yield meta.refuse("name", f'invalid name "{name}": {problem}', remedy)


def validate_owner_label(meta: Node, owner_kind: str) -> Iterator[FieldError]:
    """Refuse a label that names an owner which is not among the owner references."""
    labels, key = meta.get_child("labels"), f"serving.knative.dev/{owner_kind.lower()}"
    owners = meta.list_children("ownerReferences")
    names = {owner.get_text("name") for owner in owners if owner.get_text("kind") == owner_kind}
    if labels.has(key) and labels.get_text(key) not in names and not _is_restored(meta, key):
        message = format_absence(f"an owner reference to {owner_kind} {labels.get_text(key)}")
        yield labels.refuse(key, message, "remove the label; Knative sets it")


def _is_restored(meta: Node, owner_label: str) -> bool:
    """Return whether a child object seems to have been restored from a backup.

    A restore drops the owner references of a child, but keeps its name and its other labels.
    """
    labels = meta.get_child("labels")
    if meta.list_children("ownerReferences"):
        return False
    if owner_label == keys.CONFIGURATION:
        return labels.has(keys.CONFIGURATION_UID) and labels.has(keys.CONFIGURATION_GENERATION)
    return labels.get_text(owner_label) == meta.get_text("name")


def refuse_autoscaling_annotations(meta: Node) -> Iterator[FieldError]:
    """Refuse autoscaling annotations outside a revision, where they would have no effect."""
    for key in meta.get_strings("annotations"):
        if key.startswith("autoscaling.knative.dev"):
            yield _refuse_annotation(meta, key, "move it to spec.template.metadata.annotations")


def validate_autoscaling_annotations(meta: Node, config: AutoscalerConfig) -> Iterator[FieldError]:
    """Validate the autoscaling annotations of a revision or its template."""
    for message, invalid in autoscaling.validate(meta.get_strings("annotations"), config):
        for key in invalid:
            name, _, _ = key.partition("=")  # Knative appends some explanations to the key
            text = message if name == key else f"{message}: {key}"
            remedy = autoscaling_hints.suggest_value(name.partition(" ")[0])
            yield meta.get_child("annotations").refuse(name, text, remedy)


def validate_networking_annotations(meta: Node) -> Iterator[FieldError]:
    """Refuse the networking annotations that Knative does not define."""
    for key in (key for key in meta.get_strings("annotations") if key.startswith(_NETWORKING)):
        if key.removeprefix(f"{_NETWORKING}/") not in upstream.list_annotations(_NETWORKING):
            yield _refuse_annotation(meta, key, "remove it; visibility is a label of the Service")


def validate_rollout_duration(meta: Node) -> Iterator[FieldError]:
    """Validate the rollout duration of a Service or Route."""
    return _validate_duration(meta.get_child("annotations"), "rollout-duration", "rolloutDuration")


def validate_template(meta: Node, parent: Node) -> Iterator[FieldError]:
    """Validate the metadata of a revision template, except for the autoscaling annotations."""
    yield from tuple(_validate_name_syntax(meta, "invalid value: ")) or _validate_prefix(
        meta, parent
    )
    yield from validate_networking_annotations(meta)
    annotations = meta.get_child("annotations")
    yield from _validate_duration(annotations, "progress-deadline")
    yield from _validate_sidecar_percentage(annotations)
    for key in filter(annotations.has, _SIDECAR_QUANTITIES):
        if quantities.parse_quantity(annotations.get_text(key)) is None:
            yield annotations.refuse_value(key, "use a quantity such as 100m or 256Mi")


def _validate_name_syntax(meta: Node, lead: str) -> Iterator[FieldError]:
    for key in filter(meta.get_text, ("generateName", "name")):
        if problem := find_label_error(meta.get_text(key), is_prefix=key == "generateName"):
            yield meta.refuse(key, lead + problem, LABEL_REMEDY)


def _validate_prefix(meta: Node, parent: Node) -> Iterator[FieldError]:
    name, prefix = meta.get_text("name"), f"{parent.get_text('name')}-"
    if name and not parent.get_text("name"):
        yield meta.refuse_field("name", "remove it, or give the parent a fixed name")
    elif name and not name.startswith(prefix):
        message = f'invalid value: "{name}" must have prefix "{prefix}"'
        yield meta.refuse("name", message, f"use {prefix}{name}")


def _refuse_annotation(meta: Node, key: str, remedy: str) -> FieldError:
    return meta.get_child("annotations").refuse(key, f'invalid key name "{key}"', remedy)


def _validate_duration(annotations: Node, *names: str) -> Iterator[FieldError]:
    """Validate the first spelling of a duration annotation that is present."""
    key = next(filter(annotations.has, (f"serving.knative.dev/{name}" for name in names)), "")
    text, remedy = annotations.get_text(key), "use whole seconds, such as 90s or 10m"
    if not text:
        return
    try:
        seconds = go_values.parse_duration(text)
    except ValueError:
        yield annotations.refuse_value(key, remedy)
        return
    if seconds % 1:
        yield annotations.refuse(key, f"{names[0]}={text} is not at second precision", remedy)
    elif seconds < 0:
        yield annotations.refuse(key, f"{names[0]}={text} must be positive", remedy)


def _validate_sidecar_percentage(annotations: Node) -> Iterator[FieldError]:
    key = next(filter(annotations.has, SIDECAR_PERCENTAGE), "")
    if not key:
        return
    text, remedy = annotations.get_text(key), "use a percentage without a unit"
    try:
        percentage = go_values.parse_float(text)
    except ValueError:
        yield annotations.refuse_value(key, remedy)
        return
    if not _MIN_PERCENTAGE <= percentage <= _MAX_PERCENTAGE:
        message = f"expected {_MIN_PERCENTAGE} <= {text} <= {_MAX_PERCENTAGE}"
        yield annotations.refuse(key, message, remedy)
