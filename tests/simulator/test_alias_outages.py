"""Open connections follow a move of the alias, and no wrong version answers meanwhile."""

import json

import pytest

from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core import waits
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.routing import alias_service
from ingressctl.core.status.route_status import RETURNED_ANNOTATION
from tests import tiers
from tests.predictions import releases
from tests.simulator import alias_outages
from tests.simulator import tagged_callers as manifests
from tests.simulator.alias_outages import build_manifests, start
from tests.simulator.in_cluster_callers import ALIAS, ask, get_generation, read_bypass, read_status
from tests.simulator.installations import ROUTER_IMAGE
from tests.simulator.manifests import SERVICE

both_setups = pytest.mark.parametrize("is_beside", [False, True], ids=["alone", "beside"])


def read_target(cluster):
    return cluster.api.objects[ALIAS]["spec"]["externalName"].partition(".")[0]


@pytest.mark.parametrize("seed", tiers.sample(list(range(1, 19))))
def test_a_history_of_outages_keeps_the_invariants(seed):
    alias_outages.run_history(seed)


@both_setups
@pytest.mark.parametrize("caller", ["transformer", "graph"])
def test_after_a_return_wait_waits_until_the_callers_are_replaced(caller, is_beside, tmp_path):
    with start(caller, is_beside=is_beside) as outages:
        cluster, name = outages.cluster, "g" if caller == "graph" else "m-transformer"
        generations = get_generation(cluster, name), get_generation(cluster, "m-predictor")
        outages.begin("stopped gateway")
        cluster.run(30)
        assert (outages.measure(), outages.measure("blue")) == ({"v1": 100}, {"failed": 100})
        outages.end()
        cluster.run(40)
        assert (read_target(cluster), get_generation(cluster, name)) == ("local", generations[0])
        assert (outages.measure(), outages.measure("blue")) == ({"v1": 100}, {"failed": 100})
        returned = read_status(cluster)["annotations"][RETURNED_ANNOTATION]
        assert read_bypass(cluster)["message"].endswith(f"moved at {returned}")
        assert ask(cluster, tmp_path, "wait", "isvc/m").code == 3

        outages.recover()
        assert outages.measure("blue") == {"v2": 100}
        assert ask(cluster, tmp_path, "wait", "isvc/m").code == 0
        assert returned in ask(cluster, tmp_path, "canary", "m", "status").out
        assert get_generation(cluster, name) == generations[0] + 1
        assert get_generation(cluster, "m-predictor") == generations[1]
        assert not annotations_of(cluster.api.objects[ALIAS])


@both_setups
def test_a_fallback_leads_to_the_largest_share_and_follows_an_abort(is_beside, tmp_path):
    with start("dropping transformer", 70, is_beside=is_beside) as outages:
        cluster = outages.cluster
        outages.begin("stopped gateway")
        cluster.run(100)
        assert outages.measure() == outages.measure("blue") == {"v2": 100}
        assert "canary blue gets all traffic" in read_bypass(cluster)["message"]
        status = json.loads(ask(cluster, tmp_path, "canary", "m", "status", "-ojson").out)
        assert [item["configured"] for item in status["variants"]] == [0, 100]
        cluster.apply(*build_manifests("dropping transformer", 0))
        cluster.run(20)
        assert outages.measure() == {"v1": 100}


@both_setups
def test_callers_leave_a_gateway_that_denies_them_at_once(is_beside):
    with start("transformer", is_beside=is_beside) as outages:
        outages.begin("denying gateway")
        outages.cluster.run(30)
        assert outages.measure() == {"v1": 100}


@both_setups
def test_only_a_gateway_that_keeps_failing_connections_makes_the_alias_unready(is_beside):
    with start("transformer", is_beside=is_beside) as outages:
        cluster = outages.cluster
        outages.begin("stopped gateway")
        cluster.run(30)
        assert outages.measure() == {"v1": 100}
        assert "AliasFailing" not in json.dumps(read_status(cluster))
        outages.recover()
        outages.begin("denying gateway")
        cluster.run(30)
        assert "AliasFailing" in json.dumps(read_status(cluster))


def test_the_commands_say_which_version_answers_every_tag_during_a_fallback(tmp_path):
    with start("transformer", 70, is_beside=True) as outages:

        def read(*words):
            result = ask(outages.cluster, tmp_path, *words)
            return " ".join((result.out + result.err).split())

        assert "whatever their tag" not in read("canary", "m", "tags")
        outages.begin("policy")
        outages.cluster.run(30)
        for action in ("status", "tags"):
            assert "m-blue-predictor answers your own calls" in read("canary", "m", action)
        assert "the transformer calls canary blue directly" in read("check")


