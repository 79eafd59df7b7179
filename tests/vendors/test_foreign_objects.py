"""Objects generated from the vendors' CRDs stop no command and hide no finding."""

import json
import os
from functools import cache
from random import Random

import pytest
import yaml

from e2e.bed import go_modules
from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.objects import POD, build
from tests.vendors import generator, modules

SEEDS = range(int(os.environ.get("INGRESSCTL_FUZZ", "300")) // 100)
GATEWAY_API = "config/crd/experimental/gateway.networking.k8s.io_"
VENDORS = {
    "contour": (go_modules.CONTOUR, "examples/contour/01-crds.yaml"),
    "gateway-api": (go_modules.GATEWAY_API, f"{GATEWAY_API}*.yaml"),
    "istio": (go_modules.ISTIO_API, "kubernetes/customresourcedefinitions.gen.yaml"),
    "openshift": (go_modules.OPENSHIFT_API, "route/v1/zz_generated.crd-manifests/routes.crd.yaml"),
    "traefik": (go_modules.TRAEFIK, "integration/fixtures/k8s/01-traefik-crd.yml"),
}
PRIVATE = {"networking.knative.dev/visibility": "cluster-local"}
BACKEND = build("v1", "Service", "wiki", {"ports": [{"name": "main", "port": 80}]})
COMMANDS = (
    "get routes -A -o wide",
    "get routes -A -o html",
    "render",
    "describe ksvc/oak -n lab",
    "explain http://wiki.example.org/a",
    "explain https://wiki.example.org/",
    "explain http://oak.lab.example.com/",
)


@cache
def load_schemas(vendor):
    module, pattern = VENDORS[vendor]
    paths = sorted(modules.folder(module).glob(pattern))
    return [item for path in paths for item in generator.load_schemas(path)]


def generate_objects(vendor, seed):
    random = Random(seed)
    for api_version, kind, scope, schema in load_schemas(vendor):
        for name, density in (("wiki", 0.8), ("half", 0.5), ("few", 0.25), ("bare", 0)):
            body = generator.generate(schema, random, density)
            namespace = "lab" if scope == "Namespaced" else ""
            identity = build(api_version, kind, name, None, namespace=namespace)
            yield body | {key: identity[key] for key in ("apiVersion", "kind", "metadata")}


def write(folder, objects, **metadata):
    service = build(
        "serving.knative.dev/v1", "Service", "oak", {"template": {"spec": POD}}, **metadata
    )
    folder.mkdir(exist_ok=True)
    (folder / "all.yaml").write_text(
        yaml.dump_all([service, BACKEND, *objects], Dumper=yaml.CSafeDumper)
    )
    return folder


def list_exposed(after, before):
    done = run("check", "-f", after, "--against", before, "-o", "json")
    assert done.code in (0, 1), done.err
    found = json.loads(done.out)["introduced"]
    return {item["objects"][0]["name"] for item in found if item["code"] == "IC3502"}


@pytest.mark.parametrize("seed", tiers.sample(SEEDS))
@pytest.mark.parametrize("vendor", tiers.sample(VENDORS, 2))
def test_generated_objects(vendor, seed, tmp_path):
    objects = list(generate_objects(vendor, seed))
    after = write(tmp_path / "after", objects)
    for command in COMMANDS:
        done = run(*command.split(), "-f", after, "--against", "none")
        assert done.code in (0, 1), (command, done.err)
    for previous in (objects, (), generate_objects(vendor, seed + 1)):
        before = write(tmp_path / "before", previous, labels=PRIVATE)
        assert "oak" in list_exposed(after, before)
    done = run("preview", "-f", after, "--against", before)
    assert (done.code, "IC3502" in done.err) == (1, True), done.err
