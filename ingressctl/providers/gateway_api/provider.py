"""The `gateway_api` provider."""

from collections.abc import Iterable, Iterator
from types import MappingProxyType

from ingressctl.api.gateway_features import ENVOY_GATEWAY, GENERIC, Implementation
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import emitting, lowering
from ingressctl.core.backend_metrics import COUNT_BACKENDS
from ingressctl.core.kinds import GATEWAY, GRPC_ROUTE, HTTP_ROUTE, REFERENCE_GRANT, SERVICE
from ingressctl.core.model import NO_TIMEOUT, HostGroup, Route
from ingressctl.core.provider import (
    BASIC,
    EXTENDED,
    HEADER_EDITS,
    REFUSALS,
    Capability,
    ProviderOutput,
    Readiness,
    Traits,
    concat_outputs,
    empty_output,
    reject_routes,
)
from ingressctl.core.provider_support.extensions import Extensions
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Kind, Reader
from ingressctl.core.table import Table
from ingressctl.providers.gateway_api import (
    backends,
    cors,
    downgrade,
    emit,
    forwarding,
    https_hosts,
    https_redirect,
    implementations,
    meter,
    overflow,
    read,
    refusals,
    status,
)
from ingressctl.providers.gateway_api.envoy_gateway import (
    cluster_metrics,
    policies,
    stable_clusters,
)
from ingressctl.providers.gateway_api.knative import route_grants
from ingressctl.providers.gateway_api.route_format import HttpRouteFormat


class GatewayAPI(Extensions):
    """A provider that writes HTTPRoutes for any Gateway API implementation."""

    name = "gateway_api"
    kinds: tuple[Kind, ...] = (HTTP_ROUTE, SERVICE)
    route_formats = MappingProxyType({HTTP_ROUTE: HttpRouteFormat()})
    traits = Traits(
        route_api="HTTPRoute",
        forwards_to_hop=True,
        access_resources="the policy resources of your Gateway's controller, such as Envoy "
        "Gateway's SecurityPolicy, kgateway's TrafficPolicy or Istio's AuthorizationPolicy",
        extra_reads=(REFERENCE_GRANT, GATEWAY),
        policy_kinds=(policies.SECURITY,),
        unset_timeout="not set; the gateway's default applies",
        check_routes=True,
        gateway_kinds=(GATEWAY,),
        check_requires=GATEWAY,
        in_cluster_split="mesh",
        extra_route_kinds=(GRPC_ROUTE,),
    )
    capabilities: frozenset[Capability] = (BASIC | EXTENDED | HEADER_EDITS | REFUSALS) - {
        "regex-rewrite",
        "retries-off",
        "mesh",
        "local-entry",
        "split-headers",
    }

    meter = meter.GatewayMeter()

    _limits = lowering.Limits(name, capabilities, mesh_ports=True, local_aliases=True)

    def emit(self, routes: tuple[Route, ...], *, reads: Reader) -> ProviderOutput:
        """Return one HTTPRoute per host group, and the Service of an in-cluster split's alias."""
        if not routes:
            return empty_output()
        lowered, losses = lowering.lower(routes, self._limits)
        foreign = _list_foreign_backends(lowered)
        namespace, targets = routes[0].ref.namespace, [backend for _, backend in foreign]
        grants = forwarding.build_grants(namespace, targets, reads)
        if targets:
            grants = grants.merge(route_grants.build_for_move(namespace, targets, reads))
        findings = [*losses, *_check_reference_grants(foreign, reads)]
        lowered = tuple(_adapt_to_gateways(route, reads, findings) for route in lowered)
        objects = tuple(
            _build_http_route(route, group, reads, findings)
            for route in lowered
            for group in overflow.iter_groups(route)
        )
        if problem := next(_iter_backend_excess(lowered, reads), ""):
            return reject_routes(routes[0].owner, problem)
        aliases = map(alias_service.build, filter(alias_service.is_dedicated, routes))
        return ProviderOutput(
            routes[0].owner,
            (*objects, *aliases),
            findings=tuple(dict.fromkeys(findings)),
            shared=grants,
        )

    def merge(self, emissions: Iterable[ProviderOutput]) -> ProviderOutput:
        """Concatenate the outputs, since owners share no objects."""
        return concat_outputs(emissions)

    def read(self, objects: Iterable[Raw], *, reads: Reader) -> Table:
        """Build a route table from HTTPRoutes and their Gateways."""
        return read.build_table(objects, reader=reads)

    def list_logins(self, route: Route, *, reads: Reader) -> list[Ref]:
        """Return the SecurityPolicies that may refuse some of a route's clients."""
        objects = (emit.build_http_route(route, item, regex_paths=False) for item in route.groups)
        return [
            ref_of(item) for obj in objects for item in policies.list_access_controls(obj, reads)
        ]

    def readiness(self, route: Route, *, reads: Reader) -> Readiness:
        """Return the first problem in the status of the route's HTTPRoutes, or ready."""
        # A route without rules stands for a stored object, which lowering would drop.
        has_rules = any(group.rules for group in route.groups)
        (lowered,) = lowering.lower((route,), self._limits)[0] if has_rules else (route,)
        for group in overflow.iter_groups(_adapt_to_gateways(lowered, reads, [])):
            verdict = status.check_readiness(
                lowered.with_groups((group,)), emit.get_object_name(route, group), reader=reads
            )
            if verdict.ready is not True:
                return verdict
        return https_hosts.check_readiness(route, reads)


