"""A service and a graph move between gateways, and only the selected ones serve them."""

from dataclasses import replace
from itertools import product

import pytest

from tests import tiers
from tests.simulator.history import MODES, History
from tests.simulator.manifests import Desired
from tests.simulator.steps import GATEWAYS, Step

SETUPS = list(product(("istio", "envoy_gateway"), MODES))


@pytest.mark.parametrize(("gateway", "mode"), tiers.sample(SETUPS))
def test_a_move_to_both_gateways_then_to_one_and_back(gateway, mode):
    first = Desired(mode, mode, graph_timeout=1, has_tags=True, has_mapping=True)
    History(gateway, first, (Step(GATEWAYS, 1), Step(GATEWAYS, 0), Step(GATEWAYS, 1))).check()


@pytest.mark.slow
@pytest.mark.parametrize(("gateway", "mode"), SETUPS)
def test_a_new_domain_is_ready_only_when_the_selected_gateway_serves_it(gateway, mode):
    History(gateway, Desired(mode, mode, graph_timeout=1), (Step(GATEWAYS), Step("domain"))).check()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_moves_among_random_edits_and_faults(seed):
    history = History.draw(seed)
    steps = list(history.steps[:7])
    for index in (1, 4):
        steps[index] = steps[index]._replace(name=GATEWAYS)
    replace(history, steps=tuple(steps)).check()
