"""Correct a prediction of KServe's routes with the routes that it has stored.

A cluster may run a fork, a newer release, or a configuration that the user cannot read. So each
service is also predicted unchanged. If that does not give its stored routes, the prediction of its
change is not trusted either, and the stored routes are kept.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferencegraphs
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.releases import NO_FEATURES
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, owner_of, ref_of, uid_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import CONFIG_MAP, HTTP_ROUTE, SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.status import conditions, route_status, stored_routes
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate import dry_run, engine, kserve_behavior
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.diff import equality
from ingressctl.reconcile.pipeline import ReconcileResult


def correct(
    simulation: Simulation,
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> Simulation:
    """Return the simulation with the stored routes that KServe may not replace, and findings."""
    if settings.controller.routes.has_exact_simulation:
        return simulation
    base = Reader(overlaid.base, overlaid.to_base_settings(settings), providers=providers)
    steps = {step.ref: dry_run.excuse_if_accepted(step, overlaid) for step in simulation.steps}
    running = [step for step in steps.values() if _is_running(base.get(step.ref))]
    unchanged = _predict_unchanged(running, overlaid, base, now)
    restored: list[Raw] = []
    removed: list[Ref] = []
    for step in running:
        service = base.get(step.ref) or {}
        stored = stored_routes.list_objects(owner_of(service), base)
        additions = _list_additions(service, stored, base)
        if settings.of_alias_writer:  # that release's objects are predicted exactly
            stored = tuple(obj for obj in stored if not _is_alias_object(ref_of(obj), step.ref))
            additions = [ref for ref in additions if not _is_alias_object(ref, step.ref)]
        findings = [_report_leftover(step.ref, ref) for ref in additions]
        if difference := _find_difference(service, unchanged.get(step.ref, step), stored, base):
            current = simulation.snapshot.get(step.ref) or service
            restored += (*stored, {**current, "status": service["status"]})
            predicted = list(map(ref_of, _list_kserve_routes(step)))
            restored += filter(None, map(base.get, predicted))
            removed += (ref for ref in predicted if not base.exists(ref))
            if step.ref in unchanged:
                findings.append(
                    Finding.of(codes.TRAFFIC_CHANGES_UNKNOWN, step.ref, text=difference)
                )
        else:
            for desired in _list_kserve_routes(step):
                route = base.get(ref_of(desired))
                if route and _is_frozen(desired, route, base, settings):
                    restored.append(route)
                    findings.append(_report_frozen(step.ref, desired, route, base))
            others = [obj for obj in stored if ref_of(obj) not in additions]
            findings += _report_abandoned(service, unchanged.get(step.ref, step), others, base)
        if findings:
            outcome = replace(step.outcome, findings=(*step.outcome.findings, *findings))
            steps[step.ref] = replace(step, outcome=outcome)
    snapshot = simulation.snapshot
    if restored:
        snapshot = snapshot.overlay(restored, without=removed)
    return replace(simulation, snapshot=snapshot, steps=tuple(steps.values()))


def list_overwrites(simulation: Simulation) -> dict[Finding, Raw]:
    """Return the routes of other owners with the spec that KServe gives them, by their findings."""
    return {
        finding: {**stored, "spec": desired["spec"]}
        for step in simulation.steps
        for finding in step.changes.findings
        if finding.code == codes.KSERVE_OVERWRITES_ROUTE
        for desired in step.output.objects
        if ref_of(desired) == finding.refs[0]
        and (stored := simulation.snapshot.get(finding.refs[0]))
    }


def _is_alias_object(ref: Ref, service: Ref) -> bool:
    return ref.name == f"{service.name}{ALIAS_SUFFIX}"


def _list_kserve_routes(step: ReconcileResult) -> list[Raw]:
    return [obj for obj in step.output.objects if not _is_alias_object(ref_of(obj), step.ref)]


def _is_running(obj: Raw | None) -> bool:
    """Return whether an object is a service or graph from a cluster that KServe has reconciled."""
    return bool(obj and route_status.is_kserve_kind(obj) and uid_of(obj) and obj.get("status"))


def _is_ready(service: Raw) -> bool:
    return conditions.get_status(service["status"], "Ready") == "True"


def _predict_unchanged(
    steps: Iterable[ReconcileResult], overlaid: Overlay, base: Reader, now: datetime
) -> dict[Ref, ReconcileResult]:
    """Reconcile the services that the change affects, without the change."""
    edited = [item for item in overlaid.inputs if item.obj != item.before]
    changes = engine.ChangeSet((*(item.ref for item in edited), *overlaid.deleted))
    changes.sources = False  # KServe does not compare the hosts of different services
    affected = {step.ref for step in steps if overlaid.base_platform or changes.affects(step)}
    if not affected:
        return {}
    # A user who may not read KServe's configuration can supply it as an input.
    supplied = [
        item.obj for item in edited if item.ref.group_kind == CONFIG_MAP and not item.before
    ]
    result = engine.run(
        base.snapshot.overlay(supplied) if supplied else base.snapshot,
        base.settings,
        now=now,
        providers=base.providers,
        only=frozenset(affected),
        passes=1,
    )
    return {step.ref: step for step in result.steps}


def _find_difference(
    service: Raw, unchanged: ReconcileResult, stored: Sequence[Raw], base: Reader
) -> str:
    """Describe how a settled service's stored routes differ from the predicted ones, or give ""."""
    if not _is_ready(service) or _is_written_by_ingressctl(service, stored):
        return ""
    for desired in _list_kserve_routes(unchanged):
        ref = ref_of(desired)
        route = base.get(ref)
        if route is None:
            # A dump may have been taken without the routes.
            if stored or ref.group_kind in base.settings.listed:
                return _explain(f"KServe has not stored the predicted {ref.kind} {ref.name}")
            continue
        detail = _compare(desired, route, base)
        if detail and not _is_frozen(desired, route, base, base.settings):
            return _explain(f"the stored {ref.kind} {ref.name} {detail}")
    return ""


