"""The settings of the three set-ups."""

from typing import get_args

import pytest

from ingressctl.core.compat.differences import BETTER, KSERVE
from ingressctl.core.controllers.controller import Setup
from ingressctl.core.settings import Settings


@pytest.mark.parametrize("previous", get_args(Setup))
@pytest.mark.parametrize("setup", get_args(Setup))
def test_exactly_one_controller_writes_the_workloads(previous, setup):
    settings = Settings().with_setup(previous).with_setup(setup)
    assert settings.setup == setup
    assert settings.controller.workloads.obeys_flags == ("workloads" in settings.write)


def test_only_kserve_alone_loses_the_features_of_ingressctl():
    settings = Settings(provider="contour", has_second_hop=True)
    alone, beside = settings.with_setup("kserve"), settings.with_setup("beside")
    assert (alone.compat, alone.provider, alone.has_second_hop) == (KSERVE, "", False)
    assert (beside.compat, beside.provider, beside.has_second_hop) == (BETTER, "contour", True)
