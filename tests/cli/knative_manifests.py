"""Build Knative manifests and review them with `check`."""

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.admission import admission_review


def build(kind, name="web", spec=None, **metadata):
    version = "v1beta1" if kind == "DomainMapping" else "v1"
    return {
        "apiVersion": f"serving.knative.dev/{version}",
        "kind": kind,
        "metadata": {"name": name, "namespace": "shop", **metadata},
        "spec": spec or {},
    }


def service(container=None, template=None, **pod):
    containers = [{"image": "registry.example:5000/shop/web:1.2", **(container or {})}]
    spec = {"template": {"metadata": template or {}, "spec": {"containers": containers, **pod}}}
    return build("Service", spec=spec)


def config(name, data):
    metadata = {"name": name, "namespace": "knative-serving"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def review(obj, *others, old=None):
    return admission_review.review(obj, old=old, snapshot=Snapshot.of(others), settings=Settings())
