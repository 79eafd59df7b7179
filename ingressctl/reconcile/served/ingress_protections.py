"""Give a service that Ingress annotations protect no new route where they would be ignored.

The service keeps its Ingress and that Ingress's class until it has keys, or its owner waives the
annotations. A route that already exists is only reported, so that an upgrade withdraws none.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress

from ingressctl.api.annotations import keys
from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.kserve import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import (
    INGRESS_CLASS_ANNOTATION,
    Raw,
    Ref,
    annotations_of,
    kind_of,
    owner_of,
    ref_of,
)
from ingressctl.core import findings
from ingressctl.core.extensions import get_format
from ingressctl.core.kinds import INGRESS
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.passes import tenancy
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record, stored_routes
from ingressctl.finding_codes import codes
from ingressctl.providers.ingress import controller_annotations, read
from ingressctl.reconcile.served import access
from ingressctl.reconcile.served.state import Served
from ingressctl.sources import registry

PROVIDER = "ingress"


def restrict(served: Served, reader: Reader) -> Served:
    """Keep the owner away from a gateway that would not enforce its annotations."""
    obj = served.obj
    if not served.outcome.routes or served.is_protected:
        return served
    ingress = _find_ingress(obj, reader)
    present = (*annotations_of(obj), *annotations_of(ingress or {}), *_load_shared(reader))
    if not any(map(controller_annotations.is_controller_key, present)):  # the common case
        return served
    is_affected = kind_of(obj) in KSERVE and served.is_exposed
    return _withhold(served, ingress, reader) if is_affected else served


def _withhold(served: Served, ingress: Raw | None, reader: Reader) -> Served:
    ignored = _list_ignored(served, ingress, reader)
    if not ignored:
        return served
    is_behind_ingress = ingress is not None and _may_enforce(ingress, ignored, reader)
    if not _can_withhold(served, reader, is_behind_ingress=is_behind_ingress):
        return warn(served, _report(codes.PROTECTION_NOT_ENFORCED, served, ignored))

    finding = _report(codes.UNPROTECTED_ROUTE_WITHHELD, served, ignored)
    if ingress is not None and _writes_ingress(served, reader):
        name = read.resolve_class(ingress, reader)
        return warn(served.map_routes(lambda route: _set_class(route, name)), finding)
    served = served.map_routes(Route.drop_public_groups)
    outcome = access.add_findings(served.outcome, [finding], has_url=False)
    can_stay = ingress is not None and PROVIDER in reader.providers
    return replace(served, outcome=outcome, refused_move=finding if can_stay else None)


def collect_annotations(obj: Raw, reader: Reader) -> dict[str, str]:
    """Return the annotations that an Ingress of the object gets, including `ingressAnnotations`."""
    shared = _load_shared(reader)
    if shared and not _is_published_here(obj, reader):
        shared = {}
    return {**shared, **_filter_by_tenant(obj, dict(annotations_of(obj)), reader)}


def _load_shared(reader: Reader) -> Mapping[str, str]:
    text = reader.config(reader.settings.config_namespace, configmaps.NAME, "ingress")
    return configmaps.find_ingress_annotations(text)


def _list_ignored(served: Served, ingress: Raw | None, reader: Reader) -> list[str]:
    """Return the protective annotations that the desired gateway ignores, unless waived."""
    obj = served.obj
    annotations = collect_annotations(obj, reader)
    # The Ingress may have more: from an admission policy, or from before the same edit.
    annotations = {**annotations_of(ingress or {}), **annotations}
    protective = controller_annotations.list_protective(annotations)
    ignored = [key for key in protective if not _is_enforced(key, served, ingress, reader)]
    if ignored and annotations_of(obj).get(keys.WAIVE_INGRESS_PROTECTION, "").lower() == "true":
        # A tenant cannot waive an annotation that it may not override.
        waived = _filter_by_tenant(obj, dict.fromkeys(ignored, ""), reader)
        return [key for key in ignored if key not in waived]
    return ignored


def _is_enforced(key: str, served: Served, ingress: Raw | None, reader: Reader) -> bool:
    """A gateway of an unknown product gets the benefit of the doubt, except in a move."""
    if not _writes_ingress(served, reader):
        kinds = reader.providers[served.outcome.provider].kinds
        return ingress is None and controller_annotations.may_apply_to(key, kinds)
    desired = {
        "metadata": {"annotations": dict(served.outcome.routes[0].annotations)},
        "spec": {"ingressClassName": _get_class(served)},
    }
    controller = read.find_controller(desired, reader)
    is_read = controller_annotations.is_read_by(key, controller)
    if is_read is None:
        return ingress is None or controller == read.find_controller(ingress, reader)
    return is_read


def _may_enforce(ingress: Raw, ignored: list[str], reader: Reader) -> bool:
    controller = read.find_controller(ingress, reader)
    return any(controller_annotations.is_read_by(key, controller) is not False for key in ignored)


def _can_withhold(served: Served, reader: Reader, *, is_behind_ingress: bool) -> bool:
    """Return whether ingressctl decides on the route, and the owner is not open already."""
    if not _is_published_here(served.obj, reader):
        return False
    if any(route.is_exposed for route in route_record.read(served.obj) or ()):
        return False
    domain = reader.settings.cluster_domain
    return not any(
        get_format(route, reader.providers).is_exposed(route, domain)
        for route in stored_routes.list_objects(owner_of(served.obj), reader)
        if not (is_behind_ingress and kind_of(route) == INGRESS)
    )


def _is_published_here(obj: Raw, reader: Reader) -> bool:
    """Return whether all public routes are ingressctl's, and none is Knative's or KServe's."""
    source = registry.find_source(obj)
    find_gateways = source and source.admission.find_implementations
    if not find_gateways or not reader.settings.controller.routes.reads_extensions:
        return False
    return not find_gateways(obj, reader).has_ingress_class


