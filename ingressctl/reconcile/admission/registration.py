"""List the kinds that the admission webhooks intercept and cache for the sources."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from ingressctl.api.refs import Kind
from ingressctl.core.kinds import Resource
from ingressctl.core.settings import Settings
from ingressctl.core.source.interface import Source
from ingressctl.reconcile.resources import kinds
from ingressctl.sources import registry


def list_admitted_kinds(sources: Iterable[Source]) -> tuple[Kind, ...]:
    """Return the kinds that the sources default and validate."""
    return tuple(dict.fromkeys(kind for source in sources for kind in source.admission))


def is_serving_kind(kind: Kind, settings: Settings) -> bool:
    """Return whether the webhooks admit a kind in place of Knative's."""
    return settings.replaces_serving and kind in registry.SERVING_WEBHOOK.admission


def list_config_namespaces(settings: Settings) -> frozenset[str]:
    """Return the namespaces of the ConfigMaps that admission reads."""
    knative = (settings.knative_namespace,) if settings.replaces_serving else ()
    return frozenset((settings.config_namespace, *knative))


def list_cached_resources(sources: Iterable[Source]) -> frozenset[Resource]:
    """Return the resources that admission reads, besides the configuration.

    A source's own kind is included only if its objects refer to each other.
    """
    found: set[Resource] = set()
    for source in sources:
        if source.admission or source.pod_mutator:
            found.update(source.related, (source.resource,) if source.refers_to_sources else ())
    return frozenset(found)


def to_chart_data(sources: Sequence[Source]) -> dict[str, Any]:
    """Serialize the rules and pod labels from which the Helm chart builds its webhooks."""
    resources = [kinds.BY_IDENTITY[kind] for kind in list_admitted_kinds(sources)]
    return {
        "namespaced": [_serialize_rule(item) for item in resources if item.namespaced],
        "cluster": [_serialize_rule(item) for item in resources if not item.namespaced],
        "serving": [_serialize_rule(item) for item in registry.SERVING_WEBHOOK.resources],
        "podLabels": {
            source.resource.kind.lower(): source.pod_mutator.label
            for source in sources
            if source.pod_mutator
        },
    }


def _serialize_rule(resource: Resource) -> dict[str, Any]:
    return {
        "apiGroups": [resource.group],
        "apiVersions": list(resource.versions),
        "resources": [resource.plural],
        "operations": ["CREATE", "UPDATE"],
    }
