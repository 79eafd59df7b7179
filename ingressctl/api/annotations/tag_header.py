"""Read which request header selects a service's tags."""

from collections.abc import Mapping

from ingressctl.api.annotations import keys
from ingressctl.api.formats.annotation_values import InvalidValueError, parse_header_name
from ingressctl.api.kserve.inferenceservices import DEFAULT_TAG_HEADER


def read_tag_header(annotations: Mapping[str, str]) -> str:
    """Return the header's name. An invalid one has its own finding, and counts as the default."""
    try:
        return parse_header_name(annotations.get(keys.TAG_HEADER, "")) or DEFAULT_TAG_HEADER
    except InvalidValueError:
        return DEFAULT_TAG_HEADER
