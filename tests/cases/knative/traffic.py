"""Run knative-traffic. The rollout state and the Configuration of a target are not compared."""

from __future__ import annotations

from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.sources.knative import resolution, traffic
from tests.cases import comparison
from tests.cases.knative.case import Case

SKIPPED = {
    "rollout-.*": "not implemented: gradual rollouts need a Route reconciler",
    "status-.*": "not implemented: status.traffic is written by a Route reconciler",
}


def evaluate(case: Case) -> list[str]:
    route, reads = case.inputs[-1], case.reads()
    lookups = {}

    def find(kind, name):
        lookups[kind[1], name] = reads.get(Ref(*kind, ref_of(route).namespace, name))
        return lookups[kind[1], name]

    service = labels_of(route).get(resolution.SERVICE_LABEL)
    result = resolution.resolve(route["spec"]["traffic"], find, service=service)
    table = case.expected[-1]["spec"] if case.expected else None
    failures = _check_error(case, result.error)
    if table is not None:
        failures += _check_lookups(lookups, table)
        failures += _check_targets(() if result.error else result.targets, table)
    return failures


def _check_error(case: Case, error) -> list[str]:
    actual = error and (error.reason, str(error), error.is_failure)
    expected = None
    if case.error:
        condition = case.status["conditions"][0]
        expected = (condition["reason"], condition["message"], case.error["isFailure"])
    return comparison.diff_values(actual, expected, "error")


def _check_lookups(lookups, table) -> list[str]:
    """Compare the objects that were read, which a controller must watch."""
    expected = {(one["kind"], one["name"]): False for one in table["missing"]}
    expected |= {("Configuration", name): True for name in table["configurations"]}
    expected |= {("Revision", name): True for name in table["revisions"]}
    actual = {key: obj is not None for key, obj in lookups.items()}
    return comparison.diff_values(actual, expected, "lookups")


def _check_targets(targets, table) -> list[str]:
    by_tag = {tag: _parse_targets(entries) for tag, entries in table["targets"].items()}
    return [
        *comparison.diff_values(traffic.group_by_tag(targets), by_tag, "targets"),
        *comparison.diff_values(targets, _parse_targets(table.get("statusTargets", ())), "status"),
    ]


def _parse_targets(entries):
    return tuple(
        resolution.TrafficTarget(
            entry["revisionName"],
            entry.get("percent", 0),
            entry.get("tag", ""),
            is_latest=entry.get("latestRevision", False),
            is_h2c=entry["protocol"] == "h2c",
        )
        for entry in entries
    )
