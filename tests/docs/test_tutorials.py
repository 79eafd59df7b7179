"""The manifests of the tutorials that need a cluster are predicted to do what their pages say."""

import json

import pytest

from e2e import terminal
from tests.cli.cli_runner import run

CANARY_PAGE = terminal.ROOT / "docs/gateways/istio.md"


@pytest.mark.parametrize(("tag", "share"), [((), 10), (("-H", "Knative-Serving-Tag: blue"), 100)])
def test_the_canary_beside_kserve_gets_its_share(tmp_path, tag, share):
    config = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {"ingress": terminal.read_block("2. Hand over the routes", "json", CANARY_PAGE)},
    }
    (tmp_path / "config.json").write_text(json.dumps(config))
    for name, heading in (("gateway", "1. Create a Gateway"), ("iris", "3. Deploy two versions")):
        (tmp_path / f"{name}.yaml").write_text(terminal.read_block(heading, "yaml", CANARY_PAGE))
    flags = ("-f", tmp_path, "--against", "none", "--provider", "istio", "--setup", "beside")
    checked = run("check", *flags, "--fail-on", "warning")
    assert checked.code == 0, checked.out
    trace = run("explain", "http://iris-default.example.com/", *tag, *flags).out
    assert "at istio-system/models (istio)" in trace
    assert f" {share} %  iris-blue-predictor." in trace
