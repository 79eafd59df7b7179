"""Reconcile a Revision."""

from datetime import datetime

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, is_terminating
from ingressctl.core.results.digests import DigestRequest
from ingressctl.core.results.outcome import Outcome, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.reconciliation import NotOwnedError, Reconciliation
from ingressctl.sources.knative.revision import autoscaler, deployment, images, readiness
from ingressctl.sources.knative.revision import config as configs
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.view import Revision

_CONFIGURED = "ConfigurationValid"
"""An informational condition that exists only while one of Knative's ConfigMaps is invalid."""


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the Revision's Deployment, PodAutoscaler and status."""
    if is_terminating(obj):
        return Outcome(objects=())
    state = Reconciliation(obj, readiness.DEPENDENTS, reader, now)
    labeler.remove_stale_routes(state)
    request = None
    try:
        request = _reconcile_children(state, _load_config(state))
    except NotOwnedError as error:
        state.conditions.set(readiness.RESOURCES, "False", "NotOwned", str(error))
    was_ready = conditions.get_status(obj.get("status") or {}, "Ready") == "True"
    if state.conditions.is_true("Ready") and not was_ready:
        state.announce("RevisionReady", "The revision is ready", topic="Ready")
    return replace(state.finish(), digests=request)


def _load_config(state: Reconciliation) -> RevisionConfig | None:
    """Return the configuration, or None if it is invalid."""
    try:
        config = configs.load(state.reader)
    except ConfigError as error:
        state.conditions.set(_CONFIGURED, "False", "InvalidConfiguration", str(error))
        state.errors.append(ReconcileFailure(str(error), "config"))
        return None
    state.conditions.drop(_CONFIGURED)
    state.status.pop("logUrl", None)
    if template := config.observability.get("LoggingURLTemplate"):
        state.status["logUrl"] = template.replace("${REVISION_UID}", state.owner.uid)
    return config


def _reconcile_children(
    state: Reconciliation, config: RevisionConfig | None
) -> DigestRequest | None:
    """Declare the children once the images are pinned, and return the request for their digests."""
    workload = state.get_child(resources.DEPLOYMENT, Revision(state.obj).deployment_name)
    revision = Revision(state.obj, workload)
    scaler = state.get_child(resources.POD_AUTOSCALER, revision.name)
    if config is None:
        _reconcile_without_config(state, revision, workload, scaler)
        return None
    request = images.pin(state, revision, config.deployment, workload)
    if digests := images.get_digests(state.status):
        deployment.declare(state, revision, config, workload, digests)
        is_schedulable = config.deployment.is_always_schedulable
        readiness.observe(state, workload, scaler, is_always_schedulable=is_schedulable)
        default_class = config.autoscaler.pod_autoscaler_class
        autoscaler.declare(state, revision, scaler, workload, default_class)
    return request


def _reconcile_without_config(
    state: Reconciliation, revision: Revision, workload: Raw | None, scaler: Raw | None
) -> None:
    """Update only the status and the PodAutoscaler while the configuration is invalid.

    A Revision that is already deployed keeps serving, and its Deployment is left as it is.
    """
    if workload is None or scaler is None:
        state.conditions.copy(readiness.RESOURCES, state.conditions.get(_CONFIGURED))
        return
    readiness.observe(state, workload, scaler, is_always_schedulable=True)
    autoscaler.declare(state, revision, scaler, workload, default_class="")
