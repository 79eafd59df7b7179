"""`check` knows the quotas of an AWS load balancer from the class of its Gateway."""

import json

import pytest

from tests.cli.cli_runner import run
from tests.cli.objects import build

API = "gateway.networking.k8s.io/v1"
AWS = "gateway.k8s.aws/alb"


@pytest.mark.parametrize(
    ("controller", "backends", "matches", "expected"),
    [
        (AWS, 5, 25, set()),
        (AWS, 6, 25, {"IC4604"}),
        (AWS, 5, 26, {"IC4610"}),
        ("example.com/other", 6, 26, set()),
    ],
)
def test_a_route_with_two_hosts_on_two_ports(tmp_path, controller, backends, matches, expected):
    listeners = [{"name": f"p{port}", "port": port, "protocol": "HTTP"} for port in (80, 81)]
    rule = {
        "matches": [{"path": {"value": f"/p{number}"}} for number in range(matches)],
        "backendRefs": [{"name": f"b{number}", "port": 80} for number in range(backends)],
    }
    route = {"parentRefs": [{"name": "edge"}], "hostnames": ["a.io", "b.io"], "rules": [rule]}
    objects = (
        build(API, "GatewayClass", "cloud", {"controllerName": controller}, namespace=""),
        build(API, "Gateway", "edge", {"gatewayClassName": "cloud", "listeners": listeners}),
        build(API, "HTTPRoute", "app", route),
    )
    path = tmp_path / "all.yaml"
    path.write_text("\n---\n".join(map(json.dumps, objects)))
    done = run("check", "-f", path, "--against", "none", "-o", "json")
    found = {item["code"] for item in json.loads(done.out)["findings"]}
    assert found & {"IC4604", "IC4610"} == expected
