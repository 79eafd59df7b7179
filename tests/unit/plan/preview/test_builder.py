"""A preview of files against a baseline: what changes, and why."""

import json
import random
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.cli import plugins
from ingressctl.core.compat.differences import Compat
from ingressctl.core.results.outcome import Origin
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests import loader, overlay
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.preview import builder, diff
from ingressctl.plan.simulate import config_overrides, directory_base, engine, workload_completion
from ingressctl.reconcile import pipeline
from tests import tiers, worlds
from tests.unit.sources.kserve.inferencegraph import builders

INPUTS = Path(__file__).parents[3] / "cli" / "inputs"
NOW = datetime(2026, 1, 1, tzinfo=UTC)
PROVIDERS = plugins.load_providers()
MODEL = Ref("serving.kserve.io", "InferenceService", "team-a", "churn")


def read(name: str) -> list[Document]:
    return list(loader.parse((INPUTS / name).read_bytes(), name).documents)


def base(*more: str) -> Snapshot:
    names = ("base/config.yaml", *more)
    return deploy(Snapshot.of(item.obj for name in names for item in read(name)), Settings())


def deploy(world: Snapshot, settings: Settings) -> Snapshot:
    laid = overlay.build(world, [], namespace="default")
    laid = directory_base.deploy_base(laid, settings, now=NOW, providers=PROVIDERS, whole=True)
    return Snapshot.of(omit_keys(obj, "status") for obj in laid.base)


def show(
    world: Snapshot, documents: list[Document], compat: str = "better", **options: Any
) -> builder.Preview:
    laid = overlay.build(world, documents, namespace="default")
    settings = Settings(compat=Compat.parse(compat), fresh=laid.fresh)
    return builder.build_preview(laid, settings, now=NOW, providers=PROVIDERS, **options)


def edited(document: Document, **spec: Any) -> Document:
    return Document({**document.obj, "spec": {**document.obj["spec"], **spec}}, document.origin)


def test_a_new_model_creates_its_routes_and_no_workloads() -> None:
    seen = show(base(), read("model.yaml"))
    assert [(change.action, change.ref.kind) for change in seen.iter_changes()] == [
        ("created", "InferenceService"),
        ("created", "HTTPRoute"),
        ("created", "HTTPRoute"),
    ]


def test_a_raised_canary_changes_the_weights_and_nothing_else() -> None:
    (model,) = read("model.yaml")
    canary = [{**model.obj["spec"]["canary"][0], "trafficPercent": 25}]
    seen = show(base("model.yaml"), [edited(model, canary=canary)])
    routes = [change for change in seen.iter_changes() if change.ref.kind == "HTTPRoute"]
    for change in routes:
        assert {
            (field.old, field.new) for field in diff.compare_fields(change.before, change.after)
        } == {
            (90, 75),
            (10, 25),
        }
    assert len(routes) == 2
    assert seen.count_by_switch() == {}


def test_overlay_keeps_server_metadata_and_takes_the_rest_from_the_file() -> None:
    (model,) = read("model.yaml")
    held = {
        **model.obj,
        "metadata": {
            **model.obj["metadata"],
            "uid": "u-1",
            "creationTimestamp": "2026-01-01T00:00:00Z",
            "ownerReferences": [{"kind": "App", "name": "a"}],
            "labels": {"old": "label"},
            "annotations": {"old": "annotation"},
        },
        "status": {"url": "http://x"},
    }
    merged = overlay.merge_object(held, model.obj)
    assert merged["metadata"]["uid"] == "u-1"
    assert merged["metadata"]["ownerReferences"] == [{"kind": "App", "name": "a"}]
    assert merged["metadata"]["labels"] == {"team": "crm"}
    assert "old" not in merged["metadata"]["annotations"]
    assert merged["status"] == {"url": "http://x"}
    assert overlay.merge_object(held, {**model.obj, "status": {"url": "http://y"}})["status"] == {
        "url": "http://y"
    }


def test_configuration_change_lists_the_affected_services() -> None:
    world = base("model.yaml")
    texts = ["inferenceservice-config.ingress.ingressDomain=x.org"]
    (section,) = show(
        world, list(config_overrides.build_documents(texts, world, Settings()))
    ).sections
    assert section.ref.kind == "ConfigMap"
    assert section.origin == Origin("--set")
    assert [moved.ref for moved in section.affected] == [MODEL]
    hosts = [
        change.after["spec"]["hostnames"]
        for change in section.affected[0].generated
        if change.after
    ]
    assert hosts == [["churn-team-a.x.org"], ["churn-predictor-team-a.x.org"]]


