"""Helm value sets for testing the chart, and helpers that render them."""

from collections.abc import Mapping
from typing import Any

import pytest
import yaml

from e2e.bed import helm, prerequisites
from e2e.bed.bed import Bed
from ingressctl.cli import plugins

NAMESPACE = "ingressctl"
TEAMS = ("team-a", "team-b")
STRICT = {
    "pod-security.kubernetes.io/enforce": "restricted",
    "pod-security.kubernetes.io/warn": "restricted",
}

SERVING = {"knativeServing": {"enabled": True}}
PROVIDERS = plugins.load_providers()
SETS: Mapping[str, Mapping[str, Any]] = {
    "shipped": {},
    **{name: helm.load_values(name) for name in ("standalone", "knative", "scale-to-zero")},
    **{name: helm.load_values(name) for name in ("istio-scale-to-zero", "kubeflow")},
    "rollouts": helm.load_values("rollouts"),
    "routes and rollouts": {**helm.load_values("beside-kserve"), "write": ["routes", "rollouts"]},
    "second hop": {
        **helm.load_values("istio-scale-to-zero"),
        "gateway": {"secondHop": {"enabled": True}},
    },
    "serving beside kserve": {**helm.load_values("beside-kserve"), **SERVING},
    "namespaced serving": {"namespaces": list(TEAMS), **SERVING},
    **{name: {"providers": [name]} for name in PROVIDERS},
    "forced": {"providers": ["istio", "gateway_api"], "provider": "gateway_api"},
    "workloads": {"write": ["routes", "workloads"], "beside": ""},
    "workloads without knative": {
        "write": ["routes", "workloads"],
        "beside": "",
        "knative": {"enabled": False},
    },
    "own configuration": {
        "write": ["routes", "workloads"],
        "beside": "",
        "configuration": {"create": True},
    },
    "dry run": {"dryRun": True},
    "alone": {"replicas": 1, "leaderElection": False},
    "namespaced": {"namespaces": list(TEAMS), "providers": ["istio", "ingress"]},
    "within namespaces only": {
        "namespaces": list(TEAMS),
        "providers": ["ingress"],
        "clusterScopedReads": False,
    },
    "everything": {
        "providers": sorted(PROVIDERS),
        "write": ["routes", "workloads"],
        "beside": "",
        "controllers": ["InferenceService"],
        "selector": "team=a,stage=live",
        "compat": "better,-Q4",
        "settleSeconds": 0,
        "prometheusUrl": "http://prometheus.monitoring:9090",
        "rolloutGateways": ["istio-ingress/public"],
        "probeGateways": ["kserve/public=10.0.0.1:80"],
        "imagePullSecrets": ["registry"],
        "nodeSelector": {"kubernetes.io/os": "linux"},
        "tolerations": [{"operator": "Exists"}],
        "priorityClassName": "system-cluster-critical",
        "commonLabels": {"example.com/owner": "platform"},
        "readerRole": {"groups": ["team-a"]},
        "podLabels": {"team": "serving"},
        "podAnnotations": {"example.com/note": "x"},
        "serviceAccount": {"name": "router", "annotations": {"example.com/role": "x"}},
        "networkPolicy": {"metricsFrom": [{"namespaceSelector": {}}]},
        "gateway": {
            "enabled": True,
            "service": {"annotations": {"example.com/kind": "x"}},
            "autoscaling": {"enabled": True},
        },
    },
}


def require_helm() -> None:
    """Skip the test if helm is unavailable, or fail it in CI."""
    try:
        helm.lint({})
    except prerequisites.UnavailableError as error:
        if prerequisites.is_failure():
            pytest.fail(str(error), pytrace=False)
        pytest.skip(str(error))


def make_namespaces(bed: Bed) -> None:
    """Create a release's namespaces, with restricted Pod Security for the controller's."""
    names = (NAMESPACE, "kserve", "knative-serving", "istio-system", *TEAMS, "elsewhere")
    bed.apply(
        yaml.safe_dump_all(
            {
                "apiVersion": "v1",
                "kind": "Namespace",
                "metadata": {"name": name, "labels": STRICT if name == NAMESPACE else {}},
            }
            for name in names
        )
    )


def render(values: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the objects of a release with these values."""
    return helm.template(values, namespace=NAMESPACE)


def find_object(objects: list[dict[str, Any]], kind: str, name: str) -> dict[str, Any]:
    """Return the only object with this kind and name."""
    (found,) = [obj for obj in objects if obj["kind"] == kind and obj["metadata"]["name"] == name]
    return found
