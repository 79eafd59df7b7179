"""A rule on a model's host fails the gate if it may take the model's requests."""

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.kingress.builders import build
from tests.simulator.admitted_edits import build_model, build_service
from tests.simulator.installations import GATEWAY_API
from tests.simulator.manifests import PREREQUISITES


@pytest.mark.parametrize(("path", "code"), [("/v1/models", 1), ("/docs", 0)])
def test_the_order_of_an_unknown_gateway_counts_against_a_model_path(tmp_path, path, code):
    rule = {
        "matches": [{"path": {"type": "PathPrefix", "value": path}}],
        "backendRefs": [{"name": "other", "port": 80}],
    }
    spec = {
        "parentRefs": [{"name": "public", "namespace": "gateways"}],
        "hostnames": ["m-team-a.example.com"],
        "rules": [rule],
    }
    route = build("gateway.networking.k8s.io/v1", "HTTPRoute", "hand", "team-a", spec=spec)
    base = [
        *PREREQUISITES,
        GATEWAY_API.build_domain_config()[0],
        build_service(build_model("v1")),
        build("v1", "Service", "other", "team-a", spec={"ports": [{"port": 80}]}),
    ]
    for name, objects in (("old", base), ("new", [*base, route])):
        (tmp_path / f"{name}.yaml").write_text(yaml.safe_dump_all(objects))
    files = ("-f", tmp_path / "new.yaml", "--against", tmp_path / "old.yaml")
    done = run("check", *files, "--setup", "ingressctl")
    assert ("[IC2205]" in done.out, done.code) == (True, code), done.out
