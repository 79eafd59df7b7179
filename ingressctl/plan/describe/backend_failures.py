"""Decide whether the component behind a backend is unready, rejected or deleted.

`describe`, `canary status`, `get routes` and `explain` all ask here, so that they agree.

A backend fails if its Revision has failed or was deleted, if Knative rejects its component, or if
its Deployment has no ready pod. A deleted Revision is recognized only if the input has a later one
of the same Service.
"""

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.knative import keys, names, revision_overrides
from ingressctl.api.refs import Raw, Ref, controller_of, ref_of, uid_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_REVISION, KNATIVE_SERVICE
from ingressctl.core.model import Service, Target
from ingressctl.core.snapshot import Reader
from ingressctl.plan.checks import knative_rejections, knative_services
from ingressctl.plan.describe import ready_state
from ingressctl.plan.describe.ready_state import ReadyState


def find(target: Target, reader: Reader) -> ReadyState | None:
    """Return why a backend answers no request, or None unless that is known."""
    if not isinstance(target, Service):
        return None
    namespace, name = target.namespace, target.name
    if revision := reader.get(Ref(*KNATIVE_REVISION, namespace, name)):
        state = ready_state.get_condition(revision, "Ready")
        if state.status != "False":
            return None
        return ReadyState("False", state.reason, f"Revision {name} has failed")
    if service := _find_knative_service(target.ref, reader):
        return _check_absent_revision(name, service, reader)
    deployment = reader.get(Ref(*DEPLOYMENT, namespace, name))
    if deployment and controller_of(deployment) and _has_no_ready_pod(deployment):
        return ReadyState("False", "NoReadyPod", f"Deployment {name} has no ready pod")
    return None


def explain_missing_pods(backend: Service, reader: Reader) -> str:
    """Return why a revision has no pod, or "" if it has one or is only scaled to zero.

    Knative keeps a Revision Ready while a rollout has stopped it, and while its pod starts again.
    """
    namespace, name = backend.namespace, backend.name
    if revision_overrides.is_parked(reader.get(Ref(*KNATIVE_REVISION, namespace, name)) or {}):
        return "Stopped"
    deployment = reader.get(Ref(*DEPLOYMENT, namespace, names.build_deployment_name(name)))
    return "Starting" if deployment and _has_no_ready_pod(deployment) else ""


def _find_knative_service(backend: Ref, reader: Reader) -> Raw | None:
    """Return the Service of a revision whose name is generated, or that an export still lists."""
    if service := knative_services.find_revision_owner(backend, reader.snapshot):
        return service
    name = backend.name
    while name := name.rpartition("-")[0]:  # a chosen name starts with that of its Service
        service = reader.get(Ref(*KNATIVE_SERVICE, backend.namespace, name)) or {}
        targets = list_items(service.get("spec"), "traffic")
        if any(target.get("revisionName") == backend.name for target in targets):
            return service
    return None


def _check_absent_revision(name: str, service: Raw, reader: Reader) -> ReadyState | None:
    is_latest = name == names.predict_latest_revision(service)
    if is_latest and knative_rejections.check_service(service, reader):
        return ReadyState("False", "Rejected", f"Knative rejects {ref_of(service)}")
    if _is_deleted(name, service, reader):
        return ReadyState("False", "RevisionMissing", f"Revision {name} does not exist")
    return None


def _is_deleted(name: str, service: Raw, reader: Reader) -> bool:
    """Return whether a cluster has other Revisions of the Service, and will not create this one."""
    ref = ref_of(service)
    revisions = reader.snapshot.list(KNATIVE_REVISION, ref.namespace, {keys.SERVICE: ref.name})
    stored = [ref_of(revision).name for revision in revisions if uid_of(revision)]
    template = get_mapping(service, "spec", "template", "metadata")
    if not stored or name == template.get("name"):
        return False
    generation = names.find_last_generation(ref.name, [name])
    return not generation or generation < names.find_last_generation(ref.name, stored)


def _has_no_ready_pod(deployment: Raw) -> bool:
    """Return whether a Deployment is unavailable and has no ready pod.

    A Deployment that is not Available may still have some ready pods, or be scaled to zero.
    """
    is_unavailable = ready_state.get_condition(deployment, "Available").status == "False"
    status = get_mapping(deployment, "status")
    return is_unavailable and not (status.get("readyReplicas") or status.get("availableReplicas"))
