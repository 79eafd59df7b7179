"""Keep a service or graph private if an earlier release closed it, and this one would publish it.

The stored status shows that the hosts were withheld. Its owner may rely on that, whether or not the
earlier release was right. The status of an object that is kept private shows the same, so the hold
survives a restart.
"""

from collections.abc import Mapping
from datetime import datetime

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.access.checks import REASONS
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import cluster_local
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.source.visibility import WITHHELD_REASON
from ingressctl.core.status import route_status, stored_routes
from ingressctl.finding_codes import codes
from ingressctl.reconcile.guard.baseline import RoutingInputs
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.reconcile.pipeline import ReconcileResult

_REASONS = (WITHHELD_REASON, REASONS[codes.UNPROTECTED_ROUTE_WITHHELD])


class ClosedHosts:
    """The services and graphs that were closed when the review of an upgrade began."""

    def __init__(
        self,
        cache: Snapshot,
        settings: Settings,
        providers: Mapping[str, Provider],
        inputs: RoutingInputs,
    ) -> None:
        self._cache, self._settings, self._providers = cache, settings, providers
        refs = (cache.index.list_refs(kind, None) for kind in (INFERENCE_SERVICE, INFERENCE_GRAPH))
        objects = (cache.get(ref) or {} for kind in refs for ref in kind)
        closed = frozenset(ref_of(obj) for obj in objects if _was_closed(obj))
        self._view = Replay(
            cache, replace(settings, kept_private=closed), inputs, predict_urls=False
        )

    def keep(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> ReconcileResult | None:
        """Return the step that keeps an object closed, or None if `step` opens nothing.

        A Route, a KIngress or a graph stays closed together with the service that it leads to.
        """
        view, closed = self._view, self._view.settings.kept_private
        if not closed or (step.ref.group_kind == INFERENCE_SERVICE and step.ref not in closed):
            return None
        reader = Reader(self._cache, self._settings, providers=self._providers)
        is_decided = step.served.is_restricted or cluster_local.is_marked_exposed(obj)
        if is_decided or stored_routes.is_published(obj, reader):
            # If it opens later, that is not because of the upgrade.
            view.settings = replace(view.settings, kept_private=closed - {step.ref})
            return None
        kept = view.reconcile(obj, reconcile, self._providers, now)
        return kept if kept.served.visibility != step.served.visibility else None


def _was_closed(obj: Raw) -> bool:
    found = list_items(route_status.decode(obj).get("status"), "conditions")
    return any(condition.get("reason") in _REASONS for condition in found)
