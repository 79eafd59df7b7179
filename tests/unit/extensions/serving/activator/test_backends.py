"""Which pods an activator uses, and how activators divide them."""

import itertools
from collections import Counter
from dataclasses import replace

import pytest

from ingressctl.extensions.serving.activator import parsing
from ingressctl.extensions.serving.activator.backends import Backends, ProbeOutcome, assign_pods
from ingressctl.extensions.serving.activator.load import LoadTracker
from ingressctl.extensions.serving.activator.state import (
    MeshConfig,
    Pods,
    Position,
    PrivateService,
    RevisionKey,
    RevisionSpec,
    RevisionState,
    Timeouts,
)

STATE = RevisionState(RevisionSpec(Timeouts(300)), service=PrivateService("private", "service"))


def with_pods(ready="", not_ready="", **changes):
    return replace(STATE, pods=Pods(frozenset(ready), frozenset(not_ready)), **changes)


@pytest.mark.parametrize("concurrency", [1, 4])
def test_every_activator_gets_a_pod_and_no_pod_gets_too_much(concurrency):
    for count, total in itertools.product(range(1, 9), range(1, 11 * concurrency + 1)):
        pods, slots = [f"pod-{number}" for number in range(count)], Counter()
        for number in range(total):
            share = assign_pods(pods, concurrency, Position(number, total))
            assert share.endpoints
            assert share.limit
            slots.update(dict.fromkeys(share.endpoints, share.limit))
        assert sorted(slots) == pods
        assert min(slots.values()) >= concurrency
        assert max(slots.values()) <= (concurrency if count >= total else 11 * concurrency)


def test_a_pod_with_a_startup_probe_waits_for_the_kubelet():
    spec = parsing.parse_revision({"spec": {"containers": [{}, {"startupProbe": {"a": 1}}]}})
    backends = Backends(with_pods(ready="a", not_ready="b", spec=spec))
    assert backends.list_probe_targets() == {"a"}


def test_a_pod_that_stops_being_ready_must_pass_a_probe_again():
    backends = Backends(with_pods(ready="a"))
    backends.record_probe("a", ProbeOutcome.HEALTHY)
    backends.update(with_pods(not_ready="a"))
    assert (backends.assign().endpoints, backends.list_probe_targets()) == ((), {"a"})


def test_a_trusted_pod_that_refuses_a_connection_must_pass_a_probe():
    backends = Backends(with_pods(ready="ab", mesh=MeshConfig("disabled")))
    backends.record_connect_failure("a")
    assert (backends.assign().endpoints, backends.list_probe_targets()) == (("b",), {"a"})
    backends.record_probe("a", ProbeOutcome.HEALTHY)
    assert backends.assign().endpoints == ("a", "b")


def test_a_starting_or_crashed_pod_is_not_mistaken_for_a_mesh():
    backends = Backends(with_pods(not_ready="a"))
    backends.record_probe("a", ProbeOutcome.UNREACHABLE)
    backends.update(with_pods(ready="a"))
    assert backends.list_probe_targets() == {"a"}
    backends.record_probe("a", ProbeOutcome.HEALTHY)
    backends.record_connect_failure("a")
    backends.record_probe("a", ProbeOutcome.UNREACHABLE)
    assert backends.list_probe_targets() == {"a"}


def test_ipv6_addresses_are_bracketed():
    endpoints = [{"addresses": ["fd00::1"]}]
    found = {"ports": [{"name": "http2", "port": 8013}], "endpoints": endpoints}
    assert parsing.parse_endpoint_slice(found).ready == {"[fd00::1]:8013"}


def test_a_revision_is_forgotten_after_a_period_without_load():
    tracker, key = LoadTracker(0), RevisionKey("team-a", "model")
    assert tracker.start_request(key, 0)
    assert tracker.start_request(key, 0) is None
    for now in (0.5, 1):
        tracker.end_request(key, now)
    reports = [tracker.end_period(now).stats for now in (1, 2, 3)]
    assert [[(item.concurrency, item.requests) for item in stats] for stats in reports] == [
        [(0.5, 1)],
        [(0, 0)],
        [],
    ]
    assert tracker.start_request(key, 3)
