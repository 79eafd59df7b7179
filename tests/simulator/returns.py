"""The steps of histories in which a service returns to an earlier model."""

from ingressctl.api.kserve.rollouts import read_progress
from ingressctl.core.source.canary_edits import Request
from ingressctl.sources.kserve.canary_edits import actions
from tests.simulator.admitted_edits import build_service
from tests.simulator.gitops.history import LOAD_SECONDS
from tests.simulator.harmful_edits import V1, V2

HOST = "m-team-a.example.com"
QUICK = {"steps": [{"weight": 30, "pause": "10s"}, {"weight": 100}]}


def list_reached(cluster):
    return {answer.text for answer in cluster.network.send(HOST)}


def serve(cluster, seconds):
    """Let time pass under load, which keeps the pods of a retired revision for a minute."""
    for _ in range(seconds):
        cluster.run(1)
        for ref in filter(None, (answer.deployment for answer in cluster.network.send(HOST))):
            cluster.autoscaler.wake(ref.namespace, ref.name.removesuffix("-deployment"))


def promote_v2(team):
    team.deploy(build_service(V1, QUICK, "Knative"))
    team.cluster.pods.start_seconds.update(v1=LOAD_SECONDS)
    team.cluster.apply(build_service(V2, QUICK, "Knative"))
    serve(team.cluster, 45)
    assert (list_reached(team.cluster), read_progress(team.stored).stage) == ({"v2"}, "Succeeded")


def abort(team):
    request = Request("abort", (), "", "")
    edit = actions.apply(team.stored, request, stored=team.stored, reader=team.reader)
    team.cluster.api.set_status(team.stored, edit.obj["status"], "ingressctl-canary")
