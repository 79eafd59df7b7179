"""Kinds of edits on which the measurement has shown a wrong verdict."""

from dataclasses import replace

import pytest

from ingressctl.finding_codes import codes
from tests.cli.conftest import alone  # noqa: F401
from tests.simulator.gate import measurement
from tests.simulator.gate.repository import HOSTS, MATCHES, NetworkPolicy, Repository, Rule
from tests.simulator.manifests import KNATIVE_LABEL, KSERVE_LABEL, NAMES, Desired, Model

ISTIO, GATEWAY_API = 0, 1
"""Seeds that select these gateways."""


def build(setup, seed, mode, **fields):
    cluster = measurement.start_cluster(seed, setup)
    cluster.loop.close()
    other = Desired(mode, "", Model("w1"), names=NAMES._replace(name="n"))
    return Repository(cluster.installation, Desired(mode, mode, **fields), other)


def edit(repository, **fields):
    return replace(repository, main=replace(repository.main, **fields))


@pytest.mark.parametrize(("label", "code"), [(KNATIVE_LABEL, 0), (KSERVE_LABEL, 1)])
def test_only_a_label_that_works_passes(label, code, tmp_path):
    before = build("kserve", ISTIO, "Knative")
    after = edit(before, is_private=True, label=label)
    assert measurement.check_commit(before, after, tmp_path, "kserve").code == code


def test_a_new_rule_fails_behind_an_old_network_policy(tmp_path):
    before = build("kserve", GATEWAY_API, "Standard")
    before = replace(before, network_policies=(NetworkPolicy("m", ("team-a",)),))
    after = replace(before, rules=(Rule(HOSTS[0], MATCHES[0], "m-predictor"),))
    done = measurement.check_commit(before, after, tmp_path, "kserve")
    assert (done.code, "caused by IC3610" in done.out) == (1, True), done.out


def test_a_component_that_kserve_keeps_public_fails_unless_it_is_reverted(tmp_path):
    plain = build("kserve", ISTIO, "Knative")
    explained = edit(plain, explainer="e1")
    edits = ((explained, plain), (plain, explained), (explained, plain))
    codes = [measurement.check_commit(*pair, tmp_path, "kserve").code for pair in edits]
    assert codes == [1, 0, 0]


def test_kserves_config_map_rules_out_openshifts_routes_for_a_graph(tmp_path):
    before = build("kserve", GATEWAY_API, "Standard", graph_timeout=1, is_graph_exposed=False)
    done = measurement.check_commit(before, edit(before, is_graph_exposed=True), tmp_path, "kserve")
    assert done.code == 0, done.out


def test_a_plan_whose_canary_kserve_sizes_passes(tmp_path):
    before = build("beside", ISTIO, "Standard")
    after = edit(before, canary=Model("v2", "blue"), has_plan=True)
    done = measurement.check_commit(before, after, tmp_path, "beside")
    assert (done.code, "warning [IC7222]" in done.out) == (0, True), done.out


@pytest.mark.parametrize(("has_tags", "code"), [(False, 0), (True, 1)])
def test_a_service_that_stays_public_may_lose_a_host_but_not_gain_one(has_tags, code, tmp_path):
    before = build("kserve", ISTIO, "Knative", is_private=True, has_tags=not has_tags)
    done = measurement.check_commit(before, edit(before, has_tags=has_tags), tmp_path, "kserve")
    assert int("error [IC7409]" in done.out.partition("fixed by")[0]) == code, done.out


@pytest.mark.parametrize(
    ("setup", "removal", "name"),
    [("ingressctl", {"explainer": ""}, "m-explainer"), ("kserve", {"graph_timeout": 0}, "g")],
)
def test_a_service_that_only_pods_can_call_is_lost_too(setup, removal, name, tmp_path):
    before = build(setup, GATEWAY_API, "Standard", is_private=True, explainer="e1", graph_timeout=1)
    done = measurement.check_commit(before, edit(before, **removal), tmp_path, setup)
    assert done.code == 1, done.out
    assert f"http://{NAMES.format_local_host(name)} will stop answering" in done.out


def test_a_bypassed_canary_fails_with_its_first_share(tmp_path):
    plain = build("beside", ISTIO, "Standard", transformer="t1")
    idle = edit(plain, canary=Model("v2", "blue"))
    edits = ((plain, idle), (idle, edit(idle, percent=10)))
    assert [measurement.check_commit(*pair, tmp_path, "beside").code for pair in edits] == [0, 1]


def test_keys_are_lost_although_a_policy_kept_their_holders_out(tmp_path):
    before = build("beside", GATEWAY_API, "Standard", has_keys=True)
    before = replace(before, network_policies=(NetworkPolicy("m", ("gateways",)),))
    done = measurement.check_commit(before, edit(before, has_keys=False), tmp_path, "beside")
    assert done.code == 1, done.out
    assert f"[{codes.URL_LOSES_ITS_AUTHENTICATION}]" in done.out


def test_a_graph_may_refuse_only_the_tags_that_never_worked(tmp_path):
    fields = {"is_private": True, "has_tags": True, "graph_timeout": 1, "transformer": "t1"}
    stable = build("ingressctl", GATEWAY_API, "Standard", **fields)
    both = edit(stable, canary=Model("v2", "blue"), has_plan=True)
    edits = ((stable, both), (edit(both, transformer=""), both))
    done = [measurement.check_commit(*pair, tmp_path, "ingressctl") for pair in edits]
    assert [item.code for item in done] == [0, 1], [item.out for item in done]
