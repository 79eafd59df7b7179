"""An apply removes only what it applied before. The e2e tests compare this with kubectl."""

import json

import pytest

from ingressctl.core.results.outcome import Origin
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import last_applied, overlay
from ingressctl.plan.manifests.loader import Document
from tests.builders import inference_service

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
    return overlay.merge_object(live, manifest)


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
    defaults = {"clusterIP": "10.0.0.7", "ports": [{**written["ports"][0], "protocol": "TCP"}]}
    assert {"type": "ClusterIP"} | merge(written, stored)["spec"] == STORED | written | defaults


def test_helm_4_applies_its_annotations_without_rendering_them():
    annotations = {**HELM, "removed": "1"}
    fields = {"f:metadata": {"f:annotations": {f"f:{key}": {} for key in annotations}}}
    entries = [{"manager": "helm", "operation": "Apply", "fieldsV1": fields}]
    manifest = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "a"}}
    metadata = {"name": "a", "uid": "1", "annotations": annotations, "managedFields": entries}
    merged = overlay.merge_object({**manifest, "metadata": metadata}, manifest)
    assert merged["metadata"]["annotations"] == HELM


@pytest.mark.parametrize(("level", "is_kept"), [("warn", True), ("debug", False)])
def test_an_envoy_proxy_keeps_the_defaults_of_its_crd(level, is_kept):
    def build(metadata, service, **spec):
        provider = {"kubernetes": {"envoyService": {"type": "ClusterIP", **service}}}
        header = {"apiVersion": "gateway.envoyproxy.io/v1alpha1", "kind": "EnvoyProxy"}
        return {**header, "metadata": metadata, "spec": {"provider": provider, **spec}}

    logging = {"level": {"default": level}}
    live = build({"name": "a", "uid": "1"}, {"externalTrafficPolicy": "Local"}, logging=logging)
    merged = overlay.merge_object(live, build({"name": "a"}, {}))["spec"]
    assert merged["provider"] == live["spec"]["provider"]
    assert ("logging" in merged) == is_kept


def model(predictor, **metadata):
    return inference_service({"predictor": predictor}, name="a", namespace="ns", **metadata)


def owns(manager, operation, *names):
    fields = {"f:spec": {"f:predictor": {f"f:{name}": {} for name in names}}}
    return {"manager": manager, "operation": operation, "fieldsV1": fields}


def apply(predictor, *managers, **metadata):
    stored = {"minReplicas": 1, "timeout": 5, "canaryTrafficPercent": 0}
    live = model(stored, uid="1", managedFields=list(managers), **metadata)
    result = overlay.merge(Snapshot.of([live]), (Document(model(predictor), Origin("a.yaml")),))
    return result.inputs[0].obj["spec"]["predictor"], result.notices


APPLIED = ("minReplicas", "timeout")
PATCH = owns("kubectl-patch", "Update", "canaryTrafficPercent")


@pytest.mark.parametrize(
    ("managers", "kept"),
    [
        ([owns("kubectl", "Apply", *APPLIED), PATCH], {"canaryTrafficPercent"}),
        ([owns("helm", "Update", *APPLIED), PATCH], {"canaryTrafficPercent"}),
        ([owns("kustomize-controller", "Apply", *APPLIED), PATCH], set()),
        ([owns("kubectl-create", "Update", *APPLIED), PATCH], {"canaryTrafficPercent", "timeout"}),
        (
            [owns("tuner", "Apply", "timeout"), owns("pipeline", "Apply", *APPLIED)],
            {"canaryTrafficPercent", "timeout"},
        ),
        ([], set()),
    ],
)
def test_the_field_managers_decide_which_omitted_fields_stay(managers, kept):
    predictor, _ = apply({"minReplicas": 2}, *managers)
    assert predictor.pop("minReplicas") == 2
    assert set(predictor) == kept


def test_client_side_apply_keeps_a_patched_field_and_names_its_writer():
    record = {last_applied.ANNOTATION: json.dumps(model({"minReplicas": 1, "timeout": 5}))}
    predictor, (notice,) = apply({"minReplicas": 2}, PATCH, annotations=record)
    assert predictor == {"minReplicas": 2, "canaryTrafficPercent": 0}
    assert "keeps spec.predictor.canaryTrafficPercent, set by kubectl-patch" in notice.text


@pytest.mark.parametrize(("operation", "remedy"), [("Apply", "conflicts"), ("Update", "chart")])
def test_a_conflict_with_another_writer_is_reported(operation, remedy):
    written = {"canaryTrafficPercent": 50}
    predictor, (notice,) = apply(written, owns("helm", operation, *APPLIED), PATCH)
    assert predictor == written
    assert remedy in notice.remedy


@pytest.mark.parametrize("fields", [{"f:spec": 1}, {"f:spec": {"k:{": {}, "k:[]": {}}}, [], None])
def test_malformed_managed_fields_are_tolerated(fields):
    entry = {"manager": "kubectl", "operation": "Apply", "fieldsV1": fields}
    assert apply({"minReplicas": 2}, entry)[0]["minReplicas"] == 2


