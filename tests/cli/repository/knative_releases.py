"""The Deployment that shows a cluster's release of Knative Serving."""

from tests.cli.repository.files import obj


def controller(version, image="", registry="registry.example.com"):
    container = {"name": "controller", "image": f"{registry}/controller@sha256:{image or version}"}
    spec = {"template": {"spec": {"containers": [container]}}}
    deployment = obj("apps/v1", "Deployment", "controller", "knative-serving", spec=spec)
    labels = {"app.kubernetes.io/name": "knative-serving", "app.kubernetes.io/version": version}
    deployment["metadata"]["labels"] = labels
    return deployment