def test_order_of_input_and_base_changes_nothing() -> None:
    documents = read("model.yaml")
    objects = list(base("model.yaml"))
    canary = [{**documents[0].obj["spec"]["canary"][0], "trafficPercent": 1}]
    written = [edited(documents[0], canary=canary)]
    first = [
        list(diff.format_unified(change))
        for change in show(Snapshot.of(objects), written).iter_changes()
    ]
    random.Random(1).shuffle(objects)
    again = [
        list(diff.format_unified(change))
        for change in show(Snapshot.of(objects), written).iter_changes()
    ]
    assert first == again


def test_switch_is_attributed_only_to_changes_it_causes() -> None:
    """A switch removes the stale host. The raised canary weight is attributed to none."""
    (model,) = read("model.yaml")
    world = base("model.yaml")
    held: list[Raw] = []
    for obj in world:
        if obj["kind"] == "HTTPRoute" and obj["metadata"]["name"] == "churn":
            names = [*obj["spec"]["hostnames"], "retired.example.com"]
            held.append({**obj, "spec": {**obj["spec"], "hostnames": names}})
    canary = [{**model.obj["spec"]["canary"][0], "trafficPercent": 25}]
    world = world.overlay(held)
    seen = show(world, [model])
    assert [(change.ref.name, change.differences) for change in seen.iter_changes()] == [
        ("churn", ("Q4",))
    ]
    assert list(show(world, [model], "kserve").iter_changes()) == []
    both = show(world, [edited(model, canary=canary)])
    ids = {change.ref.name: change.differences for change in both.iter_changes()}
    assert ids["churn-predictor"] == ()


def with_retired_host(manager: str) -> Snapshot:
    world = base("model.yaml")
    route = world.get(Ref("gateway.networking.k8s.io", "HTTPRoute", "team-a", "churn"))
    spec = {**route["spec"], "hostnames": [*route["spec"]["hostnames"], "retired.example.com"]}
    metadata = {**route["metadata"], "managedFields": [{"manager": manager}]}
    return world.overlay([{**route, "metadata": metadata, "spec": spec}])


@pytest.mark.parametrize(
    ("manager", "is_edited", "switches", "expected"),
    [
        ("ingressctl-inferenceservice", True, "always", {"Q4": 1}),
        ("ingressctl-inferenceservice", True, "takeover", {}),
        ("ingressctl-inferenceservice", False, "takeover", {"Q4": 1}),
        ("kserve-controller-manager", True, "takeover", {"Q4": 1}),
        ("kserve-controller-manager", True, "never", {}),
    ],
)
def test_switches_cost_simulations_only_when_they_are_shown(
    manager, is_edited, switches, expected, monkeypatch
) -> None:
    (model,) = read("model.yaml")
    scaled = edited(model, predictor={**model.obj["spec"]["predictor"], "maxReplicas": 7})
    world, runs, run = with_retired_host(manager), [], workload_completion.run
    monkeypatch.setattr(workload_completion, "run", lambda *a, **k: runs.append(1) or run(*a, **k))
    seen = show(world, [scaled if is_edited else model], switches=switches)
    assert seen.count_by_switch() == expected
    assert len(runs) <= (16 if expected else 1)


@pytest.mark.parametrize("seed", tiers.sample(range(12), 3))
@pytest.mark.parametrize("compat", ["kserve", "better"])
def test_skipping_passes_for_assumed_readiness_gives_the_same_result(
    seed: int, compat: str
) -> None:
    objects = [_bare(obj) for obj in worlds.generate(seed, graphs=True).objects]
    world = Snapshot.of(objects)
    fresh = frozenset(ref_of(obj) for obj in world if not overlay.is_live(obj))
    settings = Settings(compat=Compat.parse(compat), fresh=fresh)
    short = engine.run(world, settings, now=NOW, providers=PROVIDERS).snapshot
    steps: dict[Ref, pipeline.ReconcileResult] = {}
    for _ in range(engine.MAX_PASSES):
        world = engine.run_one_pass(
            world, settings, now=NOW, sources=pipeline.SOURCES, steps=steps, providers=PROVIDERS
        )
    assert {ref_of(obj): obj for obj in short} == {ref_of(obj): obj for obj in world}


