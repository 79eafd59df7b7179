"""Each kind of failure, in each position of each node type.

The failing step is wrapped in up to two nodes, and a model reads the outer node's response.
"""

from itertools import product
from typing import Any

import orjson
import pytest

from ingressctl.dataplane.http.interfaces import Response, UpstreamError
from tests.unit.dataplane.router.fake_upstream import (
    FakeUpstream,
    error_response,
    graph,
    lost,
    parse_body,
    run_graph,
    step,
    unreachable,
)

ROUTER_ERROR = b"Failed to process request"
STATUSES = {"unreachable": 502, "lost": 502, "late": 504, "unmatched": 404}
POSITIONS = ("only", "first", "before reader", "last", "member", "all members", "case", "share")


def build_upstream() -> FakeUpstream:
    return FakeUpstream(
        unreachable=unreachable(),
        lost=lost(),
        late=UpstreamError("late", "the step timed out", sent=True),
        refusing=error_response(422),
        garbled=Response(200, [(b"content-encoding", b"gzip")], b"no gzip"),
        healthy={"ok": 1},
        reader=lambda called: orjson.loads(called.body),
    )


def place(failing: dict[str, Any], position: str) -> tuple[str, list[dict[str, Any]]]:
    """Return a node that has the step in a position."""
    return {
        "only": ("Sequence", [failing]),
        "first": ("Sequence", [failing, step("healthy")]),
        "before reader": ("Sequence", [failing, step("reader", data="$response")]),
        "last": ("Sequence", [step("healthy"), failing]),
        "member": ("Ensemble", [{**failing, "name": "bad"}, step("healthy", name="good")]),
        "all members": ("Ensemble", [{**failing, "name": "bad"}]),
        "case": ("Switch", [{**failing, "condition": "instances"}]),
        "share": ("Splitter", [{**failing, "weight": 100}]),
    }[position]


def build_graph(failure: str, positions: tuple[str, ...], dependency: str) -> dict[str, Any]:
    nodes = {"unmatched": ("Switch", [step("healthy", condition="absent")])}
    inner = step(nodeName=failure) if failure in nodes else step(failure)
    for depth, position in enumerate(positions):
        nodes[f"n{depth}"] = place({**inner, "dependency": dependency}, position)
        inner = step(nodeName=f"n{depth}")
    first = {**inner, "dependency": dependency}
    return graph("Sequence", first, step("reader", data="$response"), **nodes)


def can_recover(failure: str, positions: tuple[str, ...]) -> bool:
    """Return whether a healthy model gives the response. Only an Ensemble absorbs a 404."""
    if "member" in positions or positions == ("all members", "first"):
        return True
    return "first" in positions and failure != "unmatched"


@pytest.mark.parametrize("failure", STATUSES)
@pytest.mark.parametrize(
    ("compat", "dependency"), list(product(("better", "kserve"), ("Soft", "Hard")))
)
async def test_no_model_receives_an_error_of_the_router(failure, compat, dependency):
    for positions in (item for depth in range(3) for item in product(POSITIONS, repeat=depth)):
        upstream = build_upstream()
        spec = build_graph(failure, positions, dependency)
        response = await run_graph(spec, upstream, compat=compat)
        if compat == "kserve":
            expected = 500
        elif dependency == "Soft" and can_recover(failure, positions):
            expected = 200
        else:
            expected = STATUSES[failure]
        assert response.status == expected, positions
        assert not [call for call in upstream.calls if ROUTER_ERROR in call.body], positions


@pytest.mark.parametrize("compat", ["better", "kserve"])
@pytest.mark.parametrize("position", POSITIONS)
async def test_a_models_own_error_is_passed_on_unless_the_step_is_hard(compat, position):
    for dependency, status in (("Soft", 200), ("Hard", 422)):
        spec = build_graph("refusing", (position,), dependency)
        assert (await run_graph(spec, build_upstream(), compat=compat)).status == status


@pytest.mark.parametrize("failure", [*STATUSES, "garbled"])
async def test_a_failed_member_is_shown_to_the_client_but_not_to_the_next_model(failure):
    spec = build_graph(failure, ("member", "member"), "Soft")
    good = {"good": {"ok": 1}}
    assert parse_body(await run_graph(spec, build_upstream())) == {"bad": good, **good}

    del spec["nodes"]["root"]["steps"][1]
    shown = parse_body(await run_graph(spec, build_upstream()))
    assert shown["bad"]["bad"]["status"] == STATUSES.get(failure, 502)


async def test_a_condition_can_send_the_request_elsewhere_after_an_error():
    spec = graph("Sequence", step("unreachable"), step("reader", condition="error"))
    assert parse_body(await run_graph(spec, build_upstream())) == {"instances": [1]}
    spec = graph("Sequence", step("unreachable"), step("reader", condition="predictions"))
    assert (await run_graph(spec, build_upstream())).status == 502
