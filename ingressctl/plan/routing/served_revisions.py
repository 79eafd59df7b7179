"""Keep Knative revisions from one version of the files to the next, as a cluster does.

A manifest describes only the latest revision. `up` passes the state that it served last, so that an
edit of the model creates the next revision and canaryTrafficPercent can split between the two.
"""

from collections.abc import Iterator, Mapping
from datetime import datetime

from ingressctl.api.knative import names
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.kinds import KNATIVE_CONFIGURATION, KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.manifests import overlay, ownership
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.routing import proxy_routes
from ingressctl.plan.routing.proxy_routes import ServedRoutes
from ingressctl.plan.simulate import config_overrides, revision_history
from ingressctl.providers.envoy.knative import gateways
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration

_HISTORY_KINDS = (KNATIVE_SERVICE, KNATIVE_CONFIGURATION, KNATIVE_REVISION)


def compute_routes(
    overlaid: Overlay,
    settings: Settings,
    previous: Snapshot | None,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> ServedRoutes:
    """Return the routes of the overlay, with the revisions that `previous` has for its services."""
    overlaid = _replace_istios_gateway(overlaid, settings)
    first = proxy_routes.compute_routes(overlaid, settings, now=now, providers=providers)
    if previous is None or first.rejections:
        return first
    continued = _continue(overlaid, previous, first.snapshot)
    if continued is overlaid:
        return first
    return proxy_routes.compute_routes(continued, settings, now=now, providers=providers)


def _replace_istios_gateway(overlaid: Overlay, settings: Settings) -> Overlay:
    """Replace Istio's local gateway with the local Envoy, so that a canary gets its alias."""
    reader = Reader(overlaid.snapshot, settings, providers={})
    ingress = configuration.load_ingress_or_default(reader)
    stock = configmaps.KSERVE_DEFAULTS["ingress"]["localGatewayService"]
    if ingress.localGatewayService != stock or ingress.provider.get("Standard") == "envoy":
        return overlaid
    setting = f"{configmaps.NAME}.ingress.localGatewayService={gateways.get_local(settings).host}"
    (config,) = config_overrides.build_documents([setting], overlaid.snapshot, settings)
    return overlaid.with_inputs(
        replace(item, obj=config.obj) if item.ref == ref_of(config.obj) else item
        for item in overlaid.inputs
    )


def build_earlier_version(overlaid: Overlay) -> Overlay:
    """Return the base's versions of the inputs, without the services that the base lacks."""
    inputs = (
        replace(item, obj=_assume_history(item.before or item.obj), before=None)
        for item in overlaid.inputs
        if item.before or item.ref.group_kind not in registry.BY_KIND
    )
    empty = Snapshot.of(())
    earlier = Overlay(empty, empty, (), (), ()).with_inputs(inputs)
    return replace(earlier, simulated=frozenset(item.ref for item in earlier.inputs))


def _assume_history(obj: Raw) -> Raw:
    return obj if overlay.is_live(obj) else revision_history.assume_stable_revision(obj)


def _continue(overlaid: Overlay, previous: Snapshot, current: Snapshot) -> Overlay:
    """Add the history of each Knative Service that both `previous` and `current` have."""
    manifests = {item.ref for item in overlaid.inputs if not overlay.is_live(item.obj)}
    roots = {
        ref: root
        for obj in current.list(KNATIVE_SERVICE)
        if previous.get(ref := ref_of(obj)) and (root := controller_ref(obj) or ref) in manifests
    }
    if not roots:
        return overlaid
    refs = (*roots, *ownership.iter_descendants(roots, previous))
    history = frozenset(ref for ref in refs if ref.group_kind in _HISTORY_KINDS)
    base = overlaid.base.overlay(filter(None, map(previous.get, sorted(history))))
    owners = frozenset(roots.values())

    def inherit(item: InputObject) -> InputObject:
        earlier = previous.get(item.ref) if item.ref in owners else None
        return replace(item, obj=revision_history.inherit(item.obj, earlier))

    simulated = overlaid.simulated | history | owners
    return replace(overlaid, base=base, simulated=simulated).with_inputs(
        map(inherit, overlaid.inputs)
    )


def list_created(previous: Snapshot | None, current: Snapshot) -> list[str]:
    """Return the revisions that follow those of `previous`."""
    services = (
        (obj, previous and previous.get(ref_of(obj))) for obj in current.list(KNATIVE_SERVICE)
    )
    return [
        _get_latest(new) for new, old in services if old and _get_latest(new) != _get_latest(old)
    ]


def _get_latest(service: Raw) -> str:
    """Return the latest revision. A simulated Service has no status until its first change."""
    name = (service.get("status") or {}).get("latestReadyRevisionName")
    return str(name or names.build_revision_name(ref_of(service).name))


def list_canaries_without_stable(snapshot: Snapshot) -> Iterator[tuple[Ref, str]]:
    """Yield each service and component whose canaryTrafficPercent has one revision to split."""
    for obj in snapshot.list(inferenceservices.KIND):
        components = (obj.get("status") or {}).get("components") or {}
        for name in revision_history.list_canaries(obj):
            status = components.get(name) or {}
            latest = status.get("latestReadyRevision")
            if latest and status.get("latestRolledoutRevision", latest) == latest:
                yield ref_of(obj), name
