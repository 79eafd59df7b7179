"""Pair each URL with each address and scheme, and predict the response from the routes."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.access import policy
from ingressctl.core.kinds import AUTHORIZATION_POLICY
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Hop, Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.walker import Step
from ingressctl.plan.probing import addresses, urls
from ingressctl.plan.probing.addresses import Address, GivenOrigin
from ingressctl.plan.probing.urls import Url
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.simulate import openshift_ai
from ingressctl.plan.traffic import entry_points
from ingressctl.plan.traffic.arrivals import Arrivals
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.sources.kserve.common import configuration

KNATIVE_HEADERS = {"K-Network-Probe": "probe", HASH_HEADER: "ingressctl"}
"""Knative's activator and queue-proxy echo the hash, and neither count nor forward the request.

Knative's own value, `override`, would select a special rule, which may skip authentication.
"""

SCHEMES: tuple[Scheme, ...] = ("http", "https")
MAX_WITNESSES = 3

_CREDENTIAL_KEYS = re.compile(r"auth|jwt|oidc", re.IGNORECASE)


class Expectation(Record):
    """What the cluster's objects say about a request at an address."""

    gateway: str
    """The gateway whose routes were evaluated."""
    is_served: bool = False
    redirects: bool = False
    has_catch_all: bool = False
    """Whether another application's wildcard route takes the request."""
    guard: str = ""
    """What keeps anonymous clients out."""
    needs_credentials: bool = False
    """Whether the guard admits no anonymous client, wherever it connects from."""

    def __str__(self) -> str:
        if not self.is_served:
            return "closed"
        return "redirect" if self.redirects else "refusal" if self.guard else "answer"


class Probe(Record):
    """One request. A URL is also tried with the scheme that it does not publish."""

    url: Url
    scheme: Scheme
    address: Address
    expected: Expectation
    is_required: bool = False
    """Whether clients depend on this scheme at this address."""
    is_witness: bool = False
    """Whether it belongs to an unselected service, and only shows that the address is right."""

    @property
    def request(self) -> Request:
        """The request as it arrives at the gateway."""
        return self.url.to_request(self.scheme, self.expected.gateway)

    @property
    def origin(self) -> str:
        """The URL to connect to, or "" if the address has none for the scheme."""
        return self.address.get_origin(self.scheme, self.request.port)

    @property
    def text(self) -> str:
        """The URL for a message."""
        return self.url.format(self.scheme)


class Plan(Record):
    """The probes, and a finding for each service that gets none."""

    probes: tuple[Probe, ...]
    discovered: tuple[Address, ...]
    """The addresses in the cluster, before --gateway replaced any."""
    skipped: tuple[Finding, ...]
    is_moving: bool
    """Whether two providers serve at once, so that every host belongs at every address."""


def build_plan(
    state: RoutingState, selected: Collection[Ref], given: Sequence[GivenOrigin], *, wakes: bool
) -> Plan:
    """Return the probes for the selected services. `wakes` includes those at risk of waking."""
    reader, finder = state.reader, urls.UrlFinder(state)
    services = urls.list_services(reader)
    chosen: list[Url] = []
    skipped: list[Finding] = []
    for obj in (obj for obj in services if ref_of(obj) in selected):
        found, risk = finder.find(obj), "" if wakes else urls.find_risk(obj, reader)
        if risk:
            skipped.append(_skip(obj, risk, "add --wake to send it anyway"))
        elif not found:
            skipped.append(_skip(obj, "the service has no URL yet", "see ingressctl describe"))
        else:
            chosen += found

    gateways = {name for obj in services for name in finder.gateways.get(ref_of(obj), ())}
    discovered = addresses.discover(gateways, state) or _discover_unused(state, chosen)
    is_tls = any(url.scheme == "https" for url in chosen if not url.is_private)
    targets = addresses.override(discovered, given, "https" if is_tls else "http")
    if chosen and not targets:
        remedy = "pass its address with --gateway"
        skipped.append(Finding.of(codes.URL_NOT_CHECKED, reason="no public gateway", remedy=remedy))

    predictor = _Predictor(state, {name for item in targets for name in item.gateways} | gateways)
    probes = [probe for url in chosen for item in targets for probe in predictor.pair(url, item)]
    others = [obj for obj in services if ref_of(obj) not in selected]
    for address in targets if chosen else ():
        probes += _list_witnesses(address, others, finder, predictor)
    is_moving = bool(configuration.load_ingress_or_default(reader).additionalProviders)
    return Plan(tuple(probes), tuple(discovered), tuple(skipped), is_moving)


def _skip(obj: Raw, reason: str, remedy: str) -> Finding:
    return Finding.of(codes.URL_NOT_CHECKED, ref_of(obj), reason=reason, remedy=remedy)


