"""config-autoscaler and the autoscaling annotations."""

import pytest

from ingressctl.api.knative import autoscaler_config, autoscaling
from ingressctl.api.kserve.config.configmaps import ConfigError


def prefixed(values):
    return {autoscaling.PREFIX + name: text for name, text in values.items()}


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"window": "2s"}, "expected 6s <= 2s <= 1h0m0s"),
        ({"window": "10"}, "invalid value: 10"),
        ({"scaleDownDelay": "2500ms"}, "must be specified with at most second precision"),
        ({"target": " 5"}, "invalid value:  5"),
        ({"target": "1e999"}, "invalid value: 1e999"),
        ({"min-scale": "7", "maxScale": "6"}, "max-scale=6 is less than min-scale=7"),
        ({"min-scale": "9" * 5000}, f"expected 0 <= {'9' * 5000} <= 2147483647"),
        ({"metric": "gpu"}, "invalid value: gpu"),
    ],
    ids=lambda value: str(value)[:30],
)
def test_invalid_annotations_are_refused(values, message):
    violations = autoscaling.validate(prefixed(values), autoscaler_config.parse({}))
    assert [violation.message for violation in violations] == [message]


def test_the_current_key_overrides_the_legacy_key():
    annotations = autoscaling.Annotations(prefixed({"minScale": "3", "min-scale": "4"}))
    assert annotations.get_int("min-scale", 0) == 4


@pytest.mark.parametrize("text", ["NaN", "+Inf"])
def test_numbers_that_are_not_finite_select_the_default(text):
    assert autoscaling.Annotations(prefixed({"target": text})).get_float("target", 7) == 7
    assert autoscaler_config.parse({"max-scale-up-rate": text}).max_scale_up_rate == 1000


def test_config_values_are_parsed_by_type():
    config = autoscaler_config.parse(
        {"stable-window": "1m30s", "enable-scale-to-zero": "F", "min-scale": "+2", "other": "x"}
    )
    assert (config.stable_window, config.enable_scale_to_zero, config.min_scale) == (90, False, 2)


@pytest.mark.parametrize(
    ("data", "message"),
    [
        ({"stable-window": "2h"}, "stable-window = 2h0m0s, must be in"),
        ({"stable-window": "30"}, 'missing unit in duration "30"'),
        ({"max-scale": "9", "max-scale-limit": "8"}, "max-scale = 9, must be in"),
    ],
)
def test_an_invalid_config_names_the_key(data, message):
    with pytest.raises(ConfigError, match=message):
        autoscaler_config.parse(data)
