"""Check the targets of Knative Routes against the Configurations and Revisions in the input."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, labels_of, ref_of, uid_of
from ingressctl.core.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.world import World
from ingressctl.sources.knative import resolution

ROUTE: Kind = ("serving.knative.dev", "Route")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the Routes that cannot be applied, where the Revisions are simulated or exported."""
    world = context.world
    namespaces = {ref_of(obj).namespace for obj in world.list(resolution.REVISION) if uid_of(obj)}
    for ref, route in context.list_objects(ROUTE):
        if "serving" in context.settings.write and ref in context.steps:
            yield from _check_route(route, controller_ref(route) or ref, world)
        elif ref.namespace in namespaces and world.holds(resolution.CONFIGURATION, ref.namespace):
            yield from _check_route(route, ref, world)


def _check_route(route: Raw, subject: Ref, world: World) -> Iterator[Finding]:
    error = resolution.resolve(
        get_spec(route).get("traffic") or (),
        partial(_find, world, subject.namespace),
        service=labels_of(route).get(resolution.SERVICE_LABEL),
    ).error
    if error is not None and error.is_failure:
        problem = str(error).removesuffix(".")
        yield Finding.of(
            "IC2508", subject, path="spec.traffic", reason=error.reason, problem=problem
        )


def _find(world: World, namespace: str, kind: Kind, name: str) -> Raw | None:
    return world.get(Ref(*kind, namespace, name))
