"""Step dependencies, nested nodes, zero weights and the write timeout of the router."""

import pytest

from tests.cases.case_loader import CaseRun
from tests.cases.router import stage

ORDER, PRICE, SOLD_OUT = {"sku": "A7"}, {"cents": 450}, {"problem": "sold out"}
SERVICES = [
    {"name": "price", "body": PRICE},
    {"name": "stock", "status": 409, "body": SOLD_OUT},
    {"name": "slow", "delay": 1.5, "body": {}},
]
both_modes = pytest.mark.parametrize("compat", ["kserve", "better"])


def call(name, **fields):
    return {"name": name, "serviceUrl": f"http://{{{name}}}/", **fields}


def node(kind, *steps):
    return {"routerType": kind, "steps": list(steps)}


def list_failures(compat, nodes, expect, **spec):
    plan = {
        "graph": {"nodes": nodes, **spec},
        "services": SERVICES,
        "request": {"body": ORDER},
        "expect": expect,
    }
    return stage.evaluate(CaseRun("graph-router", "", {"router": plan}, compat, {}))


@both_modes
@pytest.mark.parametrize(
    ("dependency", "expect"),
    [
        ("Hard", {"status": 409, "body": SOLD_OUT, "order": ["stock"]}),
        ("Soft", {"status": 200, "body": PRICE, "order": ["stock", "price"]}),
    ],
)
@pytest.mark.parametrize(
    "inner",
    [
        None,
        node("Switch", call("price", condition="coupon"), call("stock", condition="sku")),
        node("Splitter", call("stock", weight=100, condition="coupon")),
        node("Ensemble", call("stock", dependency="Hard")),
    ],
)
def test_only_a_hard_failure_stops_a_sequence(compat, inner, dependency, expect):
    first = {"nodeName": "inner"} if inner else call("stock")
    nodes = {"root": node("Sequence", first | {"dependency": dependency}, call("price"))}
    assert list_failures(compat, nodes | ({"inner": inner} if inner else {}), expect) == []


@both_modes
@pytest.mark.parametrize(
    ("condition", "expect"),
    [
        ("cents", {"status": 409, "body": SOLD_OUT, "calls": {"stock": [{"body": ORDER}]}}),
        ("sku", {"body": PRICE, "calls": {"stock": []}}),
    ],
)
def test_sequence_condition_reads_the_previous_response(compat, condition, expect):
    root = node("Sequence", call("price"), call("stock", condition=condition, data="$request"))
    assert list_failures(compat, {"root": root}, expect) == []


@pytest.mark.parametrize(("compat", "status"), [("kserve", 500), ("better", 404)])
def test_unmatched_switch_in_a_sequence(compat, status):
    nodes = {
        "root": node("Sequence", {"nodeName": "inner"}),
        "inner": node("Switch", call("price", condition="coupon")),
    }
    assert list_failures(compat, nodes, {"status": status, "calls": {"price": []}}) == []


@pytest.mark.slow
@both_modes
def test_zero_weight_gets_no_requests(compat):
    root = node(
        "Splitter", call("stock", weight=0), call("price", weight=100), call("slow", weight=0)
    )
    split = {"requests": 300, "tolerance": 0, "services": {"price": 100}}
    assert list_failures(compat, {"root": root}, {"status": 200, "distribution": split}) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("compat", "expect"), [("kserve", {"noResponse": True}), ("better", {"status": 504})]
)
def test_graph_exceeds_the_write_timeout(compat, expect):
    nodes = {"root": node("Sequence", call("slow"), call("slow") | {"name": "again"})}
    assert list_failures(compat, nodes, expect, routerTimeouts={"serverWrite": 1}) == []
