"""Kinds of edits on which the measurement has shown a wrong verdict."""

import re
import shlex
from dataclasses import replace
from itertools import pairwise
from types import SimpleNamespace

import pytest

from ingressctl.finding_codes import codes
from tests.cli import cli_runner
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


@pytest.mark.parametrize(
    ("setup", "way"),
    [
        ("ingressctl", {"has_mapping": True}),
        ("kserve", {"graph_timeout": 1, "is_graph_exposed": False}),
    ],
)
def test_a_policy_that_admits_an_old_way_to_a_private_model_fails(setup, way, tmp_path):
    admitted = build(setup, ISTIO, "Knative", is_private=True, label=KNATIVE_LABEL, **way)
    blocked = replace(admitted, network_policies=(NetworkPolicy("m", ()),))
    done = measurement.check_commit(blocked, admitted, tmp_path, setup)
    assert (done.code, "caused by IC3602" in done.out) == (1, True), done.out


@pytest.mark.parametrize(("old", "new", "code"), [(1, 2, 0), (2, 1, 1)])
def test_another_rule_to_a_private_model_fails_only_if_it_exposes_more(old, new, code, tmp_path):
    private = build("beside", GATEWAY_API, "Standard", is_private=True)
    rules = [Rule(HOSTS[0], MATCHES[index], "m-predictor") for index in (old, new)]
    before, after = (replace(private, rules=tuple(rules[:count])) for count in (1, 2))
    done = measurement.check_commit(before, after, tmp_path, "beside")
    assert done.code == code, done.out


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


def judge(folder, setup, *versions):
    """Commit each version in turn, and return the gate's result for the last edit."""
    return [measurement.check_commit(*pair, folder, setup) for pair in pairwise(versions)][-1]


def assert_fails(done, code):
    assert done.code == 1, done.out
    assert done.out.strip().endswith(f"caused by {code}"), done.out


CANARY = {"canary": Model("v2", "blue"), "percent": 10}
OTHER_NAMESPACES = (NetworkPolicy("m", ("gateways", "ingressctl", "knative-serving")),)


@pytest.mark.parametrize("is_graph_new", [False, True])
def test_a_network_policy_may_not_cut_off_a_router(is_graph_new, tmp_path):
    plain = build("beside", GATEWAY_API, "Standard", canary=Model("v2", "blue"), graph_timeout=1)
    after = replace(plain, network_policies=OTHER_NAMESPACES)
    before = edit(after, graph_timeout=0) if is_graph_new else plain
    done = judge(tmp_path, "beside", before, after)
    assert_fails(done, codes.NETWORK_POLICY_BLOCKS)
    assert "from InferenceGraph team-a/g" in done.out


def test_a_transformer_is_not_blamed_for_an_old_network_policy(tmp_path):
    before = build("kserve", GATEWAY_API, "Standard")
    before = replace(before, network_policies=(NetworkPolicy("m", ("team-a",)),))
    done = judge(tmp_path, "kserve", before, edit(before, transformer="t1"))
    assert done.code == 0, done.out


@pytest.mark.parametrize(
    ("transformer", "code"),
    [("", codes.CANARIES_BYPASSED_IN_CLUSTER), ("t1", codes.CANARY_BEHIND_TRANSFORMER)],
)
def test_only_further_requests_renew_an_old_bypass(transformer, code, tmp_path):
    rule = Rule(HOSTS[0], MATCHES[2], "m-transformer" if transformer else "m-predictor")
    before = build("beside", ISTIO, "Standard", transformer=transformer, **CANARY)
    before = replace(before, rules=(rule,))
    wider = replace(before, rules=(rule, rule._replace(match=MATCHES[0])))
    assert_fails(judge(tmp_path, "beside", before, wider), code)
    unrelated = replace(before, rules=(rule, Rule(HOSTS[0], MATCHES[3], "n-predictor")))
    assert judge(tmp_path, "beside", before, unrelated).code == 0


@pytest.mark.parametrize("caller", [{"graph_timeout": 1}, {"has_mapping": True}])
def test_a_new_caller_of_a_transformer_renews_its_bypass(caller, tmp_path):
    before = build("beside", ISTIO, "Standard", transformer="t1", **CANARY)
    done = judge(tmp_path, "beside", before, edit(before, **caller))
    assert_fails(done, codes.CANARY_BEHIND_TRANSFORMER)


