"""`check`, `explain`, `wait` and the status agree about a route that no request can take."""

import json

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import ISTIO_GATEWAY
from ingressctl.core.routing import missing_gateways
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from tests.cli.cli_runner import run
from tests.simulator import installations
from tests.simulator.admitted_edits import build_model, build_service
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import NAMESPACE, PREREQUISITES

TYPOS = [
    ("Standard", "ingressGateway", "gateways/publc"),
    ("Knative", "ingressGateway", "gateway/public"),
    ("Knative", "localGatewayService", "locl.gateways.svc.cluster.local"),
]


def ask(tmp_path, objects, *words):
    dump = tmp_path / "dump.json"
    dump.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    return run(*words, "-n", NAMESPACE, "--against", dump)


@pytest.mark.parametrize(("mode", "key", "value"), TYPOS)
def test_a_missing_gateway(tmp_path, mode, key, value):
    installation = installations.BY_NAME["istio"]
    with Cluster(installation, 1) as cluster:
        cluster.apply(*PREREQUISITES, installation.build_domain_config(**{key: value})[0])
        cluster.settle()
        cluster.apply(service := build_service(build_model("v1"), mode=mode))
        cluster.run(120)
        stored, objects = cluster.get(service), list(cluster.api.objects.values())
    condition = conditions.get_condition(stored["status"], "IngressReady")
    assert (condition["status"], condition["reason"]) == ("False", "GatewayNotFound")
    checked = ask(tmp_path, objects, "check")
    waited = ask(tmp_path, objects, "wait", "isvc/m")
    traced = ask(tmp_path, objects, "explain", "http://m-team-a.example.com/")
    assert (checked.code, waited.code) == (1, 3)
    for text in (condition["message"], checked.out, waited.err, traced.out):
        assert f"ingress.{key}" in text


def test_wait_does_not_believe_a_ready_status_without_a_gateway(tmp_path):
    with KServeCluster("istio", 1) as cluster:
        cluster.apply(*PREREQUISITES, build_service(build_model("v1"), mode="Knative"))
        cluster.settle()
        objects = cluster.api.objects.copy()
    assert ask(tmp_path, list(objects.values()), "wait", "isvc/m").code == 0
    del objects[Ref(*ISTIO_GATEWAY, "gateways", "public")]
    waited = ask(tmp_path, list(objects.values()), "wait", "isvc/m")
    assert (waited.code, "gateways/public does not exist" in waited.err) == (3, True)


@pytest.mark.parametrize(("namespace", "is_missing"), [("team", False), ("other", True)])
def test_a_tenant_who_sees_only_its_own_gateways_proves_nothing(namespace, is_missing):
    metadata = {"name": "own", "namespace": namespace, "uid": "1"}
    seen = {"apiVersion": "networking.istio.io/v1", "kind": "Gateway", "metadata": metadata}
    reader = Reader(Snapshot.of([seen]), Settings(), providers={})
    shared, route = Ref(*ISTIO_GATEWAY, "edge", "public"), Ref("", "", "team", "m")
    assert missing_gateways.is_missing(shared, route, reader) is is_missing
