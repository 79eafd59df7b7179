"""Check Knative Routes against the Services, Configurations and Revisions in the input."""

from collections.abc import Iterator
from functools import partial

from ingressctl.api.kserve import rollouts, route_labels
from ingressctl.api.kserve.rollout_waits import OVER_QUOTA
from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, labels_of, ref_of, uid_of
from ingressctl.core.kinds import KNATIVE_CONFIGURATION, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.common import resolution

_FIX_TARGET = "point the target at a ready Revision, or give its share to the other targets"
_FIX_MODEL = "put the model that should serve in the spec, and remove canaryTrafficPercent"
_FIX_PLANNED = (
    "revert the model; for other ways out, run ingressctl canary {name} status -n {namespace}"
)
_FIX_QUOTA = "raise that ResourceQuota, or lower the most pods that the Revision may ask for"
_FIX_TEMPLATE = "fix the cause and apply the corrected template, which creates a new Revision"


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the Routes that cannot be applied, where the Revisions are simulated or exported."""
    snapshot = context.snapshot
    namespaces = {
        ref_of(obj).namespace for obj in snapshot.list(resolution.REVISION) if uid_of(obj)
    }
    for ref, route in context.list_objects(KNATIVE_ROUTE):
        is_simulated = context.settings.replaces_serving and ref in context.steps
        has_configurations = snapshot.has_any(KNATIVE_CONFIGURATION, ref.namespace)
        is_exported = ref.namespace in namespaces and has_configurations
        if is_simulated or (is_exported and not _is_outdated(route, snapshot)):
            # Knative would undo an edit of a Service's Route.
            yield from _check_route(route, controller_ref(route) or ref, snapshot)
    yield from _check_names(context)


def _is_outdated(route: Raw, snapshot: Snapshot) -> bool:
    """Return whether a change edits the Service from which Knative has generated a stored Route."""
    service = controller_ref(route)
    old = snapshot.previous.get(service) if service and snapshot.previous else None
    return old is not None and get_spec(old) != get_spec(snapshot.get(ref_of(old)) or {})


def _check_names(context: CheckContext) -> Iterator[Finding]:
    """Report the Routes and Configurations that have the name of a Knative Service."""
    for kind in (KNATIVE_ROUTE, KNATIVE_CONFIGURATION):
        for ref, obj in context.list_objects(kind):
            service = context.snapshot.get(Ref(*KNATIVE_SERVICE, ref.namespace, ref.name))
            if service and not (controller_ref(obj) or resolution.SERVICE_LABEL in labels_of(obj)):
                owner = controller_ref(service) or ref_of(service)
                yield Finding.of(
                    codes.KNATIVE_NAME_TAKEN, ref, owner, subject=str(ref), owner=str(owner)
                )


def _check_route(route: Raw, subject: Ref, snapshot: Snapshot) -> Iterator[Finding]:
    find = partial(_find, snapshot, subject.namespace)
    is_served = bool((route.get("status") or {}).get("traffic"))
    service = labels_of(route).get(resolution.SERVICE_LABEL)
    fix_target = _FIX_TARGET
    parent = snapshot.get(subject) or {}
    if owner := controller_ref(parent) or (parent and route_labels.find_owner(parent)):  # restored
        fix_target = _FIX_MODEL
        if rollouts.read_plan(snapshot.get(owner) or {}):
            fix_target = _FIX_PLANNED.format(name=owner.name, namespace=owner.namespace)
    for target in get_spec(route).get("traffic") or ():
        error = resolution.resolve((target,), find, service=service).error
        if error is None or not error.is_failure:
            continue
        failure = _describe_failure(target, find)
        remedy = _FIX_TEMPLATE if failure and not target.get("revisionName") else fix_target
        yield Finding.of(
            codes.TRAFFIC_TARGET_NOT_ROUTABLE,
            subject,
            path="spec.traffic",
            effect="the new traffic split is not applied" if is_served else "no traffic is served",
            reason=error.reason,
            problem=": ".join(filter(None, (str(error).removesuffix("."), failure))),
            remedy=_FIX_QUOTA if OVER_QUOTA in failure else remedy,
        )


def _describe_failure(target: Raw, find: resolution.Find) -> str:
    """Return why the Revision or Configuration of a target has failed, or ""."""
    if name := target.get("revisionName"):
        obj = find(resolution.REVISION, str(name))
    else:
        obj = find(KNATIVE_CONFIGURATION, str(target.get("configurationName")))
    ready = conditions.get_condition((obj or {}).get("status") or {}, "Ready")
    message = str(ready.get("message") or "") if ready.get("status") == "False" else ""
    return " ".join(message.removesuffix(".").split())


def _find(snapshot: Snapshot, namespace: str, kind: Kind, name: str) -> Raw | None:
    return snapshot.get(Ref(*kind, namespace, name))
