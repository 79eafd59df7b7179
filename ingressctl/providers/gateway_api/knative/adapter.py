"""The adapter that replaces net-gateway-api."""

from collections.abc import Iterator, Sequence

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import GATEWAY, HTTP_ROUTE, REFERENCE_GRANT
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.kingress import lookups, routes
from ingressctl.extensions.kingress.adapter import (
    Access,
    HasPassed,
    LoadBalancer,
    Pending,
    Translation,
)
from ingressctl.providers.gateway_api import forwarding, https_hosts, route_conditions
from ingressctl.providers.gateway_api.knative import (
    addresses,
    config,
    http_routes,
    local_gateway,
    rule_routes,
    tls,
)
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway, GatewayConfig


class GatewayAPIAdapter:
    """Serves KIngresses with HTTPRoutes, and with listeners on the public Gateway for TLS."""

    ingress_class = ingresses.expand_class("gateway-api")
    access = Access(
        owned=(HTTP_ROUTE, REFERENCE_GRANT), shared=(REFERENCE_GRANT,), edited=(GATEWAY,)
    )
    rejects_conflicts = False

    def translate(self, ingress: KIngress, *, reader: Reader, has_passed: HasPassed) -> Translation:
        """Translate a valid KIngress. Raises TranslationError or ConfigError."""
        settings = config.load(reader)
        secure = tls.translate(ingress, settings.public.ref, reader)
        edited = reader.over(secure.shared.edits) if secure.shared.edits else reader
        parts = list(_translate_rules(ingress, settings, has_passed, edited))
        public = addresses.find_load_balancer(settings.public, reader)
        private = addresses.find_load_balancer(settings.local, reader)
        pending = None
        if not reader.assumes_ready(ingress.owner.ref):
            pending = _check_routes(parts, reader) or _check_hosts(ingress, settings, edited)
            if not (pending or (public and private)):
                pending = _report_no_address(settings.local if public else settings.public, reader)
        targets = set(map(routes.get_service_ref, ingress.iter_splits()))
        grants = forwarding.build_grants(
            ingress.namespace, targets, reader, allows_local=settings.local.has_reference_grants
        )
        return replace(
            secure,
            objects=(*(route for part in parts for route in part.objects), *secure.objects),
            shared=secure.shared.merge(local_gateway.sync_grant(ingress, reader)).merge(grants),
            public=public or LoadBalancer(),
            private=private or LoadBalancer(),
            probes=tuple(probe for part in parts for probe in part.probes),
            pending=pending,
            findings=(*secure.findings, *(item for part in parts for item in part.findings)),
        )

    def finalize(self, ingress: KIngress, *, reader: Reader) -> SharedChanges:
        """Remove a KIngress's listeners and unused grants.

        Every Gateway is searched, because config-gateway may have changed or be invalid.
        """
        unused = SharedChanges(obsolete=local_gateway.list_unused_grants(ingress, reader))
        return tls.finalize(ingress, reader.list(GATEWAY), reader).merge(unused)


def _translate_rules(
    ingress: KIngress, settings: GatewayConfig, has_passed: HasPassed, reader: Reader
) -> Iterator[rule_routes.RuleRoutes]:
    names, probed = http_routes.iter_names(ingress), ingress.with_probe_paths().rules
    for rule, with_probes, name in zip(ingress.rules, probed, names, strict=True):
        gateway = settings.local if rule.is_local else settings.public
        yield rule_routes.RuleTranslator(ingress, rule, name, gateway, reader).translate(
            with_probes, has_passed
        )


def _check_routes(parts: Sequence[rule_routes.RuleRoutes], reader: Reader) -> Pending | None:
    """Wait until the Gateways accept the routes and the last step of an update is stored."""
    refs = [ref_of(route) for part in parts for route in part.objects]
    problems = [f"{ref} {text}" for ref in refs if (text := _find_problem(reader.get(ref) or {}))]
    is_configured = len(problems) < len(refs)
    is_detailed = reader.is_enabled(Switch.KINGRESS_CONDITIONS)
    if is_detailed and not problems:
        problems = [f"{ref} {text}" for ref in refs for text in _iter_failures(ref, reader)]
    if problems and is_detailed:
        return Pending("HTTPRouteNotReady", problems[0], is_configured)
    if problems or not all(part.is_settled for part in parts):
        return Pending(is_configured=is_configured)
    return None


def _check_hosts(ingress: KIngress, settings: GatewayConfig, reader: Reader) -> Pending | None:
    """Report a host whose HTTPS URL no listener serves. Its probes pass over plain HTTP."""
    if not reader.is_enabled(Switch.KINGRESS_CONDITIONS):
        return None
    hosts = ingress.list_hosts(ingresses.EXTERNAL)
    if not (hosts and lookups.needs_gateway_certificate(reader)):
        return None
    problem = https_hosts.describe_unserved(settings.public.entry.name, hosts, reader)
    return Pending(https_hosts.REASON, problem, is_failed=True) if problem else None


def _find_problem(route: Raw) -> str:
    """Return why a stored HTTPRoute is not accepted, or ""."""
    parents: Sequence[Raw] = (route.get("status") or {}).get("parents") or ({},)
    for accepted in (conditions.get_condition(parent, "Accepted") for parent in parents):
        if not accepted:
            return "is waiting for its Gateway"
        if accepted.get("status") != "True":
            return f"is not accepted: {accepted.get('message') or accepted.get('reason')}"
    return ""


def _iter_failures(route: Ref, reader: Reader) -> Iterator[str]:
    """Yield the problems that an HTTPRoute's conditions report.

    A probe can pass although some of the backends answer 500, or some rules were dropped.
    """
    for parent in ((reader.get(route) or {}).get("status") or {}).get("parents") or ():
        for failed in filter(route_conditions.blocks_readiness, parent.get("conditions") or ()):
            is_backend = failed["type"] == "ResolvedRefs"
            problem = "has an invalid backend" if is_backend else "is not fully served"
            yield f"{problem}: {failed.get('message') or failed.get('reason')}"


def _report_no_address(gateway: ConfiguredGateway, reader: Reader) -> Pending:
    if not reader.exists(gateway.ref):
        message = f"could not find {gateway.ref}"
        return Pending("GatewayDoesNotExist", message, is_configured=True, is_failed=True)
    if not reader.is_enabled(Switch.KINGRESS_CONDITIONS):
        return Pending(
            "ReconcileIngressFailed", "Ingress reconciliation failed", is_configured=True
        )
    message = f"no address found in status of {gateway.ref}"
    return Pending("GatewayHasNoAddress", message, is_configured=True)
