"""Find out from a cluster's objects whether KServe, ingressctl or both run it.

The controllers' Deployments are the best evidence. A tenant may not see them, and the dump of a
namespace lacks them, so what the controllers have written to the services counts next.

While ingressctl is installed as a dry run, KServe still writes the routes, so the set-up is KServe
alone. It also is once KServe has rewritten the routes after a return to it. Its configuration is
then the `inferenceservice-config` in the namespace of its Deployment, and a copy elsewhere draws
IC1171.
"""

import re
from collections.abc import Container, Iterable, Iterator, Sequence
from itertools import islice

from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices, kserve_controller, rollouts
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, kind_of, owner_of, ref_of
from ingressctl.core.controllers.controller import Setup
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    HTTP_ROUTE,
    INGRESS,
    KNATIVE_SERVICE,
    VIRTUAL_SERVICE,
)
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.installation import InstalledController
from ingressctl.core.source.permissions import OBJECTS, ROLLOUTS, WORKLOADS, WRITES
from ingressctl.core.status import route_status
from ingressctl.plan.installation import controllers
from ingressctl.plan.manifests import overlay

KSERVE_KINDS = (inferenceservices.KIND, inferencegraphs.KIND)
MAX_SAMPLES = 50
"""The most services whose field managers are read."""

_ROUTING_DISABLED = re.compile(r'"disable(IngressCreation|IstioVirtualHost)"\s*:\s*true')
_OWN_MANAGERS = frozenset(managed_fields.get_manager_name(kind) for _, kind in KSERVE_KINDS)


class Evidence(Record):
    """Whether KServe, ingressctl or both run a cluster's services, and how that was detected."""

    setup: Setup | None
    """None if no set-up fits: ingressctl writes only routes, but does not expect KServe."""
    source: str
    """The object that revealed the set-up, such as a controller's Deployment."""
    controller: InstalledController | None = None
    has_rollouts: bool = False
    """Whether ingressctl also runs rollout plans on the revisions that KServe creates."""
    has_released_plans: bool = False
    """Whether `release-rollouts` has suspended those plans, until a replica runs again."""


def detect(snapshot: Snapshot) -> Evidence | None:
    """Return who runs the cluster, or None if nothing shows it. Manifests show nothing."""
    installed = [
        controller
        for controller in controllers.find(snapshot)
        if overlay.is_live(snapshot.get(controller.ref) or {})
    ]
    evidence = _detect_setup(snapshot, installed)
    if evidence and evidence.has_rollouts and _has_released_plans(snapshot, installed):
        return replace(evidence, has_released_plans=True)
    return evidence


def _detect_setup(snapshot: Snapshot, installed: Sequence[InstalledController]) -> Evidence | None:
    evidence = _detect_writers(snapshot, installed)
    steering = next(filter(steers_revisions, installed), None)
    if evidence and evidence.setup in ("ingressctl", "beside"):
        has_rollouts = bool(steering) if installed else bool(_find_steered_service(snapshot))
        return replace(evidence, has_rollouts=has_rollouts and evidence.setup == "beside")
    if steering:
        return describe_controller(steering)
    # A progress outlives its controller, so it counts only where Deployments are not visible.
    if not (installed or find_kserve(snapshot)) and (service := _find_steered_service(snapshot)):
        return Evidence("kserve", f"the status of {ref_of(service)}", has_rollouts=True)
    return evidence


def _find_steered_service(snapshot: Snapshot) -> Raw | None:
    return next((obj for obj, _ in _iter_steered_services(snapshot)), None)


def _iter_steered_services(snapshot: Snapshot) -> Iterator[tuple[Raw, rollouts.Progress]]:
    for obj in filter(overlay.is_live, snapshot.list(inferenceservices.KIND)):
        if (progress := rollouts.read_progress(obj)) and progress.kserve:
            yield obj, progress


def _has_released_plans(snapshot: Snapshot, installed: Sequence[InstalledController]) -> bool:
    """Return whether the pins were removed, and no controller runs that would restore them.

    If the controller's Deployment cannot be read, a remaining pin counts as a sign that it runs.
    """
    deployments = [snapshot.get(item.ref) or {} for item in installed if steers_revisions(item)]
    if not all(map(controllers.is_down, deployments)):
        return False
    are_unpinned = [progress.is_unpinned for _, progress in _iter_steered_services(snapshot)]
    return any(are_unpinned) and (bool(deployments) or all(are_unpinned))


def _detect_writers(
    snapshot: Snapshot, installed: Sequence[InstalledController]
) -> Evidence | None:
    """Return who writes the routes and the workloads."""
    routing = [controller for controller in installed if routes_services(controller)]
    if len(routing) == 1:
        return describe_controller(routing[0])

    # A dry run, or a controller that serves only Knative, leaves the services to KServe.
    only = installed[0] if len(installed) == 1 else None
    services = (obj for kind in KSERVE_KINDS for obj in snapshot.list(kind))
    samples = list(islice(filter(overlay.is_live, services), MAX_SAMPLES))
    traces = _read_traces(samples, snapshot)
    if not routing and (kserve := find_kserve(snapshot)):
        # ingressctl may run outside the cluster. Its annotations also outlive a rollback.
        is_beside = traces is not None and traces.setup == "beside"
        if only or not (is_beside and _has_routing_disabled(snapshot)):
            return Evidence("kserve", str(ref_of(kserve)), only)
    if only is None:
        return traces
    if traces and traces.setup == "kserve":
        return Evidence("kserve", traces.source, only)
    return describe_controller(only)


