"""Decide whether a probe could wake a model or run a graph.

Except in Standard mode, the headers `K-Network-Probe` and `K-Network-Hash` make Knative's activator
or queue-proxy answer in place of the model. The request takes the ordinary route, with its
authentication, but neither wakes the model nor keeps it awake. A proxy that removes these headers
would let it wake the model.

A Standard-mode service with a Deployment at zero replicas is skipped, because its autoscaler may
count requests. So is a Standard-mode graph whose router has no `/readyz`. Files show neither, so
without the cluster's Deployments a Standard-mode service is skipped if it has `minReplicas: 0` or
an external autoscaler, and so is a Standard-mode graph that KServe runs.
"""

from ingressctl.api.admission.scaling import CLASS_ANNOTATION
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.kserve import inferencegraphs, inferenceservices, route_labels
from ingressctl.api.refs import Raw, annotations_of, kind_of, owner_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import effective_mode

ROUTER_HEALTH = "/readyz"
"""A graph's router runs the graph for any other path, and before KServe 0.15 for this one too."""


def is_standard(obj: Raw, reader: Reader) -> bool:
    """Return whether a service or graph is known to have no Knative proxy that answers for it."""
    children = map(kind_of, reader.owned(owner_of(obj)))
    if kind_of(obj) not in route_labels.BY_KIND or KNATIVE_SERVICE in children:
        return False
    return effective_mode.resolve(obj, reader) == "Standard"


def find(obj: Raw, reader: Reader, stored: Reader) -> str:
    """Return how a probe could disturb a service, or "". `stored` has only a cluster's objects."""
    deployed = _list_deployments(stored.get(ref_of(obj)) or obj, stored)
    for deployment in deployed or _list_deployments(obj, reader):
        spec = get_mapping(deployment, "spec")
        if spec.get("replicas") == 0:
            return "a request could wake a Deployment that is scaled to zero"
        if kind_of(obj) == inferencegraphs.KIND and ROUTER_HEALTH not in repr(spec):
            return "the graph's router has no health path, so a request would run the graph"
    if deployed or not is_standard(obj, reader):
        return ""
    if _may_scale_to_zero(obj):
        return "its Deployment may be scaled to zero, and a request could wake it"
    has_kserve_workloads = reader.settings.controller.workloads.varies_by_release
    if kind_of(obj) == inferencegraphs.KIND and has_kserve_workloads:
        return "KServe's router may have no health path, so a request could run the graph"
    return ""


def _list_deployments(obj: Raw, reader: Reader) -> list[Raw]:
    return [child for child in reader.owned(owner_of(obj)) if kind_of(child) == DEPLOYMENT]


def _may_scale_to_zero(obj: Raw) -> bool:
    if annotations_of(obj).get(CLASS_ANNOTATION) == "external":
        return True
    spec = get_mapping(obj, "spec")
    components = (get_mapping(spec, name) for name in inferenceservices.COMPONENTS)
    canaries = (get_mapping(item, "predictor") for item in list_items(spec, "canary"))
    return any(part.get("minReplicas") == 0 for part in (spec, *components, *canaries))
