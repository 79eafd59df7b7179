"""Add an object to the model host, which selects a service by the `model` of a request's body.

The model host has no copy of a member's rules. It hands each request to the member's own public
host, so everything that applies to that host, from canaries to authentication, applies to the
model as well.
"""

from collections.abc import Callable, Iterable, Iterator

from ingressctl.api import model_host as api
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.config.cors import CorsConfig
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.control_annotations import is_paused
from ingressctl.core.matching import cors
from ingressctl.core.model import (
    Cors,
    DispatchModels,
    GatewayRef,
    Host,
    HostGroup,
    ModelHost,
    Route,
    Rule,
    ServeModels,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.source.model_host import Joined, Routes
from ingressctl.core.status import route_record
from ingressctl.extensions.model_host import model_names
from ingressctl.finding_codes import codes


def join(
    obj: Raw,
    routes: Routes,
    reader: Reader,
    *,
    is_main: Callable[[Route, Host], bool],
    default_prefix: str = "",
) -> Joined:
    """Return the routes with the object's current models. `is_main` accepts its own host."""
    routes = tuple(map(remove_models, routes))
    try:
        dispatch, found = _resolve(obj, default_prefix, reader)
    except configmaps.ConfigError:  # a mistake in the configuration changes nothing
        dispatch, found = None if is_marked_private(obj) else model_names.read_dispatch(obj), ()
    target = next(_iter_main_hosts(routes, is_main), None)
    if dispatch is None or target is None:
        return Joined(routes, findings=found)
    route, group, host = target
    member = _add_dispatch(route, group, replace(dispatch, host=host.name.lower()))
    return Joined(
        tuple(member if other is route else other for other in routes), dispatch.names, found
    )


def report_unpublished(obj: Raw, text: str, remedy: str, path: str = "") -> Finding:
    """Return the finding for an object that cannot join the model host."""
    return Finding.of(codes.MODELS_NOT_PUBLISHED, ref_of(obj), path=path, text=text, remedy=remedy)


def mark_rules(group: HostGroup, mark: ServeModels) -> HostGroup:
    """Return the group with rules that serve the model host's requests."""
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


def _resolve(
    obj: Raw, default_prefix: str, reader: Reader
) -> tuple[DispatchModels | None, tuple[Finding, ...]]:
    """Return the models that the object may publish, without their host. Raises ConfigError."""
    desired, invalid = _read_membership(obj)
    if desired is None:
        return None, invalid
    settings = load_settings(reader)
    if settings is None:
        remedy = f"set ingress.modelHost in {configmaps.NAME}, or pass --model-host to up"
        return None, (report_unpublished(obj, "no model host is configured", remedy),)
    if is_marked_private(obj):
        remedy = "remove the annotation or the visibility label"
        return None, (report_unpublished(obj, "the service is cluster-local", remedy),)
    names, lost = model_names.select(desired.names, ref_of(obj), reader)
    prefix = default_prefix if desired.path_prefix is None else desired.path_prefix
    dispatch = DispatchModels(
        names,
        "",
        settings,
        prefix,
        desired.has_affinity,
        desired.has_stream_usage,
        desired.rewrites,
    )
    return dispatch if names else None, (*invalid, *lost)


def load_settings(reader: Reader) -> ModelHost | None:
    """Return the settings of the model host, if there is one. Raises ConfigError."""
    if not reader.settings.controller.routes.reads_extensions:
        return None
    return reader.derived(("model-host", reader.settings.config_namespace), _parse_settings)


def _parse_settings(reader: Reader) -> ModelHost | None:
    config = configmaps.parse_ingress(reader.kserve_config("ingress"), gateway_optional=True)
    if not config.modelHost:
        return None
    # The built-in gateway stands for all of these, whichever of them a member's own routes name.
    names = dict.fromkeys(filter(None, (config.kserveIngressGateway, *config.gateways)))
    gateways = tuple(GatewayRef("gateway", name) for name in names or ("",))
    return ModelHost(
        config.modelHost,
        gateways,
        config.modelMaxRequestMiB,
        config.httpsRedirect,
        _build_cors_policy(config.cors),
        config.modelExtraPaths,
    )


def _build_cors_policy(config: CorsConfig | None) -> Cors | None:
    """Build the model host's CORS policy, which by default allows any request header.

    The client libraries add their own headers, which differ between versions.
    """
    policy = cors.build_policy(config)
    if policy and config and "allowHeaders" not in config.model_fields_set:
        return replace(policy, headers=("*",))
    return policy


def _read_membership(obj: Raw) -> tuple[api.Membership | None, tuple[Finding, ...]]:
    """Return the models that an object publishes, and the finding for an invalid annotation.

    A paused object and one with an invalid annotation keep the models that they serve.
    """
    try:
        desired = api.parse(api.get_annotations(obj))
    except api.MembershipError as invalid:
        error = invalid.error
        finding = report_unpublished(obj, error.message, error.remedy, error.path)
        return model_names.read_served(obj), (finding,)
    is_frozen = is_paused(obj) and route_record.get_text(obj) is not None
    return model_names.read_served(obj) if is_frozen else desired, ()


def _iter_main_hosts(
    routes: Routes, is_main: Callable[[Route, Host], bool]
) -> Iterator[tuple[Route, HostGroup, Host]]:
    for route in routes:
        for group in (group for group in route.groups if group.is_exposed):
            for host in group.hosts:
                is_own = host.kind == "exact" and host.origin not in ("shared", "tag")
                if host.reach == "public" and is_own and is_main(route, host):
                    yield route, group, host


def _add_dispatch(route: Route, main: HostGroup, dispatch: DispatchModels) -> Route:
    """Mark every public group, because they may share a local gateway that reports the backend."""
    shared = HostGroup(
        (Host(dispatch.settings.name, origin="shared"),),
        dispatch.settings.gateways,
        (Rule("models", (), filters=(dispatch,)),),
        "models",
    )
    mark = ServeModels(dispatch.has_affinity, dispatch.rewrites)
    groups = (
        mark_rules(group, mark if group is main else ServeModels()) if group.is_exposed else group
        for group in route.groups
    )
    return route.with_groups((*groups, shared))


def _is_marked(group: HostGroup) -> bool:
    return bool(group.rules) and group.rules[0].filter(ServeModels) is not None


def _unmark_rules(group: HostGroup) -> HostGroup:
    if not _is_marked(group):
        return group
    rules = []
    for rule in group.rules:
        kept = tuple(item for item in rule.filters if type(item) is not ServeModels)
        rules.append(replace(rule, filters=kept))
    return replace(group, rules=tuple(rules))
