"""Each finding is reported for its example, and not for a similar valid input."""

import pytest

from ingressctl.core import findings as table
from ingressctl.core.settings import Part
from ingressctl.plan.checks import runner
from tests.unit.plan.checks.examples import EXAMPLES, Example
from tests.unit.plan.checks.findings import found
from tests.unit.plan.checks.objects import STANDARD, config, standard
from tests.unit.plan.checks.objects import graph as graph_of

IDS = [f"{example.code}-{place}" for place, example in enumerate(EXAMPLES)]


@pytest.mark.parametrize("example", EXAMPLES, ids=IDS)
def test_finds(example: Example) -> None:
    """The finding is reported for the expected objects."""
    hits = [item for item in found(example.finds, example.compat) if item.code == example.code]
    named = [{str(ref) for ref in item.refs} for item in hits]
    assert any(names.issuperset(example.names) for names in named), named
    assert not any("<" in table.format_message(item) for item in hits), "an argument is missing"


@pytest.mark.parametrize("example", EXAMPLES, ids=IDS)
def test_is_silent(example: Example) -> None:
    hits = [item for item in found(example.silent, example.compat) if item.code == example.code]
    assert not hits, [table.format_message(item) for item in hits]


@pytest.mark.parametrize("example", EXAMPLES, ids=IDS)
def test_order_of_the_input_does_not_matter(example: Example) -> None:
    there = found(example.finds, example.compat)
    back = found(reversed(example.finds), example.compat)
    assert there == back == tuple(sorted(set(there), key=runner.get_sort_key))


@pytest.mark.parametrize(
    ("gateway", "both"), [("kserve/kserve-ingress-gateway", False), ("", True)]
)
def test_help_names_settings_that_hold_together(gateway: str, both: bool) -> None:
    """`enableGatewayApi` is invalid without a Gateway, so the help must name both."""
    objects = (config(ingressClassName="istio", kserveIngressGateway=gateway), standard())
    hits = [item for item in found(objects, "better") if item.code == "IC5007"]
    assert [("kserveIngressGateway" in table.format_help(item)) for item in hits] == [both]


@pytest.mark.parametrize(
    ("write", "compat", "code"),
    [
        ({"routes"}, "better", "IC1111"),
        ({"routes", "workloads"}, "better", "IC1112"),
        ({"routes", "workloads"}, "better,-Q46", "IC1111"),
    ],
)
def test_standard_visibility_label_hides_a_knative_graph_only_with_managed_workloads(
    write: set[Part], compat: str, code: str
) -> None:
    """Knative reads the label from the Knative Service, which only the workload's owner writes."""
    objects = (graph_of(labels={"networking.kserve.io/visibility": "cluster-local"}),)
    codes = {item.code for item in found(objects, compat, frozenset(write))}
    assert codes & {"IC1110", "IC1111", "IC1112"} == {code}


def test_a_graph_without_a_route_is_not_called_public() -> None:
    """KServe creates no route for a graph in Standard mode."""
    objects = (graph_of(annotations=STANDARD, labels={"networking.kserve.io/visibility": "x"}),)
    assert "IC1110" in {item.code for item in found(objects, "better")}
    assert "IC1110" not in {item.code for item in found(objects, "better,-IG-R4")}
