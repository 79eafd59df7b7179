"""Give every route the access policy of its backends, or else withdraw the public ones."""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, labels_of, owner_of, ref_of
from ingressctl.core import findings
from ingressctl.core.access import checks
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.model import Access, Route
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Event, Finding, Outcome
from ingressctl.core.route_format import Backend
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions, stored_routes
from ingressctl.extensions import enforceability
from ingressctl.extensions.kingress import adapter_registry, classes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.reconcile.served import visibility
from ingressctl.reconcile.served.state import Served


def restrict(served: Served, reader: Reader) -> Served:
    """Apply the policy, and report its problems."""
    find_protection = served.source and served.source.restrictions.find_protection
    if not (find_protection and (served.proxied or _is_routed_here(served, reader))):
        return served
    protection = find_protection(served.obj, _list_retained_backends(served, reader), reader)
    access = protection.access and checks.restrict_key_server(protection.access, reader)
    obstacle = protection.obstacle or enforceability.find_obstacle(
        access, ref_of(served.obj), served.outcome.provider, reader
    )
    if access is None and obstacle is None:
        return served.map_retained(lambda route: route.with_access(None))
    served, obstacle, found = _check_public_hosts(served, access, obstacle, reader)
    is_rejected = any(error.where == "admission" for error in served.outcome.errors)
    if access and not (access.error and is_rejected):
        found += checks.find_problems(access, reader)
    if obstacle:
        served = served.map_routes(Route.drop_public_groups)
    elif access and not access.requires_credentials:
        served = _report_unenforced_limit(served, access, reader)
    served = served.map_routes(lambda route: route.with_access(access))
    outcome = add_findings(served.outcome, found, has_url=obstacle is None)
    return replace(served, outcome=outcome, access=access, is_withdrawn=obstacle is not None)


def _is_routed_here(served: Served, reader: Reader) -> bool:
    """Return whether the owner's routes are written here, and not left to a KIngress."""
    return "routes" in reader.settings.write and bool(served.outcome.provider or served.kinds)


def _list_retained_backends(served: Served, reader: Reader) -> Iterator[Backend]:
    """Yield the backends of retained routes, which may differ from those of the spec."""
    retained = (route for route in served.proxied if route.ref in served.retained)
    yield from stored_routes.iter_route_backends(retained)
    for obj in served.list_retained_objects(reader):
        backends = get_format(obj, reader.providers).list_backends(obj)
        yield from (
            backend for backend in backends if not envoy_hop.is_hop(backend.service, reader)
        )


def _report_unenforced_limit(served: Served, access: Access, reader: Reader) -> Served:
    """Warn of an unenforced rate limit. A component's KIngress leaves that to its holder."""
    obj, outcome, ref = served.obj, served.outcome, ref_of(served.obj)
    if access.holder != ref and access.holder.group_kind in KSERVE:
        return served
    is_public = served.is_exposed or not all(
        rule.is_local
        for rule in (ingresses.parse_rules(obj) if ref.group_kind == ingresses.KIND else ())
    )
    finding = (
        enforceability.check_provider(access, ref, outcome.provider, reader) if is_public else None
    )
    for service in list_public_knative_services(obj, outcome, reader):
        finding = finding or _check_gateway_of(service, access, ref, reader)
    if finding is None:
        return served
    event = Event("Warning", "RateLimitNotEnforced", findings.format_message(finding))
    return served.with_outcome(
        findings=(*outcome.findings, finding), events=(*outcome.events, event)
    )


def _check_public_hosts(
    served: Served, access: Access | None, obstacle: Finding | None, reader: Reader
) -> tuple[Served, Finding | None, list[Finding]]:
    """Return the obstacle, and the findings for it if the owner has anything public to lose."""
    obj, outcome = served.obj, served.outcome
    for service in list_public_knative_services(obj, outcome, reader):
        is_guarded = access is not None and access.requires_credentials
        if is_guarded and enforceability.has_foreign_hosts(service, reader):
            finding = _report_open_host(obj, service)
            return served, obstacle or finding, [finding]
        if obstacle := obstacle or _check_ingress_class(service, access, ref_of(obj), reader):
            outcome, finding = _hide_service(obj, service, outcome, obstacle, reader)
            return replace(served, outcome=outcome), obstacle, [finding]
    return served, obstacle, [obstacle] if obstacle and served.is_exposed else []


def list_public_knative_services(obj: Raw, outcome: Outcome, reader: Reader) -> Iterator[Raw]:
    """Yield the owner's Knative Services that get their own public hosts from Knative."""
    services = {ref_of(stored): stored for stored in reader.owned(owner_of(obj))}
    services.update((child.ref, child.body) for child in outcome.children)
    for patch in outcome.withdrawals:  # it adds the visibility label
        services.pop(patch.ref, None)
    for ref, service in services.items():
        if ref.group_kind == KNATIVE_SERVICE and not _has_local_domain(service, reader):
            yield service


def _hide_service(
    obj: Raw, service: Raw, outcome: Outcome, obstacle: Finding, reader: Reader
) -> tuple[Outcome, Finding]:
    """Remove the public hosts of the owner's Knative Services, or report that they stay."""
    if "workloads" in reader.settings.write:
        return visibility.make_private(obj, outcome, reader), obstacle
    if adapter_registry.find_class_provider(_find_class(service, reader), reader):
        return outcome, obstacle  # the KIngress drops them
    return outcome, _report_open_host(obj, service)


def _report_open_host(obj: Raw, service: Raw) -> Finding:
    return Finding.of(codes.KNATIVE_HOST_UNPROTECTED, ref_of(obj), service=str(ref_of(service)))


def _has_local_domain(service: Raw, reader: Reader) -> bool:
    with suppress(ConfigError):
        return knative_hosts.is_local(labels_of(service), reader=reader)
    return False


def _check_ingress_class(
    service: Raw, access: Access | None, owner: Ref, reader: Reader
) -> Finding | None:
    if access and access.requires_credentials:
        return _check_gateway_of(service, access, owner, reader)
    return enforceability.find_obstacle(access, owner, "", reader)


def _check_gateway_of(service: Raw, access: Access, owner: Ref, reader: Reader) -> Finding | None:
    """Check a Service's gateway: by its class, or offline by the provider if that decides."""
    settings = reader.settings
    is_offline = settings.ingress_classes is None
    if is_offline and (settings.provider or not classes.find_configured(service, reader)):
        return enforceability.check_provider(access, owner, settings.provider, reader)
    return enforceability.check_class(access, owner, _find_class(service, reader), reader)


def _find_class(service: Raw, reader: Reader) -> str:
    ref = ref_of(service)
    kingress = reader.get(Ref(*ingresses.KIND, ref.namespace, ref.name))
    return classes.resolve(reader.get(ref) or service, kingress, reader)


def add_findings(outcome: Outcome, found: list[Finding], *, has_url: bool) -> Outcome:
    """Add the findings, and report the first one that makes the owner unready in its status."""
    outcome = replace(outcome, findings=(*outcome.findings, *found))
    first = next((finding for finding in found if finding.code in checks.REASONS), None)
    if first is None or outcome.status is None or not outcome.ready_condition:
        return outcome
    status = conditions.mark_false(
        {key: value for key, value in outcome.status.items() if has_url or key != "url"},
        outcome.ready_condition,
        reason=checks.REASONS[first.code],
        message=findings.format_message(first),
    )
    warnings = tuple(event for event in outcome.events if event.type == "Warning")
    return replace(outcome, status=status, events=warnings, gateway_wait=None)