def _explain(observation: str) -> str:
    return (
        f"even without the change, {observation}; KServe's release or configuration is not "
        "the one that was assumed, or its configuration changed after the last reconcile"
    )


def _is_written_by_ingressctl(service: Raw, stored: Iterable[Raw]) -> bool:
    """Return whether ingressctl wrote a route last, as it has when a return to KServe is tried."""
    writers = {managed_fields.find_last_controller([route]) for route in stored} - {""}
    if not writers:  # kubectl omits the field managers from a dump
        return route_status.is_published(service)
    return not writers <= managed_fields.KSERVE_MANAGERS


def _compare(desired: Raw, stored: Raw, reader: Reader) -> str:
    """Name a host or backend that only one of two routes has, or give ""."""
    wanted, present = _list_targets(desired, reader), _list_targets(stored, reader)
    if extra := sorted(present - wanted):
        return f"has the {extra[0]}"
    return f"lacks the {min(wanted - present)}" if wanted - present else ""


def _list_targets(route: Raw, reader: Reader) -> set[str]:
    route_format = get_format(route, reader.providers)
    return {
        *(f"host {host}" for host in route_format.list_hosts(route)),
        *(f"backend {backend.service.name}" for backend in route_format.list_backends(route)),
    }


def _is_frozen(desired: Raw, stored: Raw, base: Reader, settings: Settings) -> bool:
    """Return whether two HTTPRoutes differ, but the KServe of `settings` sees no difference."""
    if kind_of(desired) != HTTP_ROUTE:
        return False
    if not equality.is_derivative(desired, stored, settings.controller.lacking):
        return False
    has_more_rules = not equality.is_derivative(desired, stored, NO_FEATURES)
    return has_more_rules or bool(_compare(desired, stored, base))


def _report_frozen(service: Ref, desired: Raw, stored: Raw, base: Reader) -> Finding:
    route = ref_of(stored)
    return Finding.of(
        codes.ROUTE_NOT_UPDATED,
        service,
        route,
        route=f"{route.kind} {route.name}",
        reason=f"it {_compare(desired, stored, base) or 'has additional rules'}, and KServe "
        "only checks that a route contains what it would write",
        remedy=f"run kubectl annotate httproute {route.name} -n {route.namespace} "
        "serving.kserve.io/deploymentMode-, and KServe rewrites it without an outage",
    )


def _report_abandoned(
    service: Raw, unchanged: ReconcileResult, stored: Iterable[Raw], base: Reader
) -> Iterator[Finding]:
    """Report the stored routes whose names KServe does not generate.

    Those of a private service or of a removed component have findings of their own. While a
    component is unready, KServe generates only some routes and leaves the others as they are. They
    still carry the requests to the previous revision. Since Ready may lag behind, a route that
    alone serves a host of the status is never reported.
    """
    generated = {ref_of(obj) for obj in unchanged.output.objects}
    is_known = bool(generated) or kind_of(service) == inferencegraphs.KIND
    if not is_known or not _is_ready(service) or is_marked_private(service):
        return
    removed = {ref_of(obj).name for obj in kserve_behavior.list_leftovers(service, base)}
    replaced = {host for obj in unchanged.output.objects for host in _list_hosts(obj, base)}
    needed = _list_published_hosts(service) - replaced
    for obj in stored:
        route = ref_of(obj)
        if route in generated or route.name in removed or needed & _list_hosts(obj, base):
            continue
        yield _report_leftover(unchanged.ref, route)


def _list_additions(service: Raw, stored: Iterable[Raw], base: Reader) -> list[Ref]:
    """Return the alias and the routes of tags, which KServe generates under no configuration."""
    own = ref_of(service)
    name = f"{own.name}{ALIAS_SUFFIX}"
    alias = base.get(Ref(*SERVICE, own.namespace, name))
    objects = (*stored, alias) if alias and owner_of(service).controls(alias) else stored
    return [
        ref
        for ref in map(ref_of, objects)
        if ref.name in (name, f"{name}-mesh", f"{name}-mesh-grpc")
        or "-predictor-tag-" in ref.name.removeprefix(own.name)
    ]


def _report_leftover(service: Ref, ref: Ref) -> Finding:
    return Finding.of(
        codes.ROUTE_NOT_UPDATED,
        service,
        ref,
        route=f"{ref.kind} {ref.name}",
        reason="it generates no route of that name",
        remedy=f"once no client depends on it, run kubectl delete {ref.kind.lower()} "
        f"{ref.name} -n {ref.namespace}",
    )


def _list_hosts(route: Raw, reader: Reader) -> set[str]:
    return set(get_format(route, reader.providers).list_hosts(route))


def _list_published_hosts(service: Raw) -> set[str]:
    """Return the hosts of the service and of its current components. KServe routes no graph."""
    if kind_of(service) == inferencegraphs.KIND:
        return set()
    components = get_mapping(service, "status", "components")
    statuses = (service["status"], *map(components.get, get_mapping(service, "spec")))
    return {urls.get_host(get_text(status, "url")) for status in statuses} - {""}
