"""Translate one rule of a KIngress into its HTTPRoutes and their probe."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from ingressctl.api.knative.ingresses import KIngress, Rule
from ingressctl.api.refs import Raw, Ref, labels_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.kingress.adapter import HasPassed, Probe
from ingressctl.core.outcome import Finding
from ingressctl.core.probes import Scheme
from ingressctl.core.values import replace
from ingressctl.core.world import Reads
from ingressctl.providers.gateway_api import https_redirect
from ingressctl.providers.gateway_api.https_redirect import Ports
from ingressctl.providers.gateway_api.knative import addresses, http_routes, rules, transitions
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway
from ingressctl.providers.gateway_api.knative.transitions import Step


class RuleRoutes(NamedTuple):
    """The HTTPRoutes and probe of one rule. `is_settled` means its final version is stored."""

    objects: tuple[Raw, ...]
    probe: Probe
    is_settled: bool
    findings: tuple[Finding, ...]


@dataclass(frozen=True, slots=True)
class RuleTranslator:
    """Translates a rule into the HTTPRoute `name`. `reads` has the Gateway's new listeners."""

    ingress: KIngress
    rule: Rule
    name: str
    gateway: ConfiguredGateway
    reads: Reads

    def translate(self, with_probes: Rule, has_passed: HasPassed) -> RuleRoutes:
        """Translate the rule, given its copy with probe paths."""
        stored = self._list_stored_rules()
        step = transitions.select_step(
            self.ingress,
            self.rule,
            desired=rules.build(with_probes, self.gateway, self.reads),
            stored=stored,
            has_passed=partial(has_passed, self.name),
            reads=self.reads,
        )
        ports, findings = self._find_redirect_ports()
        return RuleRoutes(
            tuple(self._build_routes(step, ports)),
            self._build_probe(step, "https" if ports.https else "http"),
            is_settled=step.version == self.ingress.hash == rules.get_version(stored),
            findings=findings,
        )

    def _list_stored_rules(self) -> list[Raw]:
        """Rules that were written for the other visibility must not move to this Gateway."""
        stored = self.reads.get(Ref(*HTTP_ROUTE, self.ingress.namespace, self.name)) or {}
        was_local = bool(labels_of(stored).get(http_routes.VISIBILITY_LABEL))
        if not self.ingress.owner.controls(stored) or was_local != self.rule.is_local:
            return []
        return [one for one in (stored.get("spec") or {}).get("rules") or () if one.get("matches")]

    def _find_redirect_ports(self) -> tuple[Ports, tuple[Finding, ...]]:
        """Return the Gateway's ports for the rule's hosts, or none if they are not redirected."""
        ingress, entry = self.ingress, self.gateway.entry
        is_redirected = ingress.is_redirected and not self.rule.is_local
        if not (is_redirected and self.reads.differs(Switch.GATEWAY_API_HTTPS_REDIRECT)):
            return Ports((), ()), ()
        hosts = [host.lower() for host in self.rule.hosts or ("*",)]
        ports = https_redirect.find_ports(entry, hosts, ingress.namespace, self.reads)
        if ports.https:
            return ports, ()
        return ports, (https_redirect.report_missing_listener(ingress.owner.ref, entry, hosts),)

    def _build_routes(self, step: Step, ports: Ports) -> Iterator[Raw]:
        build, entry = partial(http_routes.build, self.ingress, self.rule), self.gateway.entry
        if not (ports.http and ports.https):
            yield build(self.name, [entry], step.rules)
            return
        yield build(
            http_routes.add_suffix(self.name, f"-{https_redirect.SUFFIX}"),
            [replace(entry, port=port) for port in ports.http],
            rules.build_redirect(self.rule, ports.redirect, self.gateway, self.reads),
        )
        yield build(self.name, [replace(entry, port=port) for port in ports.https], step.rules)

    def _build_probe(self, step: Step, scheme: Scheme) -> Probe:
        """The other hosts of a cluster-local rule are short forms of its last one."""
        hosts = self.rule.hosts or ("*",)
        probe = Probe(
            (max(hosts),) if self.rule.is_local else hosts,
            scheme=scheme,
            paths=step.probe_paths,
            key=self.name,
            version=step.version,
        )
        return addresses.address_probe(probe, self.gateway, self.reads)
