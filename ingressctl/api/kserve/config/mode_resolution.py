"""Decide the deployment mode of a service or graph, for admission, reconcilers and checks alike."""

from collections.abc import Callable
from contextlib import suppress

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.refs import Raw

ReadKey = Callable[[str], str | None]
"""Returns the value of a key of inferenceservice-config. It is called only if the key matters."""


def resolve(obj: Raw, read_key: ReadKey, lacking: Features = frozenset()) -> str:
    """Return the mode from the status, the annotation or the default, in that order, or "".

    Every status update records the mode, so it never changes afterwards, except on the oldest
    releases of KServe. The object and the configuration may both be malformed.
    """
    if Feature.RECORDED_MODE not in lacking and (mode := modes.read_recorded(obj.get("status"))):
        return mode
    return read_annotated(obj, read_key, lacking) or read_default(read_key)


def read_annotated(obj: Raw, read_key: ReadKey, lacking: Features) -> str:
    """Return the annotated mode, or "" if it is missing, unknown to the release or disallowed."""
    name = get_text(obj, "metadata", "annotations", MODE_ANNOTATION)
    if (mode := modes.normalize(name)) not in modes.NAMES or modes.is_later_name(name, lacking):
        return ""
    if Feature.METADATA_LISTS not in lacking:
        with suppress(configmaps.ConfigError):
            config = configmaps.parse_inference_service(read_key("inferenceService"))
            if MODE_ANNOTATION in config.serviceAnnotationDisallowedList:
                return ""
    return mode


def read_default(read_key: ReadKey) -> str:
    """Return the default mode, or "" if it is missing or invalid."""
    try:
        return configmaps.parse_default_mode(read_key("deploy"))
    except configmaps.ConfigError:
        return ""
