"""Released names that have no replacement. Only `_deprecated/moved.toml` refers to them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core import namespace_selectors, route_format, waits
from ingressctl.core.provider import Traits, get_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan import doc_tables
from ingressctl.plan.checks import runner
from ingressctl.plan.checks.infrastructure import gateways
from ingressctl.plan.checks.routes import backends
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import registry
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.reconcile.writes.propagation import ApplyContext, RouteTimer
from ingressctl.reconcile.writes.safe_pruning import Delete, PruneSet
from ingressctl.reconcile.writes.usage import Usage
from ingressctl.sources.kserve.checks import gateway_settings, renames
from ingressctl.sources.kserve.checks.context import KServeContext, extend_context
from ingressctl.sources.kserve.inferenceservice.workloads import knative_traffic

_TRAITS = [
    (name, get_traits(registry.load_providers().get(name)))
    for name in ("istio", "gateway_api", "ingress", "envoy")
]

CHECKED_PROVIDERS = tuple(name for name, traits in _TRAITS if traits.check_routes)
EXTRA_READS = {name: traits.extra_reads for name, traits in _TRAITS if traits.extra_reads}
REQUIRED_KINDS = {name: traits.check_requires for name, traits in _TRAITS if traits.check_requires}
GATEWAY_KINDS = {name: traits.gateway_kinds for name, traits in _TRAITS if traits.gateway_kinds}
UNSET_DESCRIPTIONS = {
    name: traits.unset_timeout
    for name, traits in _TRAITS
    if traits.unset_timeout != Traits().unset_timeout
}


def build_check_context(
    simulation: Simulation, *, base: Snapshot, settings: Settings
) -> KServeContext:
    """Build a context that both the generic checks and the KServe checks accept."""
    return extend_context(runner.build_context(simulation, base=base, settings=settings))


def check_gateways(context: KServeContext) -> Iterator[Finding]:
    """Report missing gateways and conflicting gateway settings."""
    yield from gateways.check(context)
    yield from gateway_settings.check(context)


def check_backends(context: KServeContext) -> Iterator[Finding]:
    """Report missing backends and references left over from a rename."""
    yield from backends.check(context)
    yield from renames.check(context)


QUIET_WATCH_SECONDS = 0.1
QUIET_WATCH_LINES = 10


def get_request_options(configuration: Any) -> dict[str, Any]:
    """Return aiohttp's proxy and TLS server name arguments for a client configuration."""
    return {"proxy": configuration.proxy, "server_hostname": configuration.tls_server_name or None}


list_hosts = route_format.DEFAULT.list_hosts
list_public_hosts = route_format.DEFAULT.list_public_hosts
is_exposed = route_format.DEFAULT.is_exposed


def has_backend(routes: Iterable[Raw], name: str) -> bool:
    """Return whether any of the routes has a backend with this name."""
    return any(route_format.has_service_reference(route.get("spec"), name) for route in routes)


def format_reports() -> str:
    """Return the table of upstream problem reports, which findings no longer list."""
    return doc_tables.format_table(("report", "found as"), ())


HANDOVER_REQUEUE_SECONDS = 10.0
SCALE_UP_TIMEOUT = timedelta(seconds=waits.HANDOVER_SECONDS)


def build_traffic_targets(
    percent: int | None, rolled_out: str, annotations: Mapping[str, str], *, newest: str = ""
) -> list[dict[str, Any]]:
    """Return the traffic targets, with a partial share for `newest` instead of the latest."""
    latest, *others = knative_traffic.build_targets(percent, rolled_out, annotations)
    if newest and others and percent:
        latest = {**latest, "latestRevision": False, "revisionName": newest}
    return [latest, *others]


def find_pending_revision(component: Mapping[str, Any]) -> str:
    """Return the newest revision if an abandoned canary is still the latest ready one, or ""."""
    created, ready = component.get("latestCreatedRevision"), component.get("latestReadyRevision")
    is_abandoned = ready and ready not in (created, component.get("latestRolledoutRevision"))
    return str(created or "") if is_abandoned else ""


def compute_propagation_delay(
    obj: Raw,
    result: ReconcileResult,
    snapshot: Snapshot,
    context: ApplyContext,
    now: datetime,
    *,
    routed: bool,
) -> float:
    """Return the seconds until the owner's routes reach the gateways, or 0 if they have."""
    return RouteTimer(obj, result, snapshot, context, now).compute_delay(routed=routed)


class OwnerPruneSet(PruneSet):
    """A `PruneSet` that builds its own `Reader` and `Usage`."""

    def __init__(
        self,
        obj: Raw,
        result: ReconcileResult,
        snapshot: Snapshot,
        settings: Settings,
        kinds: tuple[Kind, ...],
    ) -> None:
        reader = Reader(snapshot, settings, providers=result.providers)
        super().__init__(result, reader, kinds)
        self._build_usage = partial(Usage, obj, result, reader, kinds)

    def partition(  # type: ignore[override]
        self,
        pruned_routes: frozenset[Ref],
        paused: frozenset[Ref],
        context: ApplyContext,
        propagation_delay: float,
    ) -> tuple[tuple[Delete, ...], tuple[Ref, ...]]:
        """Return the deletions to run now, routes first, and the objects to delete later."""
        usage = self._build_usage(context, is_propagating=propagation_delay > 0)
        return super().partition(pruned_routes, paused, context, usage)


def is_selector_match(selector: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    """Return whether the labels satisfy matchLabels and matchExpressions."""
    return bool(namespace_selectors.match_labels(selector, labels))