def _adapt_to_gateways(route: Route, reader: Reader, findings: list[Finding]) -> Route:
    """Apply the settings that depend on what the Gateways offer, and add their findings."""
    for adapt in (
        _check_precedence,
        _drop_sticky_rules,
        refusals.adapt,
        cors.drop_if_unsupported,
        https_redirect.apply,
        _arrange_rules,
    ):
        route, found = adapt(route, reader)
        findings += found
    return route


def _check_precedence(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Report a host that mixes prefix, regex and default rules.

    Gateways rank regexes above or below all prefixes, so no catch-all is last on all of them.
    """
    for group in route.groups:
        kinds = {match.path and match.path.kind for rule in group.rules for match in rule.matches}
        if kinds >= {"prefix", "regex", None}:
            what = f"the order of prefix, regex and default rules at {group.hosts[0].name}"
            return route, (emitting.loss(route, "gateway_api", what, "use the istio provider"),)
    return route, ()


def _load_implementation(group: HostGroup, reader: Reader) -> Implementation:
    """Return the implementation that is configured for the group's Gateway. A mesh has none."""
    named = (implementations.load_configured(entry.name, reader) for entry in group.entries)
    return next((gateway for gateway in named if gateway.name), GENERIC)


def _iter_backend_excess(routes: Iterable[Route], reader: Reader) -> Iterator[str]:
    """Yield a message for each split that the CRD accepts, but the Gateway's load balancer not."""
    for group in (group for route in routes for group in route.groups):
        count = max((len(rule.splits) for rule in group.rules), default=0)
        served_by = _load_implementation(group, reader) if count > 1 else GENERIC
        if 0 < served_by.max_backends < count:
            yield (
                f"a traffic split has {count} backends, and {served_by.title} allows at most "
                f"{served_by.max_backends}; use at most {served_by.max_backends - 1} canaries"
            )


def _drop_sticky_rules(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Remove and report sticky rules where the gateway cannot set their cookie.

    That needs filters on backendRefs.
    """
    groups: list[HostGroup] = []
    findings: list[Finding] = []
    for group in route.groups:
        kept = tuple(rule for rule in group.rules if not rule.is_sticky)
        served_by = GENERIC if kept == group.rules else _load_implementation(group, reader)
        if served_by.lacks_backend_responses:
            losses = {"sticky canaries": "select the variant with a tag instead"}
            findings += downgrade.report_losses(route.owner.ref, served_by, losses)
            groups.append(replace(group, rules=kept))
        else:
            groups.append(group)
    return route.with_groups(tuple(groups)), tuple(findings)


def _arrange_rules(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Arrange tag and sticky rules so that Envoy Gateway's clusters stay the same.

    No other rule would change them.
    """
    groups: list[HostGroup] = []
    findings: list[Finding] = []
    for group in route.groups:
        has_pinned = any(rule.pinned for rule in group.rules)
        if has_pinned and _load_implementation(group, reader) is ENVOY_GATEWAY:
            findings += stable_clusters.report_loss(route.owner.ref, group)
            groups.append(stable_clusters.arrange(group))
        else:
            groups.append(group)
    return route.with_groups(tuple(groups)), tuple(findings)


def _build_http_route(
    route: Route, group: HostGroup, reader: Reader, findings: list[Finding]
) -> Raw:
    obj = emit.build_http_route(route, group, regex_paths=route.regex_paths)
    served_by, spec = _load_implementation(group, reader), obj["spec"]
    losses: downgrade.Losses = {}
    spec["rules"] = [downgrade.downgrade_rule(rule, served_by, losses) for rule in spec["rules"]]
    findings += downgrade.report_losses(route.owner.ref, served_by, losses)
    if COUNT_BACKENDS in dict(route.annotations) and any(
        meter.is_envoy_gateway(entry.name, ref_of(obj), reader) for entry in group.entries
    ):
        spec["rules"] = cluster_metrics.separate(group.rules, spec["rules"])
    untimed = [rule for rule in spec["rules"] if rule.get("backendRefs") and "timeouts" not in rule]
    if untimed and _has_default_timeout(ref_of(obj), group, served_by, reader):
        for rule in untimed:
            rule["timeouts"] = {"request": NO_TIMEOUT}
    return obj


def _has_default_timeout(
    ref: Ref, group: HostGroup, configured: Implementation, reader: Reader
) -> bool:
    """Return whether the group's Gateway would apply its own timeout to a rule without one."""
    if configured.name or not reader.is_enabled(Switch.LIFT_GATEWAY_TIMEOUT):
        return bool(configured.default_timeout)
    gateways = (entry.name for entry in group.entries if entry.kind == "gateway")
    return any(implementations.identify(name, ref, reader).default_timeout for name in gateways)


def _list_foreign_backends(routes: tuple[Route, ...]) -> list[tuple[Route, Ref]]:
    """Return each route with each of its Services in another namespace."""
    found: list[tuple[Route, Ref]] = []
    for route in routes:
        splits = (split for group in route.groups for rule in group.rules for split in rule.splits)
        names = dict.fromkeys(emit.get_backend_name(split, route.ref.namespace) for split in splits)
        found += (
            (route, Ref(*SERVICE, namespace, name))
            for name, namespace in names
            if namespace != route.ref.namespace
        )
    return found


def is_granted_by_controller(target: Ref, reader: Reader) -> bool:
    """Return whether ingressctl writes the ReferenceGrant that its routes need for a Service."""
    return forwarding.is_target(target, reader) or route_grants.is_target(target, reader)


def _check_reference_grants(
    foreign: Iterable[tuple[Route, Ref]], reader: Reader
) -> Iterator[Finding]:
    """Report each backend that lacks a ReferenceGrant which ingressctl may not write."""
    for route, target in foreign:
        source = Ref(*HTTP_ROUTE, route.ref.namespace, route.ref.name)
        if is_granted_by_controller(target, reader) or backends.may_refer(source, target, reader):
            continue
        yield emitting.loss(
            route,
            GatewayAPI.name,
            f"{target} as a backend: no ReferenceGrant allows HTTPRoutes in "
            f"{route.ref.namespace} to reference it, so requests fail with 500",
            f"add a ReferenceGrant in namespace {target.namespace} for HTTPRoutes of "
            f"{route.ref.namespace}, or set reference-grants for the local Gateway in "
            "config-gateway",
        ).lower_if(_may_be_granted_elsewhere(route, target.namespace, reader))


def _may_be_granted_elsewhere(route: Route, namespace: str, reader: Reader) -> bool:
    """Return whether the route comes from files that say nothing about the namespace's grants."""
    return route.owner.ref in reader.settings.fresh and not backends.knows_grants(namespace, reader)
