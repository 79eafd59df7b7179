"""A provider plugin gets the second hop by declaring one trait."""

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core import emitting
from ingressctl.core.provider import BASIC, ProviderOutput, Readiness, Traits
from ingressctl.core.provider_support import installed
from ingressctl.core.status import conditions
from tests.access import builders
from tests.properties import exposure_cluster
from tests.properties.exposure_cluster import HOP, Cluster

MAPPING = ("gateway.example.org", "Mapping")


class Plugin:
    name, kinds, capabilities = "example", (MAPPING,), BASIC
    traits = Traits(forwards_to_hop=True)

    def emit(self, routes, *, reads):
        return ProviderOutput(routes[0].owner, tuple(map(build_mapping, routes)))

    def readiness(self, route, *, reads):
        return Readiness(True)


def build_mapping(route):
    rules = (rule for group in route.groups for rule in group.rules)
    targets = {split.target for rule in rules for split in rule.splits}
    spec = {
        "hosts": [host.name for host in route.hosts()],
        "backends": sorted(f"{target.name}.{target.namespace}" for target in targets),
    }
    return {**emitting.frame(f"{MAPPING[0]}/v1", MAPPING[1], route), "spec": spec}


PLUGIN = Plugin()


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    """Install the plugin through an entry point, as its package would."""
    folder = tmp_path / "example-1.dist-info"
    folder.mkdir()
    (folder / "METADATA").write_text("Name: example\nVersion: 1\n")
    (folder / "entry_points.txt").write_text(f"[{installed.GROUP}]\nexample = {__name__}:PLUGIN\n")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setitem(exposure_cluster.CLASSES, "example", "istio")
    installed.load_providers.cache_clear()
    yield Cluster("example", monkeypatch, secondHop=HOP, modelHost="models.example.com")
    installed.load_providers.cache_clear()


def list_backends(cluster):
    specs = (obj["spec"] for obj in cluster.snapshot.list(MAPPING))
    return {host: spec["backends"] for spec in specs for host in spec["hosts"]}


def test_a_protected_service_is_forwarded_and_envoy_checks_its_keys(cluster):
    cluster.apply(builders.service())
    assert set(map(tuple, list_backends(cluster).values())) == {("hop.ingressctl",)}
    routes = cluster.list_routes()
    assert {host.name for route in routes for host in route.hosts()} == set(list_backends(cluster))
    assert all(route.access.requires_credentials for route in routes)


def test_the_model_host_is_forwarded_and_a_model_name_has_one_owner(cluster):
    cluster.apply(*(builders.service(name, {"ingressctl.dev/models": "small"}) for name in "ab"))
    assert list_backends(cluster)["models.example.com"] == ["hop.ingressctl"]
    members = (
        route for route in cluster.list_routes() if any(group.dispatch for group in route.groups)
    )
    assert {route.owner.ref.name for route in members} == {"a"}


def test_without_the_trait_a_protected_service_gets_no_route(cluster, monkeypatch):
    monkeypatch.setattr(Plugin, "traits", Traits())
    cluster.apply(builders.service())
    assert not list_backends(cluster)
    status = cluster.snapshot.get(ref_of(builders.service()))["status"]
    assert conditions.get_reason(status, "Ready") == "AccessPolicyNotSupported"
