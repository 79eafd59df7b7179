"""Translate one rule of a KIngress into its HTTPRoutes and their probe."""

from __future__ import annotations

from functools import partial
from typing import NamedTuple

from ingressctl.api.knative.ingresses import KIngress, Rule
from ingressctl.api.refs import Raw, Ref
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.kingress.adapter import HasPassed, Probe
from ingressctl.core.outcome import Finding
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.providers.gateway_api import https_redirect, route_attachment
from ingressctl.providers.gateway_api.https_redirect import Ports
from ingressctl.providers.gateway_api.knative import addresses, http_routes, rules, transitions
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway, GatewayConfig


class RuleRoutes(NamedTuple):
    """What serves one rule. It `is_settled` once its final version is stored."""

    objects: tuple[Raw, ...]
    probe: Probe
    is_settled: bool
    findings: tuple[Finding, ...]


class RuleTranslator:
    """Translates the rules of one KIngress. `reads` has the Gateway with its new listeners."""

    def __init__(
        self, ingress: KIngress, config: GatewayConfig, has_passed: HasPassed, reads: Reads
    ) -> None:
        self._ingress, self._config = ingress, config
        self._has_passed, self._reads = has_passed, reads

    def translate(self, rule: Rule, probed: Rule, name: str) -> RuleRoutes:
        """Translate a rule, given its copy with probe paths and the name of its HTTPRoute."""
        ingress, reads = self._ingress, self._reads
        gateway = self._config.local if rule.is_local else self._config.public
        stored = self._list_stored_rules(name)
        step = transitions.select_step(
            ingress,
            rule,
            desired=rules.build(probed, gateway, reads),
            stored=stored,
            has_passed=partial(self._has_passed, name),
            reads=reads,
        )
        ports = self._find_redirect_ports(rule, gateway)
        redirects = self._build_redirect(rule, name, gateway, ports) if ports and all(ports) else ()
        parents = (
            [replace(gateway.entry, port=port) for port in ports.https]
            if ports and redirects
            else []
        )
        route = http_routes.build(ingress, rule, name, parents or [gateway.entry], step.rules)
        probe = Probe(
            (max(rule.hosts),) if rule.is_local and rule.hosts else rule.hosts or ("*",),
            scheme="https" if ports and ports.https else "http",
            paths=step.probe_paths,
            key=name,
            version=step.version,
        )
        return RuleRoutes(
            (*redirects, route),
            addresses.address_probe(probe, gateway, reads),
            is_settled=step.version == ingress.hash == rules.get_version(stored),
            findings=self._report_missing_listener(rule, gateway, ports),
        )

    def _list_stored_rules(self, name: str) -> list[Raw]:
        stored = self._reads.get(Ref(*HTTP_ROUTE, self._ingress.namespace, name))
        if stored is None or not self._ingress.owner.controls(stored):
            return []
        return [
            rule for rule in (stored.get("spec") or {}).get("rules") or () if rule.get("matches")
        ]

    def _find_redirect_ports(self, rule: Rule, gateway: ConfiguredGateway) -> Ports | None:
        """Return the Gateway's ports for the rule's hosts, or None if it is not redirected."""
        ingress, reads = self._ingress, self._reads
        if rule.is_local or not (
            ingress.is_redirected and reads.differs(Switch.GATEWAY_API_HTTPS_REDIRECT)
        ):
            return None
        listeners = route_attachment.list_own_listeners(gateway.entry.name, reads)
        if listeners is None:
            return https_redirect.DEFAULT_PORTS
        hosts = (host.lower() for host in rule.hosts or ("*",))
        return https_redirect.find_ports(listeners, hosts, ingress.namespace, reads)

    def _build_redirect(
        self, rule: Rule, name: str, gateway: ConfiguredGateway, ports: Ports
    ) -> tuple[Raw]:
        name = http_routes.add_suffix(name, f"-{https_redirect.SUFFIX}")
        parents = (replace(gateway.entry, port=port) for port in ports.http)
        built = rules.build_redirect(rule, ports.redirect, gateway, self._reads)
        return (http_routes.build(self._ingress, rule, name, parents, built),)

    def _report_missing_listener(
        self, rule: Rule, gateway: ConfiguredGateway, ports: Ports | None
    ) -> tuple[Finding, ...]:
        if ports is None or ports.https:
            return ()
        return (
            https_redirect.report_missing_listener(
                self._ingress.owner.ref, gateway.entry, rule.hosts
            ),
        )
