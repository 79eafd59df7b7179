"""Report access annotations that the object's gateway cannot enforce."""

from contextlib import suppress

from ingressctl.api.access import settings
from ingressctl.api.annotations.registry import KSERVE, ROUTED
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import FieldTypeError
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    Raw,
    annotations_of,
    format_annotation_path,
    kind_of,
    labels_of,
    ref_of,
)
from ingressctl.core.access import policy
from ingressctl.core.model import Access
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.source.interface import Gateways
from ingressctl.extensions import enforceability
from ingressctl.extensions.kingress import classes
from ingressctl.finding_codes import codes
from ingressctl.reconcile.admission import annotation_checks
from ingressctl.sources import registry


def review(
    obj: Raw, old: Raw | None, reader: Reader
) -> tuple[tuple[Finding, ...], tuple[Finding, ...]]:
    """Return the errors and the warnings.

    A request is denied if it withdraws a served route, or if it leaves hosts open that it protects.
    """
    access = policy.read_declared(obj)
    if access is None or access.error or is_marked_private(obj):
        return (), ()
    stays_open = _has_open_hosts(obj, reader)
    if stays_open:
        finding: Finding | None = Finding.of(codes.PROTECTION_BYPASSED_BY_KNATIVE, ref_of(obj))
    else:
        finding = _find_limitation(obj, access, reader)
    if finding is None:
        return (), ()
    key = next(key for key in settings.ANNOTATIONS if key in annotations_of(obj))
    finding = replace(finding, path=format_annotation_path(key))
    if stays_open and not (old and _has_open_hosts(old, reader)):
        return (finding,), ()
    if not (access.requires_credentials and old and _is_served_openly(old, reader)):
        return (), (finding,)
    return (replace(finding, code=codes.ANNOTATION_WITHDRAWS_ROUTE),), ()


def _has_open_hosts(obj: Raw, reader: Reader) -> bool:
    """Return whether an object needs credentials, but Knative would serve it without them."""
    if not policy.requires_credentials(obj):
        return False
    source = registry.find_source(obj)
    if source is None or source.admission.find_implementations is None:
        return False
    with suppress(ConfigError, FieldTypeError):
        if not enforceability.has_foreign_hosts(obj, reader) or kind_of(obj) not in KSERVE:
            return False
        is_knative = source.admission.find_implementations(obj, reader).has_ingress_class
        return is_knative and not knative_hosts.is_local(labels_of(obj), reader=reader)
    return False


def _find_limitation(obj: Raw, access: Access, reader: Reader) -> Finding | None:
    source, ref = registry.find_source(obj), ref_of(obj)
    is_managed = "routes" in reader.settings.write and not annotation_checks.is_generated(obj)
    if not (is_managed and ref.group_kind in ROUTED):
        return None
    with suppress(ConfigError):
        find = source and source.admission.find_implementations
        gateways = find(obj, reader) if find else Gateways()
        found = enforceability.check_provider(access, ref, gateways.provider, reader)
        if found or not gateways.has_ingress_class:
            return found
        ingress_class = classes.find_configured(obj, reader) or classes.select_default(
            "", reader.settings.ingress_classes if reader.settings.replaces_serving else None
        )
        return enforceability.check_class(access, ref, ingress_class, reader)
    return None


def _is_served_openly(old: Raw, reader: Reader) -> bool:
    access, url = policy.read_declared(old), str(get_mapping(old, "status").get("url") or "")
    is_public = url and f".svc.{reader.settings.cluster_domain}" not in url
    return bool(is_public) and not (access and access.requires_credentials)
