"""Fields that KServe's manager wrote are removed with the spec, and others' fields are kept."""

import copy

import pytest
import yaml

from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.drift import leftovers, managed_fields, workloads
from ingressctl.reconcile.writes.write_conflicts import ConflictTracker
from ingressctl.reconcile.writes.write_plan import Apply
from tests.apiserver.field_ownership import merge_patch
from tests.cases.server_defaults import apply_defaults
from tests.cli.cli_runner import run
from tests.takeover.recordings import FOLDERS
from tests.unit.plan.simulate.simulation import MODEL, Simulation, service

OURS = "ingressctl-inferenceservice"
RESTARTED = {"kubectl.kubernetes.io/restartedAt": "2026-12-01T00:00:00Z"}
DEPLOYMENT = Ref("apps", "Deployment", "team-a", "iris-predictor")
KSVC = Ref("serving.knative.dev", "Service", "team-a", "iris-predictor")
GPU = {"resources": {"limits": {"example.com/gpu": "1"}}}
FIELDS = {
    "nodeSelector": ({"nodeSelector": {"pool": "a"}}, {"nodeSelector": None}),
    "one node label": ({"nodeSelector": {"pool": "a", "gpu": ""}}, {"nodeSelector": {"gpu": None}}),
    "tolerations": ({"tolerations": [{"operator": "Exists"}]}, {"tolerations": None}),
    "serviceAccountName": ({"serviceAccountName": "models"}, {"serviceAccountName": None}),
    "gpu": ({"model": GPU}, {"model": {"resources": None}}),
    "timeout": ({"timeout": 45}, {"timeout": None}),
}


def to_field_set(value, keyed):
    """Return what a client owns after creating `value`. Only `keyed` lists are not atomic."""
    tree = {}
    for name, inner in value.items():
        if name in keyed:
            items = {f'k:{{"name":"{item["name"]}"}}': to_field_set(item, ()) for item in inner}
            tree[f"f:{name}"] = items
        else:
            is_granular = isinstance(inner, dict) and name not in ("nodeSelector", "selector")
            tree[f"f:{name}"] = to_field_set(inner, keyed) if is_granular else {}
    return tree


def entry(manager, fields, operation="Update", keyed=()):
    return {"manager": manager, "operation": operation, "fieldsV1": to_field_set(fields, keyed)}


def deploy_like_kserve(ref, predictor):
    mode = "Standard" if ref == DEPLOYMENT else "Knative"
    cluster = Simulation(service(mode, predictor=merge_patch(MODEL, predictor)))
    stored = copy.deepcopy(apply_defaults(cluster.snapshot.get(ref)))
    keyed = ("containers",) if ref == DEPLOYMENT else ()
    owner = entry("manager", {"spec": stored["spec"]}, keyed=keyed)
    stored["metadata"] |= {"uid": "u", "managedFields": [owner]}
    cluster.snapshot = cluster.snapshot.overlay([managed_fields.compact(stored)])
    return cluster, stored


def edit_as(manager, stored, patch):
    entries = [*stored["metadata"]["managedFields"], entry(manager, patch)]
    return merge_patch(stored, {**patch, "metadata": {"managedFields": entries}})


@pytest.mark.parametrize(
    ("ref", "field"),
    [
        (ref, name)
        for ref in (DEPLOYMENT, KSVC)
        for name in FIELDS
        if name != "timeout" or ref == KSVC
    ],
)
def test_a_removed_field_is_removed_from_the_workload(ref, field):
    present, removal = FIELDS[field]
    cluster, stored = deploy_like_kserve(ref, present)
    cluster.reconcile()
    assert cluster.specs[ref] == stored["spec"]
    cluster.patch({"spec": {"predictor": removal}})
    fresh, _ = deploy_like_kserve(ref, merge_patch(present, removal))
    result = apply_defaults(cluster.snapshot.get(ref))["spec"]["template"]
    assert result == fresh.specs[ref]["template"] != stored["spec"]["template"]


@pytest.mark.parametrize("ref", [DEPLOYMENT, KSVC], ids=lambda ref: ref.kind)
@pytest.mark.parametrize("field", ["nodeSelector", "gpu", "label"])
def test_a_simulated_write_releases_the_fields_that_it_removes(ref, field):
    """Otherwise a preview never sees the new template as written, and keeps a canary at 0%."""
    label = {"labels": {"tier": "gold"}}, {"labels": None}
    present, removal = {**FIELDS, "label": label}[field]
    mode = "Standard" if ref == DEPLOYMENT else "Knative"
    cluster = Simulation(service(mode, predictor=merge_patch(MODEL, present)))
    stored = cluster.snapshot.get(ref)
    ours = entry(OURS, {"spec": stored["spec"]}, "Apply", keyed=("containers",))
    foreign = entry("kubectl", {"metadata": {"labels": {"team": "a"}}})
    cluster.patch({"metadata": {"managedFields": [ours, foreign]}}, ref)

    cluster.patch({"spec": {"predictor": removal}})

    written = cluster.snapshot.get(ref)
    assert written["spec"]["template"] != stored["spec"]["template"]
    assert workloads.has_desired_template(written, written)
    kept, other = written["metadata"]["managedFields"]
    assert "f:containers" in kept["fieldsV1"]["f:spec"]["f:template"]["f:spec"]
    assert other == foreign


