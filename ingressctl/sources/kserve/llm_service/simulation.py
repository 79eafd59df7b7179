"""Stand in for KServe's controller in a simulation.

A cluster may run another version of KServe than the prediction follows. A stored object is
therefore replaced only if the simulated change alters its prediction, so that the difference
between versions never appears as the effect of a change.
"""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime

from ingressctl.api import model_host as api
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, format_annotation_path, owner_of, ref_of, uid_of
from ingressctl.core import findings
from ingressctl.core.kinds import HTTP_ROUTE, POOLS, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding, Outcome, ReconcileFailure
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.llm_service import model_host, names, prediction
from ingressctl.sources.kserve.llm_service.prediction import Prediction

_ROUTE_KINDS = (HTTP_ROUTE, *POOLS)
_ROUTER_CONDITIONS = ("GatewaysReady", "HTTPRoutesReady", "InferencePoolReady", "RouterReady")


def simulate(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Return the objects and the status that the service will have."""
    owner, after = owner_of(obj), prediction.predict(obj, reader)
    before, stored = _predict_previous(obj, reader), _list_stored(obj, reader)
    objects = dict(_iter_objects(obj, before, after, stored, reader))
    is_same = before and (before.status, before.failing) == (after.status, after.failing)
    errors = (
        ReconcileFailure(findings.format_message(error.to_finding(owner.ref)), "routes", error.path)
        for error in filter(None, (after.error,))
        if error.condition
    )
    published = _publish(obj, objects.get(names.get_route(owner.ref)), after, reader)
    return Outcome(
        provider=published.provider,
        routes=published.routes,
        objects=tuple(objects.values()),
        route_kinds=_ROUTE_KINDS,
        deletes=tuple(ref for ref in stored if ref not in objects and ref.group_kind == SERVICE),
        status=None if is_same else _build_status(obj, after),
        findings=(*after.findings, *published.findings),
        errors=tuple(errors),
    )


def _publish(obj: Raw, route: Raw | None, predicted: Prediction, reader: Reader) -> Outcome:
    """Simulate a service's publication at the model host, and add the input checks.

    If KServe's route is unknown, so is the result, and nothing is returned.
    """
    if not names.has_own_annotations(obj) or (predicted.error and route is None):
        return Outcome()
    outcome = model_host.publish(obj, route, reader)
    checked = (*model_host.check_input(obj, route, reader), *_check_names(obj, predicted.models))
    return replace(outcome, findings=(*outcome.findings, *checked))


def _check_names(obj: Raw, models: tuple[str, ...]) -> Iterator[Finding]:
    """Report published model names that the model server does not serve.

    It serves the names in the spec, unless its arguments set others.
    """
    ref, known = ref_of(obj), ", ".join(models)
    accepted = {*models, *(names.qualify_model(ref.namespace, model) for model in models)}
    with suppress(api.MembershipError):
        listed = api.parse(api.get_annotations(obj))
        if listed and models and "served-model-name" not in str(obj.get("spec")):
            sent = {
                rewrite.model: rewrite.served for rewrite in listed.rewrites if not rewrite.backend
            }
            for name in (name for name in listed.names if sent.get(name, name) not in accepted):
                path = format_annotation_path(api.MODELS)
                yield Finding.of(codes.LLM_MODEL_UNKNOWN, ref, path=path, model=name, known=known)


def _predict_previous(obj: Raw, reader: Reader) -> Prediction | None:
    """Return the prediction from before the change, if KServe has reconciled the service."""
    snapshot = reader.snapshot.previous
    stored = snapshot.get(ref_of(obj)) if snapshot else None
    if snapshot is None or stored is None:  # a cluster without a change, or an export
        snapshot, stored = reader.snapshot, obj
    if not (uid_of(stored) and stored.get("status")):
        return None
    settings = reader.settings
    if settings.previous_kserve_release is not None:
        settings = replace(settings, kserve_release=settings.previous_kserve_release)
    return prediction.predict(stored, Reader(snapshot, settings, providers=reader.providers))


def _list_stored(obj: Raw, reader: Reader) -> dict[Ref, Raw]:
    """Return a service's stored routes and Services, including those of the previous snapshot.

    A baseline of files drops the generated Services of an input, because it expects new ones.
    """
    owner, previous = owner_of(obj), reader.snapshot.previous
    dropped = (child for child in (previous.owned(owner) if previous else ()) if not uid_of(child))
    owned = {ref_of(child): child for child in (*dropped, *reader.owned(owner))}
    return {
        ref: child for ref, child in owned.items() if ref.group_kind in (*_ROUTE_KINDS, SERVICE)
    }


def _iter_objects(
    obj: Raw, before: Prediction | None, after: Prediction, stored: dict[Ref, Raw], reader: Reader
) -> Iterator[tuple[Ref, Raw]]:
    for ref in dict.fromkeys((*after.objects, *stored)):
        new, old = after.objects.get(ref), stored.get(ref)
        is_same = before is not None and before.objects.get(ref) == new
        if old and (is_same or (new is None and after.error)):
            yield ref, old
        elif old and new:
            labels = {**old["metadata"].get("labels", {}), **new["metadata"].get("labels", {})}
            metadata = {**old["metadata"], "labels": labels} if labels else old["metadata"]
            yield ref, {**(old if uid_of(old) else {}), **new, "metadata": metadata}
        elif new and not (is_same and _is_settled(ref, reader)):
            references = {"ownerReferences": [owner_of(obj).reference()]}
            yield ref, {**new, "metadata": {**new["metadata"], **references}}


def _is_settled(ref: Ref, reader: Reader) -> bool:
    """Return whether the input shows what KServe made of an object that the service lacks."""
    return reader.exists(ref) or presence.is_complete(ref.group_kind, ref.namespace, reader)


def _build_status(obj: Raw, result: Prediction) -> Raw | None:
    """Return the status that KServe would write, or None if it cannot be predicted.

    Pods are assumed to become ready. A cluster's conditions for them are kept.
    """
    if result.error and not result.failing:
        return None
    status = dict(obj.get("status") or {})
    if not result.error:
        status = {key: status[key] for key in status.keys() - {"url", "addresses"}}
    replaced = (*_ROUTER_CONDITIONS, "PresetsCombined", "Ready")
    kept = conditions.omit_conditions(status, replaced)["conditions"]
    if result.failing:
        kind, reason, message = result.failing
        kinds = (kind, "Ready", *(("RouterReady",) if kind in _ROUTER_CONDITIONS else ()))
        state = {"status": "False", "reason": reason, "message": message}
        own = [{"type": kind, **state} for kind in kinds]
    else:
        own = [{"type": kind, "status": "True"} for kind in ("RouterReady", "Ready")]
        if conditions.get_status(status, "WorkloadsReady") == "False":
            own[1:] = filter(None, [dict(conditions.get_condition(status, "Ready"))])
    merged = sorted((*kept, *own), key=lambda condition: str(condition.get("type")))
    return {**status, **result.status, "conditions": merged}
