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


@pytest.mark.parametrize("provider", ["istio", "gateway_api", "contour", "envoy"])
def test_the_routes_of_the_readme_fit_on_a_screen(provider, monkeypatch):
    monkeypatch.chdir(EXAMPLES / "iris")
    done = run("render", "-o", "routes", "--provider", provider)
    lines = done.out.splitlines()
    assert done.code == 0
    assert len(lines) <= 25
    assert "    any path -> demo/iris-predictor:80 90%, demo/iris-blue-predictor:80 10%" in lines


def test_the_routes_of_each_mode_are_read_by_its_own_provider(tmp_path):
    standard = tmp_path / "standard.yaml"
    standard.write_text((EXAMPLES / "model.yaml").read_text().replace("name: iris", "name: rose"))
    flags = ("-f", standard, "-f", EXAMPLES / "knative-model.yaml", "--against", "none")
    lines = run("render", *flags, "-o", "routes").out.splitlines()
    objects = {line for line in lines if not line.startswith(" ")}
    assert objects == {"Ingress default/rose", "VirtualService demo/iris"}
