"""Deployment mode resolution for admission."""

from __future__ import annotations

from collections.abc import Mapping

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION


def resolve(
    stored: str | None, annotations: Mapping[str, str] | None, config: Mapping[str, str]
) -> str:
    """Return the mode from the status, annotation or default, as the reconciler does.

    Return "" if none of them gives a valid mode.
    """
    for mode in (stored or "", (annotations or {}).get(MODE_ANNOTATION, "")):
        known = configmaps.LEGACY_MODES.get(mode, mode)
        if known in configmaps.MODES:
            return known
    try:
        return configmaps.parse_default_mode(config.get("deploy"))
    except configmaps.ConfigError:
        return ""
