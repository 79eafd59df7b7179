"""The prediction of Knative's routes equals a simulation of all of Serving, for seeded settings."""

import json
from itertools import product

import pytest
import yaml

from tests import knative_settings, tiers
from tests.cli.cli_runner import run

CLASSES = ("istio", "gateway-api", "contour", "kourier")
SIMULATED = ("--knative-serving", "--write", "routes,workloads")


def invoke(objects, *words):
    text = yaml.dump_all(objects, Dumper=yaml.CSafeDumper).encode()
    return run(*words, "-f", "-", "--against", "none", stdin=text)


@pytest.mark.parametrize(("seed", "ingress_class"), tiers.sample(product(range(6), CLASSES)))
def test_flags_do_not_change_a_trace(seed, ingress_class):
    case = knative_settings.generate(seed, ingress_class)
    objects = [*case.config_maps, case.build_model(), case.build_service()]
    lines = []
    for host in case.list_candidate_hosts():
        words = ("explain", f"http://{host}/")
        results = [
            invoke(objects, *words, *flags) for flags in (("--no-knative-serving",), SIMULATED)
        ]
        predicted, simulated = (knative_settings.summarize(result.out) for result in results)
        assert predicted == simulated, host
        lines += predicted
    assert any("-00001" in line for line in lines), "no request reached a revision"


def test_an_invalid_config_istio_is_a_finding():
    case = knative_settings.generate(0, "istio")
    broken = knative_settings.build_config_map("config-istio", {"external-gateways": "[{}]"})
    others = [item for item in case.config_maps if item["metadata"]["name"] != "config-istio"]
    result = invoke(
        [*others, broken, case.build_model(labels={"audience": "staff"})], "check", "-o", "json"
    )
    assert "IC2070" in {finding["code"] for finding in json.loads(result.out)["findings"]}


def test_the_routes_of_an_unknown_class_are_unknown():
    case = knative_settings.generate(0, "acme")
    result = invoke(
        [*case.config_maps, case.build_service()], "get", "routes", "--no-knative-serving"
    )
    assert "<unknown>" in result.out
    result = invoke([*case.config_maps, case.build_model()], "check")
    assert "ingress class acme.ingress.networking.knative.dev is not evaluated" in result.out


def test_a_preview_shows_the_gateway_that_a_label_selects(tmp_path):
    case = knative_settings.generate(0, "istio")
    base = [*case.config_maps, case.build_model(labels={"zone": "open"})]
    (tmp_path / "base.yaml").write_text(yaml.safe_dump_all(base))
    edited = yaml.safe_dump(case.build_model(labels={"zone": "open", "audience": "staff"}))
    result = run(
        "preview", "-f", "-", "--against", tmp_path, "-o", "traffic", stdin=edited.encode()
    )
    assert "knative-serving/knative-ingress-gateway -> knative-serving/staff" in result.out
