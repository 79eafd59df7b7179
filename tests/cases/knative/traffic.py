"""Run knative-traffic: target resolution, status.traffic and the rollout state."""

import json

import msgspec

from ingressctl.api.refs import Ref, labels_of, ref_of
from ingressctl.core.routing import knative_hosts
from ingressctl.sources.knative.common import resolution
from ingressctl.sources.knative.route import hosts, rollout, status
from tests.cases import comparison
from tests.cases.knative.case import Case

SKIPPED = {}


def evaluate(case: Case) -> list[str]:
    if case.has_input("RolloutState"):
        return _check_rollout(case)
    if case.get_expected("StatusTraffic"):
        return _check_status(case)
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


def parse_rollout(spec) -> rollout.Rollout:
    """Convert a rollout state without the consistency check, which some fixtures would fail."""
    return msgspec.convert(spec or {}, rollout.Rollout)


def _check_rollout(case: Case) -> list[str]:
    states = {obj["metadata"]["name"]: obj.get("spec") for obj in case.inputs}
    stored, clock = parse_rollout(states.get("previous")), case.get_spec("Clock")
    if not clock:
        is_kept = rollout.parse(json.dumps(states["previous"])) == stored
        return comparison.diff_values(is_kept, not case.error, "is valid")
    now = clock["nowNanoseconds"]
    if "current" in states:
        result = rollout.advance(stored, parse_rollout(states["current"]), now)
    else:
        result = rollout.schedule(stored, now, clock["rolloutDurationSeconds"])
    failures = _compare_rollouts(result, case.get_expected("RolloutState").get("spec"))
    if step := case.get_expected("NextStep"):
        expected = step["spec"]["nanoseconds"]
        failures += comparison.diff_values(result.next_step_time, expected, "next step")
    return failures


def _compare_rollouts(actual: rollout.Rollout, expected) -> list[str]:
    return comparison.diff_values(json.loads(actual.dump()), expected or {}, "rollout")


def _check_status(case: Case) -> list[str]:
    route, reads, table = case.inputs[-1], case.reads(), case.get_spec("TrafficTable")
    targets = parse_targets(table["statusTargets"])
    scheme, urls = knative_hosts.load_network_config(reads).scheme, {}
    for target in targets:
        names = resolve_hosts(route, target.tag, table, reads)
        urls[target.tag] = status.build_url(names, scheme)
    actual = status.build_traffic(targets, parse_rollout(table.get("rollout")), urls)
    expected = case.get_expected("StatusTraffic")["spec"]["traffic"]
    return comparison.diff_values(actual, expected, "traffic")


def resolve_hosts(route, tag, table, reads) -> hosts.Hosts:
    """Return the hosts of a tag with the visibility that the case gives it."""
    names = hosts.resolve(route, tag, reads)
    is_local = (table.get("visibility") or {}).get(tag) == "ClusterLocal"
    return hosts.Hosts(names.local, "") if is_local else names


def _check_error(case: Case, error) -> list[str]:
    actual = error and (error.reason, str(error), error.is_failure)
    expected = None
    if case.error:
        condition = case.status["conditions"][0]
        expected = (condition["reason"], condition["message"], case.error["isFailure"])
    return comparison.diff_values(actual, expected, "error")


def _check_lookups(lookups, table) -> list[str]:
    """Compare the objects that were read, which a controller must watch."""
    expected = {(item["kind"], item["name"]): False for item in table["missing"]}
    expected |= {("Configuration", name): True for name in table["configurations"]}
    expected |= {("Revision", name): True for name in table["revisions"]}
    actual = {key: obj is not None for key, obj in lookups.items()}
    return comparison.diff_values(actual, expected, "lookups")


def _check_targets(targets, table) -> list[str]:
    by_tag = {tag: parse_targets(entries) for tag, entries in table["targets"].items()}
    groups = resolution.group_by_tag(targets)
    return [
        *comparison.diff_values(groups, by_tag, "targets"),
        *_compare_rollouts(rollout.build_goal(groups), table.get("rollout")),
        *comparison.diff_values(targets, parse_targets(table.get("statusTargets", ())), "status"),
    ]


def parse_targets(entries):
    return tuple(
        resolution.TrafficTarget(
            entry["revisionName"],
            entry.get("percent", 0),
            entry.get("tag", ""),
            is_latest=entry.get("latestRevision", False),
            is_h2c=entry["protocol"] == "h2c",
            configuration=entry.get("configurationName", ""),
        )
        for entry in entries
    )
