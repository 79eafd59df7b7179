"""Reconcile a PodAutoscaler according to its class."""

from datetime import datetime

from ingressctl.api.knative import autoscaler_config, autoscaling
from ingressctl.api.knative.autoscaler_config import HPA, KPA, AutoscalerConfig
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.results.outcome import Outcome, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common.reconciliation import NotOwnedError, read_config_map
from ingressctl.sources.knative.pod_autoscaler import hpa, kpa
from ingressctl.sources.knative.pod_autoscaler.state import ACTIVE, AutoscalerReconciliation

CONFIGURED = "ConfigurationValid"
"""An informational condition that exists only while config-autoscaler is invalid."""

_CLASSES = {KPA: kpa.reconcile, HPA: hpa.reconcile}


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Scale the target. A PodAutoscaler of another class is left to its own controller."""
    config, error = reader.derived(autoscaler_config.NAME, _load_config)
    name = annotations_of(obj).get(autoscaling.PREFIX + "class", config.pod_autoscaler_class)
    if name not in _CLASSES:
        return Outcome(objects=())
    state = AutoscalerReconciliation(obj, config, reader, now)
    if error:
        _report_config_error(state, error)
        if name == KPA:
            kpa.wake_only(state)
        return state.finish()
    state.conditions.drop(CONFIGURED)
    try:
        _CLASSES[name](state)
    except NotOwnedError as conflict:
        state.conditions.set(ACTIVE, "False", "NotOwned", str(conflict))
    return state.finish()


def _load_config(reader: Reader) -> tuple[AutoscalerConfig, str]:
    """Return the configuration, or the defaults and an error message."""
    try:
        return autoscaler_config.parse(read_config_map(autoscaler_config.NAME, reader)), ""
    except ConfigError as error:
        name = f"{reader.settings.knative_namespace}/{autoscaler_config.NAME}"
        return AutoscalerConfig(), f"ConfigMap {name} is invalid: {error}"


def _report_config_error(state: AutoscalerReconciliation, message: str) -> None:
    """Report an invalid configuration in the PodAutoscaler's conditions.

    A revision that is running stays ready. One that is starting reports why it cannot.
    """
    state.errors.append(ReconcileFailure(message, "config"))
    state.conditions.set(CONFIGURED, "False", "InvalidConfiguration", message)
    if state.conditions.status(ACTIVE) == "Unknown":
        state.conditions.set(ACTIVE, "Unknown", "InvalidConfiguration", message)
    else:
        state.conditions.copy(ACTIVE, state.conditions.get(ACTIVE))
