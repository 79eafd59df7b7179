"""Check that requests forwarded to Knative's local gateway find a route there."""

from collections.abc import Iterable, Iterator

from ingressctl.api import service_hosts
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref, annotations_of, is_alias
from ingressctl.core import naming
from ingressctl.core.controllers import remedies
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVICE, SERVICE, VIRTUAL_SERVICE
from ingressctl.core.model import External, RewriteHost, Service, SetHeaders, WeightedBackend
from ingressctl.core.provider import Traits
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_gateways
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.core.table import Request, TableRule, apply_filters, set_headers
from ingressctl.extensions.kingress import classes
from ingressctl.finding_codes import codes
from ingressctl.sources.knative.domain_mapping import checks as mapping_checks
from ingressctl.sources.knative.route import hosts

_PROVIDERS = ("istio", "gateway_api")


def check(context: CheckContext) -> Iterator[Finding]:
    """Report unservable domains, unset or mismatched local gateways and missing Host rewrites."""
    yield from _check_unset_gateway(context)
    for ref, obj in context.list_objects(mapping_checks.KIND):
        step = context.steps.get(ref)
        if not (step and step.errors):
            yield from mapping_checks.check_target(obj, context.reader)
        if step and any(error.path == "metadata.name" for error in step.errors):
            continue  # the DomainMapping's reconciler has reported the claim
        if finding := mapping_checks.check_claim(ref, context.reader):
            yield finding
    if context.snapshot.has_any(KNATIVE_SERVICE):
        local = dict(knative_gateways.find(context.reader).local)
        yield from _check_local_gateway(context, local)
        yield from _check_network_layer(context)
        yield from _check_tag_hosts(context)
        yield from _check_forwarded_hosts(context, local)


def _check_tag_hosts(context: CheckContext) -> Iterator[Finding]:
    """Report the tags to which Knative's templates give a host that their Service already has."""
    for ref, obj in context.list_objects(KNATIVE_SERVICE):
        entries = get_spec(obj).get("traffic") or ()
        tags = sorted({str(entry["tag"]) for entry in entries if entry.get("tag")})
        try:
            public = {
                tag: hosts.resolve(obj, tag, context.reader).public for tag in tags and ["", *tags]
            }
        except naming.InvalidNameError, configmaps.ConfigError:  # the prediction reports it
            continue
        holders: dict[str, str] = {}
        for tag, host in public.items():
            if host and (first := holders.setdefault(host, tag)) != tag:
                other = f"tag {first}" if first else "the Service"
                subject = context.get_owner(ref)
                yield Finding.of(codes.TAG_SHARES_HOST, subject, tag=tag, host=host, other=other)


def _list_gateway_targets(context: CheckContext) -> Iterable[tuple[Ref, Traits, External]]:
    """Return each owner and its provider's traits, with the gateway that its routes forward to."""
    return dict.fromkeys(
        (owner, find_traits(result.outcome.provider, context.reader), split.target)
        for owner, result in context.steps.items()
        for route in result.outcome.routes
        for group in route.groups
        for rule in group.rules
        for split in rule.splits
        if isinstance(split.target, External) and split.role == "gateway"
    )


def _check_unset_gateway(context: CheckContext) -> Iterator[Finding]:
    for owner, traits, target in _list_gateway_targets(context):
        # Envoy serves the local gateway's routes itself, so it needs its name and no address.
        setting, value = (
            ("localGateway", target.entry)
            if traits.has_local_gateway
            else ("localGatewayService", target.host)
        )
        if not value and not traits.has_ingress_classes:  # those never address the local gateway
            example = configmaps.KSERVE_DEFAULTS["ingress"][setting]
            yield Finding.of(
                codes.LOCAL_GATEWAY_NOT_CONFIGURED, owner, setting=setting, example=example
            )


def _check_local_gateway(context: CheckContext, local: dict[str, str]) -> Iterator[Finding]:
    config = Ref(*CONFIG_MAP, context.settings.knative_namespace, "config-istio")
    if context.snapshot.get(config) is None:
        return
    served = route_tables.load("istio", context).hosts
    shared = {entry for host in served if local.keys() & host.entries for entry in host.entries}
    for owner, traits, target in _list_gateway_targets(context):
        is_served = target.entry in {"", *local, *shared} or target.host in local.values()
        if traits.route_api == "VirtualService" and not is_served:
            yield Finding.of(
                codes.LOCAL_GATEWAYS_DIFFER,
                owner,
                config,
                entry=target.entry,
                local=", ".join(local),
            )


