"""Default and compare the revision templates of Services and Configurations."""

from ingressctl.api.knative import serving_config
from ingressctl.api.knative.admission import defaulting, normalization
from ingressctl.api.knative.admission.fields import WrongTypeError
from ingressctl.api.knative.serving_config import ConfigKeyError, Defaults, Features
from ingressctl.api.refs import Raw
from ingressctl.api.schemas import shapes
from ingressctl.core.results.outcome import ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.sources.knative.common.reconciliation import Reconciliation, read_config_map


class TemplateError(Exception):
    """The template cannot become a Revision. `reason` is for the condition that reports it."""

    def __init__(self, reason: str, fault: ReconcileFailure) -> None:
        super().__init__(fault.message)
        self.reason, self.fault = reason, fault


def get_template(obj: Raw) -> Raw:
    """Return spec.template, or an empty mapping."""
    return (obj.get("spec") or {}).get("template") or {}


def get_revision_name(obj: Raw) -> str:
    """Return the name that the template gives its revision, or "" for a generated name."""
    return str((get_template(obj).get("metadata") or {}).get("name") or "")


def apply_defaults(state: Reconciliation, template: Raw) -> Raw:
    """Return the template as admission would store it. Raises TemplateError."""
    defaults = _load_defaults(state.reader)
    features = Features(read_config_map(serving_config.FEATURES, state.reader))
    obj = {
        "kind": "Configuration",
        "metadata": state.obj["metadata"],
        "spec": {"template": template},
    }
    try:
        return get_template(defaulting.default(obj, old=None, defaults=defaults, features=features))
    except WrongTypeError as error:
        fault = ReconcileFailure(str(error), "admission", error.refusal.path)
        raise TemplateError("InvalidSpec", fault) from None


def check_field_types(template: Raw) -> None:
    """Raise TemplateError if the template's Revision would be ignored as malformed."""
    version = REVISION.api_version(REVISION.versions[0])
    revision = {"apiVersion": version, "kind": REVISION.kind, "metadata": {"name": "template"}}
    if error := shapes.find_type_error({**revision, "spec": template["spec"]}):
        path = f"spec.template.{error.path}"
        raise TemplateError(
            "InvalidSpec", ReconcileFailure(f"{path}: {error.text}", "admission", path)
        )


def is_equivalent(state: Reconciliation, first: Raw, second: Raw) -> bool:
    """Return whether two templates describe the same revision. Raises TemplateError."""
    if first == second:
        return True
    one, other = (normalization.normalize(apply_defaults(state, item)) for item in (first, second))
    return one == other


def _load_defaults(reader: Reader) -> Defaults:
    try:
        return serving_config.parse_defaults(read_config_map(serving_config.DEFAULTS, reader))
    except ConfigKeyError as error:
        message = (
            f"ConfigMap {reader.settings.knative_namespace}/{serving_config.DEFAULTS}: {error}"
        )
        raise TemplateError("InvalidConfigMap", ReconcileFailure(message, "config")) from None
