"""Decide at which paths KServe's route serves a model.

The preset has rules below ``/NAMESPACE/NAME`` and below the *publisher path*,
``/publishers/NAMESPACE/models/MODEL``. Its other rules select the model by a header.
"""

import posixpath

from ingressctl.api.formats.go import go_values
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.routing import gateway_services
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import names, presets, route_matches
from ingressctl.sources.kserve.llm_service.merging import MergedService

_MEDIA_PATHS = ("/v1/audio", "/v1/images")


def clean_name(service: MergedService) -> str:
    """Return the model's name without empty segments and dot segments."""
    return posixpath.normpath(f"/{service.models[0].lstrip('/')}").removeprefix("/")


def rename(spec: Raw, service: MergedService, name: str) -> Raw:
    """Return a route's spec with another name in its publisher paths. "" removes them."""
    old, rules = _get_publisher_path(service, service.models[0]), list_items(spec, "rules")
    if name:
        edited = list(route_matches.replace_prefix(rules, old, _get_publisher_path(service, name)))
    else:
        edited = list(route_matches.drop(rules, lambda match: route_matches.is_below(match, old)))
    return spec if edited == rules else {**spec, "rules": edited}


def _get_publisher_path(service: MergedService, name: str) -> str:
    return f"/{names.qualify_model(service.ref.namespace, name)}"


def drop_media_matches(rules: list[Raw], service: MergedService) -> list[Raw]:
    """Remove the matches for audio and images, unless the service's runtime generates those."""
    if service.spec.get("runtime") == presets.OMNI_RUNTIME or not service.has(Feature.MEDIA_RULES):
        return rules
    return list(route_matches.drop(rules, _is_for_media))


def _is_for_media(match: Raw) -> bool:
    path = get_text(match, "path", "value")
    return any(path.endswith(media) or path.startswith(f"{media}/") for media in _MEDIA_PATHS)


def apply_routing_only(route: Raw, service: MergedService, reader: Reader) -> Raw:
    """Remove the model's paths if `names.ROUTING_ONLY` applies, and a header can select it."""
    rules, header = route["spec"]["rules"], service.model_header
    matches = (match for rule in rules for match in rule["matches"])
    if not any(route_matches.has_header(match, header) for match in matches):
        return route
    if not (service.has(Feature.MODEL_ROUTING_ONLY) and _is_routing_only(route, service, reader)):
        return route
    prefixes = [names.get_own_path(service.ref)]
    if name := clean_name(service):
        prefixes.append(_get_publisher_path(service, name))

    def is_by_path(match: Raw) -> bool:
        is_below = any(route_matches.is_below(match, prefix) for prefix in prefixes)
        return is_below and not route_matches.has_header(match, header)

    kept = list(route_matches.drop(rules, is_by_path))
    return {**route, "spec": {**route["spec"], "rules": kept}}


def _is_routing_only(route: Raw, service: MergedService, reader: Reader) -> bool:
    """Return the service's own choice, or else whether all parents of its route make it."""
    own = _read_choice(get_mapping(service.spec, "annotations"))
    if own is not None:
        return own
    gateways = [reader.get(ref) or {} for ref, _ in gateway_services.list_parents(route)]
    if not gateways or len(gateways) < len(list_items(route["spec"], "parentRefs")):
        return False
    return all(_read_choice(annotations_of(gateway)) for gateway in gateways)


def _read_choice(annotations: Raw) -> bool | None:
    try:
        return go_values.parse_bool(str(annotations.get(names.ROUTING_ONLY)))
    except ValueError:
        return None
