"""Every setting changes something, changes the findings, or is listed as inert with a reason."""

import pytest

from tests import tiers
from tools.docs import generator, mode_column
from tools.settings import catalog, experiment

SETTINGS = catalog.list_settings()


@pytest.mark.slow
@pytest.mark.parametrize("setting", tiers.sample(SETTINGS, 2))
def test_a_setting_has_the_declared_outcome_in_each_mode_on_each_provider(setting):
    assert experiment.list_surprises(setting) == [], "see tools/settings/outcomes.yaml"


def test_every_setting_has_a_value_to_try():
    assert [setting for setting in SETTINGS if catalog.get_value(setting) is None] == []


def test_every_exemption_applies_and_is_either_reported_or_has_a_reason():
    used = {catalog.find_exemption(setting, cell) for setting in SETTINGS for cell in catalog.CELLS}
    for exemption in catalog.load_exemptions():
        assert exemption in used
        assert exemption.reported != bool(exemption.inert), exemption


def test_the_mode_column_of_the_reference_is_current():
    page = generator.CONFIGURATION.read_text("utf-8")
    assert mode_column.fill(page) == page, "run make docs"
