"""Determine the timeout of each hop on a request's path."""

from ingressctl.api.formats.go.durations import parse_seconds
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative import serving_config
from ingressctl.api.knative.admission import defaulting
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, Ref, controller_ref
from ingressctl.core.calls import backends
from ingressctl.core.kinds import KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.provider import get_traits
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableRule
from ingressctl.extensions.kingress.adapter import read_config
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain.model import HopTimeout, Leaf
from ingressctl.reconcile import registry

CALLERS = ("transformer", "explainer")
"""The components that call the predictor."""


def get_rule_timeout(provider: str, entry: str, rule: TableRule) -> HopTimeout:
    """Return the timeout that a gateway applies for a rule."""
    if rule.start_timeout and not parse_seconds(rule.timeout):
        text = f"{rule.start_timeout} without a response"
        return HopTimeout(entry, text, parse_seconds(rule.start_timeout))
    if not rule.timeout:
        return HopTimeout(entry, get_traits(registry.load_providers().get(provider)).unset_timeout)
    duration = parse_seconds(rule.timeout)
    text = rule.timeout if duration else f"none ({rule.timeout})"
    origin = f" ({rule.timeout_origin})" if rule.timeout_origin else ""
    return HopTimeout(entry, text + origin, duration)


def get_revision_timeout(split: WeightedBackend, route: Ref, reader: Reader) -> HopTimeout | None:
    """Return the shorter timeout of a revision and of the predictor behind it, or else None."""
    if split.role not in ("revision", "tag") or not isinstance(split.target, Service):
        return None
    spec = _find_revision_spec(split.target, route, reader)
    limits = [_read_timeout(spec, f"revision {split.target.name}", reader)]
    found = backends.identify(split.target.ref, reader)
    caller = reader.get(found.owner) if found and found.component in CALLERS else None
    if found and caller and (service := inferenceservices.parse_lenient(caller)):
        predictor = service.object_name("predictor")
        called = reader.get(Ref(*KNATIVE_SERVICE, service.namespace, predictor))
        if spec := get_mapping(called, "spec", "template", "spec"):
            where = f"{predictor}, which the {found.component} calls"
            limits.append(_read_timeout(spec, where, reader))
    return min(limits, key=lambda limit: limit.seconds or 0.0)


def _read_timeout(spec: Raw, where: str, reader: Reader) -> HopTimeout:
    total, start = defaulting.resolve_timeouts(spec, _load_defaults(reader))
    if 0 < start < total:
        return HopTimeout(where, f"{start}s without a response, {total}s in total", float(start))
    return HopTimeout(where, f"{total}s", float(total))


def _find_revision_spec(revision: Service, route: Ref, reader: Reader) -> Raw:
    """Return the spec of a stored Revision, or else the template of its Knative Service."""
    if stored := reader.get(Ref(*KNATIVE_REVISION, revision.namespace, revision.name)):
        return get_mapping(stored, "spec")
    # A Knative Service, its Route and its KIngress have the same name.
    ingress = controller_ref(reader.get(route) or {}) or route
    service = reader.get(
        Ref(*KNATIVE_SERVICE, route.namespace, ingress.name.removesuffix("-ingress"))
    )
    service = service or knative_services.find_revision_owner(revision.ref, reader.snapshot)
    return get_mapping(service, "spec", "template", "spec")


def _load_defaults(reader: Reader) -> serving_config.Defaults:
    """Return config-defaults. Knative's webhook refuses an invalid one, which a check reports."""
    try:
        return serving_config.parse_defaults(read_config(serving_config.DEFAULTS, reader))
    except ConfigError:
        return serving_config.parse_defaults({})


def find_shortest(leaf: Leaf) -> HopTimeout | None:
    """Return the timeout that expires first, or None if no hop has one."""
    known = [limit for limit in leaf.timeouts if limit.seconds is not None]
    return min(known, key=lambda limit: limit.seconds or 0.0, default=None)
