"""What any release has stored opens whole, and an upgrade restarts no pod or rollout."""

import base64
import itertools
import json
import lzma
from pathlib import Path

import msgspec
import pytest

from ingressctl.api.formats import compression
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import model_records, rollout_migrations, rollouts
from ingressctl.api.refs import annotations_of, ref_of
from ingressctl.cluster.controller import last_valid_store
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.status import route_record, route_status
from ingressctl.providers.envoy import last_valid
from ingressctl.reconcile.guard.baseline import Baseline
from ingressctl.reconcile.resources import rbac
from ingressctl.sources.kserve.inferenceservice.status import saved_revisions
from ingressctl.sources.kserve.rollouts import served_specs
from tests import tiers
from tests.simulator import in_cluster_callers, installations
from tests.simulator.cluster import Cluster
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.kserve.rollouts import RolloutsCluster
from tests.simulator.manifests import SERVICE

FOLDER = Path(__file__).parent / "formats"
MOVED = {"model", "modelSuffix", "modelDigest", "suffixes", "digests", "accepted"}
"""The fields that a migration joins. The tests compare the joined identities instead."""
UNUSED = {"room"}
"""0.10.0 stored this estimate, which each reconcile now reads from the quotas."""


def list_files(pattern):
    return sorted(
        (path.name.removesuffix(".json.xz") for path in FOLDER.glob(pattern)), reverse=True
    )


def load(name):
    return json.loads(lzma.decompress((FOLDER / f"{name}.json.xz").read_bytes()))


def find_lost(stored, opened, path=""):
    """Yield the path of each stored value that the opened one lacks."""
    if isinstance(stored, dict) and isinstance(opened, dict):
        for key in stored.keys() - MOVED - UNUSED:
            yield from find_lost(stored[key], opened.get(key), f"{path}.{key}")
    elif isinstance(stored, list) and isinstance(opened, list) and len(stored) == len(opened):
        for index, pair in enumerate(zip(stored, opened, strict=True)):
            yield from find_lost(*pair, f"{path}[{index}]")
    elif stored != opened and (stored or opened is not None):  # an empty default may be omitted
        yield path


def assert_whole(stored, opened):
    assert opened is not None
    assert list(find_lost(json.loads(stored), json.loads(msgspec.json.encode(opened)))) == []


def check_rollout(annotations):
    if text := annotations.get(rollouts.PROGRESS_ANNOTATION):
        stored, progress = json.loads(text), rollouts.parse_progress(annotations)
        handover = get_mapping(stored, "size", "handover")
        if handover.keys() == {"pods"}:  # it had no end, so it starts again
            del stored["size"]["handover"]
        assert_whole(json.dumps(stored), progress)
        parts = (stored.get(key, "") for key in ("model", "modelSuffix", "modelDigest"))
        assert progress.model == "".join(parts)
    if text := annotations.get(rollouts.MODELS_ANNOTATION):
        stored, record = json.loads(text), model_records.parse(annotations)
        assert_whole(text, record)
        prefixes = [
            *stored.get("accepted", ()),
            *(item["model"] for item in stored.get("rejected", ())),
        ]
        endings = (stored.get(key, ()) for key in ("suffixes", "digests"))
        models = map("".join, itertools.zip_longest(prefixes, *endings, fillvalue=""))
        assert [*record.accepted, *(entry.model for entry in record.rejected)] == list(models)


def check_status(obj):
    annotations = get_mapping(obj, "status", "annotations")
    check_rollout(annotations)
    if text := annotations.get(route_record.ANNOTATION):
        assert_whole(compression.decompress(text), route_record.read(obj))
    if text := annotations.get(saved_revisions.ANNOTATION):
        assert_whole(compression.decompress(text), saved_revisions.read(obj["status"]))
    if text := annotations.get(route_status.SERVED_ANNOTATION):
        assert_whole(text, msgspec.json.decode(text, type=list[served_specs.ServedSpec]))


def check_data(name, data):
    if name == rbac.BASELINE:
        (text,) = data.values()
        assert_whole(text, msgspec.json.decode(text, type=Baseline))
    elif name == rbac.LAST_VALID:
        gateway = base64.b64decode(data[last_valid_store.GATEWAY_KEY])
        assert_whole(gateway, last_valid.parse(gateway))
        assert "ingress" in json.loads(base64.b64decode(data[last_valid_store.CONFIG_KEY]))
    elif name == rbac.CERTIFICATES:
        parties = itertools.product(("ca", "server", "client"), ("crt", "key"))
        assert data.keys() == set(map(".".join, parties))
    elif name == rbac.WEBHOOK_CERTIFICATES:
        assert data.keys() >= {"ca.crt", "ca.key", "server.crt", "server.key"}


