"""The schemas accept valid objects, survive any mutation, and name the field that is wrong.

e2e compares their verdicts with those of a real cluster.
"""

import copy
import subprocess
import sys
from importlib import import_module

import pytest

from ingressctl.api.refs import kind_of
from ingressctl.api.schemas import shapes
from ingressctl.api.schemas.acceptance import kinds, schema
from tests.acceptance import mutations

SCHEMAS = ("gateway_api_routes", "istio_routes", "contour")
FILES = ("gateway_api", "istio")
SAMPLES = {
    obj["metadata"]["name"] + obj["kind"]: obj
    for item in FILES
    for obj in mutations.load_samples(item)
}


@pytest.mark.parametrize("name", SAMPLES)
def test_a_valid_object_is_accepted(name):
    assert mutations.list_rejections(SAMPLES[name]) == []


@pytest.mark.parametrize("name", FILES)
def test_every_error_of_a_mutated_object_has_a_path_and_a_remedy(name):
    mutants = [mutations.mutate(name, seed)[0] for seed in range(500)]
    errors = [
        item
        for obj in mutants
        for item in schema.validate(obj, kinds.load_schema(kind_of(obj)).schema)
    ]
    assert len(errors) > 100
    assert all(error.path.startswith(("spec", "metadata")) and error.remedy for error in errors)


@pytest.mark.parametrize(
    ("name", "path", "value", "message"),
    [
        ("splitHTTPRoute", "hostnames 0", "Models.example.com", "has the invalid host"),
        ("splitHTTPRoute", "hostnames 0", "${DOMAIN}", "variable"),
        ("splitHTTPRoute", "parentRefs 1 sectionName", None, "refers to edge more than once"),
        ("splitHTTPRoute", "rules 0 timeouts request", "10s", "longer than its request"),
        ("splitHTTPRoute", "rules 0 timeouts request", "1.5m", "has the invalid duration"),
        ("splitHTTPRoute", "rules 0 filters 0 type", "CORS", "has type CORS but no cors"),
        ("edgeGateway", "listeners 1 tls mode", "Passthrough", "Passthrough with protocol HTTPS"),
        ("modelsIngress", "rules 0 http paths 0 pathType", None, "has no pathType"),
        ("splitVirtualService", "http 0 retries retryOn", "5xx, reset", "has a space"),
        ("splitVirtualService", "http 0 headers request set x-client", "5%", "percent sign"),
        ("publicGateway", "servers 0 port targetPort", 8080, "has no effect in a Gateway"),
        ("fraudDestinationRule", "trafficPolicy tunel", {}, "did you mean tunnel?"),
        ("loginAuthorizationPolicy", "rules 0 when 0 key", "source.namespace", "action CUSTOM"),
    ],
)
def test_a_mistake_is_described(name, path, value, message):
    obj = copy.deepcopy(SAMPLES[name])
    *parents, last = (int(key) if key.isdigit() else key for key in path.split())
    holder = obj["spec"]
    for key in parents:
        holder = holder[key]
    holder[last] = value
    assert any(message in item for item in mutations.list_rejections(obj))


@pytest.mark.xfail(strict=True, reason="the loader refuses the null, which the API server drops")
def test_a_null_in_a_map_is_accepted():
    obj = copy.deepcopy(SAMPLES["publicGateway"])
    obj["spec"]["selector"]["app"] = None
    assert shapes.find_type_error(obj) is None


@pytest.mark.slow
def test_the_checks_do_not_import_the_schemas_until_they_are_needed():
    code = """
import sys
import ingressctl.plan.checks.runner
sys.exit(not sys.modules.keys().isdisjoint(sys.argv[1:]))
"""
    modules = [import_module(f"{kinds.__package__}.{name}").__name__ for name in SCHEMAS]
    subprocess.run([sys.executable, "-c", code, *modules], check=True)


def test_a_repeated_list_is_judged_by_its_own_schema_and_copied():
    ports, weights = (schema.list_of(schema.struct(n=schema.integer(0, most))) for most in (9, 1))
    both = schema.struct(ports=ports, weights=weights)
    for _ in range(2):
        stored, errors = schema.normalize({"ports": [{"n": 5}], "weights": [{"n": 5}]}, both)
        assert [error.path for error in errors] == ["weights[0].n"]
        assert stored["ports"].pop() == {"n": 5}
    errors = schema.validate({"ports": [{"n": float("inf")}]}, both)
    assert [error.path for error in errors] == ["ports[0].n"]
