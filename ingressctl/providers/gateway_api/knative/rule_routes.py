"""Translate one rule of a KIngress into its HTTPRoutes and their probes."""

from collections.abc import Iterable, Iterator
from functools import partial
from typing import NamedTuple

from ingressctl.api.gateway_features import Feature
from ingressctl.api.knative.ingresses import KIngress, Rule
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.model import GatewayRef
from ingressctl.core.results.outcome import Finding
from ingressctl.core.results.probes import Scheme
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import HasPassed, Probe, TranslationError
from ingressctl.providers.gateway_api import downgrade, https_redirect
from ingressctl.providers.gateway_api.envoy_gateway import rule_positions
from ingressctl.providers.gateway_api.https_redirect import Ports
from ingressctl.providers.gateway_api.knative import (
    addresses,
    http_routes,
    local_gateway,
    rules,
    transitions,
)
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway
from ingressctl.providers.gateway_api.knative.transitions import Step


class RuleRoutes(NamedTuple):
    """The HTTPRoutes and probes of one rule. `is_settled` means its final version is stored."""

    objects: tuple[Raw, ...]
    probes: tuple[Probe, ...]
    is_settled: bool
    findings: tuple[Finding, ...]


class RuleTranslator(Record):
    """Translates a rule into the HTTPRoute `name`. `reader` has the Gateway's new listeners."""

    ingress: KIngress
    rule: Rule
    name: str
    gateway: ConfiguredGateway
    reader: Reader

    def translate(self, with_probes: Rule, has_passed: HasPassed) -> RuleRoutes:
        """Translate the rule, given its copy with probe paths. Raises TranslationError."""
        self._require_request_headers()
        route = self.reader.get(Ref(*HTTP_ROUTE, self.ingress.namespace, self.name)) or {}
        stored = self._list_stored_rules(route)
        desired = rules.build(with_probes, self.gateway, self.reader)
        step = transitions.select_step(
            self.ingress,
            self.rule,
            desired=local_gateway.bypass_aliases(desired, self.ingress.namespace, self.reader),
            stored=stored,
            has_passed=partial(has_passed, self.name),
            reader=self.reader,
            is_staged=rule_positions.is_staged(route, self.reader),
        )
        ports, findings = self._find_redirect_ports()
        losses: downgrade.Losses = {}
        objects = tuple(self._build_routes(step, ports, losses))
        lost = downgrade.report_losses(self.ingress.owner.ref, self.gateway.implementation, losses)
        return RuleRoutes(
            objects,
            (self._build_probe(step, "https"),) if ports.https else self._list_probes(step),
            is_settled=step.version == self.ingress.hash == rules.get_version(stored),
            findings=(*findings, *lost),
        )

    def _require_request_headers(self) -> None:
        """Raise TranslationError if the Gateway cannot set request headers.

        Probes need them, and without them a client could choose any revision by header.
        """
        served_by = self.gateway.implementation
        if served_by.lacks(Feature.REQUEST_HEADERS):
            raise TranslationError(
                "UnsupportedGateway",
                f"{self.gateway.ref} cannot serve Knative routes, because {served_by.title} cannot "
                "set request headers; use the kourier ingress class behind the load balancer",
            )

    def _list_stored_rules(self, stored: Raw) -> list[Raw]:
        """Return the rules of the stored HTTPRoute that a transition can start from.

        Rules that were written for the other visibility must not move to this Gateway.
        """
        was_local = bool(labels_of(stored).get(http_routes.VISIBILITY_LABEL))
        if not self.ingress.owner.controls(stored) or was_local != self.rule.is_local:
            return []
        return [
            rule for rule in (stored.get("spec") or {}).get("rules") or () if rule.get("matches")
        ]

    def _find_redirect_ports(self) -> tuple[Ports, tuple[Finding, ...]]:
        """Return the Gateway's ports for the rule's hosts, or none if they are not redirected."""
        ingress, entry = self.ingress, self.gateway.entry
        is_redirected = ingress.is_redirected and not self.rule.is_local
        if not (is_redirected and self.reader.is_enabled(Switch.GATEWAY_API_HTTPS_REDIRECT)):
            return Ports((), ()), ()
        hosts = [host.lower() for host in self.rule.hosts or ("*",)]
        ports = https_redirect.find_ports(entry, hosts, ingress.namespace, self.reader)
        if ports.https:
            return ports, ()
        return ports, (https_redirect.report_missing_listener(ingress.owner.ref, entry, hosts),)

    def _build_routes(self, step: Step, ports: Ports, losses: downgrade.Losses) -> Iterator[Raw]:
        entry, served_by = self.gateway.entry, self.gateway.implementation

        def build(name: str, parents: Iterable[GatewayRef], desired: Iterable[Raw]) -> Raw:
            accepted = [downgrade.downgrade_rule(rule, served_by, losses) for rule in desired]
            return http_routes.build(self.ingress, self.rule, name, parents, accepted)

        if not (ports.http and ports.https):
            yield build(self.name, [entry], step.rules)
            return
        yield build(
            http_routes.add_suffix(self.name, f"-{https_redirect.SUFFIX}"),
            ports.bind(entry, ports.http, served_by),
            rules.build_redirect(self.rule, ports.redirect, self.gateway, self.reader),
        )
        yield build(self.name, ports.bind(entry, ports.https, served_by), step.rules)

    def _list_probes(self, step: Step) -> tuple[Probe, ...]:
        """Return the HTTP probe, and an HTTPS probe if the rule has a TLS listener.

        A new listener can open well after the route is served over HTTP. Its probe has another key,
        so that a listener which never opens holds back no update.
        """
        plain = self._build_probe(step, "http")
        if not (self.reader.is_enabled(Switch.KINGRESS_CONDITIONS) and self._has_tls_listener()):
            return (plain,)
        return plain, replace(self._build_probe(step, "https"), key=f"{self.name}/https")

    def _has_tls_listener(self) -> bool:
        ingress, hosts = self.ingress, [host.lower() for host in self.rule.hosts]
        if self.rule.is_local or not hosts or not ingress.list_certified_hosts().issuperset(hosts):
            return False
        ports = https_redirect.find_ports(self.gateway.entry, hosts, ingress.namespace, self.reader)
        return https_redirect.HTTPS_PORT in ports.https

    def _build_probe(self, step: Step, scheme: Scheme) -> Probe:
        """Build the probe of one transition step.

        For a cluster-local rule it has one host, because the others are short forms of it.
        """
        hosts = self.rule.hosts or ("*",)
        probe = Probe(
            (max(hosts),) if self.rule.is_local else hosts,
            scheme=scheme,
            paths=step.probe_paths,
            key=self.name,
            version=step.version,
        )
        return addresses.address_probe(probe, self.gateway, self.reader)
