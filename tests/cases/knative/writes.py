"""Run one reconcile through the real write path, and compare it with a case's `Writes`.

Knative may write an object twice in a reconcile, so each object's net change is compared: its
verb and its final content.
"""

import dataclasses
import json
import re

from ingressctl.api.refs import is_alias, ref_of
from ingressctl.reconcile import pipeline
from tests.cases import comparison
from tests.cases.knative.case import Case

KINDS = {
    "certificates": "Certificate",
    "clusterdomainclaims": "ClusterDomainClaim",
    "endpoints": "Endpoints",
    "ingresses": "Ingress",
    "services": "Service",
}
FAULTS = {
    r'route: ".*" does not own (Service|Endpoints): (".*")': r"existing \1 \2",
    r'notowned: .* does not own Certificate: (".*")': r"existing Certificate \1",
    r'no ClusterDomainClaim found for domain (".*") .*': r"create a ClusterDomainClaim for \1",
}
"""Knative's log messages, and the corresponding part of ingressctl's."""


def _run(case: Case, reconcile):
    """Return the reconcile results.

    Two changes take a second reconcile: a ClusterDomainClaim is read back before it is used, and
    a Service gains or loses its cluster IP by way of an alias.
    """
    reads, obj = case.reads(), case.inputs[-1]
    settings = dataclasses.replace(reads.settings, write=frozenset({"serving"}))

    def reconcile_in(world, current):
        return pipeline.reconcile_one(
            current, reconcile, world, settings, now=case.now, providers={}
        )

    steps = [reconcile_in(reads.snapshot, obj)]
    first = steps[0]
    if first.shared.created or _has_interim_alias(first):
        written = (*first.shared.created, *first.changes.created, *first.changes.changed)
        steps.append(reconcile_in(reads.snapshot.overlay(written), {**obj, "status": first.status}))
    return steps


def check_reconcile(case: Case, reconcile) -> list[str]:
    steps = _run(case, reconcile)
    verbs, written = _collect_writes(steps)
    failures = _check_faults(case, steps[-1].errors) + _check_status(case, steps[-1].status)
    expected = [obj for obj in case.expected if obj["apiVersion"] != "cases/v1"]
    stated = case.get_expected("Writes")
    if stated is None:
        kinds = {obj["kind"] for obj in expected}
        return failures + compare_objects(
            [item for item in written if item["kind"] in kinds], expected
        )
    return [
        *failures,
        *comparison.diff_values(verbs, _reduce_writes(stated["spec"]), "writes"),
        *compare_objects(written, expected),
        *_check_finalizers(case, steps[0].outcome, stated["spec"].get("patches") or ()),
    ]


def compare_objects(actual, expected) -> list[str]:
    have, want = (
        {str(ref_of(obj)): _select_fields(obj) for obj in objects} for objects in (actual, expected)
    )
    return comparison.diff_values(have, want, "objects")


def _select_fields(obj):
    meta = obj["metadata"]
    fields = {key: meta.get(key) for key in ("labels", "annotations", "ownerReferences")}
    fields |= {key: obj.get(key) for key in ("apiVersion", "spec", "subsets")}
    if obj["kind"] == "Service":  # an omitted value is left to the API server
        fields["spec"] = {"sessionAffinity": "None", **fields["spec"]}
    return {key: value for key, value in fields.items() if value}


def _has_interim_alias(step) -> bool:
    desired = {child.ref: child.body for child in step.outcome.children}
    return any(is_alias(obj) != is_alias(desired[ref_of(obj)]) for obj in step.changes.changed)


def _collect_writes(steps):
    verbs, written = {}, []
    for result in (part for step in steps for part in (step.shared, step.changes)):
        written += (*result.created, *result.changed)
        verbs |= {_get_key(ref_of(obj)): "create" for obj in result.created}
        verbs |= {_get_key(ref_of(obj)): "update" for obj in result.changed}
        verbs |= {_get_key(ref): "delete" for ref in result.deleted}
    return verbs, written


def _get_key(ref) -> str:
    return f"{ref.kind} {ref.name}"


def _reduce_writes(spec) -> dict[str, str]:
    """Return the net verb for each object.

    Knative recreates a Service to change its type, where ingressctl updates it. Knative also
    deletes a Certificate that it has just updated, because its cache is stale.
    """
    verbs = {f"{KINDS[item['resource']]} {item['name']}": "delete" for item in spec["deletes"]}
    deleted = set(verbs)
    verbs |= {f"{item['kind']} {item['name']}": "update" for item in spec["updates"]}
    for key in (f"{item['kind']} {item['name']}" for item in spec["creates"]):
        verbs[key] = "update" if key in deleted else "create"
    return verbs


def _check_finalizers(case: Case, outcome, patches) -> list[str]:
    obj = case.inputs[-1]
    before = obj["metadata"].get("finalizers") or []
    changes = outcome.finalizers.select_changes(obj, can_remove=True)
    actual = [name for name in (*before, *changes.add) if name not in changes.remove]
    expected = json.loads(patches[-1]["patch"])["metadata"]["finalizers"] if patches else before
    return comparison.diff_values(actual, expected, "finalizers")


def _check_status(case: Case, status) -> list[str]:
    """The case's lists must match in full, so that an unexpected reason is noticed."""
    if not case.status:
        return []
    actual = {key: (status or {}).get(key) for key in case.status}
    actual["conditions"] = actual.get("conditions") and [
        {key: value for key, value in condition.items() if key != "lastTransitionTime"}
        for condition in actual["conditions"]
    ]
    return comparison.diff_values(actual, {"conditions": None, **case.status}, "status")


def _check_faults(case: Case, faults) -> list[str]:
    messages = [fault.message for fault in faults]
    if not case.error:
        return [f"unexpected error: {message}" for message in messages]
    expected = case.error["match"]
    for pattern, replacement in FAULTS.items():
        expected = re.sub(pattern, replacement, expected)
    is_found = any(expected in message for message in messages)
    return [] if is_found else [f"expected the error {expected!r}, not {messages}"]
