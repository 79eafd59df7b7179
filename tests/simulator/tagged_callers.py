"""Services and graphs with tag routing, and the answers that a tag gets."""

import copy
import json
from collections import Counter

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP
from tests.simulator.network import TAG_HEADER

NAMESPACE, EXPLAIN = "team-a", "/v1/models/m:explain"
TRANSFORMER = {"containers": [{"name": "kserve-container", "image": "t1"}]}
PROPAGATED = {"headers": {"propagate": ["Knative-Serving-Tag"]}}


def model(version, **fields):
    env = [{"name": "VERSION", "value": version}]
    spec = {"modelFormat": {"name": "plain"}, "storageUri": f"pvc://models/{version}", "env": env}
    return {"model": spec, **fields}


def build(kind, name, mode, spec, labels=None, namespace=NAMESPACE):
    version = "v1beta1" if kind == "InferenceService" else "v1alpha1"
    annotations = {"serving.kserve.io/deploymentMode": mode}
    metadata = {"name": name, "namespace": namespace, "annotations": annotations}
    return {
        "apiVersion": f"serving.kserve.io/{version}",
        "kind": kind,
        "metadata": {**metadata, "labels": dict(labels or {})},
        "spec": spec,
    }


def service(predictor=None, *, percent=None, mode="Standard", name="m", **spec):
    if percent is not None:
        spec["canary"] = [{"trafficPercent": percent, "predictor": model("v2", name="blue")}]
    obj = build("InferenceService", name, mode, {"predictor": predictor or model("v1"), **spec})
    obj["metadata"]["annotations"]["serving.kserve.io/enable-tag-routing"] = "true"
    return obj


def graph(*steps, name="g", mode="Standard", **metadata):
    nodes = {"root": {"routerType": "Sequence", "steps": list(steps or [{"serviceName": "m"}])}}
    return build("InferenceGraph", name, mode, {"nodes": nodes}, **metadata)


def at(name):
    return {"serviceUrl": f"http://{name}.{NAMESPACE}.svc.cluster.local/v1/models/m:predict"}


def host(name, namespace=NAMESPACE):
    return f"{name}-{namespace}.example.com"


def configure_router(cluster, **fields):
    """Return KServe's ConfigMap with other settings for the router."""
    ref = Ref(*CONFIG_MAP, "kserve", "inferenceservice-config")
    config = copy.deepcopy(cluster.api.objects[ref])
    config["data"]["router"] = json.dumps(json.loads(config["data"]["router"]) | fields)
    return {**config, "metadata": {"name": ref.name, "namespace": ref.namespace}}


def measure(cluster, tag, to=None, **request):
    shares = Counter()
    headers = {TAG_HEADER: tag} if tag else {}
    for answer in cluster.network.send(to or host("m"), headers=headers, **request):
        shares[answer.text if answer.status == 200 else "failed"] += round(100 * answer.share)
    return dict(+shares)