def test_wait_waits_for_the_tags_of_a_transformer_that_moved_while_no_controller_ran(tmp_path):
    with start("transformer", is_beside=True, is_named=False) as outages:
        cluster = outages.cluster
        cluster.crash()
        cluster.apply(*build_manifests("transformer", 30))
        cluster.run(60)
        assert outages.measure("blue") == {"failed": 100}
        waited = ask(cluster, tmp_path, "wait", "isvc/m", "--for", "rollout")
        assert (waited.code, "does not serve every tag" in waited.out + waited.err) == (3, True)
        cluster.start()
        cluster.run(30)
        assert outages.measure("blue") == {"v2": 100}
        assert ask(cluster, tmp_path, "wait", "isvc/m", "--for", "rollout").code == 0


@pytest.mark.parametrize("gateway", ["istio", "envoy"])
def test_tags_are_refused_until_a_transformers_earlier_pod_has_drained(gateway):
    with start("transformer", gateway=gateway, is_beside=True, is_named=False) as outages:
        cluster = outages.cluster
        cluster.pods.stop_seconds = 40
        cluster.apply(*build_manifests("transformer", 30))
        cluster.run(30)
        assert cluster.pods.terminating
        assert outages.measure("blue") == {"failed": 100}
        assert read_bypass(cluster)["reason"] == "CallersMoving"
        cluster.run(60)
        assert (outages.measure("blue"), read_bypass(cluster)) == ({"v2": 100}, {})


@both_setups
def test_a_preview_shows_the_tags_as_they_are_after_a_transformers_move(is_beside, tmp_path):
    with start("dropping transformer", is_beside=is_beside, is_named=False) as outages:
        edit = releases.write(tmp_path / "edit.json", build_manifests("transformer", 30))
        output = ask(outages.cluster, tmp_path, "preview", "-f", edit).out
        assert "passes the transformer" in output
        assert "CallersMoving" not in output


def test_a_graph_that_calls_two_aliases_is_replaced_for_the_later_return():
    with start("graph") as outages:
        cluster = outages.cluster
        other = manifests.service(percent=30, name="n")
        del other["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"]
        cluster.on_change = lambda: None  # the invariants know only one service
        cluster.apply(other, manifests.graph(*map(manifests.at, ("m-incluster", "n-incluster"))))
        cluster.run(60)
        generation = get_generation(cluster, "g")
        cluster.pods.start_seconds[ROUTER_IMAGE] = 20
        outages.begin("stopped gateway")
        cluster.run(30)
        outages.end()
        cluster.run(150)
        assert outages.measure() == {"v1": 140, "v2": 60}
        assert get_generation(cluster, "g") <= generation + 2


def test_a_caller_that_cannot_be_replaced_keeps_its_tags_refused():
    with start("transformer") as outages:
        cluster = outages.cluster
        outages.begin("stopped gateway")
        cluster.run(30)
        outages.end()
        cluster.pods.refused.add("forwarding")
        cluster.run(2 * waits.HANDOVER_SECONDS)
        assert (outages.measure(), outages.measure("blue")) == ({"v1": 100}, {"failed": 100})
        assert read_bypass(cluster)["message"].startswith("the transformer may bypass")


@both_setups
@pytest.mark.parametrize(
    "record", ["Failed: status 503", "Passed: DNS caches may still lead there"]
)
def test_the_marks_of_the_previous_release_lead_back_to_the_split(record, is_beside):
    with start("transformer", is_beside=is_beside) as outages:
        cluster = outages.cluster
        at_gateway = cluster.api.objects[ALIAS]["spec"]
        outages.begin("stopped gateway")
        cluster.run(100)
        cluster.crash()
        outages.end()
        alias = cluster.api.objects[ALIAS]
        metadata = {**alias["metadata"], "annotations": {alias_service.PROBE_RESULT: record}}
        spec = at_gateway if record.startswith("Passed") else alias["spec"]
        cluster.api.put(
            {**alias, "metadata": metadata, "spec": spec}, "ingressctl-inferenceservice"
        )
        predictor = cluster.api.objects[Ref(*DEPLOYMENT, SERVICE.namespace, "m-predictor")]
        cluster.start()
        outages.recover()
        assert outages.measure("blue") == {"v2": 100}
        assert cluster.get(predictor)["spec"]["template"] == predictor["spec"]["template"]