INSTANCE = "app.kubernetes.io/instance"
TRACKING = "argocd.argoproj.io/tracking-id"


@pytest.mark.parametrize(
    ("manager", "annotations", "is_kept", "is_assumed"),
    [
        ("argocd-controller", {}, True, False),
        ("argocd-controller", {TRACKING: "shop:a/b:ns/a"}, True, False),
        ("argocd-controller", {TRACKING: "other:a/b:ns/a"}, False, False),
        ("kubectl-client-side-apply", {}, False, False),
        ("", {}, True, True),
        ("", HELM, False, False),
    ],
)
def test_argo_cd_adds_its_tracking_label_again(manager, annotations, is_kept, is_assumed):
    labels = {INSTANCE: "shop"}
    record = {last_applied.ANNOTATION: json.dumps(model({"timeout": 5}, labels=labels))}
    managers = [owns(manager, "Update")] if manager else []
    metadata = {"labels": labels, "annotations": annotations | record, "managedFields": managers}
    base = Snapshot.of([model({"timeout": 5}, uid="1", **metadata)])
    result = overlay.merge(base, (Document(model({"timeout": 5}), Origin("a.yaml")),))
    assert (INSTANCE in result.inputs[0].obj["metadata"].get("labels", {})) == is_kept
    assert bool(result.notices) == is_assumed


@pytest.mark.parametrize(
    ("policy", "expected", "notice"),
    [
        ("Merge", {"minReplicas": 2, "canaryTrafficPercent": 0}, "the apply keeps"),
        ("IfNotPresent", {"minReplicas": 1, "canaryTrafficPercent": 0}, "does not update"),
        ("ignore", {"minReplicas": 1, "canaryTrafficPercent": 0}, "does not update"),
    ],
)
def test_flux_follows_its_apply_policy(policy, expected, notice):
    managers = [owns("kustomize-controller", "Apply", "minReplicas"), PATCH]
    labels = {"kustomize.toolkit.fluxcd.io/name": "shop"}
    stored = {"minReplicas": 1, "canaryTrafficPercent": 0}
    base = Snapshot.of([model(stored, uid="1", labels=labels, managedFields=managers)])
    manifest = model({"minReplicas": 2}, annotations={"kustomize.toolkit.fluxcd.io/ssa": policy})
    result = overlay.merge(base, (Document(manifest, Origin("a.yaml")),))
    assert result.inputs[0].obj["spec"]["predictor"] == expected
    assert notice in result.notices[0].text


def test_helm_3_is_only_assumed_to_keep_a_patched_field():
    _, (notice,) = apply({"minReplicas": 2}, owns("helm", "Update", *APPLIED), PATCH)
    assert "assuming that the apply keeps" in notice.text


GATEWAY_API, ENVOY = "gateway.networking.k8s.io/v1", "gateway.envoyproxy.io/v1alpha1"
LISTS = [
    (GATEWAY_API, {"allowedRoutes": {"namespaces": {"from": "Same"}}}, True),
    (GATEWAY_API, {"allowedRoutes": {"namespaces": {"from": "All"}}}, False),
    (ENVOY, {"kind": "Service", "group": ""}, True),
    (ENVOY, {"failOpen": True}, False),
    (ENVOY, {"retry": {"numRetries": 2}}, False),
    ("networking.istio.io/v1", {"match": [{"headers": {"x": {}}}]}, False),
]


@pytest.mark.parametrize("is_recorded", [False, True])
@pytest.mark.parametrize(("version", "extra", "is_default"), LISTS)
def test_a_dump_without_managers_keeps_only_the_defaults(version, extra, is_default, is_recorded):
    spec = {"items": [{"name": "a"}]}
    manifest = {"apiVersion": version, "kind": "Any", "metadata": {"name": "a"}, "spec": spec}
    record = {last_applied.ANNOTATION: json.dumps(manifest)} if is_recorded else {}
    metadata = {"name": "a", "uid": "1", "annotations": record}
    live = manifest | {"metadata": metadata, "spec": {"items": [{"name": "a", **extra}]}}
    assert overlay.merge_object(live, manifest)["spec"] == (live["spec"] if is_default else spec)


@pytest.mark.parametrize(
    ("extra", "is_default"),
    [({"resources": {"limits": {"cpu": "1"}}}, True), ({"args": ["-v"]}, False)],
)
def test_a_list_that_a_patch_added_to_a_container_is_no_webhooks_default(extra, is_default):
    manifest = model({"containers": [{"image": "a"}]})
    record = {last_applied.ANNOTATION: json.dumps(manifest)}
    live = model({"containers": [{"image": "a", **extra}]}, uid="1", annotations=record)
    assert (
        overlay.merge_object(live, manifest)["spec"] == (live if is_default else manifest)["spec"]
    )
