"""Resolution of the graphs that a request reaches, and of their steps' URLs."""

from typing import Any

import pytest

from ingressctl.api.refs import Ref
from ingressctl.core.compat.differences import Compat
from ingressctl.core.model import Service
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.explain import graph_resolver
from tests.unit.sources.kserve.inferencegraph import builders

IG = ("serving.kserve.io", "InferenceGraph")


def graph(name: str, *steps: dict[str, Any]) -> dict[str, Any]:
    return {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {"name": name, "namespace": "a"},
        "spec": {"nodes": {"root": {"routerType": "Sequence", "steps": list(steps)}}},
    }


def owned(name: str, owner: str) -> dict[str, Any]:
    reference = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "name": owner,
        "controller": True,
    }
    metadata = {"name": name, "namespace": "a", "ownerReferences": [reference]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata}


def test_a_service_leads_to_the_graph_that_owns_it() -> None:
    world = Snapshot.of([graph("g", {"serviceName": "x"}), owned("anything", "g")])
    found = graph_resolver.find_by_service(Service("a", "anything"), world)
    assert found is not None
    assert found["metadata"]["name"] == "g"


def test_a_revision_leads_to_the_graph_of_its_name() -> None:
    world = Snapshot.of([graph("g", {"serviceName": "x"})])
    assert graph_resolver.find_by_service(Service("a", "g-00001"), world) is not None
    assert graph_resolver.find_by_service(Service("a", "g-1"), world) is None
    assert graph_resolver.find_by_service(Service("b", "g"), world) is None


def test_unready_service_resolves_to_its_cluster_local_name() -> None:
    world = Snapshot.of([graph("g", {"serviceName": "x"}, {"serviceUrl": "http://out/p"})])
    obj = world.get(Ref(*IG, "a", "g"))
    assert obj is not None
    ready = graph_resolver.resolve(obj, world, Settings(), {})
    assert list(graph_resolver.list_urls(ready.spec)) == [
        "http://x.a.svc.cluster.local/",
        "http://out/p",
    ]


def test_urls_are_replaced_where_they_are() -> None:
    world = Snapshot.of([graph("g", {"nodeName": "root"}, {"serviceUrl": "http://out/p"})])
    obj = world.get(Ref(*IG, "a", "g"))
    assert obj is not None
    spec = graph_resolver.resolve(obj, world, Settings(), {}).spec
    changed = graph_resolver.rewrite_urls(spec, lambda url: url.replace("out", "in"))
    assert list(graph_resolver.list_urls(changed)) == ["http://in/p"]


def configured(compat: str, names: list[str]) -> str | None:
    """PROPAGATE_HEADERS of the router of a graph where the configuration has these names."""
    obj = builders.graph()
    world = Snapshot.of([builders.config({"headers": {"propagate": names}}), obj])
    return graph_resolver.resolve(obj, world, Settings(compat=Compat.parse(compat)), {}).propagate


@pytest.mark.parametrize(
    ("compat", "names", "text"),
    [
        ("better", ["x-a", "x-b"], "x-a,x-b"),
        ("better", ["x-(a,b)"], '["x-(a,b)"]'),
        ("better", [], None),
        ("kserve", [], ""),
        ("kserve", ["x-(a,b)"], "x-(a,b)"),
    ],
)
def test_propagated_headers_match_the_router_deployment(
    compat: str, names: list[str], text: str | None
) -> None:
    """Under `--compat kserve`, an empty list propagates every header."""
    assert configured(compat, names) == text
    cluster = builders.Cluster.of(
        builders.config({"headers": {"propagate": names}}), builders.graph(), compat=compat
    )
    cluster.reconcile()
    template = cluster.get(builders.DEPLOYMENT)["spec"]["template"]
    (container,) = template["spec"]["containers"]
    environment = {item["name"]: item.get("value", "") for item in container.get("env") or ()}
    assert environment.get("PROPAGATE_HEADERS") == text
