"""Propagate a service's labels and annotations to its routes.

`extra_labels` come from the selected serving runtime and override the user's. The API server
rejects an Ingress with both ingressClassName and the legacy class annotation, so the annotation is
dropped when a class is configured.
"""

from collections.abc import Mapping

from ingressctl.api.annotations import keys
from ingressctl.api.kserve import route_labels
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION
from ingressctl.api.switches import Switch
from ingressctl.core.model import Pairs
from ingressctl.core.passes import tenancy
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import configuration
from ingressctl.sources.kserve.common.configuration import KServeConfig
from ingressctl.sources.kserve.common.routable import RoutableObject


def build_route_metadata(
    service: RoutableObject,
    config: KServeConfig,
    extra_labels: Mapping[str, str],
    provider: str,
    reader: Reader,
) -> tuple[Pairs, Pairs]:
    """Return the sorted labels and annotations for a provider's objects."""
    labels = {**service.labels, **extra_labels}
    annotations = drop_disallowed(service.annotations, config.disallowed_annotations)
    route_api = find_traits(provider, reader).route_api
    if route_api == "Ingress":
        labels = {}
        if not reader.is_enabled(Switch.SYNC_INGRESS_ANNOTATIONS):
            annotations = drop_disallowed(service.annotations, frozenset())
        elif configuration.load_ingress(reader).ingressClassName:
            annotations.pop(INGRESS_CLASS_ANNOTATION, None)
    elif route_api != "VirtualService":
        labels = drop_disallowed(labels, config.disallowed_labels)
    if reader.is_enabled(Switch.LABEL_ROUTES):
        labels |= route_labels.build(service.ref)
    allowed = tenancy.filter_annotations(annotations, service.namespace, reader)
    return tuple(sorted(labels.items())), tuple(sorted(allowed.items()))


def drop_disallowed(values: Mapping[str, str], disallowed: frozenset[str]) -> dict[str, str]:
    """Return `values` without the disallowed keys and ingressctl's own keys.

    In a pod template, an edit of those would cause a rollout.
    """
    return {
        key: value
        for key, value in values.items()
        if key not in disallowed and not key.startswith(keys.PREFIX)
    }
