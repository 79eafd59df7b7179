"""Check for objects and routes left over after a component was renamed."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, KNATIVE_SERVICE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Kind
from ingressctl.core.source.checks import get_spec
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext

OWNER_LABEL = "serving.kserve.io/inferenceservice"


def check(context: KServeContext) -> Iterator[Finding]:
    """Report orphaned Knative Services and the routes that refer to them."""
    labelled = _group_by_inference_service(context)
    for service in context.services:
        owned = labelled.get((service.namespace, service.name), ())
        for old, new in _find_renames(service, owned):
            yield from _report_rename(service, old, new, context)


def _group_by_inference_service(context: KServeContext) -> Mapping[tuple[str, str], list[Raw]]:
    """Group Knative Services by namespace and InferenceService label."""
    found: dict[tuple[str, str], list[Raw]] = defaultdict(list)
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        found[ref.namespace, labels_of(obj).get(OWNER_LABEL, "")].append(obj)
    return found


def _find_renames(service: InferenceService, owned: Iterable[Raw]) -> Iterator[tuple[str, str]]:
    """Yield the old and new name of each Knative Service whose component was renamed.

    Older KServe releases used `NAME-predictor-default`. Setting `predictor.name` also renames it.
    """
    names = {service.object_name(component): component for component, _ in service.components}
    for obj in owned:
        old = str(obj["metadata"]["name"])
        if old in names:
            continue
        found = backends.identify_own(service.raw, old)
        component = labels_of(obj).get("component") or (found.component if found else "")
        if component in names.values():
            yield old, service.object_name(component)


def _report_rename(
    service: InferenceService, old: str, new: str, context: KServeContext
) -> Iterator[Finding]:
    """Report the orphaned Knative Service, the updated routes and the outdated routes."""
    namespace, domain = service.namespace, context.settings.cluster_domain
    before, after = (naming.internal_host(name, namespace, domain) for name in (old, new))
    orphan = Ref(*KNATIVE_SERVICE, namespace, old)
    yield Finding.of(codes.ORPHANED_KNATIVE_SERVICE, orphan, service.ref, old=old, new=new)
    for kind in (VIRTUAL_SERVICE, HTTP_ROUTE, INGRESS):
        for ref, obj in context.list_objects(kind):
            if context.get_owner(ref) == service.ref:
                yield from _report_updated_route(ref, obj, before, after, kind)
            elif _has_reference(get_spec(obj), before, old if ref.namespace == namespace else ""):
                yield Finding.of(
                    codes.REFERENCE_TO_RENAMED_BACKEND, ref, orphan, old=before, new=after
                )


def _report_updated_route(
    ref: Ref, obj: Raw, before: str, after: str, kind: Kind
) -> Iterator[Finding]:
    new = after if kind == VIRTUAL_SERVICE else service_hosts.get_name(after)
    if _has_reference(get_spec(obj), new, ""):
        yield Finding.of(codes.BACKEND_RENAMED, ref, old=before, new=after)


def _has_reference(value: Any, host: str, name: str) -> bool:
    """Return whether any string in `value` equals the host or the bare Service name."""
    if isinstance(value, Mapping):
        return any(_has_reference(item, host, name) for item in value.values())
    if isinstance(value, list | tuple):
        return any(_has_reference(item, host, name) for item in value)
    return isinstance(value, str) and value in (host, name) and value != ""
