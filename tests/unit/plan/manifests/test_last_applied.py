"""A manifest that Helm installed equals its live object, unless it really differs."""

import json

import pytest

from ingressctl.plan.manifests import last_applied

HELM = {"meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "ns"}
WRITTEN = {"selector": {"app": "a"}, "ports": [{"port": 80, "targetPort": 8080}]}
STORED = {
    **WRITTEN,
    "ports": [{"port": 80, "targetPort": 8080, "protocol": "TCP"}],
    "clusterIP": "10.0.0.7",
    "type": "ClusterIP",
}


def merge(written, stored, **annotations):
    service = {"apiVersion": "v1", "kind": "Service"}
    metadata = {"name": "a", "uid": "1", "annotations": {**HELM, **annotations}}
    live = {**service, "metadata": metadata, "spec": stored}
    manifest = {**service, "metadata": {"name": "a"}, "spec": written}
    return last_applied.keep_unmanaged_fields(live, manifest)


def test_defaults_and_helms_annotations_are_kept():
    merged = merge(WRITTEN, STORED, removed="yes")
    assert (merged["spec"], merged["metadata"]["annotations"]) == (STORED, HELM)


@pytest.mark.parametrize(
    ("written", "stored"),
    [
        ({**WRITTEN, "ports": [{"port": 80}]}, STORED),
        ({**WRITTEN, "selector": {"app": "b"}}, STORED),
        (WRITTEN, {**STORED, "selector": {"app": "a", "version": "1"}}),
        (WRITTEN, {**STORED, "type": "LoadBalancer"}),
    ],
)
def test_a_changed_or_removed_field_stays_a_change(written, stored):
    assert merge(written, stored)["spec"] == written


def test_an_edit_joins_the_record_so_that_the_next_apply_removes_what_it_added():
    applied = {"spec": {"model": {"uri": "1"}, "canary": [{"uri": "2", "env": ["A"]}]}}
    annotations = {last_applied.ANNOTATION: json.dumps(applied)}
    live = {"metadata": {"annotations": annotations}, "spec": applied["spec"] | {"default": 1}}
    promoted = {**live, "spec": {"model": {"uri": "2", "env": ["A"]}, "default": 1}}
    recorded = last_applied.record_edit(live, promoted)
    assert recorded["spec"] == promoted["spec"]
    assert last_applied.read_applied(recorded) == {"spec": {"model": {"uri": "2", "env": ["A"]}}}
    assert last_applied.record_edit(live, live) is live
    assert last_applied.record_edit({**live, "metadata": {}}, promoted) is promoted


def test_helm_4_applies_its_annotations_without_rendering_them():
    annotations = {**HELM, "removed": "1"}
    fields = {"f:metadata": {"f:annotations": {f"f:{key}": {} for key in annotations}}}
    entries = [{"manager": "helm", "operation": "Apply", "fieldsV1": fields}]
    manifest = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "a"}}
    metadata = {"name": "a", "uid": "1", "annotations": annotations, "managedFields": entries}
    merged = last_applied.keep_unmanaged_fields({**manifest, "metadata": metadata}, manifest)
    assert merged["metadata"]["annotations"] == HELM