@pytest.mark.parametrize("caller", [{"graph_timeout": 1}, {"transformer": "t1"}])
def test_starting_a_service_is_not_blamed_for_its_old_bypass(caller, tmp_path):
    running = build("beside", ISTIO, "Standard", **CANARY, **caller)
    done = judge(tmp_path, "beside", edit(running, is_stopped=True), running)
    assert done.code == 0, done.out
    stopped = build("beside", ISTIO, "Standard", is_stopped=True, **CANARY)
    assert judge(tmp_path, "beside", stopped, running).code == 1


def test_a_service_with_a_canary_may_become_private(tmp_path):
    public = build("beside", ISTIO, "Standard", **CANARY)
    private = edit(public, is_private=True)
    done = judge(tmp_path, "beside", public, private)
    assert (done.code, "info [IC3230]" in done.out) == (0, True), done.out
    assert judge(tmp_path, "beside", edit(private, percent=0), private).code == 1


def test_a_label_fails_if_an_old_leak_defeats_it(tmp_path):
    fields = {"graph_timeout": 1, "is_graph_exposed": False, "graph_target": "predictor"}
    before = build("kserve", ISTIO, "Knative", private_component="predictor", **fields)
    after = edit(before, is_private=True, label=KNATIVE_LABEL)
    assert_fails(judge(tmp_path, "kserve", before, after), codes.PRIVATE_BACKEND_EXPOSED)


@pytest.mark.parametrize(
    ("setup", "mode", "fields", "component"),
    [
        ("ingressctl", "Knative", {}, "explainer"),
        ("ingressctl", "Standard", {"is_private": True}, "transformer"),
        ("kserve", "Standard", {"graph_timeout": 1}, "transformer"),
    ],
)
def test_a_component_may_be_reverted_after_other_edits(setup, mode, fields, component, tmp_path):
    plain = build(setup, GATEWAY_API, mode, **fields)
    added = edit(plain, **{component: "c1"})
    routed = replace(added, rules=(Rule(HOSTS[0], MATCHES[3], "n-predictor", mode == "Knative"),))
    done = judge(tmp_path, setup, plain, added, routed, edit(routed, **{component: ""}))
    assert done.code == 0, done.out


def test_one_missing_backend_does_not_hide_another(tmp_path):
    rules = (Rule(HOSTS[0], MATCHES[2], "m-explainer"), Rule(HOSTS[0], MATCHES[0], "n-predictr"))
    before = replace(build("ingressctl", ISTIO, "Standard"), rules=rules)
    done = judge(tmp_path, "ingressctl", before, replace(before, rules=rules[:1]))
    assert done.code == 0, done.out


@pytest.mark.parametrize("seed", [ISTIO, GATEWAY_API])
def test_keys_fail_where_knative_would_ignore_them(seed, tmp_path):
    before = build("beside", seed, "Knative")
    done = judge(tmp_path, "beside", before, edit(before, has_keys=True))
    assert (done.code, "error [IC8007]" in done.out) == (1, True), done.out


@pytest.mark.parametrize(("label", "code"), [(KNATIVE_LABEL, 0), (KSERVE_LABEL, 1)])
def test_a_login_needs_no_review_if_its_host_is_closed(label, code, tmp_path):
    before = build("kserve", ISTIO, "Knative", is_private=True, label=label)
    after = replace(before, logins=(before.main.format_host("m"),))
    assert judge(tmp_path, "kserve", before, after).code == code


@pytest.mark.parametrize(
    ("setup", "mode", "restriction", "code"),
    [
        ("kserve", "Knative", "is_private", codes.PRIVATE_BACKEND_EXPOSED),
        ("ingressctl", "Standard", "has_keys", codes.AUTHENTICATION_BYPASSED),
    ],
)
def test_a_rule_may_narrow_an_old_leak_but_not_widen_it(setup, mode, restriction, code, tmp_path):
    rule = Rule(HOSTS[0], MATCHES[2], "m-predictor", rewrites_host=mode == "Knative")
    narrow = build(setup, ISTIO, mode, label=KNATIVE_LABEL, **{restriction: True})
    narrow = replace(narrow, rules=(rule,))
    wide = replace(narrow, rules=(rule, rule._replace(match=MATCHES[1])))
    assert_fails(judge(tmp_path, setup, narrow, wide), code)
    assert f"caused by {code}" not in judge(tmp_path, setup, wide, narrow).out


