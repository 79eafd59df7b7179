"""A gateway forwards a host only once the second hop has it, but a slow hop keeps no host open."""

from dataclasses import replace

import pytest

from ingressctl.cluster.controller.delays import hop_gate
from ingressctl.core.status import conditions
from tests import tiers
from tests.simulator.cluster import Timing
from tests.simulator.deployment import start
from tests.simulator.history import MODES, History
from tests.simulator.manifests import MAPPING, SERVICE, Desired
from tests.simulator.steps import Step

LOAD_SECONDS = 0.1
PROMPT_SECONDS = 0.5
"""Enough for a watch event, a few writes and `LOAD_SECONDS`."""
NEVER = 3600


def set_delays(monkeypatch, *, hop):
    monkeypatch.setattr(Timing, "draw_xds", lambda _: hop)
    monkeypatch.setattr(Timing, "draw_load", lambda _: LOAD_SECONDS)
    monkeypatch.setattr(Timing, "draw_watch", lambda _: 0.01)


def is_open(cluster, host):
    return any(answer.status == 200 for answer in cluster.network.send_anonymous(host))


@pytest.fixture(params=MODES)
def desired(request):
    return Desired(request.param, "Standard", has_mapping=True, transformer="t1")


@pytest.fixture
def cluster(desired):
    manifests = desired.build()
    with start("istio", manifests[SERVICE], manifests[MAPPING]) as started:
        assert is_open(started, desired.format_host("m"))
        yield started


@pytest.mark.parametrize("gateway", tiers.sample(["istio", "gateway_api", "envoy_gateway"]))
def test_keys_fail_no_request_if_the_gateway_is_faster_than_the_hop(gateway, desired, monkeypatch):
    set_delays(monkeypatch, hop=hop_gate.MAX_SECONDS - PROMPT_SECONDS)
    keys = Step("keys")
    History(gateway, desired, (keys, Step("keys", pause=120), keys), seed=1).check()


@pytest.mark.parametrize(("hop", "wait"), [(0.01, 0), (NEVER, hop_gate.MAX_SECONDS)])
def test_the_wait_ends_with_the_acknowledgement_or_at_its_limit(
    cluster, desired, monkeypatch, hop, wait
):
    set_delays(monkeypatch, hop=hop)
    cluster.apply(replace(desired, has_keys=True).build()[SERVICE])
    cluster.run(wait + PROMPT_SECONDS)
    assert not [host for host in cluster.network.list_loaded_hosts() if is_open(cluster, host)]


def test_a_service_is_not_ready_while_its_host_is_open(cluster, desired, monkeypatch):
    set_delays(monkeypatch, hop=NEVER)
    cluster.apply(replace(desired, has_keys=True).build()[SERVICE])
    cluster.run(PROMPT_SECONDS)
    assert is_open(cluster, desired.format_host("m"))
    for ref in (SERVICE, MAPPING):
        assert conditions.get_status(cluster.api.objects[ref]["status"], "Ready") == "Unknown"


def test_further_edits_do_not_extend_the_wait(cluster, desired, monkeypatch):
    set_delays(monkeypatch, hop=NEVER)
    for has_tags in (True, False, True, False):
        cluster.apply(replace(desired, has_keys=True, has_tags=has_tags).build()[SERVICE])
        cluster.run(hop_gate.MAX_SECONDS / 4)
    cluster.run(PROMPT_SECONDS)
    assert not is_open(cluster, desired.format_host("m"))


@pytest.mark.parametrize(
    ("desired", "privacy"),
    [
        ("Standard", {"is_private": True}),
        ("Knative", {"is_private": True}),
        ("Knative", {"private_component": "predictor"}),
    ],
    indirect=["desired"],
    ids=str,
)
def test_a_host_that_becomes_private_does_not_wait(cluster, desired, monkeypatch, privacy):
    set_delays(monkeypatch, hop=NEVER)
    for edit in ({}, privacy):
        assert is_open(cluster, desired.format_host("m-predictor"))
        cluster.apply(replace(desired, has_keys=True, **edit).build()[SERVICE])
        cluster.run(PROMPT_SECONDS)
    assert not is_open(cluster, desired.format_host("m-predictor"))


def test_an_edit_that_closes_nothing_waits_for_the_hop(cluster, desired, monkeypatch):
    set_delays(monkeypatch, hop=5 * hop_gate.MAX_SECONDS)
    limited = desired.build()[SERVICE]
    limited["metadata"]["annotations"]["ingressctl.dev/rate-limit"] = "100/second"
    cluster.apply(limited)
    for _ in range(40):
        cluster.run(1)
        assert is_open(cluster, desired.format_host("m"))
    assert desired.format_host("m") in cluster.envoy.list_loaded()
    assert conditions.get_status(cluster.api.objects[SERVICE]["status"], "Ready") == "True"
