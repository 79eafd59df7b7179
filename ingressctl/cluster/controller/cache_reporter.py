"""Report informer state changes and configuration errors as logs, metrics and Events."""

import logging

from ingressctl.api.refs import Raw, Ref
from ingressctl.cluster.cache.cluster_cache import CacheObserver
from ingressctl.cluster.cache.informers import InformerState
from ingressctl.cluster.controller.manager_config import RouteServer
from ingressctl.cluster.telemetry.events import EventRecorder
from ingressctl.cluster.telemetry.metrics import Metrics
from ingressctl.core import findings
from ingressctl.core.kinds import Resource
from ingressctl.core.results.outcome import Event, Finding
from ingressctl.core.settings import Settings
from ingressctl.reconcile.resources import cache_filter

LOG = logging.getLogger("ingressctl.run")

_ROUTE_SERVER_KINDS = ("Service", "EndpointSlice", "Secret", "ConfigMap")
_FAILED_STATES = ("forbidden", "failing", "isolated")


class CacheReporter(CacheObserver):
    """The controller's `CacheObserver`."""

    def __init__(
        self,
        settings: Settings,
        metrics: Metrics,
        recorder: EventRecorder,
        route_server: RouteServer | None,
    ) -> None:
        self._config = cache_filter.get_config_map_ref(settings)
        self._metrics = metrics
        self._recorder = recorder
        self._route_server = route_server
        self._config_events: list[tuple[Raw, Event]] = []
        self._states: dict[Resource, dict[str, InformerState]] = {}

    def kind(self, resource: Resource, namespace: str, state: InformerState, message: str) -> None:
        """Log an informer's new state and update its metrics."""
        states = self._states.setdefault(resource, {})
        level = logging.INFO if namespace in states else logging.DEBUG  # the first list is routine
        states[namespace] = state
        self._update_metrics(resource, namespace)
        keys = {"group": resource.group, "resource": resource.plural, "namespace": namespace}
        if state == "forbidden":
            LOG.error(
                "access to resource is forbidden; grant get, list and watch",
                extra={"keys": {**keys, "error": message}},
            )
        elif state == "isolated":
            LOG.error(
                "namespace is gone or unreadable; its models fail closed and the others are served",
                extra={"keys": {**keys, "error": message}},
            )
        elif state == "failing":
            LOG.warning("list failed; retrying", extra={"keys": {**keys, "error": message}})
        elif state == "live":
            LOG.log(level, "listed", extra={"keys": keys})
        else:  # few clusters have every optional CRD, and a service that needs one reports that
            LOG.debug("resource not served", extra={"keys": keys})

    def forget(self, resource: Resource, namespace: str) -> None:
        """Drop the state of an informer that was stopped."""
        self._states.setdefault(resource, {}).pop(namespace, None)
        self._update_metrics(resource, namespace)

    def _update_metrics(self, resource: Resource, namespace: str) -> None:
        states, labels = self._states[resource], (resource.group, resource.kind)
        found = set(states.values())
        self._metrics.list_complete.labels(*labels).set(found <= {"live"})
        self._metrics.list_failing.labels(*labels).set(not found.isdisjoint(_FAILED_STATES))
        if states.get(namespace) == "isolated":
            self._metrics.namespace_unreadable.labels(namespace, *labels).set(1)
        else:
            self._metrics.namespace_unreadable.remove(namespace, *labels)

    def unreadable(self, ref: Ref, text: str) -> None:
        """Log that an object became unreadable, or readable again if `text` is empty."""
        keys = {"kind": ref.kind, "namespace": ref.namespace, "name": ref.name}
        if text:
            LOG.warning("ignoring unreadable object", extra={"keys": {**keys, "error": text}})
        else:
            LOG.info("object is readable again", extra={"keys": keys})

    def configuration(self, obj: Raw | None, refused: tuple[Finding, ...], *, kept: bool) -> None:
        """Report that the ConfigMap was rejected, deleted or accepted again."""
        ref, self._config_events = self._config, []
        self._metrics.routes.record(ref, (), None, refused)
        if obj is None:
            LOG.error(
                "configuration deleted; keeping the last valid one",
                extra={"keys": {"object": str(ref)}},
            )
            return
        if not refused:
            LOG.info("configuration loaded", extra={"keys": {"object": str(ref)}})
        consequence = "keeping the last valid configuration" if kept else "no valid fallback exists"
        for finding in refused:
            text = findings.format_message(finding)
            LOG.error(
                f"configuration rejected; {consequence}",
                extra={"keys": {"object": str(ref), "path": finding.path, "error": text}},
            )
            note = f"{finding.path}: {text}; {consequence}"
            self._config_events.append((obj, Event("Warning", "ConfigurationRefused", note)))
        self.record_config_events()

    def record_config_events(self) -> None:
        """Record the Events for the currently rejected configuration, if any."""
        for obj, event in self._config_events:
            self._recorder.record(obj, event)

    def handle_change(self, ref: Ref) -> None:
        """Forward the changes that the route server reads from the cache."""
        if self._route_server is not None and ref.kind in _ROUTE_SERVER_KINDS:
            self._route_server.handle_change(ref)
