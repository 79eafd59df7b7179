"""Compute the queue-proxy's resource requests and limits."""

import math
from collections.abc import Iterator

from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import go_values
from ingressctl.api.knative.serving_config import RESOURCES, SIDES
from ingressctl.api.refs import Raw
from ingressctl.sources.knative.revision.config import RevisionConfig
from ingressctl.sources.knative.revision.view import Revision

_PREFIX = "queue.sidecar.serving.knative.dev/"
_MEBIBYTE = 2**20
_DEFAULTS = {("request", "cpu"): "25m"}
_OPTIONAL_DEFAULTS = {
    ("limit", "cpu"): "1",
    ("request", "memory"): "400Mi",
    ("limit", "memory"): "800Mi",
}
_PERCENTAGE_BOUNDS = {
    ("request", "cpu"): (25, 100),
    ("limit", "cpu"): (40, 500),
    ("request", "memory"): (50_000 * _MEBIBYTE, 200_000 * _MEBIBYTE),
    ("limit", "memory"): (200_000 * _MEBIBYTE, 500_000 * _MEBIBYTE),
}
"""The range of a quantity that is derived from the serving container's, in thousandths."""

_Entry = tuple[tuple[str, str], str]


def build(revision: Revision, config: RevisionConfig) -> Raw:
    """Return the `resources` field. The Revision's annotations override config-deployment."""
    amounts = {
        **_DEFAULTS,
        **(
            _OPTIONAL_DEFAULTS if config.features.is_enabled("queueproxy.resource-defaults") else {}
        ),
        **config.deployment.queue_resources,
        **dict(_derive_from_percentage(revision)),
        **dict(_read_annotations(revision)),
    }
    resources: dict[str, dict[str, str]] = {}
    for (side, name), amount in amounts.items():
        resources.setdefault(f"{side}s", {})[name] = amount
    return quantities.canonicalize_resources(resources)


def _derive_from_percentage(revision: Revision) -> Iterator[_Entry]:
    legacy = revision.annotations.get(f"{_PREFIX}resourcePercentage", "")
    try:
        text = revision.annotations.get(f"{_PREFIX}resource-percentage", legacy)
        fraction = go_values.parse_float(text) / 100
    except ValueError:
        return
    resources = revision.serving_container.get("resources") or {}
    for (side, name), (low, high) in _PERCENTAGE_BOUNDS.items():
        amount = quantities.parse_quantity((resources.get(f"{side}s") or {}).get(name))
        if amount and math.isfinite(fraction):
            millis = int(min(max(math.ceil(amount * 1000) * fraction, low), high))
            yield (side, name), _format(millis)


def _format(millis: int) -> str:
    kibibytes, rest = divmod(millis, 1024_000)
    return f"{millis}m" if rest else f"{kibibytes}Ki"


def _read_annotations(revision: Revision) -> Iterator[_Entry]:
    for side in SIDES:
        for name in RESOURCES:
            text = revision.annotations.get(f"{_PREFIX}{name}-resource-{side}", "")
            if quantities.parse_quantity(text) is not None:
                yield (side, name), text
