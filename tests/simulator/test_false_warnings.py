"""Neither the order of parallel writes nor a late watch event causes a Warning."""

import pytest

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.kinds import DEPLOYMENT, SERVICE
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import SERVERLESS_SERVICE
from tests.simulator.deployment import start
from tests.simulator.manifests import GRAPH, Desired


def test_a_serverless_service_waits_for_its_deployment():
    with start("istio", *filter(None, Desired("Knative", "Knative").build().values())) as cluster:
        (existing,) = cluster.api.list_kind(SERVERLESS_SERVICE.identity)
        (deployment,) = (
            obj for obj in cluster.api.list_kind(DEPLOYMENT) if "m-pred" in ref_of(obj).name
        )
        metadata = {"name": "early", "namespace": GRAPH.namespace}
        spec = {**existing["spec"], "objectRef": {**existing["spec"]["objectRef"], "name": "early"}}
        cluster.apply(early := {**existing, "metadata": metadata, "spec": spec, "status": {}})
        cluster.settle()
        ready = conditions.get_condition(cluster.get(early)["status"], "Ready")
        assert ready["message"] == "waiting for Deployment early to be created"
        cluster.apply({**deployment, "metadata": metadata, "status": {}})
        cluster.settle()
        assert cluster.get(early)["status"]["privateServiceName"] == "early-private"
        assert [event for event in cluster.events if event.type == "Warning"] == []


@pytest.mark.parametrize("is_deleted", [False, True])
def test_only_the_children_of_an_existing_owner_are_contested(is_deleted, monkeypatch):
    manifests = Desired("Standard", "Standard", graph_timeout=30).build()
    with start("istio", *filter(None, manifests.values())) as cluster:
        if is_deleted:
            with monkeypatch.context() as patched:
                patched.setattr(cluster.api, "watchers", [])  # the event has not arrived yet
                cluster.api.remove(GRAPH)
        for _ in range(4):
            cluster.api.remove(Ref(*SERVICE, GRAPH.namespace, GRAPH.name))
            cluster.run(3)
        assert ("ObjectContested" in {event.reason for event in cluster.events}) != is_deleted
