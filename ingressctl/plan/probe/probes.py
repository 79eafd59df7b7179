"""Pair each URL with each address and scheme, and predict the response from the routes."""

import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import compress

from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.knative.ingresses import HASH_HEADER
from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import format_inference_paths
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.probe import addresses, risks, urls
from ingressctl.plan.probe.addresses import Address, Gateway, GivenOrigin
from ingressctl.plan.probe.discovery import Discovery
from ingressctl.plan.probe.expectations import Expectation, Predictor
from ingressctl.plan.probe.urls import Url
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.reconcile.resources import kind_names
from ingressctl.sources.kserve.common import configuration

KNATIVE_HEADERS = {"K-Network-Probe": "probe", HASH_HEADER: "ingressctl"}
"""Knative's activator and queue-proxy echo the hash, and neither count nor forward the request.

Knative's own value, `override`, would select a special rule, which may skip authentication.
"""

MAX_WITNESSES = 3
MISS_PROBABILITY = 0.01
"""The accepted chance that no request of a sample meets a given backend of a split."""
MAX_SAMPLES = 100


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
    is_inference_path: bool = False
    """Whether it only tests a path's route and protection, since the server rejects the GET."""
    min_samples: int = 1
    """The least number of requests for a split whose responses show their variants."""
    server_starts: tuple[tuple[str, str], ...] = ()
    """For a request for metrics, the start time of each model server, with its variant."""

    @property
    def is_sampled(self) -> bool:
        """Whether it may need several requests. For the other probes, one response is enough."""
        return self.is_required and not (self.is_witness or self.is_inference_path)

    @property
    def sample_size(self) -> int:
        """The number of requests that it takes to meet each backend, without `MAX_SAMPLES`."""
        share = self.expected.smallest_share
        if share >= 1 or not self.is_sampled:
            return 1
        return math.ceil(math.log(MISS_PROBABILITY, 1 - share))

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

    @property
    def full_text(self) -> str:
        """The URL with the path that is requested."""
        return f"{self.scheme}://{self.url.get_authority(self.scheme)}{self.url.path}"

    @property
    def header_text(self) -> str:
        """The tag header as a suffix for the URL in messages, or "" if the request has none."""
        return f" ({self.url.tag_header}: {self.url.tag})" if self.url.tag_header else ""


class Plan(Record):
    """The probes, and a finding for each service that gets none."""

    probes: tuple[Probe, ...]
    discovered: tuple[Address, ...]
    """The addresses in the cluster, before --gateway replaced any."""
    skipped: tuple[Finding, ...]
    moving: frozenset[Ref]
    """The services that two providers serve at once, so that their hosts belong at each address."""