def test_only_the_leftovers_change_hands():
    _, stored = deploy_like_kserve(DEPLOYMENT, {"serviceAccountName": "models", "model": GPU})
    desired = Simulation(service()).snapshot.get(DEPLOYMENT)
    desired = {**desired, "metadata": stored["metadata"]}
    kserve, ours = leftovers.take_over(stored, desired, OURS)
    gpu = {"f:resources": {"f:limits": {"f:example.com/gpu": {}}}}
    assert (ours["manager"], ours["operation"]) == (OURS, "Apply")
    assert ours["fieldsV1"]["f:spec"]["f:template"]["f:spec"] == {
        "f:containers": {'k:{"name":"kserve-container"}': gpu},
        "f:serviceAccountName": {},
        "f:serviceAccount": {},
    }
    assert "f:replicas" in kserve["fieldsV1"]["f:spec"]
    assert "gpu" not in str(kserve)
    moved = merge_patch(stored, {"metadata": {"managedFields": [kserve, ours]}})
    assert leftovers.take_over(moved, desired, OURS) is None


@pytest.mark.parametrize(
    ("api_version", "uid", "is_taken"),
    [
        ("networking.internal.knative.dev/v1alpha1", "owner", True),
        ("networking.internal.knative.dev/v1alpha1", "another", False),
        ("serving.kserve.io/v1beta1", "owner", False),
    ],
)
def test_the_manager_that_set_a_knative_owner_is_the_predecessor(api_version, uid, is_taken):
    fields = to_field_set({"metadata": {"labels": {"old": "1"}}, "spec": {"exportTo": ["."]}}, ())
    fields["f:metadata"]["f:ownerReferences"] = {f'k:{{"uid":"{uid}"}}': {}}
    meta = {
        "labels": {"old": "1"},
        "ownerReferences": [{"apiVersion": api_version, "uid": "owner", "controller": True}],
        "managedFields": [{"manager": "controller", "operation": "Update", "fieldsV1": fields}],
    }
    route = {"apiVersion": "networking.istio.io/v1", "kind": "VirtualService", "metadata": meta}
    stored = managed_fields.compact({**route, "spec": {"exportTo": ["."]}})
    assert bool(leftovers.take_over(stored, {**route, "metadata": {}}, OURS)) is is_taken
    assert ("old" in managed_fields.get_owned_keys(stored, "labels")) is is_taken


@pytest.mark.parametrize("ref", [DEPLOYMENT, KSVC], ids=lambda ref: ref.kind)
@pytest.mark.parametrize(
    "template",
    [
        {"metadata": {"annotations": RESTARTED}},
        {"metadata": {"labels": {"cost-center": "7"}}},
        {"spec": {"priorityClassName": "high"}},
    ],
    ids=("restart", "label", "pod field"),
)
def test_fields_of_other_managers_are_not_drift_and_survive_an_update(ref, template):
    cluster, stored = deploy_like_kserve(ref, {"nodeSelector": {"pool": "a"}})
    edited = edit_as("kubectl", stored, {"spec": {"template": template}})
    cluster.snapshot = cluster.snapshot.overlay([edited])
    cluster.reconcile()
    assert cluster.specs[ref] == edited["spec"]
    cluster.patch({"spec": {"predictor": {"nodeSelector": None}}})
    updated = cluster.specs[ref]["template"]
    assert "nodeSelector" not in updated["spec"]
    assert merge_patch(updated, template) == updated


def test_deployment_status_update_does_not_count_as_a_revert():
    def deployment(version, generation):
        meta = {"name": "x", "resourceVersion": str(version), "generation": generation}
        return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": meta, "spec": {}}

    tracker, body, actions = ConflictTracker(), deployment(0, 0), []
    for version in range(1, 12, 2):
        apply = Apply(ref_of(body), body, "u", deployment(version, 7))
        actions.append(tracker.decide(apply, DEPLOYMENT, float(version)))
        if actions[-1] != "leave":
            tracker.record_write(apply.ref, deployment(version + 1, 7), actions[-1])
    assert actions[:3] == ["apply", "trim", "leave"]
    assert [finding.code for finding in tracker.get_findings(apply.ref)] == ["IC7103"]


def test_preview_shows_the_removal_and_the_restart_but_no_defaults(tmp_path):
    for path in FOLDERS[0].glob("*.yaml"):
        objects = list(yaml.load_all(path.read_text(), yaml.CSafeLoader))
        for obj in objects:
            if ref_of(obj)[1:] == ("Deployment", "default", "fraud-logged-predictor"):
                obj["spec"]["template"]["spec"]["nodeSelector"] = {"pool": "a"}
                fields = obj["metadata"]["managedFields"][-1]["fieldsV1"]
                fields["f:spec"]["f:template"]["f:spec"]["f:nodeSelector"] = {}
        kept = [obj for obj in objects if "ownerReferences" not in obj["metadata"]]
        if path.stem == "inferenceservices":
            kept = []
        kept += [obj for obj in objects if obj["metadata"]["name"].startswith("fraud-logged")]
        (tmp_path / path.name).write_text(yaml.dump_all(kept, Dumper=yaml.CSafeDumper))
    flags = ("--against", tmp_path, "--write=routes,workloads", "--compat=kserve")
    out = run("preview", "-f", tmp_path / "inferenceservices.yaml", *flags).out
    removed = [line[7:].strip() for line in out.splitlines() if line.startswith("      -")]
    assert removed == ["nodeSelector:", "pool: a"], out
    assert "pod template changes" in out