def _bare(obj: Raw) -> Raw:
    if obj["kind"] != "InferenceService":
        return obj
    metadata = {key: value for key, value in obj["metadata"].items() if key != "uid"}
    return {**{key: obj[key] for key in obj if key != "status"}, "metadata": metadata}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("nonsense", "is not CONFIGMAP"),
        ("other.data.x=1", "does not affect routing"),
        ("ingress.provider=x", "use inferenceservice-config.ingress.provider"),
        ("inferenceservice-config.ingress=1", "data.ingress"),
        ("config-domain.x.y=1", "does not contain a JSON object"),
    ],
)
def test_invalid_set_override_is_rejected(text: str, message: str) -> None:
    held = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "config-domain", "namespace": "knative-serving"},
        "data": {"x": "not json"},
    }
    with pytest.raises(config_overrides.OverrideError, match=message):
        config_overrides.build_documents([text], Snapshot.of([held]), Settings())


def test_keys_with_dots_and_typed_values_can_be_set() -> None:
    texts = [
        "config-domain.data.models.example.org=",
        "inferenceservice-config.ingress.enableGatewayApi=false",
        "inferenceservice-config.ingress.ingressDomain=3.example",
    ]
    made = {
        item.obj["metadata"]["name"]: item.obj
        for item in config_overrides.build_documents(texts, base(), Settings())
    }
    assert made["config-domain"]["data"] == {"models.example.org": ""}
    ingress = made["inferenceservice-config"]["data"]["ingress"]
    assert '"enableGatewayApi": false' in ingress
    assert '"ingressDomain": "3.example"' in ingress


@pytest.mark.parametrize("setting", ["urlScheme=http", "ingressClassName=istio"])
def test_a_setting_without_config_map_leaves_the_other_shipped_values(setting: str) -> None:
    """An override that equals the shipped value changes no route."""
    (model,) = read("model.yaml")
    plain = show(Snapshot({}), [model])
    made = config_overrides.build_documents(
        [f"inferenceservice-config.ingress.{setting}"], Snapshot({}), Settings()
    )
    tried = show(Snapshot({}), [model, *made])
    routes = [
        {change.ref: change.after for change in seen.iter_changes()} for seen in (plain, tried)
    ]
    assert routes[1].pop(ref_of(made[0].obj))
    assert routes[0] == routes[1]


def test_unknown_field_is_reported_at_its_original_path() -> None:
    """Defaulting moves `sklearn` to `model`, but the user wrote `sklearn`."""
    (document,) = read("model.yaml")[:1]
    misspelt = edited(document, predictor={"sklearn": {"storageURI": "s3://m"}})
    paths = [item.path for item in show(base(), [misspelt]).findings if item.code == "IC1120"]
    assert paths == ["spec.predictor.sklearn.storageURI"]


GRAPH = """
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: animals
  namespace: team-a
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  nodes: {root: {routerType: Sequence, steps: [{serviceName: cats}]}}
"""
SERVICE = """
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: cats
  namespace: team-a
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  predictor:
    containers:
    - name: kserve-container
      image: cats
      env: [{name: PROTOCOL, value: v1}]
"""


ROUTER = ("Deployment", "animals")


def written(*texts: str) -> list[Document]:
    return [doc for text in texts for doc in loader.parse(text.encode(), "w.yaml").documents]


def whole(world: Snapshot, documents: list[Document]) -> builder.Preview:
    laid = overlay.build(world, documents, namespace="default")
    settings = Settings(fresh=laid.fresh, write=frozenset({"routes", "workloads"}))
    return builder.build_preview(laid, settings, now=NOW, providers=PROVIDERS)


def running(*objects: Raw) -> Snapshot:
    """A converged cluster in which graph routers can be created."""
    (config,) = base().list(("", "ConfigMap"))
    data = {**config["data"], "router": json.dumps(builders.ROUTER)}
    settings = Settings(write=frozenset({"routes", "workloads"}))
    return deploy(base().overlay([{**config, "data": data}, *objects]), settings)


def test_waiting_graph_is_created_with_its_service() -> None:
    world = running(*(item.obj for item in written(GRAPH)))
    alone, both = whole(world, written(SERVICE)), whole(world, written(SERVICE, GRAPH))
    for seen in (alone, both):
        router = next(change for change in seen.iter_changes() if change.ref[1::2] == ROUTER)
        assert (router.action, router.differences) == ("created", ())


def test_service_change_shows_its_effect_on_graphs() -> None:
    world = running(*(item.obj for item in written(SERVICE, GRAPH)))
    seen = whole(world, written(SERVICE.replace("value: v1", "value: v2")))
    assert ROUTER in {change.ref[1::2] for change in seen.iter_changes()}
    assert any("/v2/models/cats/infer" in line for line in seen.sample_requests)
