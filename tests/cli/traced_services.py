"""A service in either deployment mode, for the tests that trace requests to it."""

import json

PRIVATE = {"networking.kserve.io/visibility": "cluster-local"}
MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/churn"}
CANARY = {"trafficPercent": 20, "predictor": {"name": "blue", "model": MODEL}}
DOMAINS = {"Standard": "-growth.example.com", "Knative": ".growth.example.com"}


def build(api_version, kind, name, *, namespace="growth", labels=None, annotations=None, **fields):
    meta = {"name": name, "namespace": namespace, "labels": labels, "annotations": annotations}
    meta = {key: value for key, value in meta.items() if value}
    return {"apiVersion": api_version, "kind": kind, "metadata": meta, **fields}


def service(mode, *, name="churn", labels=None, annotations=None, predictor=None):
    return build(
        "serving.kserve.io/v1beta1",
        "InferenceService",
        name,
        labels=labels,
        annotations={"serving.kserve.io/deploymentMode": mode, **(annotations or {})},
        spec={
            "predictor": predictor or {"model": MODEL},
            **({"canary": [CANARY]} if mode == "Standard" else {}),
        },
    )


def config(**ingress):
    data = {"ingress": json.dumps({"ingressGateway": "kserve/edge", **ingress})}
    return build("v1", "ConfigMap", "inferenceservice-config", namespace="kserve", data=data)
