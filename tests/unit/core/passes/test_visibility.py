"""The safeguard that keeps cluster-local hosts off public gateways. No manifest can trigger it."""

import pytest

from ingressctl.core.model import MESH, GatewayRef, Host, HostGroup
from ingressctl.core.passes import visibility
from tests.unit.providers import routes

OPEN, PRIVATE = Host("iris.example.com"), Host("iris.demo.svc", reach="local")
PUBLIC, LOCAL = GatewayRef("gateway", "public"), GatewayRef("gateway", "local", reach="local")


def enforce(*groups):
    given = (
        HostGroup(tuple(hosts), tuple(gateways), (routes.PREDICT,)) for hosts, gateways in groups
    )
    [route], findings = visibility.apply((routes.ROUTE.with_groups(tuple(given)),), routes.reads())
    return [(list(group.hosts), list(group.entries)) for group in route.groups], findings


def test_a_correct_route_is_unchanged():
    groups = [([OPEN], [PUBLIC, LOCAL]), ([OPEN, PRIVATE], [LOCAL])]
    assert enforce(*groups) == (groups, ())


@pytest.mark.parametrize(
    ("group", "expected"),
    [
        (([PRIVATE], [PUBLIC]), []),
        (([PRIVATE], [PUBLIC, LOCAL]), [([PRIVATE], [LOCAL])]),
        (([PRIVATE, OPEN], [PUBLIC]), [([OPEN], [PUBLIC])]),
        (([PRIVATE, OPEN], [PUBLIC, LOCAL]), [([PRIVATE], [LOCAL]), ([OPEN], [PUBLIC, LOCAL])]),
    ],
)
def test_a_private_host_loses_its_public_gateways_and_is_reported(group, expected):
    correct = ([OPEN, PRIVATE], [LOCAL])
    groups, [finding] = enforce(group, correct)
    assert groups == [*expected, correct]
    assert finding.args == (("hosts", "iris.demo.svc"),)


def test_every_host_gateway_group_and_route_is_checked():
    short, other = Host("iris.demo", "short", "local"), Host("iris.example.org")
    partners, rules = GatewayRef("class", "partners"), (routes.EXPLAIN, routes.PREDICT)
    mixed = HostGroup((OPEN, PRIVATE, other, short), (LOCAL, PUBLIC, MESH, partners), rules, "x")
    correct = routes.ROUTE.with_groups((HostGroup((OPEN,), (PUBLIC,), rules),))
    wrong = routes.ROUTE.with_groups((*correct.groups, mixed, mixed))
    kept, findings = visibility.apply((correct, wrong, wrong), routes.reads())
    private = HostGroup((PRIVATE, short), (LOCAL, MESH), rules, "x")
    public = HostGroup((OPEN, other), mixed.entries, rules, "x")
    fixed = routes.ROUTE.with_groups((*correct.groups, private, public, private, public))
    assert kept == (correct, fixed, fixed)
    assert [item.args for item in findings] == [(("hosts", "iris.demo.svc, iris.demo"),)] * 4
