"""Validate a Service, Configuration, Revision, Route or DomainMapping after defaulting."""

from collections.abc import Callable, Iterator, Mapping

from ingressctl.api.knative.admission import (
    defaulting,
    fields,
    metadata,
    normalization,
    pods,
    traffic,
    users,
)
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.autoscaler_config import AutoscalerConfig
from ingressctl.api.knative.serving_config import Defaults, Features
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw
from ingressctl.api.refusals import FieldError, take_errors


class Config(Record):
    """The cluster's settings that validation depends on."""

    defaults: Defaults
    features: Features
    autoscaler: AutoscalerConfig
    cluster_domain: str


def validate(obj: Raw, *, old: Raw | None, config: Config) -> tuple[FieldError, ...]:
    """Return the errors of a create, or of an update of `old`. Raises WrongTypeError."""
    return take_errors(_iter_errors(obj, old, config))


def _iter_errors(obj: Raw, old: Raw | None, config: Config) -> Iterator[FieldError]:
    root, kind = Node(dict(obj)), obj["kind"]
    yield from _VALIDATORS[kind](root, config)
    if kind == "Revision" and old is None:
        yield from pods.validate(root.get_child("spec"), config.defaults, config.features)
    if old is not None:
        yield from _validate_update(root, Node(dict(old)), config)


def is_spec_changed(obj: Raw, old: Raw, config: Config) -> bool:
    """Return whether an update changes more than defaults. Raises WrongTypeError."""
    return _normalize_spec(Node(dict(obj)), config) != _normalize_spec(Node(dict(old)), config)


def restore_template(obj: Raw, old: Raw | None, config: Config) -> Raw:
    """Keep the stored template of a named revision if the update only omits its defaults.

    Such an update is not defaulted, and `kubectl apply` replaces the whole list of containers.
    Raises WrongTypeError.
    """
    if old is None or not defaulting.keeps_revision_name(Node(dict(obj)), Node(dict(old))):
        return obj
    restored = {**obj, "spec": {**obj["spec"], "template": old["spec"]["template"]}}
    return obj if is_spec_changed(restored, obj, config) else restored


def _validate_service(root: Node, config: Config) -> Iterator[FieldError]:
    meta, spec = root.get_child("metadata"), root.get_child("spec")
    yield from metadata.validate_name(meta)
    yield from metadata.refuse_autoscaling_annotations(meta)
    yield from metadata.validate_rollout_duration(meta)
    yield from fields.check_fields(spec, ("template", "traffic"))
    yield from _validate_template(spec.get_child("template"), meta, config)
    yield from traffic.validate(spec, is_service=True)


def _validate_configuration(root: Node, config: Config) -> Iterator[FieldError]:
    meta, spec = root.get_child("metadata"), root.get_child("spec")
    yield from metadata.validate_name(meta)
    yield from metadata.refuse_autoscaling_annotations(meta)
    yield from metadata.validate_owner_label(meta, "Service")
    yield from fields.check_fields(spec, ("template",))
    yield from _validate_template(spec.get_child("template"), meta, config)


def _validate_revision(root: Node, config: Config) -> Iterator[FieldError]:
    meta = root.get_child("metadata")
    yield from metadata.validate_name(meta)
    yield from metadata.validate_owner_label(meta, "Configuration")
    yield from metadata.validate_autoscaling_annotations(meta, config.autoscaler)


def _validate_route(root: Node, _: Config) -> Iterator[FieldError]:
    meta, spec = root.get_child("metadata"), root.get_child("spec")
    yield from metadata.validate_name(meta)
    yield from metadata.refuse_autoscaling_annotations(meta)
    yield from metadata.validate_owner_label(meta, "Service")
    yield from metadata.validate_rollout_duration(meta)
    yield from fields.check_fields(spec, ("traffic",))
    yield from traffic.validate(spec, is_service=False)


def _validate_domain_mapping(root: Node, config: Config) -> Iterator[FieldError]:
    meta, spec = root.get_child("metadata"), root.get_child("spec")
    yield from metadata.validate_domain_name(meta, config.cluster_domain)
    yield from fields.check_fields(spec, ("ref", "tls"))
    target, namespace = spec.get_child("ref"), meta.get_text("namespace")
    yield from fields.check_fields(target, ("address", "apiVersion", "kind", "name", "namespace"))
    yield from fields.require(target, "apiVersion", "kind", "name")
    if namespace and target.get_text("namespace") not in ("", namespace):
        remedy = "create the DomainMapping in the namespace of its target"
        yield target.refuse("namespace", "mismatched namespaces", remedy)
    if spec.has("tls"):
        tls = spec.get_child("tls")
        yield from fields.check_fields(tls, ("secretName",), {"secret": "secretName"})
        if not tls.has("secretName"):
            yield tls.refuse_absence("secretName")


def _validate_template(template: Node, parent: Node, config: Config) -> Iterator[FieldError]:
    yield from fields.check_fields(template, ("metadata", "spec"))
    meta = template.get_child("metadata")
    yield from metadata.validate_template(meta, parent)
    yield from metadata.validate_autoscaling_annotations(meta, config.autoscaler)
    yield from pods.validate(template.get_child("spec"), config.defaults, config.features)


def _validate_update(root: Node, old: Node, config: Config) -> Iterator[FieldError]:
    kind, meta = root.get_text("kind"), root.get_child("metadata")
    spec, old_spec = _normalize_spec(root, config), _normalize_spec(old, config)
    if kind == "Revision":
        if spec != old_spec:
            message = "Immutable fields changed (-old +new)"
            yield root.refuse("spec", message, "change the template of its Service instead")
        return
    if defaulting.keeps_revision_name(root, old) and (
        spec.get_child("template") != old_spec.get_child("template")
    ):
        message = "Saw the following changes without a name change (-old +new)"
        template = spec.get_child("template").get_child("metadata")
        yield template.refuse("name", message, "give the new revision another name, or none")
    if users.is_tracked(root.data):
        yield from users.validate(meta, old.get_child("metadata"), is_spec_changed=spec != old_spec)


def _normalize_spec(root: Node, config: Config) -> Node:
    """Return the spec in a form that is equal for a manifest and the object stored from it."""
    defaulted = defaulting.default(
        root.data, old=None, defaults=config.defaults, features=config.features
    )
    return Node(normalization.normalize(Node(dict(defaulted)).get_child("spec").data), "spec")


_VALIDATORS: Mapping[str, Callable[[Node, Config], Iterator[FieldError]]] = {
    "Service": _validate_service,
    "Configuration": _validate_configuration,
    "Revision": _validate_revision,
    "Route": _validate_route,
    "DomainMapping": _validate_domain_mapping,
}
KINDS = tuple(_VALIDATORS)
