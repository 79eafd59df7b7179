"""The router refuses the tags that the controller's filters do not allow."""

import orjson
import pytest

from ingressctl.core.compat.differences import BETTER
from ingressctl.dataplane.router.runtime import graph_loader
from tests.unit.dataplane.router.fake_upstream import (
    FakeUpstream,
    graph,
    parse_body,
    run_graph,
    step,
)

FILTER = {"header": "Knative-Serving-Tag", "allowed": ["stable"], "error": "call the tag's host"}
GRAPH = graph("Sequence", step("a"), spec={"tagFilters": [FILTER]})


@pytest.mark.parametrize("tags", [[], [b""], [b"stable"]])
async def test_an_allowed_tag_or_none_reaches_the_step(tags):
    upstream = FakeUpstream(a={"predictions": [1]})
    headers = ((b"knative-serving-tag", tag) for tag in tags)
    assert (await run_graph(GRAPH, upstream, None, *headers)).status == 200


@pytest.mark.parametrize("tags", [[b"blue"], [b"Stable"], [b"stable", b"blue"], [b"\xff"]])
async def test_any_other_tag_is_refused_before_a_step_is_called(tags):
    upstream = FakeUpstream()
    headers = ((b"knative-serving-tag", tag) for tag in tags)
    response = await run_graph(GRAPH, upstream, None, *headers)
    assert (response.status, parse_body(response)["cause"]) == (400, FILTER["error"])
    assert not upstream.calls


def test_the_filters_of_a_mounted_graph_are_no_unknown_field():
    loaded = graph_loader.parse(orjson.dumps(GRAPH), BETTER, name="graph.json")
    assert (loaded.spec.tagFilters[0].allowed, loaded.unknown) == (("stable",), ())
