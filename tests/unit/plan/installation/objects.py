"""The objects of an installed release."""

from ingressctl.plan.installation import controllers
from tests.builders import inference_service

MODEL = inference_service(
    {"predictor": {"sklearn": {"storageUri": "s3://models/iris"}}},
    name="iris",
    namespace="team-a",
    annotations={"serving.kserve.io/deploymentMode": "Standard"},
)
RUNTIME = {
    "apiVersion": "serving.kserve.io/v1alpha1",
    "kind": "ClusterServingRuntime",
    "metadata": {"name": "sklearn"},
    "spec": {
        "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
        "containers": [{"name": "kserve-container", "image": "sklearn:1"}],
    },
}


def deployment(name, labels, *args, namespace="ingressctl", available=1):
    pod = {"serviceAccountName": name, "containers": [{"name": "main", "args": list(args)}]}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace, "labels": labels},
        "spec": {"template": {"spec": pod}},
        "status": {"availableReplicas": available},
    }


def webhook(service="ingressctl-webhook", **fields):
    entry = {
        "clientConfig": {"service": {"namespace": "ingressctl", "name": service}},
        "objectSelector": {
            "matchExpressions": [
                {"key": "serving.kserve.io/inferenceservice", "operator": "Exists"}
            ]
        },
        **fields,
    }
    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": "MutatingWebhookConfiguration",
        "metadata": {"name": service},
        "webhooks": [entry],
    }


def service(name, labels=None, **spec):
    metadata = {"name": name, "namespace": "ingressctl", "labels": labels or {}}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": spec}


def controller(*flags, **fields):
    labels = controllers.build_labels("controller")
    return deployment("ingressctl", labels, "run", "--config-namespace=kserve", *flags, **fields)
