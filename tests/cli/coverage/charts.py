"""A chart with one model, and the objects that install it."""

from pathlib import Path

from tests.cli.repository.files import obj

MODEL = """apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: {{ .Values.name | default .Release.Name }}
spec: {template: {spec: {containers: [{image: registry.example/oak:1}]}}}
"""
ROLE = obj("rbac.authorization.k8s.io/v1", "Role", "reader")


def chart(directory="charts/oak", template=MODEL, **fields):
    manifest = {"apiVersion": "v2", "name": Path(directory).name, "version": "1.0.0", **fields}
    return {
        f"{directory}/Chart.yaml": manifest,
        f"{directory}/values.yaml": {"name": ""},
        f"{directory}/templates/model.yaml": template,
    }


def application(**helm):
    spec = {"source": {"path": "charts/oak", "helm": helm}, "destination": {"namespace": "lab"}}
    return obj("argoproj.io/v1alpha1", "Application", "app", "argocd", spec=spec)


def release(template=(), **spec):
    source = {"chart": "./charts/oak", "sourceRef": {"kind": "GitRepository", "name": "own"}}
    spec["chart"] = {"spec": source | dict(template)}
    return obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "main", "lab", spec=spec)
