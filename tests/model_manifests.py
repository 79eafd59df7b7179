"""Manifests of services that join the model host."""

import json

from tests.builders import inference_service

HOST = "models.example.com"


def config(**ingress):
    ingress = {
        "modelHost": HOST,
        "ingressGateway": "knative-serving/knative-ingress-gateway",
        "localGateway": "knative-serving/knative-local-gateway",
        "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
        "provider": {"Standard": "envoy", "Knative": "envoy"},
        **ingress,
    }
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {"ingress": json.dumps(ingress), "deploy": '{"defaultDeploymentMode": "Standard"}'},
    }


def domain():
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "config-domain", "namespace": "knative-serving"},
        "data": {"example.com": ""},
    }


def service(name, models, *, namespace="ns", mode="Standard", canary=0, **annotations):
    """Return an InferenceService. `model_affinity` stands for ingressctl.dev/model-affinity."""
    metadata = _build_metadata(name, namespace, models, annotations)
    metadata["annotations"]["serving.kserve.io/deploymentMode"] = mode
    predictor = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": "gs://models/llm"}}
    spec = {"predictor": predictor}
    if canary:
        spec["canary"] = [{"trafficPercent": canary, "predictor": {"name": "next", **predictor}}]
    return inference_service(spec, **metadata)


def knative_service(name, models, *, namespace="ns", **annotations):
    return {
        "apiVersion": "serving.knative.dev/v1",
        "kind": "Service",
        "metadata": _build_metadata(name, namespace, models, annotations),
        "spec": {"template": {"spec": {"containers": [{"image": "llm"}]}}},
    }


def with_metadata(obj, **fields):
    return {**obj, "metadata": {**obj["metadata"], **fields}}


def _build_metadata(name, namespace, models, annotations):
    annotations = annotations if models is None else {"models": models, **annotations}
    keys = {f"ingressctl.dev/{key.replace('_', '-')}": text for key, text in annotations.items()}
    return {"name": name, "namespace": namespace, "annotations": keys}
