"""Deployment mode resolution for admission."""

from collections.abc import Mapping

from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.releases import Feature, Features


def spell(mode: str, lacking: Features) -> str:
    """Return the name that a release of KServe has for a mode."""
    return configmaps.OLD_MODE_NAMES.get(mode, mode) if Feature.NEW_MODE_NAMES in lacking else mode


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
