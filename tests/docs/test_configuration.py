"""The configuration reference defines every field that is read from KServe's ConfigMap."""

import re

import pytest

from ingressctl.api.kserve.config import configmaps, pod_config
from tools.docs import generator

PAGE = generator.ROOT / "docs" / "reference" / "configuration.md"
MODELS = {
    model
    for module in (configmaps, pod_config)
    for model in vars(module).values()
    if isinstance(model, type) and issubclass(model, configmaps.ConfigModel)
}


@pytest.mark.parametrize("model", sorted(MODELS, key=repr), ids=lambda model: model.__name__)
def test_every_field_is_in_a_table(model):
    rows = [line for line in PAGE.read_text("utf-8").splitlines() if line.startswith("|")]
    assert set(model.model_fields) - set(re.findall(r"`(\w+)`", "\n".join(rows))) == set()
