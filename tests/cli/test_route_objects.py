"""`get` and `render --compare` show the objects and rules that `explain` follows."""

import json
import re
from pathlib import Path

import pytest

from tests.cli.cli_runner import run

EXAMPLES = Path(__file__).parents[2] / "examples"


@pytest.mark.parametrize("setup", ["routes", "kserve"])
def test_get_finds_each_object_that_explain_names(setup):
    flags = ("-f", EXAMPLES / "knative-canary.yaml", "--against", EXAMPLES / "knative-model.yaml")
    flags += ("--setup", setup)
    trace = run("explain", "http://iris.demo.example.com/", *flags).out
    named = re.findall(r"rule +VirtualService demo/(\S+)", trace)
    assert named == ["iris", "iris-predictor-ingress"]
    assert "/iris-predictor-ingress\n" in run("get", "vs", *flags, "-o", "name").out
    assert "iris-predictor-00002" in run("get", "vs/iris-predictor-ingress", *flags).out


def test_a_comparison_omits_the_rules_for_the_other_hosts_of_an_object():
    flags = ("-f", EXAMPLES / "iris/canary.yaml", "--against", "none", "-o", "json")
    done = run("render", *flags, "--compare", "istio,gateway_api")
    differing = {item["host"] for item in json.loads(done.out)["hosts"]}
    # Only these hosts refuse an unknown tag, for which the two providers have different statuses.
    public = {host for host in differing if "-incluster." not in host}
    assert public == {"iris-demo.example.com", "iris-predictor-demo.example.com"}