def _discover_unused(state: RoutingState, chosen: Sequence[Url]) -> list[Address]:
    """Return the configured gateways, for a cluster in which no service has a public route."""
    found = addresses.discover(filter(state.is_public, state.topology.configured), state)
    existing = [item for item in found if item.host or item.service]
    return existing or (found[:1] if any(not url.is_private for url in chosen) else [])


def _list_witnesses(
    address: Address, others: Sequence[Raw], finder: urls.UrlFinder, predictor: _Predictor
) -> list[Probe]:
    """Return probes of other services, whose answers show that a closed host is really closed."""
    found: list[Probe] = []
    for obj in others:
        is_bound = not finder.gateways.get(ref_of(obj), set()).isdisjoint(address.gateways)
        if not is_bound or urls.find_risk(obj, predictor.reader):
            continue
        probes = (probe for url in finder.find(obj)[:1] for probe in predictor.pair(url, address))
        found += (replace(probe, is_witness=True) for probe in probes if probe.is_required)
        if len(found) >= MAX_WITNESSES:
            break
    return found


class _Predictor:
    """Evaluates the route tables for the probes."""

    def __init__(self, state: RoutingState, gateways: Collection[str]) -> None:
        self.reader, self._state, self._gateways = state.reader, state, gateways
        self._arrivals = Arrivals(state)

    def pair(self, url: Url, address: Address) -> Iterator[Probe]:
        """Yield a URL's probes at an address, the one with its own scheme first."""
        own = self._expect(url, url.scheme, address)
        yield Probe(url, url.scheme, address, own, own.is_served)
        other = next(scheme for scheme in SCHEMES if scheme != url.scheme)
        is_redirect_target = own.is_served and own.redirects and other == "https"
        yield Probe(url, other, address, self._expect(url, other, address), is_redirect_target)

    def _expect(self, url: Url, scheme: Scheme, address: Address) -> Expectation:
        steps = [self._walk(url, scheme, gateway) for gateway in address.gateways]
        step = next((step for step in steps if self._serves(step, url)), None)
        if url.is_private:
            has_catch_all = step is None and any(isinstance(item.answer, Hop) for item in steps)
            return Expectation((step or steps[0]).request.entry, has_catch_all=has_catch_all)
        if step is None:
            # A published URL that has no route anywhere must still answer.
            everywhere = (self._walk(url, scheme, gateway) for gateway in self._gateways)
            is_elsewhere = any(self._serves(item, url) for item in everywhere)
            has_catch_all = any(isinstance(item.answer, Hop) for item in steps)
            expected = Expectation(address.gateways[0], not is_elsewhere, False, has_catch_all)
        else:
            redirects = isinstance(step.answer, Hop) and bool(step.answer.location)
            expected = Expectation(step.request.entry, True, redirects)
        guard, needs_credentials = self._find_guard(url, step)
        return replace(expected, guard=guard, needs_credentials=needs_credentials)

    def _walk(self, url: Url, scheme: Scheme, gateway: str) -> Step:
        """A load balancer may map the URL's port to any listener."""
        request = url.to_request(scheme, gateway)
        step = self._state.walk(request)
        return step if isinstance(step.answer, Hop) else self._state.walk(replace(request, port=0))

    def _serves(self, step: Step, url: Url) -> bool:
        """Return whether a rule is for the URL, and not a wildcard of another application."""
        if not isinstance(step.answer, Hop):
            return False
        if step.answer.virtual_host == url.host:
            return True
        reached = (arrival.workload for arrival in self._arrivals.iter_direct(step))
        roots = map(self._arrivals.find_root, (step.answer.rule.source, *reached))
        return any(root.group_kind in entry_points.KINDS for root in roots)

    def _find_guard(self, url: Url, step: Step | None) -> tuple[str, bool]:
        """Return what protects a request, and whether that demands credentials."""
        reader = self.reader
        service = reader.get(url.service) or {}
        inherits_access = step and any(item.access for item in self._arrivals.iter_direct(step))
        if inherits_access or policy.requires_credentials(service):
            return "its authentication annotations", True
        guard = None
        if step and isinstance(step.answer, Hop):
            guard = self._state.find_guard(step.request, step.answer.rule)
        if guard:
            return str(guard), _demands_credentials(reader.get(guard) or {})
        if openshift_ai.requires_token(service, reader.snapshot, reader.settings):
            return "OpenShift AI's proxy", False  # Knative's proxy may answer in front of it
        return "", False


def _demands_credentials(guard: Raw) -> bool:
    """Return False if a policy or an Ingress may admit a client for its address alone."""
    spec = get_mapping(guard, "spec")
    if ref_of(guard).group_kind == AUTHORIZATION_POLICY:
        return not re.search(r"ipblocks|(source|remote)\.ip", repr(spec), re.IGNORECASE)
    annotations = annotations_of(guard)
    if any(key.endswith("/satisfy") and text == "any" for key, text in annotations.items()):
        return False
    keys = (*(key.partition("/")[2] for key in annotations), *spec.keys() - {"authorization"})
    return any(map(_CREDENTIAL_KEYS.search, keys))
