"""Validate the spec of a revision: a restricted pod spec, timeouts and concurrency."""

from collections.abc import Iterator

from ingressctl.api import dns
from ingressctl.api.knative import upstream
from ingressctl.api.knative.admission import containers, fields, volumes
from ingressctl.api.knative.admission.fields import Node
from ingressctl.api.knative.serving_config import DEFAULTS, Defaults, Features
from ingressctl.api.refusals import FieldError

_GATES = {
    key: f"kubernetes.podspec-{key.lower()}"
    for key in "affinity dnsConfig dnsPolicy hostAliases hostIPC hostNetwork hostPID nodeSelector "
    "priorityClassName runtimeClassName schedulerName shareProcessNamespace tolerations "
    "topologySpreadConstraints".split()
}
_SUBDOMAIN_RULE = (
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or "
    "'.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used "
    r"for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"
)
_SECURITY_FLAG = "kubernetes.podspec-securitycontext"
_IDS = ("runAsUser", "runAsGroup", "fsGroup")
_SECURITY_FIELDS = (*_IDS, "runAsNonRoot", "seccompProfile", "supplementalGroups")
_STANDARD_PROFILES = tuple(
    {"seccompProfile": {"type": name}} for name in ("RuntimeDefault", "Unconfined")
)


def validate(spec: Node, defaults: Defaults, features: Features) -> Iterator[FieldError]:
    """Validate a revision spec."""
    yield from fields.check_fields(spec, upstream.list_fields("Revision.spec"))
    yield from fields.check_gates(spec, _GATES, features)
    yield from containers.validate(spec, features)
    yield from volumes.validate(spec, features)
    yield from _validate_security_context(spec, features)
    yield from _validate_service_account(spec)
    remedy = f"use a value in that range, or change the limit in ConfigMap {DEFAULTS}"
    yield from fields.check_range(spec, "timeoutSeconds", 0, defaults.max_timeout, remedy)
    yield from fields.check_range(
        spec, "containerConcurrency", defaults.min_concurrency, defaults.max_concurrency, remedy
    )


def _validate_service_account(spec: Node) -> Iterator[FieldError]:
    """Yield an error if `serviceAccountName` is not a DNS subdomain.

    Knative's conformance suite matches this message, including its line break.
    """
    key = "serviceAccountName"
    account = spec.get_text(key)
    if account and dns.subdomain_fault(account):
        message = f"invalid value: {account}: {spec.locate(key)}\n{_SUBDOMAIN_RULE}"
        yield spec.refuse(key, message, "use the name of a ServiceAccount")


def _validate_security_context(spec: Node, features: Features) -> Iterator[FieldError]:
    context = spec.get_child("securityContext")
    if not (features.has_secure_defaults and context.data in ({}, *_STANDARD_PROFILES)):
        yield from fields.check_gates(spec, {"securityContext": _SECURITY_FLAG}, features)
    yield from fields.check_fields(context, _SECURITY_FIELDS)
    for key in _IDS:
        yield from fields.check_range(context, key, 0)
    groups = context.data.get("supplementalGroups") or []
    if not isinstance(groups, list) or not all(map(_is_group_id, groups)):
        yield context.refuse_value("supplementalGroups", f"list IDs from 0 to {fields.MAX_INT32}")


def _is_group_id(value: object) -> bool:
    return isinstance(value, int) and 0 <= value <= fields.MAX_INT32