def test_each_format_has_a_fixture():
    assert sorted(int(name[:2]) for name in list_files("*-standard.*")) == list(range(1, 17))


@pytest.mark.parametrize("name", list_files("*"))
def test_every_record_opens_whole(name):
    for obj in load(name):
        check_status(obj)
        check_rollout(annotations_of(obj))  # the copy for a restore
        check_data(ref_of(obj).name, obj.get("data"))


def build_cluster(name):
    if "-alias-" in name:
        return KServeCluster("istio") if name.endswith("beside") else Cluster(installations.ISTIO)
    if name.endswith("beside"):
        return RolloutsCluster()
    if name.endswith("alone"):
        return Cluster(installations.ENVOY)
    changes = {"write": frozenset({"routes", "workloads"}), "provider": "envoy"}
    return Cluster(installations.Installation("envoy", "envoy", changes=changes))


def describe(objects):
    """Return each Deployment's pod template, and each rollout's position."""
    found = {}
    for obj in objects:
        if ref_of(obj).group_kind == DEPLOYMENT:
            found[ref_of(obj)] = obj["spec"]["template"]
        elif obj["kind"] == "InferenceService" and (progress := rollouts.read_progress(obj)):
            found[ref_of(obj)] = (
                progress.phase,
                progress.step,
                progress.share,
                progress.serving_since,
            )
    return found


def restore(cluster, objects):
    """Let the objects run without a controller."""
    cluster.crash()
    cluster.api.load(objects)
    cluster.pods.sync_all()
    cluster.run(30)


def list_served_specs(cluster):
    annotations = cluster.api.objects[SERVICE]["status"]["annotations"]
    return {entry["spec"] for entry in json.loads(annotations[route_status.SERVED_ANNOTATION])}


ALIASES = list_files("*-alias-*")
CLUSTERS = [name for name in list_files("*") if not (name.endswith("states") or name in ALIASES)]


@pytest.mark.parametrize("name", tiers.sample(CLUSTERS, 3))
def test_an_upgrade_restarts_no_pod_or_rollout(name):
    objects = [obj for obj in load(name) if obj["kind"] != "Pod"]
    before = describe(objects)
    with build_cluster(name) as cluster:
        restore(cluster, objects)
        cluster.start()
        cluster.run(120)
        after = describe(cluster.api.objects.values())
    assert {ref: after.get(ref) for ref in before} == before


@pytest.mark.parametrize("name", ALIASES)
def test_an_upgrade_keeps_each_alias_answering_and_restarts_no_predictor(name):
    objects = [obj for obj in load(name) if obj["kind"] != "Pod"]
    is_fallback, host = "fallback" in name, in_cluster_callers.PLAIN.format_host("m")
    before = describe(objects)
    if is_fallback and name.endswith("alone"):  # 0.14 had moved it back to the predictor's Service
        before = {ref: found for ref, found in before.items() if ref.name != "m-transformer"}
    with build_cluster(name) as cluster:
        restore(cluster, objects)
        in_cluster_callers.require_answers(cluster, host)
        hosts, served = cluster.network.list_loaded_hosts(), list_served_specs(cluster)
        cluster.start()
        cluster.run(180)
        after = describe(cluster.api.objects.values())
        shares = in_cluster_callers.measure(cluster, host)
        assert set(cluster.network.list_loaded_hosts()) <= set(hosts)
        assert len(served) > 1
        assert list_served_specs(cluster) >= served
    assert shares == ({"v1": 100} if is_fallback else {"v1": 80, "v2": 20})
    assert {ref: after.get(ref) for ref in before} == before


@pytest.mark.parametrize(
    ("stored", "migrated"),
    [
        ({"message": "waiting for it (IC7213)", "waitingSince": "x"}, {"waitingSince": None}),
        ({"message": "waiting for KServe to write", "kserve": {}}, {"wait": "KServe"}),
        ({"message": "waiting for KServe to write", "kserve": {"edit": "1"}}, {"wait": None}),
        ({"message": "a; the stable model is down; b", "isStableDown": True}, {"message": "a"}),
        ({"size": {"handover": {"pods": 3}}}, {"size": {}}),
        ({"size": {"handover": {"pods": 0}}}, {"size": {"handover": {"pods": 0}}}),
        ({"model": "a", "modelSuffix": ".b", "modelDigest": "@c"}, {"model": "a.b@c"}),
    ],
)
def test_the_states_that_no_fixture_has_are_migrated(stored, migrated):
    progress = json.loads(rollout_migrations.migrate_progress(json.dumps(stored)))
    assert {key: progress.get(key) for key in migrated} == migrated
