"""Read the deployment mode that the status of a service or a graph records."""

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve.config.configmaps import LEGACY_MODES


def read_mode(status: object) -> str:
    """Return the mode under its current name, or "" before the first reconcile."""
    mode = get_text(status, "deploymentMode")
    return LEGACY_MODES.get(mode, mode)
