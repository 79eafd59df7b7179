"""Recognize a headless Service, whose clients connect to its pods directly and on any port."""

from collections.abc import Mapping

from ingressctl.api.formats.mappings import get_mapping


def is_headless(service: Mapping[str, object] | None) -> bool:
    """Return whether a Service's name resolves to the addresses of its pods."""
    return get_mapping(service, "spec").get("clusterIP") == "None"
