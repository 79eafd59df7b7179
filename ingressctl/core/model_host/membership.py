"""Add an object to the model host, which selects a service by the `model` of a request's body.

The model host has no copy of a member's rules. It hands each request to the member's own public
host, so everything that applies to that host, from canaries to authentication, applies to the
model as well.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from ingressctl.api import model_host as api
from ingressctl.api.kserve import configmaps
from ingressctl.api.refs import Raw, annotations_of, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.model import (
    DispatchModels,
    Host,
    HostGroup,
    ModelHost,
    Route,
    Rule,
    ServeModels,
)
from ingressctl.core.model_host import model_names
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import cors
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.source.model_host import Joined, Routes
from ingressctl.core.status import route_record
from ingressctl.core.values import replace

NOT_PUBLISHED = "IC8103"


def load(reads: Reader) -> ModelHost | None:
    """Return the model host's settings, or None if it is off. Raises ConfigError."""
    return reads.derived(("model-host", reads.settings.config_namespace), _load)


def join(
    obj: Raw,
    routes: Routes,
    reads: Reader,
    *,
    is_main: Callable[[Route, Host], bool],
    default_prefix: str = "",
) -> Joined:
    """Return the routes with the object's current models. `is_main` accepts its own host."""
    try:
        settings = load(reads)
    except configmaps.ConfigError:
        return Joined(routes)
    membership, found = _read_membership(obj)
    routes = tuple(map(remove_models, routes))
    if membership is None:
        return Joined(routes, findings=found)
    if settings is None or is_marked_private(obj):
        return Joined(routes, findings=(_report_unpublished(obj, is_off=settings is None),))
    names, lost = model_names.select(membership.names, ref_of(obj), reads)
    target = next(_iter_main_hosts(routes, is_main), None)
    if not names or target is None:
        return Joined(routes, findings=(*found, *lost))
    route, group, host = target
    dispatch = DispatchModels(
        names,
        host.name.lower(),
        settings,
        default_prefix if membership.path_prefix is None else membership.path_prefix,
        membership.has_affinity,
        membership.has_stream_usage,
    )
    member = _add_dispatch(route, group, dispatch)
    return Joined(tuple(member if one is route else one for one in routes), names, (*found, *lost))


def mark_rules(group: HostGroup, *, has_affinity: bool) -> HostGroup:
    """Return the group with rules that serve the model host's requests."""
    mark = ServeModels(has_affinity)
    rules = tuple(replace(rule, filters=(*rule.filters, mark)) for rule in group.rules)
    return replace(group, rules=rules)


def remove_models(route: Route) -> Route:
    """Return the route without anything that belongs to the model host."""
    return route.with_groups(
        tuple(_unmark_rules(group) for group in route.groups if group.dispatch is None)
    )


def has_models(routes: Iterable[Route]) -> bool:
    """Return whether any rule serves the model host's requests."""
    return any(_is_marked(group) for route in routes for group in route.groups)


def _load(reads: Reader) -> ModelHost | None:
    text = reads.config(reads.settings.config_namespace, configmaps.NAME, "ingress")
    config = configmaps.parse_ingress(text, gateway_optional=True)
    if not config.modelHost:
        return None
    policy = cors.build_policy(config.cors)
    return ModelHost(config.modelHost, config.modelMaxRequestMiB, config.httpsRedirect, policy)


def _read_membership(obj: Raw) -> tuple[api.Membership | None, tuple[Finding, ...]]:
    """A paused object and one with an invalid annotation keep the models that they serve."""
    try:
        desired = api.parse(annotations_of(obj))
    except api.MembershipError as invalid:
        error = invalid.error
        finding = Finding.of(
            NOT_PUBLISHED, ref_of(obj), path=error.path, text=error.message, remedy=error.remedy
        )
        return model_names.read_served(obj), (finding,)
    is_frozen = is_paused(obj) and route_record.get_text(obj) is not None
    return model_names.read_served(obj) if is_frozen else desired, ()


def _report_unpublished(obj: Raw, *, is_off: bool) -> Finding:
    text, remedy = (
        ("no model host is configured", f"set ingress.modelHost in {configmaps.NAME}")
        if is_off
        else ("the service is cluster-local", "remove the annotation or the visibility label")
    )
    return Finding.of(NOT_PUBLISHED, ref_of(obj), text=text, remedy=remedy)


def _iter_main_hosts(
    routes: Routes, is_main: Callable[[Route, Host], bool]
) -> Iterator[tuple[Route, HostGroup, Host]]:
    for route in routes:
        for group in route.groups:
            if group.dead or not any(entry.reach == "public" for entry in group.entries):
                continue
            for host in group.hosts:
                is_own = host.kind == "exact" and host.origin not in ("shared", "tag")
                if host.reach == "public" and is_own and is_main(route, host):
                    yield route, group, host


def _add_dispatch(route: Route, main: HostGroup, dispatch: DispatchModels) -> Route:
    marked = mark_rules(main, has_affinity=dispatch.has_affinity)
    shared = HostGroup(
        (Host(dispatch.settings.name, origin="shared"),),
        tuple(entry for entry in main.entries if entry.reach == "public"),
        (Rule("models", (), filters=(dispatch,)),),
        "models",
    )
    groups = (marked if group is main else group for group in route.groups)
    return route.with_groups((*groups, shared))


def _is_marked(group: HostGroup) -> bool:
    return bool(group.rules) and group.rules[0].filter(ServeModels) is not None


def _unmark_rules(group: HostGroup) -> HostGroup:
    if not _is_marked(group):
        return group
    rules = (
        replace(rule, filters=tuple(one for one in rule.filters if type(one) is not ServeModels))
        for rule in group.rules
    )
    return replace(group, rules=tuple(rules))
