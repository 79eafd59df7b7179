"""The weights that are read from recorded xDS routes."""

from ingressctl.api.refs import owner_of, ref_of
from ingressctl.core.model import Host, HostGroup, Route, Rule, Service, WeightedBackend
from ingressctl.core.status import stored_routes
from tests.apiserver import builders


def test_a_mirror_has_no_share():
    """A canary's pods are replaced only once its share has fallen, which a mirror's never does."""
    stable, canary = Service("team-a", "stable"), Service("team-a", "canary")
    rule = Rule(
        name="predict",
        splits=(WeightedBackend(stable, 80, 90), WeightedBackend(canary, 80, 10)),
        mirrors=(WeightedBackend(canary, 80, 100),),
    )
    service = builders.service("iris", uid="uid-1")
    group = HostGroup(hosts=(Host("iris.example.com"),), entries=(), rules=(rule,))
    route = Route(ref=ref_of(service), owner=owner_of(service), groups=(group,))
    backends = stored_routes.iter_route_backends([route])
    assert [(item.service.name, item.weight) for item in backends] == [
        ("stable", 90),
        ("canary", 10),
        ("canary", None),
    ]
