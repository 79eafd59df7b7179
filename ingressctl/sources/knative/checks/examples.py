"""Find the settings that were edited inside `_example` of Knative's ConfigMaps."""

from collections.abc import Callable, Iterator, Mapping

from ingressctl.api.knative import config_mistakes, network_config, serving_config
from ingressctl.api.kserve.config import config_checks
from ingressctl.api.kserve.config.configmaps import EXAMPLE_KEY, ConfigError
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.checks import config_maps

_PARSERS: Mapping[str, Callable[[Mapping[str, str]], object]] = {
    **{
        name: config_maps.VALIDATORS[name]
        for name in ("config-autoscaler", "config-defaults", "config-deployment", "config-gc")
    },
    "config-network": lambda data: network_config.parse_network(network_config.to_pairs(data)),
}
"""The ConfigMaps whose stock example shows the defaults, apart from `_SAMPLE_SUFFIXES`."""
_SAMPLE_SUFFIXES = (
    "ingress-class",
    *(f"{name}-{side}" for name in ("cpu", "memory", "storage") for side in ("request", "limit")),
)


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the settings that have no effect because they are part of the example."""
    for name in config_mistakes.CONFIG_MAPS:
        if obj := config_maps.find(name, context.snapshot, context.settings):
            for key in _list_edited(obj):
                yield Finding.of(
                    codes.SETTING_IN_EXAMPLE, ref_of(obj), path=f"data.{EXAMPLE_KEY}", setting=key
                )


def _list_edited(obj: Raw) -> list[str]:
    """Return the edited keys in a ConfigMap's `_example`.

    Single keys can be named only for a stock example whose defaults are known.
    """
    data, annotations = obj.get("data") or {}, annotations_of(obj)
    example = data.get(EXAMPLE_KEY) or ""
    if annotations.get(config_checks.CHECKSUM_ANNOTATION) in config_checks.compute_checksums(
        example
    ):
        return []
    settings = (
        config_checks.parse_example(example) if config_checks.STOCK_HEADING in example else {}
    )
    edited = [
        key
        for key, value in settings.items()
        if value.lower() != data.get(key, "").lower()
        and _is_not_default(ref_of(obj).name, key, value)
    ]
    return edited or [
        notice.path for notice in config_checks.find_example_edits(data, annotations=annotations)
    ]


def _is_not_default(name: str, key: str, value: str) -> bool:
    if name == serving_config.FEATURES:
        edited, default = serving_config.Features({key: value}), serving_config.Features({})
        return edited.is_allowed(key) != default.is_allowed(key)
    if name not in _PARSERS or key.endswith(_SAMPLE_SUFFIXES):
        return False
    try:
        return _PARSERS[name]({key: value}) != _PARSERS[name]({})
    except ConfigError:
        return True
