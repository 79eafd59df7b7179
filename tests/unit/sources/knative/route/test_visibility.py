import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.compat.differences import KSERVE
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import KINGRESS, REVISION, ROUTE, SERVICE
from ingressctl.sources.knative.route import hosts
from tests.unit.sources.knative.route.cluster import (
    CONFIG_MAP,
    LATEST,
    PRIVATE,
    Cluster,
    build_status,
)

HOST = "iris.ml.example.com"
ERRORS = {
    "none": lambda _: None,
    "target": lambda cluster: cluster.apply(REVISION, "iris-1", status=build_status("False")),
    "network": lambda cluster: cluster.configure("config-network", {"tag-template": "{{"}),
    "domain": lambda cluster: cluster.configure("config-domain", {"example.org": "["}),
    "annotation": lambda cluster: cluster.apply(
        ROUTE, metadata={"annotations": {"networking.knative.dev/http-protocol": "?"}}
    ),
    "placeholder": lambda cluster: cluster.apply(SERVICE, metadata={"ownerReferences": None}),
}


def build_cluster(**settings):
    cluster = Cluster(**settings)
    cluster.configure("config-features", {"tag-header-based-routing": "enabled"})
    cluster.route(LATEST, *({"revisionName": "iris-1", "tag": tag} for tag in "ab"))
    cluster.serve()
    return cluster


def list_header_tags(paths):
    return [path["headers"]["Knative-Serving-Tag"]["exact"] for path in paths if "headers" in path]


@pytest.mark.parametrize("error", ERRORS)
def test_a_route_becomes_private_despite_errors(error):
    cluster = build_cluster()
    ERRORS[error](cluster)
    assert len(cluster.list_public_rules()) == 3
    cluster.apply(ROUTE, metadata={"labels": PRIVATE})
    assert not cluster.list_public_rules()
    assert len(cluster.get(KINGRESS)["spec"]["rules"]) == 3


@pytest.mark.parametrize("error", ERRORS)
def test_a_tag_becomes_private_despite_errors(error):
    cluster = build_cluster()
    ERRORS[error](cluster)
    cluster.apply(SERVICE, "a-iris", metadata={"labels": PRIVATE})
    public = cluster.list_public_rules()
    assert list(public) == [HOST, f"b-{HOST}"]
    assert list_header_tags(public[HOST]) == ["b"]
    local = cluster.get(KINGRESS)["spec"]["rules"][0]
    assert list_header_tags(local["http"]["paths"]) == ["a", "b"]


def test_a_private_tag_that_knative_exposes_by_header_is_reported():
    cluster = build_cluster(compat=KSERVE)
    cluster.apply(SERVICE, "a-iris", metadata={"labels": PRIVATE})
    assert list_header_tags(cluster.list_public_rules()[HOST]) == ["a", "b"]
    assert [finding.code for finding in cluster.steps["iris"].findings] == ["IC1940"]


def test_a_tag_stays_private_when_its_placeholder_changes_type():
    cluster = build_cluster()
    cluster.apply(SERVICE, "a-iris", metadata={"labels": PRIVATE})
    for address in ({"ip": "10.0.0.1"}, {"meshOnly": True}, {"domain": "lb.example.com"}):
        cluster.serve(address=address)
        assert f"a-{HOST}" not in cluster.list_public_rules()


def test_a_tag_stays_private_when_the_tag_template_renames_its_placeholder():
    cluster = build_cluster()
    cluster.apply(SERVICE, "a-iris", metadata={"labels": PRIVATE})
    cluster.configure("config-network", {"tag-template": "{{.Name}}-{{.Tag}}"})
    assert list(cluster.list_public_rules()) == [HOST, "iris-b.ml.example.com"]
    assert cluster.get(SERVICE, "a-iris") is None
    cluster.apply(SERVICE, "iris-a", metadata={"labels": dict.fromkeys(PRIVATE)})
    assert "iris-a.ml.example.com" in cluster.list_public_rules()


def test_a_tag_can_be_private_if_the_tag_template_has_a_dot():
    cluster = build_cluster(network={"tag-template": "{{.Tag}}.{{.Name}}"})
    cluster.apply(SERVICE, "a", metadata={"labels": PRIVATE})
    assert list(cluster.list_public_rules()) == [HOST, f"b.{HOST}"]


def test_the_controller_publishes_nothing_without_config_domain():
    cluster = build_cluster()
    config = ref_of(cluster.get(CONFIG_MAP, "config-domain", "knative-serving"))
    world = cluster.snapshot.overlay((), without=[config])
    reads = Reader(world, cluster.settings, providers={})
    assert not hosts.is_private(cluster.get(ROUTE), "", reads)
    world.is_live = True
    assert hosts.is_private(cluster.get(ROUTE), "", reads)