def test_a_deleted_service_may_return_with_tags_that_kserve_ignores(tmp_path):
    tagged = build("kserve", GATEWAY_API, "Standard", has_tags=True)
    deleted = edit(tagged, is_deleted=True)
    assert_fails(judge(tmp_path, "kserve", deleted, tagged), codes.FEATURE_NEEDS_INGRESSCTL)
    assert judge(tmp_path, "kserve", tagged, deleted, tagged).code == 0


def test_a_backend_that_was_already_missing_fails_no_other_edit(tmp_path):
    rules = (Rule(HOSTS[0], MATCHES[0], "n-explainer"),)
    before = replace(build("kserve", GATEWAY_API, "Standard"), rules=rules)
    done = judge(tmp_path, "kserve", before, edit(before, explainer="e1"))
    assert done.code == 0, done.out


def test_an_old_error_does_not_cover_a_new_rule_that_it_breaks(tmp_path):
    rule = Rule(HOSTS[0], MATCHES[1], "m-predictor", port=8080)
    one = replace(build("beside", GATEWAY_API, "Standard"), rules=(rule,))
    two = replace(one, rules=(rule, rule._replace(match=MATCHES[0])))
    assert_fails(judge(tmp_path, "beside", one, two), codes.BACKEND_PORT_NOT_FOUND)
    assert judge(tmp_path, "beside", two, one).code == 0


def test_the_advised_preview_shows_the_deletion_that_failed_the_gate(tmp_path):
    before = build("kserve", GATEWAY_API, "Standard")
    done = judge(tmp_path, "kserve", before, edit(before, is_deleted=True))
    advice = re.search(r"see ingressctl (preview .*?);", done.out)[1]
    assert "m-team-a.example.com" in cli_runner.run(*shlex.split(advice)).out


def test_a_service_behind_an_old_network_policy_may_close_but_not_open(tmp_path):
    public = build("kserve", ISTIO, "Knative", label=KNATIVE_LABEL)
    public = replace(public, network_policies=(NetworkPolicy("m", ("team-a",)),))
    private = edit(public, is_private=True)
    assert_fails(judge(tmp_path, "kserve", private, public), codes.NETWORK_POLICY_BLOCKS)
    assert judge(tmp_path, "kserve", public, private).code == 0


def test_a_step_may_not_move_to_an_address_that_loses_its_tags(tmp_path):
    stable = build("ingressctl", ISTIO, "Knative", has_tags=True, graph_timeout=1)
    named = edit(stable, **CANARY)
    done = judge(tmp_path, "ingressctl", stable, named, edit(named, graph_target="predictor"))
    assert_fails(done, codes.TAG_NOT_FORWARDED)


def test_an_old_policy_against_the_gateways_does_not_cover_a_new_graph(tmp_path):
    before = build("kserve", ISTIO, "Knative")
    blocking = NetworkPolicy("m", ("knative-serving", "team-a"))
    before = replace(before, network_policies=(blocking,))
    done = judge(tmp_path, "kserve", before, edit(before, graph_timeout=1))
    assert_fails(done, codes.NETWORK_POLICY_BLOCKS)


def test_a_policy_that_admits_the_hosts_that_kserve_leaves_open_fails(tmp_path):
    admitted = build("kserve", GATEWAY_API, "Standard", is_private=True, label=KNATIVE_LABEL)
    blocked = replace(admitted, network_policies=(NetworkPolicy("m", ("team-a",)),))
    done = measurement.check_commit(blocked, admitted, tmp_path, "kserve")
    assert_fails(done, "IC7409")


@pytest.mark.parametrize(("other", "code"), [((), 0), (("n-predictor",), 1)])
def test_removing_a_rule_passes_only_if_it_exposed_a_private_model(other, code, tmp_path):
    after = build("ingressctl", GATEWAY_API, "Standard", is_private=True, label=KSERVE_LABEL)
    rules = (
        Rule(HOSTS[0], MATCHES[2], "m-predictor"),
        *(Rule(HOSTS[0], MATCHES[3], name) for name in other),
    )
    done = measurement.check_commit(replace(after, rules=rules), after, tmp_path, "ingressctl")
    assert (done.code, "[IC3602]" in done.out) == (code, True), done.out


