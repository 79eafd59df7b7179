"""Validate and trim cluster objects before they enter the controller's cache.

`managedFields` is reduced to a digest. A malformed object is skipped and reported, and an invalid
ConfigMap does not replace the last valid one.
"""

from functools import reduce

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve.config import config_checks
from ingressctl.api.refs import Kind, Raw, Ref, ref_of
from ingressctl.api.schemas import shapes, statuses
from ingressctl.api.switches import Switch
from ingressctl.core.drift import managed_fields
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.source.permissions import SERVING
from ingressctl.core.values import Value
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration


class FilterResult(Value, frozen=True):
    """The object to cache, or None to cache nothing.

    `unreadable` explains why the object is malformed. `refused` holds the errors of an invalid
    ConfigMap.
    """

    obj: Raw | None
    unreadable: str = ""
    refused: tuple[Finding, ...] = ()


def filter_object(obj: Raw, last_valid: Raw | None, settings: Settings) -> FilterResult:
    """Decide what to cache for a created or updated object.

    An invalid ConfigMap is replaced by `last_valid`. If there is none, it is cached anyway and each
    owner reports the error.
    """
    obj = statuses.sanitize(obj)
    error = shapes.find_type_error(obj)
    if error is not None and not registry.reports_type_errors(error.ref.group_kind):
        return FilterResult(None, unreadable=f"{error}; the object is ignored")
    ref = ref_of(obj)
    if is_transformed(ref):
        return FilterResult(_transform(obj, ref.group_kind, settings))
    if ref != get_config_map_ref(settings):
        return FilterResult(managed_fields.compact(obj))
    data = obj.get("data") or {}
    errors = (
        *config_checks.find_errors(
            data, gateway_optional=settings.is_enabled(Switch.OPTIONAL_INGRESS_GATEWAY)
        ),
        *config_checks.find_template_errors(data),
    )
    refused = tuple(configuration.build_invalid_key_finding(ref, error) for error in errors)
    return FilterResult(
        (last_valid if refused else None) or managed_fields.compact(obj), refused=refused
    )


def _transform(obj: Raw, kind: Kind, settings: Settings) -> Raw | None:
    """Return the union of what the sources keep of an object."""
    sources = (
        source
        for source in registry.SOURCES
        if source.feature != SERVING or SERVING in settings.write
    )
    transforms = filter(None, (source.inputs.cache_transforms.get(kind) for source in sources))
    parts = [part for transform in transforms if (part := transform(obj))]
    return reduce(apply_merge_patch, parts) if parts else None


def is_transformed(ref: Ref) -> bool:
    """Return whether a source reduces objects of this kind before they are cached."""
    return ref.group_kind in registry.TRANSFORMED_KINDS


def get_config_map_ref(settings: Settings) -> Ref:
    """Return the reference to KServe's ConfigMap."""
    return Ref("", "ConfigMap", settings.config_namespace, configuration.NAME)


def get_versions(kind: Kind) -> tuple[str, ...]:
    """Return the known API versions of a kind, most preferred first."""
    resource = kinds.BY_IDENTITY.get(kind)
    return resource.versions if resource else ()
