"""Default and compare the revision templates of Services and Configurations."""

from __future__ import annotations

from ingressctl.api.knative import serving_config
from ingressctl.api.knative.admission import defaulting, normalization
from ingressctl.api.knative.serving_config import ConfigKeyError, Features
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw
from ingressctl.sources.knative.reconciliation import Reconciliation, read_config_map


def get_template(obj: Raw) -> Raw:
    """Return spec.template, or an empty mapping."""
    return (obj.get("spec") or {}).get("template") or {}


def get_revision_name(obj: Raw) -> str:
    """Return the name that the template gives its revision, or "" for a generated name."""
    return str((get_template(obj).get("metadata") or {}).get("name") or "")


def apply_defaults(state: Reconciliation, template: Raw) -> Raw:
    """Return the template as admission would store it. Raises ConfigError."""
    try:
        defaults = serving_config.parse_defaults(
            read_config_map(serving_config.DEFAULTS, state.reads)
        )
    except ConfigKeyError as error:
        namespace = state.reads.settings.knative_namespace
        raise ConfigError(f"ConfigMap {namespace}/{serving_config.DEFAULTS}: {error}") from None
    features = Features(read_config_map(serving_config.FEATURES, state.reads))
    parent = {"kind": "Configuration", "metadata": state.obj["metadata"]}
    obj = {**parent, "spec": {"template": template}}
    return get_template(defaulting.default(obj, old=None, defaults=defaults, features=features))


def is_equivalent(state: Reconciliation, first: Raw, second: Raw) -> bool:
    """Return whether two templates describe the same revision. Raises ConfigError."""
    if first == second:
        return True
    one, other = (normalization.normalize(apply_defaults(state, item)) for item in (first, second))
    return one == other