def _check_network_layer(context: CheckContext) -> Iterator[Finding]:
    """Report the VirtualServices that forward to Istio while Knative programs another gateway."""
    reader = context.reader
    default = knative_gateways.read_default_class(reader)
    for owner, traits, target in _list_gateway_targets(context):
        annotations = annotations_of(context.snapshot.get(owner) or {})
        selected = next(filter(None, map(annotations.get, classes.ANNOTATIONS)), default)
        if selected == knative_gateways.ISTIO_CLASS or traits.route_api != "VirtualService":
            continue
        unserved = _list_local_services(knative_gateways.ISTIO_CLASS, reader)
        if (
            selected == knative_gateways.GATEWAY_API_CLASS
        ):  # its Gateway may be behind the same Service
            unserved -= _list_local_services(selected, reader)
        if target.host in unserved:
            yield _report_other_layer(owner, target.host, selected.partition(".")[0], reader)


def _report_other_layer(owner: Ref, host: str, layer: str, reader: Reader) -> Finding:
    """Report that a service's own route cannot work with a networking layer other than Istio.

    Without Istio's CRDs, the predicted VirtualService is never written, so the cause differs.
    """
    ways: list[remedies.Remedy | str] = [*remedies.WAYS_TO_LEAVE_ROUTES_TO_KNATIVE]
    if VIRTUAL_SERVICE in reader.settings.absent:
        cause = f"Knative's ingress class {layer} routes only the hosts of the components"
    else:
        cause = (
            f"the VirtualService forwards to Istio's local gateway {host}, where Knative programs "
            f"no routes with the ingress class {layer}"
        )
        ways.append("use the class istio")
    remedy = remedies.offer(reader.settings.controller, *ways)
    return Finding.of(codes.ISTIO_ROUTE_OVER_OTHER_LAYER, owner, cause=cause, remedy=remedy)


def _list_local_services(ingress_class: str, reader: Reader) -> set[str]:
    return {host for _, host in knative_gateways.find_for_class(ingress_class, reader).local}


def _check_forwarded_hosts(context: CheckContext, local: dict[str, str]) -> Iterator[Finding]:
    for rule, split, host in _list_foreign_backends(context):
        target = split.target
        if not isinstance(target, Service):
            continue
        entry = _find_gateway(target, context, local)
        if entry and not _may_be_served(Request("GET", host, "/", entry=entry), context):
            backend = naming.internal_host(
                target.name, target.namespace, context.settings.cluster_domain
            )
            yield Finding.of(
                codes.HOST_NOT_REWRITTEN_FOR_KNATIVE,
                rule.source,
                entry=entry,
                host=host,
                backend=backend,
            )


def _find_gateway(target: Service, context: CheckContext, local: dict[str, str]) -> str:
    """Return the local gateway that a Service is an alias of, or ""."""
    obj = context.snapshot.get(Ref(*SERVICE, target.namespace, target.name))
    if obj is None:
        exists = context.snapshot.get(Ref(*KNATIVE_SERVICE, target.namespace, target.name))
        return next(iter(local)) if exists else ""
    alias = obj["spec"].get("externalName") if is_alias(obj) else None
    return next((name for name, host in local.items() if host == alias), "")


def _may_be_served(request: Request, context: CheckContext) -> bool:
    """Return whether the host has a route, or is an in-cluster name that Knative may serve."""
    service = service_hosts.parse_local(request.bare_host, context.settings.cluster_domain)
    return bool(service and context.snapshot.has_any(KNATIVE_SERVICE, service.namespace)) or any(
        next(route_tables.load(name, context).candidates(request), None) for name in _PROVIDERS
    )


def _list_foreign_backends(
    context: CheckContext,
) -> Iterator[tuple[TableRule, WeightedBackend, str]]:
    """Yield the backends of user-written routes, each with the Host that it receives."""
    rules = (
        (rule, host.hosts[0])
        for name in _PROVIDERS
        for host in route_tables.load(name, context).hosts
        for rule in host.rules
        if rule.source not in context.owners and not any(match.never for match in rule.matches)
    )
    for rule, original in rules:
        filters = tuple(item for item in rule.filters if isinstance(item, RewriteHost | SetHeaders))
        host, _, _ = apply_filters(Request("GET", original, "/"), filters, None)
        for split, share in rule.shares():
            forwarded = set_headers({}, SetHeaders(split.headers), host)
            if share and "*" not in forwarded:
                yield rule, split, forwarded
