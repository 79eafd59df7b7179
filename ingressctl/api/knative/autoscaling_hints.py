"""Advice on the autoscaling.knative.dev annotations, to accompany Knative's terse messages."""

from collections.abc import Iterator, Mapping

from ingressctl.api.formats.messages import spelling
from ingressctl.api.knative.autoscaler_config import HPA, KPA
from ingressctl.api.knative.autoscaling import PREFIX, Annotations, list_spellings

_REMEDIES: Mapping[str, str] = {
    "activation-scale": "use a whole number of at least 2, between min-scale and max-scale",
    "class": f"use {KPA} or {HPA}",
    "initial-scale": (
        'use a whole number such as "1"; "0" needs allow-zero-initial-scale in config-autoscaler'
    ),
    "max-scale": (
        'use a whole number such as "10", between min-scale and max-scale-limit of '
        "config-autoscaler"
    ),
    "metric": f"use concurrency or rps; for cpu or memory, also set {PREFIX}class: {HPA}",
    "metric-aggregation-algorithm": "use linear or weighted-exponential",
    "min-scale": 'use a whole number such as "1", no greater than max-scale',
    "panic-threshold-percentage": "use a number from 110 to 1000, without a unit",
    "panic-window-percentage": "use a number from 1 to 100, without a unit",
    "scale-down-delay": "use a duration in whole seconds such as 15m, up to 1h",
    "scale-to-zero-pod-retention-period": "use a duration such as 5m, up to 1h",
    "target": 'use a number such as "100", without a unit',
    "target-burst-capacity": 'use a number of requests such as "200", or "-1" for unlimited',
    "target-utilization-percentage": "use a number from 1 to 100, without a unit",
    "window": "use a duration in whole seconds such as 60s, from 6s to 1h",
}
_NAMES = {key: name for name in _REMEDIES for key in list_spellings(name)}
_KPA_ONLY = (
    "activation-scale",
    "metric-aggregation-algorithm",
    "panic-threshold-percentage",
    "panic-window-percentage",
    "scale-down-delay",
    "scale-to-zero-pod-retention-period",
)


def find_ignored(values: Mapping[str, str]) -> Iterator[tuple[str, str, str]]:
    """Yield the key, problem and remedy of each annotation that has no effect."""
    for key in values:
        if closest := suggest_key(key):
            yield key, "the annotation is ignored", f"did you mean {closest}?"
    if (annotations := Annotations(values)).get("class") == HPA:
        yield from find_kpa_only(annotations)


def find_kpa_only(annotations: Annotations) -> Iterator[tuple[str, str, str]]:
    """Yield the key, problem and remedy of each annotation that the HPA class ignores."""
    remedy = f"remove it, or use the class {KPA}"
    if annotations.get("min-scale") == "0":
        message = "min-scale 0 does not scale to zero, because the HPA class keeps one replica"
        yield annotations.get_key("min-scale"), message, remedy
    for name in filter(annotations.get, _KPA_ONLY):
        yield annotations.get_key(name), f"the HPA class ignores {name}", remedy


def find_name(key: str) -> str:
    """Return the kebab-case name of an annotation in either spelling, or "" if it is unknown."""
    return _NAMES.get(key, "")


def suggest_value(key: str) -> str:
    """Return the remedy for an invalid value of an annotation."""
    return _REMEDIES.get(find_name(key), "correct the value, or remove the annotation")


def suggest_key(key: str) -> str:
    """Return the annotation that an unknown key was probably meant to be, or ""."""
    prefix, _, name = key.rpartition("/")
    if find_name(key) or "autoscal" not in prefix or not spelling.suggest(f"{prefix}/", (PREFIX,)):
        return ""
    closest = spelling.suggest(name, _REMEDIES)
    return PREFIX + closest if closest else ""


def suggest_class(name: str) -> str:
    """Return the remedy for an autoscaler class that is not built in."""
    for known in (KPA, HPA):
        if known.partition(".")[0] == name.partition(".")[0].lower():
            return f"did you mean {known}?"
    return f"{_REMEDIES['class']}, unless another controller handles this class"
