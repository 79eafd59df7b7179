"""Services to probe, and the fixtures that run a command on them."""

import asyncio
import json

import pytest
import yaml

from ingressctl.cluster import probing
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.compare_servers import serve
from tests.cli.probe_gateways import respond

HOST, PREDICTOR = "iris-demo.example.com", "iris-predictor-demo.example.com"
HOSTS = {HOST, PREDICTOR}
IN_CLUSTER = "iris-predictor.demo.svc.cluster.local"
PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
PASSWORD = {"nginx.ingress.kubernetes.io/auth-type": "basic"}
ALLOW_LIST = {"nginx.ingress.kubernetes.io/whitelist-source-range": "192.0.2.0/24"}
NGINX = "--set=inferenceservice-config.ingress.ingressClassName=nginx", "--provider=ingress"
HTTPS = "--set=inferenceservice-config.ingress.urlScheme=https"
URL = f"http://{HOST}/v1/models/iris:predict"
WEIGHTS = "--provider=gateway_api"
TAGS = {"serving.kserve.io/enable-tag-routing": "true"}
READY = '{"name": "iris", "ready": true}'


def build_service(name="iris", mode="Standard", labels=(), annotations=(), **model):
    annotations = {"serving.kserve.io/deploymentMode": mode, **dict(annotations)}
    model = {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://m/1", **model}
    return inference_service(
        {"predictor": {"model": model}},
        name=name,
        namespace="demo",
        labels=dict(labels),
        annotations=annotations,
    )


def build_custom(name="iris", **options):
    predictor = {"containers": [{"name": "kserve-container", "image": "app:1"}]}
    return build_service(name, **options) | {"spec": {"predictor": predictor}}


def build_split(percent, name="iris", **options):
    obj = build_service(name, **options)
    canary = {"name": "blue", **obj["spec"]["predictor"]}
    obj["spec"]["canary"] = [{"trafficPercent": percent, "predictor": canary}]
    return obj


def respond_as(variant):
    return respond(200, READY, **{"X-Ingressctl-Variant": variant})


def list_flagged(report):
    return {item["url"] for item in report["probes"] if item["codes"]}


@pytest.fixture(autouse=True)
def quick_retry(monkeypatch):
    monkeypatch.setattr(probing, "RETRY_SECONDS", 0)


@pytest.fixture
def command(tmp_path):
    """Run a command on some objects, in a thread so that the gateways can answer."""

    async def call(*words, objects=None):
        path = tmp_path / "models.yaml"
        path.write_text(yaml.safe_dump_all(objects or [build_service()]))
        return await asyncio.to_thread(run, *words, "-f", path, "--against=none", "-q")

    return call


@pytest.fixture
def probe(command):
    """Probe one gateway, and return the codes of the findings and the JSON report."""

    async def call(gateway, *flags, objects=None):
        async with serve(gateway) as address:
            done = await command("probe", "-ojson", "--gateway", address, *flags, objects=objects)
        report = json.loads(done.out)
        assert done.code == any(item["level"] == "error" for item in report["findings"])
        return [item["code"] for item in report["findings"]], report

    return call
