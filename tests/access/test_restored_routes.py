"""A KIngress finds all its restored route objects, so none stays public without an owner."""

import pytest

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import controller_ref, labels_of, ref_of
from ingressctl.core.drift import managed_fields
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile import adoption
from tests.access import builders
from tests.access.hop_steps import KINDS
from tests.apiserver.backups import LABELS
from tests.properties.exposure_cluster import FORWARDING, PROVIDERS, Cluster


def restore(obj):
    manager = {"manager": managed_fields.get_manager_name("Ingress"), "operation": "Apply"}
    metadata = {
        **obj["metadata"],
        "uid": "restored",
        "labels": {**labels_of(obj), **LABELS},
        "ownerReferences": [],
        "managedFields": [manager],
    }
    return {**obj, "metadata": metadata, "status": {}}


@pytest.mark.parametrize("provider", FORWARDING)
def test_routes_that_are_no_longer_desired_are_adopted(provider, monkeypatch):
    cluster = Cluster(provider, monkeypatch)
    cluster.apply(*(builders.knative_service(name, annotations={}) for name in ("app", "other")))
    ingress, _ = sorted(cluster.snapshot.list(ingresses.KIND), key=ref_of)
    routes = [obj for kind in KINDS for obj in cluster.snapshot.list(kind)]
    own = {ref_of(obj) for obj in routes if controller_ref(obj) == ref_of(ingress)}
    snapshot = cluster.snapshot.overlay(map(restore, (ingress, *routes)))
    reader = Reader(snapshot, cluster.settings, providers=PROVIDERS)
    assert own
    assert set(map(ref_of, adoption.find_orphans(restore(ingress), (), KINDS, reader))) == own


def test_contours_probe_child_is_adopted_although_it_is_not_desired(monkeypatch):
    cluster = Cluster("contour", monkeypatch)
    cluster.apply(builders.knative_service(annotations={}))
    (ingress,) = map(restore, cluster.snapshot.list(ingresses.KIND))
    child = {**ingress, "metadata": {**ingress["metadata"], "name": "app--ep"}}
    snapshot = cluster.snapshot.overlay((ingress, child))
    reader = Reader(snapshot, cluster.settings, providers=PROVIDERS)
    assert list(map(ref_of, adoption.find_orphans(ingress, (), KINDS, reader))) == [ref_of(child)]
