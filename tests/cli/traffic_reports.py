"""Preview a change and read its traffic report."""

import json

import yaml

from tests import builders
from tests.builders import inference_service
from tests.cli.cli_runner import run

PRIVATE = {
    "networking.kserve.io/visibility": "cluster-local",
    "networking.knative.dev/visibility": "cluster-local",
}
DOMAIN = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "config-domain", "namespace": "knative-serving"},
    "data": {"example.com": ""},
}
GRANT = yaml.safe_load("""
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: {name: local-gateway, namespace: istio-system}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: ns}]
  to: [{group: "", kind: Service}]
""")


def service(name="iris", *, labels=None, uri="gs://m/1", canary=None, **predictor):
    model = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": uri}}
    canaries = [{"trafficPercent": canary, "predictor": {"name": "blue", **model}}]
    return inference_service(
        {"predictor": model | predictor, **({"canary": canaries} if canary else {})},
        name=name,
        namespace="ns",
        labels=labels or {},
    )


def virtual_service(name, host, *, gateway="ns/public", prefix="/", backend=""):
    destination = {"host": backend or name, "port": {"number": 80}}
    rule = {"match": [{"uri": {"prefix": prefix}}], "route": [{"destination": destination}]}
    return {
        "apiVersion": "networking.istio.io/v1",
        "kind": "VirtualService",
        "metadata": {"name": name, "namespace": "ns"},
        "spec": {"hosts": [host], "gateways": [gateway], "http": [rule]},
    }


def preview(folder, before, after, *flags, mode="Standard", **ingress):
    base = [builders.config(mode, **ingress), builders.runtime(), builders.autoscaler(), DOMAIN]
    (folder / "base").mkdir(exist_ok=True)
    for name, objects in (("base/all.yaml", base + before), ("input.yaml", after)):
        (folder / name).write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
    return run("preview", "-f", folder / "input.yaml", "--against", folder / "base", *flags)


def report(*args, **kwargs):
    """Return the summaries by kind, and the codes of the traffic findings."""
    result = preview(*args, "-o", "traffic-json", **kwargs)
    assert result.code < 2, result.err
    data = json.loads(result.out)
    codes = {item["code"] for item in data["findings"] if item["code"].startswith("IC35")}
    return {group["kind"]: group["summary"] for group in data["groups"]}, codes
