"""Explain why the output of `render` lacks a route, a split or the effect of a setting."""

from collections.abc import Iterator

from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.kserve import inferenceservices, modes
from ingressctl.api.refs import Ref
from ingressctl.core.findings import is_warning_or_error
from ingressctl.core.provider_support import losses
from ingressctl.core.snapshot import Reader
from ingressctl.plan.preview.provider_output import RenderResult, is_served_by_xds
from ingressctl.plan.simulate import revision_history
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration

_MAX_NAMES = 3
_NEEDS_NO_OBJECT = "the built-in gateway needs no object; --provider envoy prints its configuration"


def explain_missing_routes(result: RenderResult, reader: Reader) -> Iterator[str]:
    """Yield each reason for which InferenceServices get no routing object, with their names."""
    by_reason: dict[str, list[Ref]] = {}
    for step in _list_unrouted(result, reader):
        reason = _find_exemption(step, reader) or _find_obstacle(step, reader)
        by_reason.setdefault(reason, []).append(step.ref)
    for reason, refs in by_reason.items():
        yield f"no route for {format_list(refs, _MAX_NAMES)}, because {reason}"


def lacks_needed_route(result: RenderResult, reader: Reader) -> bool:
    """Return whether an InferenceService gets no route, although nothing asks for that."""
    return not all(_find_exemption(step, reader) for step in _list_unrouted(result, reader))


def locate_splits(result: RenderResult) -> Iterator[str]:
    """Yield a note with the canaries' shares that are in the routes which Knative generates."""
    shares = [
        f"{obj['spec'][name]['canaryTrafficPercent']}% for the {name} of {step.ref}"
        for step in _list_services(result)
        if modes.read_recorded(step.outcome.status) == "Knative"
        and (obj := result.snapshot.get(step.ref))
        for name in revision_history.list_canaries(obj)
    ]
    if shares:
        yield (
            f"canaryTrafficPercent ({format_list(shares, _MAX_NAMES)}) is applied by Knative's own "
            "route, behind the local gateway; ingressctl preview shows the split"
        )


def describe_unused_overrides(result: RenderResult) -> str:
    """Return the note for --set flags without which the output is the same."""
    used = {modes.read_recorded(step.outcome.status) for step in _list_services(result)}
    cause = f"{used.pop()} mode does not use" if len(used) == 1 else "no route uses"
    return f"--set changes none of these objects: the value is not new, or {cause} it here"


def _list_services(result: RenderResult) -> list[ReconcileResult]:
    steps = result.simulation.steps if result.simulation else ()
    return [step for step in steps if step.ref.group_kind == inferenceservices.KIND]


def _list_unrouted(result: RenderResult, reader: Reader) -> list[ReconcileResult]:
    writes_routes = "routes" in reader.settings.write
    return [step for step in _list_services(result) if not (writes_routes and step.output.objects)]


def _find_exemption(step: ReconcileResult, reader: Reader) -> str:
    """Return why a service needs no routing object, or "" if it needs one."""
    service = inferenceservices.parse_lenient(reader.get(step.ref) or {})
    ingress = configuration.load_ingress_or_default(reader)
    mode = modes.read_recorded(step.outcome.status)
    if is_served_by_xds(step):
        return _NEEDS_NO_OBJECT
    if "routes" not in reader.settings.write:
        return "--write omits routes"
    if service and service.stopped:
        return f"{inferenceservices.describe_stop(service.raw)} stops it"
    if mode == "Knative" and ingress.disableIstioVirtualHost:
        return "ingress.disableIstioVirtualHost leaves the routes to Knative"
    if mode == "Standard" and ingress.disableIngressCreation:
        return "ingress.disableIngressCreation is set"
    is_unexposed = registry.BY_KIND[step.ref.group_kind].commands.is_unexposed
    if mode == "Standard" and service and is_unexposed and is_unexposed(service.raw, reader):
        return "it is cluster-local, and in Standard mode clients call its Service directly"
    return "ModelMesh serves it" if mode == "ModelMesh" else ""


def _find_obstacle(step: ReconcileResult, reader: Reader) -> str:
    """Return why a service does not get the route that it needs."""
    if modes.read_recorded(step.outcome.status) == "Knative" and any(
        map(losses.has_lost_rule, step.findings)
    ):
        return (
            f"provider {step.outcome.provider} cannot route in Knative mode; "
            f"a new service can choose {inferenceservices.MODE_ANNOTATION}: Standard"
        )
    if found := sorted({item.code for item in step.findings if is_warning_or_error(item)}):
        return f"of {', '.join(found)}"
    if not reader.assumes_ready(step.ref):
        return "it is not ready; try --assume ready"
    return "it cannot get one; run ingressctl check"
