"""Validate Knative's initial-scale annotation.

KServe fails if config-autoscaler is missing. A compatibility switch falls back to Knative's default
instead, which does not allow zero. So does ingressctl's own Serving, which needs no ConfigMaps.
"""

import re

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common.routable import RoutableObject

ANNOTATION = "autoscaling.knative.dev/initial-scale"
NAME = "config-autoscaler"
KEY = "allow-zero-initial-scale"
_TRUE = frozenset({"1", "t", "T", "TRUE", "true", "True"})
_INTEGER = re.compile(r"[+-]?\d+")


def is_valid(served: RoutableObject, reader: Reader) -> bool:
    """Return whether the annotation is absent or acceptable. Raises ConfigError."""
    zero_allowed = _is_zero_allowed(served, reader)
    text = served.annotations.get(ANNOTATION)
    return text is None or bool(_INTEGER.fullmatch(text) and (int(text) != 0 or zero_allowed))


def _is_zero_allowed(served: RoutableObject, reader: Reader) -> bool:
    namespace = reader.settings.knative_namespace
    obj = reader.get(Ref("", "ConfigMap", namespace, NAME))
    needed = not (
        reader.is_enabled(Switch.GRAPH_AUTOSCALER_DEFAULTS)
        or reader.assumes_ready(served.ref)
        or reader.settings.replaces_serving
        # The input may omit Knative's namespace, which the real controller can read.
        or not reader.settings.controller.routes.has_exact_simulation
    )
    if obj is None and needed:
        raise configmaps.ConfigError(f'configmaps "{NAME}" not found in namespace {namespace}')
    return str(((obj or {}).get("data") or {}).get(KEY)) in _TRUE
