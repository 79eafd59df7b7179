"""Keep what the status of an exported object proves, if the input has none of its objects.

The prediction for such an object rests on assumptions, such as the default domain. Its status is
what the cluster really reported, so the status wins where the two disagree.

A runtime or a graph's service that the status shows as found is assumed to exist. If the assumed
domain gives other URLs than the status has, the routes are reported as not checked.
"""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, owner_of
from ingressctl.core import naming
from ingressctl.core.kinds import CONFIG_MAP, HTTP_ROUTE, KNATIVE_SERVICE, LLM_INFERENCE_SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.provider import empty_output
from ingressctl.core.routing import knative_hosts
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.manifests import overlay, ownership
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate import ready_workloads
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile.pipeline import ReconcileResult


def keep_proven(simulation: Simulation, overlaid: Overlay, settings: Settings) -> Simulation:
    """Restore the status of each export, and drop its predicted objects if they have other hosts.

    An export that the inputs change is predicted as usual.
    """
    if settings.assume == "ready" or not settings.exported:
        return simulation
    written = Reader(overlaid.snapshot, settings, providers={})
    reader = Reader(simulation.snapshot, settings, providers={})
    steps = {step.ref: step for step in simulation.steps}
    created = {item.ref for item in overlaid.inputs if item.before is None}
    restored: list[Raw] = []
    removed: set[Ref] = set()
    for ref in created.intersection(steps) if overlaid.inputs else steps:
        stored, predicted = written.get(ref) or {}, reader.get(ref) or {}
        if steps[ref].errors or not (
            overlay.get_readiness(stored) and presence.is_bare_export(ref, written)
        ):
            continue
        owned = reader.owned(owner_of(predicted))
        is_assumed, is_same = _is_domain_assumed(owned, reader), _is_same_url(stored, predicted)
        if not (is_assumed or is_same):
            continue  # the input's own configuration moves it
        if not is_same or _lacks_routes(stored, steps[ref], owned, reader):
            removed.update(ownership.iter_descendants([ref], reader.snapshot))
            steps[ref] = _withdraw(steps[ref])
        restored.append({**predicted, "status": stored["status"]})
    if not restored:
        return simulation
    kept = tuple(step for ref, step in steps.items() if ref not in removed)
    snapshot = simulation.snapshot.overlay(restored, without=removed)
    return replace(simulation, snapshot=snapshot, steps=kept)


def _withdraw(step: ReconcileResult) -> ReconcileResult:
    """Drop the predicted routes, and the claim that the assumed gateway would publish none."""
    found = (item for item in step.outcome.findings if item.code != codes.ACCESS_NOT_ENFORCEABLE)
    outcome = replace(step.outcome, findings=tuple(found))
    return replace(step, outcome=outcome, output=empty_output())


def _is_domain_assumed(owned: Sequence[Raw], reader: Reader) -> bool:
    """Return whether the input lacks the ConfigMap that decides the hosts of these objects."""
    if KNATIVE_SERVICE in map(kind_of, owned):
        return knative_hosts.is_domain_assumed(reader)
    return not reader.exists(Ref(*CONFIG_MAP, reader.settings.config_namespace, configmaps.NAME))


def _lacks_routes(stored: Raw, step: ReconcileResult, owned: Sequence[Raw], reader: Reader) -> bool:
    """Return whether the stored status has a public host that no predicted route serves.

    Even with the right domain it may, because KServe keeps the routes of earlier specs.
    """
    status = get_mapping(stored, "status")
    if kind_of(stored) == LLM_INFERENCE_SERVICE:  # its URL is the address of a Gateway
        return bool(status.get("url")) and HTTP_ROUTE not in map(kind_of, owned)
    served = {host.name for route in step.outcome.routes for host in route.hosts()}
    components = (obj for obj in owned if kind_of(obj) == KNATIVE_SERVICE)
    served.update(urls.get_host(ready_workloads.predict_url(obj, reader)) for obj in components)
    holders = (status, *get_mapping(status, "components").values())
    hosts = {urls.get_host(get_text(holder, "url")) for holder in holders}
    return any(host and not naming.is_service_host(host) for host in hosts - served)


def _is_same_url(stored: Raw, predicted: Raw) -> bool:
    url = get_text(stored, "status", "url")
    return kind_of(stored) == LLM_INFERENCE_SERVICE or url in (
        "",
        get_text(predicted, "status", "url"),
    )