def test_removing_an_intended_exposure_fails(tmp_path):
    after = build("ingressctl", GATEWAY_API, "Standard", is_private=True, label=KSERVE_LABEL)
    objects = replace(after, rules=(Rule(HOSTS[0], MATCHES[2], "m-predictor"),)).build()
    (route,) = objects.keys() - after.build().keys()
    objects[route]["metadata"]["annotations"] = {"ingressctl.dev/ignore": "IC3602"}
    before = SimpleNamespace(build=lambda: objects)
    done = measurement.check_commit(before, after, tmp_path, "ingressctl")
    assert_fails(done, "IC3501")


def test_a_revert_that_ends_a_knative_rollout_passes(tmp_path):
    canary = {"canary": Model("v2", "blue"), "has_plan": True, "has_tags": True}
    stable = build("ingressctl", ISTIO, "Knative", has_tags=True)
    served = edit(stable, **canary)
    edited = edit(served, transformer="t1")
    measurement.check_commit(served, edited, tmp_path, "ingressctl")
    done = measurement.check_commit(edited, served, tmp_path, "ingressctl")
    assert done.code == 0, done.out


@pytest.fixture
def split_on_kserve():
    return build("kserve", GATEWAY_API, "Standard", canary=Model("v2", "blue"), percent=10)


def test_a_new_graph_of_a_private_service_must_reach_its_canary(split_on_kserve, tmp_path):
    before = edit(split_on_kserve, is_private=True, label=KSERVE_LABEL)
    done = measurement.check_commit(before, edit(before, graph_timeout=1), tmp_path, "kserve")
    assert_fails(done, "IC3230")


def test_the_revert_of_a_transformer_passes_an_old_bypass(split_on_kserve, tmp_path):
    after = edit(split_on_kserve, graph_timeout=1)
    before = edit(after, transformer="t1")
    measurement.check_commit(after, before, tmp_path, "kserve")
    done = measurement.check_commit(before, after, tmp_path, "kserve")
    assert done.code == 0, done.out


def test_keys_pass_for_a_private_model_whose_graph_is_closed_already(tmp_path):
    graph = {"graph_timeout": 1, "is_graph_exposed": False}
    before = build("ingressctl", ISTIO, "Standard", is_private=True, **graph)
    done = measurement.check_commit(before, edit(before, has_keys=True), tmp_path, "ingressctl")
    assert done.code == 0, done.out


def test_a_policy_that_admits_the_hosts_without_a_login_fails(tmp_path):
    admitted = build("ingressctl", ISTIO, "Standard")
    admitted = replace(admitted, logins=(admitted.main.format_host("m"),))
    blocked = replace(admitted, network_policies=(NetworkPolicy("m", ("team-a",)),))
    done = measurement.check_commit(blocked, admitted, tmp_path, "ingressctl")
    assert_fails(done, "IC8041")


@pytest.mark.parametrize(("is_exposed", "code"), [(False, 1), (True, 0)])
def test_a_new_graph_must_not_lead_past_a_login(is_exposed, code, tmp_path):
    before = build("ingressctl", ISTIO, "Standard", is_graph_exposed=is_exposed)
    before = replace(before, logins=(before.main.format_host("m"),))
    done = measurement.check_commit(before, edit(before, graph_timeout=1), tmp_path, "ingressctl")
    assert (done.code, "caused by IC8041" in done.out) == (code, bool(code)), done.out


@pytest.mark.parametrize("mode", ["Standard", "Knative"])
def test_removing_the_mapping_of_a_private_model_passes(mode, tmp_path):
    after = build("ingressctl", ISTIO, mode, is_private=True)
    done = measurement.check_commit(edit(after, has_mapping=True), after, tmp_path, "ingressctl")
    assert (done.code, "[IC3602]" in done.out) == (0, True), done.out


def test_a_revert_to_a_plan_may_end_the_header_of_the_previous_revision(tmp_path):
    trials = measurement.run_trials(242024226, tmp_path)
    revert = next(trial for trial in trials if "edit 5 (revert)" in trial.name)
    trials.close()
    assert (revert.is_failed, "equal to prev" in revert.output) == (False, True), revert
