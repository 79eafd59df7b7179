"""List the kinds that the admission webhooks intercept and cache for the sources."""

from collections.abc import Iterable

from ingressctl.api.refs import Kind
from ingressctl.core.kinds import Resource
from ingressctl.core.settings import Settings
from ingressctl.core.source.interface import Source
from ingressctl.sources import registry


def list_admitted_kinds(sources: Iterable[Source]) -> tuple[Kind, ...]:
    """Return the kinds that the sources default and validate."""
    return tuple(dict.fromkeys(kind for source in sources for kind in source.admission.rules))


def is_serving_kind(kind: Kind, settings: Settings) -> bool:
    """Return whether the webhooks admit a kind in place of Knative's."""
    return settings.replaces_serving and kind in registry.SERVING_WEBHOOK.admission


def list_cached_resources(sources: Iterable[Source], settings: Settings) -> frozenset[Resource]:
    """Return the resources that admission reads, besides the configuration.

    A source's own kind is included only if its objects refer to each other, or if their
    rollouts pin Routes.
    """
    found: set[Resource] = set()
    for source in sources:
        if source.admission.rules or source.admission.pod_mutator:
            found.update(source.inputs.related)
            has_rollouts = source.admission.rollouts and settings.controller.drives_revisions
            if source.inputs.refers_to_sources or has_rollouts:
                found.add(source.resource)
    return frozenset(found)
