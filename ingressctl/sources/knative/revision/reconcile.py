"""Reconcile a Revision."""

from __future__ import annotations

from datetime import datetime

from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.refs import Raw, is_terminating
from ingressctl.core import conditions
from ingressctl.core.outcome import Event, Fault, Outcome
from ingressctl.core.serving import resources
from ingressctl.core.world import Reads
from ingressctl.sources.knative import labeler
from ingressctl.sources.knative.reconciliation import NotOwnedError, Reconciliation
from ingressctl.sources.knative.revision import autoscaler, deployment, images, readiness
from ingressctl.sources.knative.revision import config as configs
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.view import Revision

_CONFIGURED = "ConfigurationValid"
"""An informational condition that exists only while one of Knative's ConfigMaps is invalid."""
_INVALID = "InvalidConfiguration"


def reconcile(obj: Raw, *, reads: Reads, now: datetime) -> Outcome:
    """Return the Revision's Deployment, PodAutoscaler and status."""
    if is_terminating(obj):
        return Outcome(objects=())
    state = Reconciliation(obj, readiness.DEPENDENTS, reads, now)
    labeler.remove_stale_routes(state)
    try:
        _reconcile_children(state, Revision(obj), _load_config(state))
    except NotOwnedError as error:
        state.conditions.set(readiness.RESOURCES, "False", "NotOwned", str(error))
    was_ready = conditions.get_status(obj.get("status") or {}, "Ready") == "True"
    if state.conditions.is_true("Ready") and not was_ready:
        state.events.append(Event("Normal", "RevisionReady", "The revision is ready", "Ready"))
    return state.finish()


def _load_config(state: Reconciliation) -> RevisionConfig | None:
    """Return the configuration, or None if it is invalid."""
    try:
        config = configs.load(state.reads)
    except ConfigError as error:
        state.conditions.set(_CONFIGURED, "False", _INVALID, str(error))
        state.faults.append(Fault(str(error), "config"))
        return None
    state.conditions.drop(_CONFIGURED)
    state.status.pop("logUrl", None)
    if template := config.observability.get("LoggingURLTemplate"):
        state.status["logUrl"] = template.replace("${REVISION_UID}", state.owner.uid)
    return config


def _reconcile_children(
    state: Reconciliation, revision: Revision, config: RevisionConfig | None
) -> None:
    """Without a valid configuration, an existing Deployment is observed but left as it is."""
    workload = state.get_child(resources.DEPLOYMENT, revision.deployment_name)
    scaler = state.get_child(resources.POD_AUTOSCALER, revision.name)
    if config is None and not (workload and scaler):
        message = state.conditions.get(_CONFIGURED)["message"]
        state.conditions.set(readiness.RESOURCES, "False", _INVALID, message)
        return
    if config is not None:
        if not images.get_recorded(state.status):
            images.record(state, revision, deployment.list_images(workload) if workload else revision.images)
        deployment.declare(state, revision, config, workload, images.get_recorded(state.status))
    is_always_schedulable = config is None or config.deployment.is_always_schedulable
    readiness.observe_deployment(state, workload, is_always_schedulable=is_always_schedulable)
    readiness.observe_autoscaler(state, scaler)
    if state.reads.assumes_ready(state.owner.ref) and not readiness.has_failed(state):
        readiness.assume_ready(state)
    default_class = config.autoscaler.pod_autoscaler_class if config else ""
    autoscaler.declare(state, revision, scaler, workload, default_class)
