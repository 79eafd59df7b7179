"""Recognize the clean-up after a move: a controller loses a provider that nothing uses."""

from collections.abc import Iterator

from ingressctl.api.refs import Ref, controller_ref
from ingressctl.core.kinds import SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import adapter_registry
from ingressctl.plan.installation import controllers
from ingressctl.sources import registry


def iter_cleaned_flags(deployment: Ref, before: Reader, after: Reader) -> Iterator[str]:
    """Yield the flags of a controller that only lose providers without routes, or their classes.

    A prediction assumes that every provider is enabled, so `after` has the routes that are needed.
    """
    stored, desired = before.get(deployment), after.get(deployment)
    if stored is None or desired is None:
        return
    old, new = controllers.parse(stored), controllers.parse(desired)
    removed = set(old.providers) - set(new.providers)
    if not removed or any(_is_used(name, state) for name in removed for state in (before, after)):
        return
    yield "--providers"
    changed_classes = old.ingress_classes ^ new.ingress_classes
    if all(
        adapter_registry.find_class_translator(name, after) in removed for name in changed_classes
    ):
        yield "--knative-ingress-class"


def _is_used(name: str, reader: Reader) -> bool:
    """Return whether a provider may have generated routes. Those of xDS are not stored."""
    provider = reader.providers.get(name)
    if provider is None or not provider.kinds:
        return True
    routes = (route for kind in provider.kinds if kind != SERVICE for route in reader.list(kind))
    owners = filter(None, map(controller_ref, routes))
    return any(owner.group_kind in registry.BY_KIND for owner in owners)
