"""A router case runs under the compatibility mode that it is given."""

from tests.cases.case_loader import CaseRun
from tests.cases.router import stage


def test_unknown_router_type_runs_only_under_kserve() -> None:
    steps = [{"serviceUrl": "http://a/"}]
    plan = {
        "graph": {"nodes": {"root": {"routerType": "Chain", "steps": steps}}},
        "request": {"body": {}},
        "expect": {"status": 500},
    }
    assert stage.evaluate(CaseRun("graph-router", "", {"router": plan}, "kserve", {})) == []
    assert stage.evaluate(CaseRun("graph-router", "", {"router": plan}, "better", {})), (
        "the graph must be rejected"
    )
