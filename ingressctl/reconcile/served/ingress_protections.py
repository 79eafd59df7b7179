"""Give a service that Ingress annotations protect no route where they would be ignored.

The service keeps its Ingress and that Ingress's class until it has keys, or its owner waives the
annotations. A route that already serves it without them is closed. An annotation that is merely not
known to be harmless holds back a move, but closes nothing. One that asks for a private address also
withholds the first route. `privacy_signs` covers Knative mode.

The Ingress follows every edit, as long as the `ingress` provider is enabled. A service without an
Ingress is not Ready. A tenant cannot waive an annotation that its tenant policy does not allow it
to set.
"""

from collections.abc import Collection, Mapping
from contextlib import suppress

from ingressctl.api import gateway_features
from ingressctl.api.annotations import keys
from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import FieldTypeError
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
from ingressctl.api.switches import Switch
from ingressctl.core import findings
from ingressctl.core.access import controller_annotations
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.passes import tenancy
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import privacy_signs
from ingressctl.core.status import route_record, stored_routes
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import implementations
from ingressctl.providers.ingress import emit, read
from ingressctl.reconcile.served import access
from ingressctl.reconcile.served.state import RefusedMove, Served
from ingressctl.sources import registry


def restrict(served: Served, reader: Reader) -> Served:
    """Withhold the routes of a gateway that would not enforce the owner's annotations."""
    obj = served.obj
    if served.is_restricted or kind_of(obj) not in KSERVE:
        return served
    ingress = _find_ingress(obj, reader)
    present = (*annotations_of(obj), *annotations_of(ingress or {}), *_load_shared(reader))
    if not any(map(controller_annotations.is_foreign_key, map(str, present))):  # the common case
        return served
    return _enforce(served, ingress, reader) if served.is_exposed else _close_kept(served, reader)


def _close_kept(served: Served, reader: Reader) -> Served:
    """Close the routes of a paused or unready owner, if none of their gateways reads its keys."""
    obj = served.obj
    keys_found = controller_annotations.list_protective(collect_annotations(obj, reader))
    protective = [key for key in keys_found if key not in _list_waived(obj, keys_found, reader)]
    if not (protective and _can_close(obj, reader)):
        return served
    exposed = stored_routes.list_exposed(obj, reader)
    is_public = exposed or any(route.is_exposed for route in served.proxied)
    if not is_public or any(_may_read(route, protective, reader) for route in exposed):
        return served
    return _close(served, protective)


def _close(served: Served, protections: list[str]) -> Served:
    closed = withhold(served, protections, keys.WAIVE_INGRESS_PROTECTION, stays_with="")
    return replace(closed, is_withdrawn=True)


def _can_close(obj: Raw, reader: Reader) -> bool:
    with suppress(configmaps.ConfigError, FieldTypeError):
        return reader.is_enabled(Switch.CLOSE_UNPROTECTED_HOSTS) and _is_published_here(obj, reader)
    return False


def _enforce(served: Served, ingress: Raw | None, reader: Reader) -> Served:
    protective, doubtful, has_internal = _list_ignored(served, ingress, reader)
    if not (protective or doubtful):
        return served
    names = [*protective, *(f"{key} (which may restrict access)" for key in doubtful)]
    exposed = stored_routes.list_exposed(served.obj, reader)
    enforcing = [
        route for route in exposed if _may_enforce(route, [*protective, *doubtful], served, reader)
    ]
    must_withhold = enforcing == exposed if exposed else bool(protective) or has_internal
    if not (must_withhold and can_withhold(served.obj, reader)):
        if protective and _can_close(served.obj, reader):
            return _close(served, names)
        return warn(served, _report(codes.PROTECTION_NOT_ENFORCED, served, names))

    waiver = keys.WAIVE_INGRESS_PROTECTION
    if ingress is not None and _writes_ingress(served, reader):
        finding = _report(codes.UNPROTECTED_ROUTE_WITHHELD, served, names, waiver=waiver)
        name = read.resolve_class(ingress, reader)
        return warn(served.map_routes(lambda route: _set_class(route, name)), finding)
    kinds = set(map(kind_of, enforcing))
    previous = (name for name, other in reader.providers.items() if kinds.intersection(other.kinds))
    return withhold(served, names, waiver, stays_with=next(previous, ""))


