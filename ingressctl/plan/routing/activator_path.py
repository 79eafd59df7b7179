"""Determine whether requests to a Knative revision pass through the activator."""

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import autoscaler_config
from ingressctl.api.knative.autoscaling import Annotations
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.extensions.serving.resources import SERVERLESS_SERVICE
from ingressctl.plan.checks import knative_services

_CAPACITY = "target-burst-capacity"


def is_in_path(namespace: str, revision: str, snapshot: Snapshot) -> bool | None:
    """Return whether the revision's ServerlessService is in Proxy mode, or None if it has none."""
    obj = snapshot.get(Ref(*SERVERLESS_SERVICE.identity, namespace, revision))
    return None if obj is None else get_spec(obj).get("mode") == "Proxy"


def is_always_in_path(service: Ref, reader: Reader) -> bool:
    """Return whether a Service is that of a revision which gateways never connect to directly."""
    return _get_burst_capacity(service, reader) in ("-1", "-1.0")


def is_only_for_cold_starts(service: Ref, reader: Reader) -> bool:
    """Return whether a revision's Service leads to its pods whenever it has any."""
    return _get_burst_capacity(service, reader) in ("0", "0.0")


def _get_burst_capacity(service: Ref, reader: Reader) -> str:
    owner = knative_services.find_revision_owner(service, reader.snapshot)
    if owner is None:
        return ""
    annotations = Annotations(annotations_of(get_mapping(owner, "spec", "template")))
    default = reader.config(reader.settings.knative_namespace, autoscaler_config.NAME, _CAPACITY)
    return (annotations.get(_CAPACITY) or default or "").strip()


def format_path(uses_activator: bool | None) -> str:
    """Describe the result of `is_in_path`."""
    if uses_activator is None:
        return ""
    return "through the activator" if uses_activator else "directly to the pods"
