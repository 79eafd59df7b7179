"""A restore of Knative-mode services changes no pod template and promotes no canary."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from ingressctl.api.knative import ingresses, keys
from ingressctl.api.kserve import rollouts
from ingressctl.api.refs import controller_ref, labels_of, owner_of, ref_of
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.finding_codes import codes
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import adoption
from tests import tiers
from tests.apiserver.backups import LABELS, Backup, stop_clock
from tests.apiserver.replica import eventually, running_replica
from tests.controller.rollouts import GATED, reach
from tests.controller.steps import SERVICE, list_kind
from tests.kingress.builders import build
from tests.serving.canaries import (
    ABANDONED,
    CANARY,
    CONFIG,
    NAME,
    NEXT,
    SPLIT,
    STABLE,
    apply,
    build_service,
    list_splits,
    read_split,
    wait_for_split,
)
from tests.serving.cluster import (
    KINGRESS,
    KSERVICE,
    SETTINGS,
    config_map,
    configure,
    is_ready,
    kservice,
)

pytestmark = pytest.mark.virtual_clock


ISTIO_CLASS = ingresses.expand_class("istio")
WITH_ISTIO = configure(
    replace(SETTINGS, ingress_classes=frozenset({ISTIO_CLASS})), options=CONFIG.options
)


async def back_up_canary(cluster, percent=10):
    """Return the backup of a service with a stable revision, an abandoned canary and a new one."""
    server = cluster.server
    async with cluster.run(CONFIG):
        for version, share, split in (
            (1, None, {STABLE: 100}),
            (2, 10, {STABLE: 90, ABANDONED: 10}),
            (3, 10, SPLIT),
            (3, percent, SPLIT if percent else {STABLE: 100}),
        ):
            apply(server, build_service(version, share))
            await wait_for_split(server, split)
        await eventually("in reserve", lambda: get_routing_state(server, ABANDONED) == "reserve")
    return save(server)


def save(server):
    backup = Backup(server)
    # The simulated Deployment controller creates these, with their status.
    backup.objects = [obj for obj in backup.objects if obj["kind"] != "Pod"]
    return backup


def get_routing_state(server, revision):
    return labels_of(server.get("Revision", revision))[keys.ROUTING_STATE]


def get_templates(objects):
    deployments = (obj for obj in objects if obj["kind"] == "Deployment")
    return {ref_of(obj).name: obj["spec"]["template"] for obj in deployments}


def list_warnings(server):
    return {event["reason"] for event in server.list_events() if event["type"] == "Warning"}


@pytest.mark.parametrize("seed", tiers.sample(["velero", "reversed", 1, 2]))
async def test_a_canary_keeps_its_split_in_any_order(cluster, monkeypatch, seed):
    server, backup = cluster.server, await back_up_canary(cluster)
    since, finish = server.objects.version, stop_clock(monkeypatch)
    async with cluster.run(CONFIG):
        await backup.restore_slowly(seed)
        await eventually("adopted", lambda: list_orphans(server, backup) == [])
        finish()
        await wait_for_split(server, SPLIT)
        assert get_templates(server.objects.everything()) == get_templates(backup.objects)
        assert all(split == SPLIT for split in list_splits(server, since))
        assert get_routing_state(server, ABANDONED) == "reserve"

        apply(server, build_service(4, 10))
        await wait_for_split(server, {STABLE: 90, NEXT: 10})
        await eventually("in reserve", lambda: get_routing_state(server, CANARY) == "reserve")
    assert not list_warnings(server)


@pytest.mark.slow
@pytest.mark.parametrize("excluded", [(), ("Ingress", "VirtualService")])
async def test_a_canary_keeps_its_split_in_a_mapped_namespace(cluster, excluded):
    server, backup = cluster.server, await back_up_canary(cluster)
    await backup.restore([o for o in backup.map_namespace("team-b") if o["kind"] not in excluded])
    async with cluster.run(CONFIG):
        await eventually("Ready", lambda: is_ready(server.get(SERVICE, "iris", "team-b")))
    ingress = server.get(KINGRESS, NAME, "team-b")
    assert read_split(ingress) == SPLIT
    assert "team-a" not in str(ingress["spec"])


def list_orphans(server, backup):
    owned = {ref_of(obj) for obj in backup.objects if controller_ref(obj)}
    stored = (obj for obj in server.objects.everything() if not controller_ref(obj))
    return [ref for ref in map(ref_of, stored) if ref in owned]


@pytest.mark.slow
@pytest.mark.parametrize("options", [{"labels": {}}, {"status": True}])
async def test_a_reverted_canary_gets_no_traffic(cluster, options):
    server, backup = cluster.server, await back_up_canary(cluster, percent=0)
    await backup.restore(**options)
    since = server.objects.version
    async with cluster.run(CONFIG):
        await wait_for_split(server, {STABLE: 100})
        await eventually("adopted", lambda: list_orphans(server, backup) == [])
        await cluster.settle()
    assert get_templates(server.objects.everything()) == get_templates(backup.objects)
    assert all(split == {STABLE: 100} for split in list_splits(server, since))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("plan", "progress", "split"),
    [
        (GATED, {"phase": "RolledBack", "weight": 0}, {STABLE: 100}),
        (
            "steps: [{weight: 10}, {weight: 50, pause: 1h}, {weight: 100}]",
            {"weight": 50},
            {STABLE: 50, ABANDONED: 50},
        ),
    ],
)
async def test_a_rollout_continues_where_it_was(cluster, plan, progress, split):
    server, annotations = cluster.server, {rollouts.PLAN_ANNOTATION: plan}
    async with cluster.run(CONFIG):
        apply(server, build_service(1, **annotations))
        await wait_for_split(server, {STABLE: 100})
        apply(server, build_service(2, **annotations))
        await reach(server, **progress)
        await wait_for_split(server, split)
    await save(server).restore()
    since = server.objects.version
    async with cluster.run(CONFIG):
        await reach(server, **progress, share=progress["weight"])
        await wait_for_split(server, split)
    # The canary has no share until its new pod is ready.
    assert all(found in (split, {STABLE: 100}) for found in list_splits(server, since))


@pytest.mark.slow
async def test_a_missing_stable_revision_is_reported_until_it_is_restored(cluster):
    server, backup = cluster.server, await back_up_canary(cluster)
    await backup.restore([obj for obj in backup.objects if STABLE not in ref_of(obj).name])
    assert codes.STABLE_REVISION_NOT_RESTORED in list_codes(simulate(server))
    async with cluster.run(CONFIG):
        await wait_for_split(server, {CANARY: 100})
        await eventually("warned", lambda: "StableRevisionNotRestored" in list_warnings(server))
        assert codes.STABLE_REVISION_NOT_RESTORED in list_codes(simulate(server))
        await backup.restore()
        await wait_for_split(server, SPLIT)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kinds", "revision"), [((SERVICE,), STABLE), ((SERVICE, "Service"), ABANDONED)]
)
async def test_a_service_without_its_revisions_reports_the_true_split(cluster, kinds, revision):
    server, backup = cluster.server, await back_up_canary(cluster)
    kept = (obj for obj in backup.objects if obj["kind"] in kinds and obj["apiVersion"] != "v1")
    await backup.restore(kept)
    async with cluster.run(CONFIG):
        await wait_for_split(server, {revision: 100})
        await eventually("warned", lambda: "StableRevisionNotRestored" in list_warnings(server))
        apply(server, build_service(3, 100))
        await eventually("promoted", lambda: get_stable(server) == revision)
    assert codes.STABLE_REVISION_NOT_RESTORED not in list_codes(simulate(server))


def get_stable(server):
    component = server.get(SERVICE, "iris")["status"]["components"]["predictor"]
    return component.get("latestRolledoutRevision")


@pytest.mark.slow
async def test_children_are_not_served_without_their_owner(cluster):
    server, backup = cluster.server, await back_up_canary(cluster)
    await backup.restore([obj for obj in backup.objects if obj["kind"] != SERVICE])
    async with cluster.run(CONFIG):
        await eventually("warned", lambda: "OwnerNotRestored" in list_warnings(server))
        await cluster.settle()
        assert not server.get(KSERVICE, NAME).get("status")
        assert codes.OWNER_NOT_RESTORED in list_codes(simulate(server))
        await backup.restore()
        await wait_for_split(server, SPLIT)


async def test_a_domain_is_not_served_without_its_mapping(cluster):
    server, domain = cluster.server, "shop.test"
    ref = {"apiVersion": "v1", "kind": "Service", "name": "web"}
    server.put(
        config_map("config-network", {"autocreate-cluster-domain-claims": "true"}),
        build("v1", "Service", "web", "team-a", spec={"ports": [{"port": 80}]}),
        build("serving.knative.dev/v1beta1", "DomainMapping", domain, "team-a", spec={"ref": ref}),
    )

    def is_served():
        return domain in str([obj["spec"] for obj in list_kind(server, "VirtualService")])

    async with running_replica(cluster.kubeconfig, WITH_ISTIO):
        await eventually("served", is_served)
    backup = save(server)
    await backup.restore([obj for obj in backup.objects if obj["kind"] != "DomainMapping"])
    assert is_served()
    async with running_replica(cluster.kubeconfig, WITH_ISTIO):
        await eventually("removed", lambda: not is_served())
        await eventually("warned", lambda: "OwnerNotRestored" in list_warnings(server))
        await backup.restore([obj for obj in backup.objects if obj["kind"] == "DomainMapping"])
        await eventually("served again", is_served)
        await eventually("adopted", lambda: controller_ref(server.get(KINGRESS, domain)))


async def test_a_kingress_without_its_owner_can_be_deleted(cluster):
    server, finalizers = cluster.server, [ingresses.FINALIZER]
    labels = {keys.DOMAIN_MAPPING_UID: "gone", "velero.io/restore-name": "nightly-1"}
    annotations = {"networking.knative.dev/ingress.class": ISTIO_CLASS}
    meta = {"labels": labels, "annotations": annotations, "finalizers": finalizers}
    server.put(
        build(
            "networking.internal.knative.dev/v1alpha1",
            "Ingress",
            "shop.test",
            "team-a",
            meta=meta,
            spec={},
        )
    )
    async with running_replica(cluster.kubeconfig, WITH_ISTIO):
        await eventually("warned", lambda: "OwnerNotRestored" in list_warnings(server))
        server.delete(KINGRESS, "shop.test")
        await eventually("deleted", lambda: not server.get(KINGRESS, "shop.test"))


async def test_the_child_of_a_restored_kingress_needs_no_mapping_of_its_name():
    labels = {**LABELS, keys.DOMAIN_MAPPING_UID: "1"}
    parent = build(ingresses.API_VERSION, "Ingress", "shop.test", "team-a", meta={"uid": "2"})
    meta = {"uid": "3", "labels": labels, "ownerReferences": [owner_of(parent).reference()]}
    child = build(ingresses.API_VERSION, "Ingress", "shop.test--ep", "team-a", meta=meta)
    reader = Reader(Snapshot.of((parent, child)), SETTINGS, providers={})
    assert adoption.wait_for_owner(child, reader) is None


@pytest.mark.slow
async def test_the_name_of_a_missing_pinned_revision_is_not_reused(cluster):
    server = cluster.server
    traffic = [{"revisionName": "hello-00001", "percent": 90}, {"percent": 10}]
    async with cluster.run(CONFIG):
        await cluster.deploy(kservice())
        await cluster.deploy(kservice(version="2", traffic=traffic))
    backup = save(server)
    await backup.restore(backup.objects[-1:])
    async with cluster.run(CONFIG):
        await eventually("warned", lambda: "RevisionNotRestored" in list_warnings(server))
    assert [ref_of(obj).name for obj in list_kind(server, "Revision")] == ["hello-00002"]


@pytest.mark.slow
async def test_an_old_revision_starts_no_pod(cluster):
    server, backup = cluster.server, await back_up_canary(cluster)
    name = f"{ABANDONED}-deployment"
    next(obj for obj in backup.objects if ref_of(obj).name == name)["spec"]["replicas"] = 0
    await backup.restore()
    async with cluster.run(CONFIG):
        await wait_for_split(server, SPLIT)
        await eventually("usable", lambda: is_ready(server.get("Revision", ABANDONED)))
    assert server.get("Deployment", name)["metadata"]["generation"] == 1


def simulate(server, *manifests):
    settings = replace(SETTINGS, assume="ready")
    snapshot = Snapshot.of((*server.objects.everything(), *manifests))
    return engine.run(snapshot, settings, now=datetime.now(UTC))


def list_codes(simulation):
    return {finding.code for step in simulation.steps for finding in step.findings}


@pytest.mark.slow
async def test_a_simulation_predicts_the_adoption(cluster):
    server, backup = cluster.server, await back_up_canary(cluster)
    await backup.restore()
    result = simulate(server)
    assert codes.OBJECT_NOT_OWNED not in list_codes(result)
    assert get_templates(result.snapshot) == get_templates(backup.objects)
    assert read_split(result.snapshot.get(ref_of(server.get(KINGRESS, NAME)))) == SPLIT


@pytest.mark.slow
async def test_a_simulation_predicts_the_adoption_by_a_new_manifest(cluster):
    server, backup = cluster.server, await back_up_canary(cluster)
    (owner,) = (obj for obj in backup.objects if obj["kind"] == "InferenceService")
    await backup.restore([obj for obj in backup.objects if obj is not owner])
    metadata = {key: owner["metadata"][key] for key in ("name", "namespace", "annotations")}
    manifest = {key: owner[key] for key in ("apiVersion", "kind", "spec")} | {"metadata": metadata}
    result = simulate(server, manifest)
    assert not [error for step in result.steps for error in step.errors]
    assert controller_ref(result.snapshot.get(ref_of(server.get(KSERVICE, NAME)))) == ref_of(owner)
    assert read_split(result.snapshot.get(ref_of(server.get(KINGRESS, NAME)))) == SPLIT
