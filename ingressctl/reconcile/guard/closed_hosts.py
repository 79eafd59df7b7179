"""Keep an object private if an earlier release closed it, and this one would publish it.

The stored status shows that the hosts were withheld. Its owner may rely on that, whether or not the
earlier release was right. The status of an object that is kept private shows the same, so the hold
survives a restart.

An explainer or a user's Knative Service has no such status. It counts as closed if it has a
visibility key, and its stored routes show that it is served, but not in public.
"""

from collections.abc import Mapping
from datetime import datetime

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.access.checks import REASONS
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, KNATIVE_SERVICE
from ingressctl.core.provider import Provider
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.source.interface import Reconcile
from ingressctl.core.source.visibility import WITHHELD_REASON
from ingressctl.core.status import route_status, stored_routes
from ingressctl.extensions.graph_privacy import restrictions
from ingressctl.extensions.serving.resources import ROUTE
from ingressctl.finding_codes import codes
from ingressctl.reconcile.guard.baseline import RoutingInputs
from ingressctl.reconcile.guard.replay import Replay
from ingressctl.reconcile.pipeline import ReconcileResult

_REASONS = (WITHHELD_REASON, REASONS[codes.UNPROTECTED_ROUTE_WITHHELD])


class ClosedHosts:
    """The objects that were closed when the review of an upgrade began."""

    def __init__(
        self,
        cache: Snapshot,
        settings: Settings,
        providers: Mapping[str, Provider],
        inputs: RoutingInputs,
    ) -> None:
        self._cache, self._settings, self._providers = cache, settings, providers
        reader = Reader(cache, settings, providers=providers)
        closed, parts = set(), set()
        for kind in (INFERENCE_SERVICE, INFERENCE_GRAPH, KNATIVE_SERVICE, ROUTE.identity):
            for obj in filter(None, map(cache.get, cache.index.list_refs(kind, None))):
                if kind in (INFERENCE_SERVICE, INFERENCE_GRAPH) and _was_closed(obj):
                    closed.add(ref_of(obj))
                elif kind != INFERENCE_GRAPH and _has_closed_part(obj, reader):
                    parts.add(ref_of(obj))
        kept = replace(
            settings, kept_private=frozenset(closed), kept_private_parts=frozenset(parts)
        )
        self._view = Replay(cache, kept, inputs, predict_urls=False)

    def keep(
        self, obj: Raw, step: ReconcileResult, reconcile: Reconcile, now: datetime
    ) -> ReconcileResult | None:
        """Return the step that keeps an object closed, or None if `step` opens nothing.

        A Route, a KIngress or a graph stays closed together with the service that it leads to.
        """
        view, closed = self._view, self._view.settings.kept_private
        parts = view.settings.kept_private_parts
        is_kept = step.ref in closed or step.ref in parts
        if not (closed or parts) or (step.ref.group_kind == INFERENCE_SERVICE and not is_kept):
            return None
        reader = Reader(self._cache, self._settings, providers=self._providers)
        is_decided = step.served.is_restricted or cluster_local.is_marked_exposed(obj)
        if step.ref in parts:  # the service of a closed explainer is public, or has keys
            is_decided = step.served.visibility.is_private
        if is_decided or (step.ref not in parts and stored_routes.is_published(obj, reader)):
            # If it opens later, that is not because of the upgrade.
            view.settings = replace(
                view.settings,
                kept_private=closed - {step.ref},
                kept_private_parts=parts - {step.ref},
            )
            return None
        kept = view.reconcile(obj, reconcile, self._providers, now)
        return kept if kept.served.visibility != step.served.visibility else None


def _was_closed(obj: Raw) -> bool:
    found = list_items(route_status.decode(obj).get("status"), "conditions")
    return any(condition.get("reason") in _REASONS for condition in found)


def _has_closed_part(obj: Raw, reader: Reader) -> bool:
    """Return whether a user's Knative Service or Route, or a service's explainer, was closed."""
    if not privacy_signs.has_any_visibility_key(obj):
        return False
    _, _, namespace, name = ref = ref_of(obj)
    if ref.group_kind != INFERENCE_SERVICE:
        return controller_ref(obj) is None and _is_served_privately(obj, reader)
    if not stored_routes.is_published(obj, reader):
        return False
    if child := reader.get(Ref(*KNATIVE_SERVICE, namespace, f"{name}-explainer")):
        return cluster_local.has_knative_local_label(child) or _is_served_privately(child, reader)
    backends = {backend.service.name for backend in stored_routes.iter_backends(obj, reader)}
    # Routes to the second hop do not show the components.
    is_known = any(backend.startswith(f"{name}-") for backend in backends)
    return is_known and f"{name}-explainer" not in backends


def _is_served_privately(service: Raw, reader: Reader) -> bool:
    """Return whether a Knative Service or Route is only private, although its domain is public."""
    if restrictions.has_local_domain(service, reader):
        return False
    ingress = reader.get(Ref(*ingresses.KIND, *ref_of(service)[2:]))
    if ingress and ingresses.has_only_local_rules(ingress):
        return True
    owner = ingress or service
    has_routes = any(stored_routes.list_served_hosts(owner, reader).values())
    return has_routes and not stored_routes.is_exposed(owner, reader)