class Planner:
    """Plans the probes of one cluster. `wakes` includes the services at risk of waking."""

    def __init__(
        self,
        state: RoutingState,
        discovery: Discovery,
        unpublished: Mapping[Ref, list[Url]],
        *,
        wakes: bool,
    ) -> None:
        self._unpublished = unpublished
        self._reader, self._discovery, self._wakes = state.reader, discovery, wakes
        self._finder = urls.UrlFinder(state)
        self._services = urls.list_services(state.reader)
        self._gateways = {item for obj in self._services for item in self._get_gateways(obj)}
        self._ingress = configuration.load_ingress_or_default(state.reader)
        self._gateways.update(_list_empty_gateways(self._ingress, self._gateways))
        self._predictor = Predictor(state, self._gateways, discovery.stored)

    def build(self, selected: Collection[Ref], given: Sequence[GivenOrigin]) -> Plan:
        """Return the probes for the selected services."""
        chosen, skipped = self._list_urls(selected)
        discovered = self._discovery.find(self._gateways) or self._discovery.find_configured()
        public = [url for url in chosen if not url.is_private]
        if public and not discovered:
            discovered = [Address("", (Gateway(),))]
        is_tls = any(url.scheme == "https" for url in public)
        targets = addresses.override(discovered, given, "https" if is_tls else "http")
        if chosen and not targets:
            reason, remedy = "no public gateway is known", "pass its address with --gateway"
            skipped.append(Finding.of(codes.URL_NOT_CHECKED, reason=reason, remedy=remedy))

        probes = [
            probe
            for url in chosen
            for address in addresses.select(targets, url.service)
            for probe in self._pair(url, address)
        ]
        probes = [item for probe in probes for item in (probe, *self._iter_inference(probe))]
        others = [obj for obj in self._services if ref_of(obj) not in selected]
        for address in dict.fromkeys(probe.address for probe in probes):
            probes += self._list_witnesses(address, others)
        moving = frozenset(map(ref_of, filter(self._is_moving, self._services)))
        return Plan(tuple(probes), tuple(discovered), tuple(skipped), moving)

    def list_tag_headers(self, probes: Sequence[Probe], variants: Sequence[str]) -> list[Probe]:
        """Return a probe for each tag that a header selects, at each URL that reads the header.

        `variants` has the variant that answered each probe. Where a service names none, no
        response could show what the header selected. Knative's routes never name one, so there
        the request only has to be answered.
        """
        named = {(probe.url.service, probe.address) for probe in compress(probes, variants)}
        return [
            tagged
            for probe in probes
            if probe.is_sampled and not (probe.url.tag or probe.expected.guard)
            if probe.expected.tags or (probe.url.service, probe.address) in named
            for tagged in self._iter_tag_headers(probe)
        ]

    def _iter_tag_headers(self, probe: Probe) -> Iterator[Probe]:
        annotations = annotations_of(self._reader.get(probe.url.service) or {})
        header = read_tag_header(annotations)
        shares = dict(probe.expected.variants)
        for tag in dict(probe.expected.tags) or shares:
            variant = probe.expected.resolve(tag)
            url = replace(probe.url, tag=tag, tag_header=header)
            expected = self._predictor.expect(url, probe.scheme, probe.address)
            if shares.get(variant, 1) < 1 and (variant, 1) in expected.variants:
                yield replace(probe, url=url, expected=expected)

    def _list_urls(self, selected: Collection[Ref]) -> tuple[list[Url], list[Finding]]:
        """Return the URLs to probe, and a finding for each service that has none."""
        chosen: list[Url] = []
        skipped: list[Finding] = []
        for obj in self._services:
            if ref_of(obj) not in selected:
                continue
            if not self._wakes and (risk := self._find_risk(obj)):
                skipped.append(_skip(obj, risk, "add --wake to send it anyway"))
            elif found := self._finder.find(obj, self._unpublished.get(ref_of(obj), ())):
                chosen += found
            else:
                remedy = f"see ingressctl describe {kind_names.format_arguments(ref_of(obj))}"
                skipped.append(_skip(obj, "the service has no URL yet", remedy))
        return chosen, skipped

    def _pair(self, url: Url, address: Address) -> Iterator[Probe]:
        """Yield a URL's probes at an address, the one with its own scheme first."""
        own = self._predictor.expect(url, url.scheme, address)
        yield Probe(url, url.scheme, address, own, own.is_served)
        scheme: Scheme = "http" if url.scheme == "https" else "https"
        is_redirect_target = own.is_served and own.redirects and scheme == "https"
        expected = self._predictor.expect(url, scheme, address)
        yield Probe(url, scheme, address, expected, is_redirect_target)

    def _iter_inference(self, probe: Probe) -> Iterator[Probe]:
        """Yield a probe for the protocol's inference path, and for the other's if it is guarded."""
        url, server = probe.url, probe.expected.server
        is_sent = probe.is_required or (url.is_private and probe.scheme == url.scheme)
        if not (server and server.model and is_sent) or url.is_in_cluster:
            return
        for protocol, path in format_inference_paths(server.model).items():
            other = replace(url, path=url.prefix + path)
            expected = self._predictor.expect(other, probe.scheme, probe.address)
            is_own = url.path.startswith(f"{url.prefix}/{protocol}/models/")
            is_wanted = expected.guard or (is_own and not url.tag)
            if is_wanted and expected.server and not expected.redirects:
                is_required = is_own and expected.is_served
                yield Probe(
                    other,
                    probe.scheme,
                    probe.address,
                    expected,
                    is_required,
                    is_inference_path=True,
                )

    def _find_risk(self, obj: Raw) -> str:
        return risks.find(obj, self._reader, self._discovery.stored)

    def _list_witnesses(self, address: Address, others: Sequence[Raw]) -> list[Probe]:
        """Return probes of other services, whose answers show that a closed host really is."""
        found: list[Probe] = []
        for obj in others:
            is_bound = not self._get_gateways(obj).isdisjoint(address.gateways)
            is_elsewhere = bool(address.owners) and ref_of(obj) not in address.owners
            if is_elsewhere or not is_bound or self._find_risk(obj):
                continue
            for url in self._finder.find(obj)[:1]:
                required = (probe for probe in self._pair(url, address) if probe.is_required)
                found += (replace(probe, is_witness=True) for probe in required)
            if len(found) >= MAX_WITNESSES:
                break
        return found

    def _is_moving(self, obj: Raw) -> bool:
        """Return whether an object's deployment mode has additional providers.

        Only KServe's kinds have a mode. The others stay with their ingress class.
        """
        by_mode = self._ingress.additionalProviders
        return modes.read_recorded(obj.get("status")) in {name for name in by_mode if by_mode[name]}

    def _get_gateways(self, obj: Raw) -> set[Gateway]:
        return self._finder.gateways.get(ref_of(obj), set())


def _list_empty_gateways(ingress: IngressConfig, used: Collection[Gateway]) -> list[Gateway]:
    """Return the gateways of a move that have no route yet, which must be compared too."""
    configured = {
        "gateway_api": ingress.kserveIngressGateway,
        "ingress": ingress.ingressClassName,
        "istio": ingress.ingressGateway,
    }
    providers = {name for names in ingress.additionalProviders.values() for name in names}
    providers -= {gateway.provider for gateway in used}
    return [Gateway(name, key) for key, name in configured.items() if name and key in providers]


def _skip(obj: Raw, reason: str, remedy: str) -> Finding:
    return Finding.of(codes.URL_NOT_CHECKED, ref_of(obj), reason=reason, remedy=remedy)
