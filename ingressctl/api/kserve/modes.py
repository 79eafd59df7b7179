"""The names of KServe's deployment modes, and the mode that a status records.

KServe 0.16 renamed two modes. ingressctl works with the current names: it calls `normalize` where
it reads a name, and `spell` where it writes one for a release. `config.mode_resolution` decides
the mode of an object that may have no status yet.
"""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.releases import Feature, Features

STATUS_FIELD = "deploymentMode"
NAMES = ("Knative", "Standard", "ModelMesh")
NEW_BY_OLD: Mapping[str, str] = {"Serverless": "Knative", "RawDeployment": "Standard"}
OLD_BY_NEW: Mapping[str, str] = {new: old for old, new in NEW_BY_OLD.items()}


def normalize(name: str) -> str:
    """Return the current name of a mode. Any other text is unchanged."""
    return NEW_BY_OLD.get(name, name)


def spell(mode: str, lacking: Features) -> str:
    """Return the name that a release of KServe has for a mode."""
    return OLD_BY_NEW.get(mode, mode) if Feature.NEW_MODE_NAMES in lacking else mode


def is_later_name(name: str, lacking: Features) -> bool:
    """Return whether a release of KServe ignores a mode's name, because a later one added it."""
    return name in OLD_BY_NEW and Feature.NEW_MODE_NAMES in lacking


def read_spelling(status: object) -> str:
    """Return the recorded mode exactly as the status has it, or ""."""
    name = get_mapping(status).get(STATUS_FIELD)
    return name if isinstance(name, str) else ""


def read_recorded(status: object) -> str:
    """Return the recorded mode under its current name, or "" before the first reconcile."""
    return normalize(read_spelling(status))