def withhold(served: Served, protections: list[str], waiver: str, *, stays_with: str) -> Served:
    """Drop the public routes. `stays_with` is the provider that still serves the owner, if any."""
    finding = _report(codes.UNPROTECTED_ROUTE_WITHHELD, served, protections, waiver=waiver)
    served = served.map_routes(Route.drop_public_groups)
    outcome = access.add_findings(served.outcome, [finding], has_url=False)
    refusal = RefusedMove(stays_with, finding) if stays_with else None
    return replace(served, outcome=outcome, refused_move=refusal)


def is_protected_by_ingress(served: Served, reader: Reader) -> bool:
    """Return whether the desired route is an Ingress whose controller keeps clients out."""
    if not _writes_ingress(served, reader):
        return False
    return bool(read.list_protections(emit.build_outline(served.outcome.routes[0]), reader))


def collect_annotations(obj: Raw, reader: Reader) -> dict[str, str]:
    """Return the annotations that an Ingress of the object gets, including `ingressAnnotations`."""
    shared = _load_shared(reader)
    if shared and not _is_published_here(obj, reader):
        shared = {}
    return {**shared, **filter_by_tenant(obj, dict(annotations_of(obj)), reader)}


def _load_shared(reader: Reader) -> Mapping[str, str]:
    return configmaps.find_ingress_annotations(reader.kserve_config("ingress"))


def _list_ignored(
    served: Served, ingress: Raw | None, reader: Reader
) -> tuple[list[str], list[str], bool]:
    """Return the protective and the doubtful annotations that the desired gateway ignores.

    The last value is whether it certainly ignores a request for a private address.
    """
    # The Ingress may have more: from an admission policy, or from before the same edit.
    annotations = {**annotations_of(ingress or {}), **collect_annotations(served.obj, reader)}
    controller = read.find_controller(ingress, reader) if ingress else None
    protective = controller_annotations.list_protective(annotations)
    doubtful = controller_annotations.list_doubtful(annotations, controller)
    internal = controller_annotations.list_internal(annotations)
    if ingress is None:  # the class of a stored Ingress holds back no move
        doubtful = sorted({*doubtful, *internal})
    waived = _list_waived(served.obj, [*protective, *doubtful], reader)
    verdicts = {
        key: _is_enforced(key, served, ingress, reader)
        for key in (*protective, *doubtful)
        if key not in waived
    }
    certain = [key for key in verdicts if key in protective and verdicts[key] is False]
    others = [key for key in verdicts if not verdicts[key] and key not in certain]
    return certain, others, any(verdicts.get(key) is False for key in internal)


def _list_waived(obj: Raw, candidates: list[str], reader: Reader) -> Collection[str]:
    """Return the protective annotations that a service waives.

    A tenant cannot waive an annotation that it may not override.
    """
    if not privacy_signs.is_waived(obj):
        return ()
    return filter_by_tenant(obj, dict.fromkeys(candidates, ""), reader)


def _is_enforced(key: str, served: Served, ingress: Raw | None, reader: Reader) -> bool | None:
    """Return whether a route's gateway enforces an Ingress annotation, or None if unknown.

    A gateway of an unknown product is assumed to enforce it, except in a move between gateways.
    """
    if not _writes_ingress(served, reader):
        kinds = reader.providers[served.outcome.provider].kinds
        if not controller_annotations.may_apply_to(key, kinds):
            return False
        if HTTP_ROUTE not in kinds:
            return True
        has_several = bool(registry.list_additional_providers(served.obj, reader))
        return _is_read_at_gateway(key, served, reader, is_moving=has_several or bool(ingress))
    controller = read.find_controller(emit.build_outline(served.outcome.routes[0]), reader)
    is_read = controller_annotations.is_read_by(key, controller)
    if is_read is None:
        return ingress is None or controller == read.find_controller(ingress, reader)
    return is_read