def _filter_by_tenant(obj: Raw, annotations: dict[str, str], reader: Reader) -> dict[str, str]:
    with suppress(configmaps.ConfigError):  # no route is written then
        return dict(tenancy.filter_annotations(annotations, ref_of(obj).namespace, reader))
    return annotations


def _find_ingress(obj: Raw, reader: Reader) -> Raw | None:
    if not reader.snapshot.has_any(INGRESS):
        return None
    owner = owner_of(obj)
    stored = reader.get(Ref(*INGRESS, owner.ref.namespace, owner.ref.name))
    return stored if stored and owner.controls(stored) else None


def _writes_ingress(served: Served, reader: Reader) -> bool:
    return INGRESS in reader.providers[served.outcome.provider].kinds


def _get_class(served: Served) -> str:
    groups = (group for route in served.outcome.routes for group in route.groups)
    entries = (entry for group in groups for entry in group.entries)
    return next((entry.name for entry in entries if entry.kind == "class"), "")


def _set_class(route: Route, name: str) -> Route:
    entries = (GatewayRef("class", name),)
    groups = tuple(replace(group, entries=entries) for group in route.groups)
    annotations = tuple(item for item in route.annotations if item[0] != INGRESS_CLASS_ANNOTATION)
    return replace(route, groups=groups, annotations=annotations)


def _report(code: str, served: Served, ignored: list[str]) -> Finding:
    name = _get_class(served)
    gateway = f"ingress class {name}" if name else f"provider {served.outcome.provider}"
    return Finding.of(code, ref_of(served.obj), gateway=gateway, annotations=", ".join(ignored))


def warn(served: Served, finding: Finding) -> Served:
    """Report a finding, also as an Event, without making the owner unready."""
    outcome = served.outcome
    event = Event("Warning", "ProtectionNotEnforced", findings.format_message(finding))
    return served.with_outcome(
        findings=(*outcome.findings, finding), events=(*outcome.events, event)
    )