def routes_services(controller: InstalledController) -> bool:
    """Return whether a controller writes the routes of InferenceServices."""
    return {WRITES, OBJECTS} <= controller.features and controller.is_enabled("inferenceservice")


def steers_revisions(controller: InstalledController) -> bool:
    """Return whether a controller runs rollout plans on the revisions that KServe creates."""
    return {WRITES, ROLLOUTS} <= controller.features and controller.is_enabled("inferenceservice")


def describe_controller(controller: InstalledController) -> Evidence:
    """Return the set-up that a controller's flags select."""
    setup: Setup | None = None
    if WORKLOADS in controller.features:
        setup = "ingressctl"
    elif controller.beside_kserve:
        setup = "beside" if OBJECTS in controller.features else "kserve"
    return Evidence(setup, str(controller.ref), controller, steers_revisions(controller))


def find_kserve(snapshot: Snapshot) -> Raw | None:
    """Return KServe's Deployment, unless it is scaled to zero."""
    for obj in snapshot.list(DEPLOYMENT, None, kserve_controller.LABELS):
        if overlay.is_live(obj) and kserve_controller.is_running(obj):
            return obj
    return None


def _has_routing_disabled(snapshot: Snapshot) -> bool:
    """Return whether KServe is configured to leave the routes of either mode to ingressctl."""
    for obj in snapshot.list(CONFIG_MAP):
        is_config = ref_of(obj).name == configmaps.NAME
        if is_config and _ROUTING_DISABLED.search(get_text(obj, "data", "ingress")):
            return True
    return False


def _read_traces(services: Sequence[Raw], snapshot: Snapshot) -> Evidence | None:
    """Return the set-up that has written these services and their children."""
    children = [child for obj in services for child in snapshot.owned(owner_of(obj))]
    published = next(filter(route_status.is_published, services), None)
    if published and not _has_kserve_routed_since(services, children):
        return Evidence("beside", f"the status of {ref_of(published)}")
    if not published and (route := _find_added_route(children)):
        return Evidence("kserve", str(ref_of(route)), has_rollouts=True)

    source = "the services' field managers"
    last_writer = managed_fields.find_last_controller((*services, *children))
    if last_writer in managed_fields.KSERVE_MANAGERS:
        return Evidence("kserve", source)
    if last_writer:
        workloads = (obj for obj in children if kind_of(obj) in (DEPLOYMENT, KNATIVE_SERVICE))
        # A pin is a write too, but to a Knative Service of KServe's.
        unpinned = (obj for obj in workloads if not route_pins.get_stable(obj))
        writes_workloads = managed_fields.find_last_controller(unpinned) in _OWN_MANAGERS
        return Evidence("ingressctl" if writes_workloads else None, source)

    # kubectl omits the field managers from a dump, unless it is asked for them.
    finalizers = [
        get_list(obj["metadata"], "finalizers")
        for obj in services
        if kind_of(obj) == inferenceservices.KIND
    ]
    if finalizers and all(kserve_controller.FINALIZER in names for names in finalizers):
        return Evidence("kserve", "the services' finalizers")
    return None


def _find_added_route(children: Sequence[Raw]) -> Raw | None:
    """Return the route of an alias, if KServe writes the services' other objects."""
    aliases = [obj for obj in children if ref_of(obj).name.endswith(ALIAS_SUFFIX)]
    routes = [obj for obj in aliases if kind_of(obj) in (HTTP_ROUTE, VIRTUAL_SERVICE)]
    others = (obj for obj in children if obj not in aliases)
    is_added = (
        routes and managed_fields.find_last_controller(others) in managed_fields.KSERVE_MANAGERS
    )
    return routes[0] if is_added else None


def _has_kserve_routed_since(services: Sequence[Raw], children: Sequence[Raw]) -> bool:
    """Return whether KServe wrote a route after ingressctl's last write, as after a rollback."""
    routes = (obj for obj in children if kind_of(obj) in (HTTP_ROUTE, INGRESS, VIRTUAL_SERVICE))
    own = _find_last_write((*services, *children), _OWN_MANAGERS)
    return _find_last_write(routes, managed_fields.KSERVE_MANAGERS) > own


def _find_last_write(objects: Iterable[Raw], managers: Container[str]) -> str:
    entries = (entry for obj in objects for entry in managed_fields.list_entries(obj))
    times = (get_text(entry, "time") for entry in entries if entry.get("manager") in managers)
    return max(times, default="")
