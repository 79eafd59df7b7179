"""Run knative-route: whole reconciles, and the builders of the KIngress and the placeholders."""

import json
import re
from dataclasses import replace

from ingressctl.api.knative import keys
from ingressctl.api.refs import owner_of, ref_of
from ingressctl.core import naming
from ingressctl.sources.knative.common import child_ingress
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.route import hosts, kingress, placeholders, reconcile
from tests.cases import comparison
from tests.cases.knative import traffic, writes
from tests.cases.knative.case import Case

SKIPPED = {}


def evaluate(case: Case) -> list[str]:
    if case.has_input("ResolvedTraffic"):
        return _check_ingress(case)
    if case.has_input("ServiceRequest") or case.name.startswith("first-placeholder-"):
        return _check_placeholder(case)
    return writes.check_reconcile(_name_certificates(case), reconcile.reconcile)


def _name_certificates(case: Case) -> Case:
    """Some fixtures have no UID to name Certificates after. ingressctl then uses the name."""
    text = json.dumps([case.inputs, case.expected, case.status], default=str)
    name = ref_of(case.inputs[-1]).name
    inputs, expected, status = json.loads(re.sub(r"\broute-(?=-local)", f"route-{name}", text))
    return replace(case, inputs=inputs, expected=expected, status=status)


def _check_ingress(case: Case) -> list[str]:
    try:
        actual = _build_ingress(case)
    except (naming.InvalidNameError, child_ingress.HttpOptionError) as error:
        return [] if case.error else [f"unexpected error: {error}"]
    if case.error:
        return [f"expected an error: {case.error['match']}"]
    expected = case.get_expected("Ingress")
    if "ownerReferences" in expected["metadata"]:
        return writes.compare_objects([actual], [expected])
    return comparison.diff_values(actual["spec"], expected["spec"], "spec")


def _build_ingress(case: Case):
    route, table = case.inputs[-1], case.get_spec("ResolvedTraffic")
    given_class = re.search(r"Ingress class given to the builder: (\S+)", case.notes)
    reads = case.reads_with_network({"ingress-class": given_class[1]} if given_class else {})
    targets = table.get("targets") or {}
    plan = kingress.Traffic(
        {tag: traffic.parse_targets(targets[tag] or ()) for tag in sorted(targets)},
        {tag: traffic.resolve_hosts(route, tag, table, reads) for tag in sorted(targets)},
        traffic.parse_rollout(table.get("rollout")),
    )
    tls = child_ingress.Tls(
        case.get_spec("TLSEntries").get("tls") or (),
        case.get_spec("Challenges").get("challenges") or (),
    )
    state = Reconciliation(route, (), reads, case.now)
    spec = kingress.build_spec(route, plan, reads, tls)
    child_ingress.declare(
        state, spec, kingress.build_labels(route), kingress.build_annotations(plan)
    )
    return state.children[0].body


def _check_placeholder(case: Case) -> list[str]:
    """Where Knative's builder returns an error, the existing Service must be left alone."""
    route, request = case.inputs[-1], case.get_spec("ServiceRequest")
    ingress = next((obj for obj in case.inputs if obj["kind"] == "Ingress"), None)
    tag = request.get("tag") or ""
    names = hosts.resolve(route, tag, case.reads())
    labels = {keys.VISIBILITY: "cluster-local"} if request.get("private") else {}
    stored = [_build_service(route, names.service, labels)] if ingress else []
    state = Reconciliation(route, (), case.reads(*stored), case.now)
    placeholders.declare(state, {tag: names}, ingress)
    expected = [
        _add_labels(obj, labels) if obj["kind"] == "Service" else obj for obj in case.expected
    ]
    return writes.compare_objects([child.body for child in state.children], expected)


def _build_service(route, name, labels):
    owner = owner_of(route)
    metadata = {
        "name": name,
        "namespace": owner.ref.namespace,
        "labels": labels,
        "ownerReferences": [owner.reference()],
    }
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata}


def _add_labels(obj, labels):
    metadata = obj["metadata"]
    return {**obj, "metadata": {**metadata, "labels": {**metadata["labels"], **labels}}}
