"""`explain` and `check` on graphs."""

from ingressctl.api.kserve.config import config_checks
from ingressctl.api.refs import Ref, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.routing import host_tables
from tests.unit.sources.kserve.inferencegraph.builders import (
    GRAPH,
    Cluster,
    build_ready_cluster,
    config,
    graph,
    service,
)


def relevant(host: str, *objects: object) -> set[str]:
    world = Snapshot.of([config(), *objects])  # type: ignore[list-item]
    found = host_tables.relevant(map(ref_of, world), Request("POST", host, "/"), world, Settings())
    return {ref.name for ref in found if ref.kind != "ConfigMap"}


def test_with_a_graph_stays_all_that_it_leads_to() -> None:
    over = graph({"graphName": "pipe", "fallback": {"serviceName": "spare"}}, name="over")
    pipe = graph({"serviceName": "iris"})
    others = (service("iris"), service("spare"), service("idle"), graph(name="alone"))
    assert relevant("over-team-a.example.com", over, pipe, *others) == {
        "over",
        "pipe",
        "iris",
        "spare",
    }
    assert relevant("iris-team-a.example.com", over, pipe, *others) == {"iris"}
    assert relevant("alone-team-a.example.com", over, pipe, *others) == {"alone"}


def test_a_loop_of_graphs_ends_the_search() -> None:
    one, two = graph({"graphName": "b"}, name="a"), graph({"graphName": "a"}, name="b")
    assert relevant("b.example.com", one, two) == {"a", "b"}


def test_a_configuration_that_graphs_cannot_use_is_found_where_it_stands() -> None:
    cluster = build_ready_cluster()
    cluster.put(config({"cpuLimit": "lots"}))
    (finding,) = cluster.reconcile().findings
    assert (finding.code, finding.path) == ("IC1102", "data.router")
    assert finding.refs[0] == Ref("", "ConfigMap", "kserve", "inferenceservice-config")


def test_a_configuration_without_the_key_router_is_found_where_a_graph_needs_it() -> None:
    """Services do not need the key, so the ConfigMap is invalid only for graphs."""
    without = config()
    without = {**without, "data": {k: v for k, v in without["data"].items() if k != "router"}}
    step = Cluster.of(without, graph()).reconcile(GRAPH)
    assert [fault.where for fault in step.errors] == ["config"]
    (finding,) = step.findings
    assert (finding.code, finding.path) == ("IC1102", "data.router")
    assert config_checks.find_errors(without["data"], gateway_optional=True) == ()
