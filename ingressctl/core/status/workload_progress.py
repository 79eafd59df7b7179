"""Read from the status of a Deployment or Knative Service whether an update has finished."""

from datetime import datetime

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.status import conditions

_COMPLETE = "NewReplicaSetAvailable"


def is_rolled_out(workload: Raw) -> bool:
    """Return whether no pod of an earlier template is left, or Knative has moved the traffic."""
    status = get_mapping(workload, "status")
    if is_outdated(workload):
        return False
    if kind_of(workload) == KNATIVE_SERVICE:
        return conditions.get_status(status, "Ready") in ("True", "")
    return count_old_pods(workload) <= 0


def may_serve_earlier_template(workload: Raw) -> bool:
    """Return whether requests may reach a pod that was not created from the current template."""
    status = get_mapping(workload, "status")
    latest = status.get("latestReadyRevisionName")
    if kind_of(workload) == KNATIVE_SERVICE and not latest:
        return False
    serving = (target for target in list_items(status, "traffic") if target.get("percent"))
    is_split = any(target.get("revisionName") != latest for target in serving)
    return is_split or not is_rolled_out(workload)


def is_starting(workload: Raw) -> bool:
    """Return whether a workload is unready only because it is being created, updated or scaled.

    Kubernetes reports all of those with Available=False, as it does an outage. A new Knative
    Service is False until its Route has seen the Configuration.
    """
    status = get_mapping(workload, "status")
    if kind_of(workload) == KNATIVE_SERVICE:
        return conditions.get_reason(status, "Ready") == "ConfigurationMissing"
    progressing = conditions.get_status(status, "Progressing")
    if progressing == "False" or conditions.get_status(status, "ReplicaFailure") == "True":
        return False
    if not status.get("conditions") or count_pods(workload):
        return True
    return progressing == "True" and conditions.get_reason(status, "Progressing") != _COMPLETE


def has_failed(workload: Raw) -> bool:
    """Return whether Kubernetes or Knative has given up on the latest update."""
    name = "Progressing" if kind_of(workload) == DEPLOYMENT else "Ready"
    return conditions.get_status(get_mapping(workload, "status"), name) == "False"


def get_finish_time(workload: Raw) -> datetime | None:
    """Return when the last update made progress, which for a finished one is its end."""
    status = get_mapping(workload, "status")
    if kind_of(workload) == KNATIVE_SERVICE:
        return parse_timestamp(conditions.get_condition(status, "Ready").get("lastTransitionTime"))
    return parse_timestamp(conditions.get_condition(status, "Progressing").get("lastUpdateTime"))


def count_old_pods(deployment: Raw) -> int:
    """Return the number of pods with an earlier template."""
    return count_pods(deployment, "replicas") - count_pods(deployment, "updatedReplicas")


def count_pods(deployment: Raw, field: str = "availableReplicas") -> int:
    """Return one of the counts in a Deployment's status."""
    return int(get_mapping(deployment, "status").get(field) or 0)