def _is_read_at_gateway(
    key: str, served: Served, reader: Reader, *, is_moving: bool
) -> bool | None:
    """Return None if only the GatewayClass shows another product.

    The controller learns that from the status of the route, which is too late to withhold it.
    """
    gateway, owner = _get_entry(served, "gateway"), ref_of(served.obj)
    if configured := implementations.find_configured_name(gateway, reader):
        controller = gateway_features.BY_NAME[configured].controller
        return bool(controller_annotations.is_read_by(key, controller))
    if is_moving:
        return False
    route = Ref(*HTTP_ROUTE, owner.namespace, owner.name)
    controller = implementations.find_controller(gateway, route, reader)
    return None if controller and not controller_annotations.is_read_by(key, controller) else True


def _may_enforce(route: Raw, ignored: list[str], served: Served, reader: Reader) -> bool:
    """Return whether the gateway of a stored route may read what the desired gateway ignores."""
    kind = kind_of(route)
    is_desired_kind = kind != INGRESS and kind in reader.providers[served.outcome.provider].kinds
    return not is_desired_kind and _may_read(route, ignored, reader)


def _may_read(route: Raw, names: list[str], reader: Reader) -> bool:
    if kind_of(route) != INGRESS:
        return any(controller_annotations.may_apply_to(key, (kind_of(route),)) for key in names)
    controller = read.find_controller(route, reader)
    return any(controller_annotations.is_read_by(key, controller) is not False for key in names)


def can_withhold(obj: Raw, reader: Reader) -> bool:
    """Return whether ingressctl decides on the routes, and the built-in gateway has none yet."""
    is_proxied = any(route.is_exposed for route in route_record.read(obj) or ())
    return _is_published_here(obj, reader) and not is_proxied


def _is_published_here(obj: Raw, reader: Reader) -> bool:
    """Return whether all public routes are ingressctl's, and none is Knative's or KServe's."""
    source = registry.find_source(obj)
    find_gateways = source and source.admission.find_implementations
    if not find_gateways or not reader.settings.controller.routes.reads_extensions:
        return False
    return not find_gateways(obj, reader).has_ingress_class


def filter_by_tenant(obj: Raw, annotations: dict[str, str], reader: Reader) -> dict[str, str]:
    """Return the annotations that the tenant policy lets the object set."""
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


def _get_entry(served: Served, kind: str) -> str:
    groups = (group for route in served.outcome.routes for group in route.groups)
    entries = (entry for group in groups for entry in group.entries)
    return next((entry.name for entry in entries if entry.kind == kind), "")


def _set_class(route: Route, name: str) -> Route:
    entries = (GatewayRef("class", name),)
    groups = tuple(replace(group, entries=entries) for group in route.groups)
    annotations = tuple(item for item in route.annotations if item[0] != INGRESS_CLASS_ANNOTATION)
    return replace(route, groups=groups, annotations=annotations)


def _report(code: str, served: Served, ignored: list[str], **arguments: str) -> Finding:
    name = _get_entry(served, "class")
    gateway = f"ingress class {name}" if name else f"provider {served.outcome.provider}"
    if not served.outcome.provider:  # only stored routes are left
        gateway = "its gateway"
    return Finding.of(
        code, ref_of(served.obj), gateway=gateway, annotations=", ".join(ignored), **arguments
    )


def warn(served: Served, finding: Finding) -> Served:
    """Report a finding, also as an Event, without making the owner unready."""
    outcome = served.outcome
    event = Event("Warning", "ProtectionNotEnforced", findings.format_message(finding))
    return served.with_outcome(
        findings=(*outcome.findings, finding), events=(*outcome.events, event)
    )
