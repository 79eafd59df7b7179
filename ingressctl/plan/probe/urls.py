"""List the URLs to probe: those that services publish, and those that must stay closed."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferencegraphs, inferenceservices, route_labels
from ingressctl.api.kserve.configmaps import ConfigError
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import (
    Raw,
    Ref,
    annotations_of,
    controller_of,
    is_terminating,
    kind_of,
    labels_of,
    owner_of,
    ref_of,
)
from ingressctl.core import naming
from ingressctl.core.kinds import DEPLOYMENT, DOMAIN_MAPPING, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.table import Hop, Request, VirtualHost
from ingressctl.plan.describe import ready_state
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.probe import discovery
from ingressctl.plan.probe.addresses import Gateway
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic import backend_owners, entry_points
from ingressctl.plan.traffic.checks import traced_urls
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration

_ROUTER_HEALTH = "/readyz"
"""A graph's router runs the graph for any other path, whatever the method."""

_METADATA_PATHS = (
    (re.compile(r"(/v1/models/[^/]+):\w+$"), r"\1"),
    (re.compile(r"(/v2/models/[^/]+)/infer$"), r"\1"),
    (re.compile(r"/v1/chat/completions$"), "/v1/models"),
)
"""Each protocol's inference path, and the path beside it that only describes the model."""

_VISIBILITY_LABELS = (inferenceservices.KNATIVE_VISIBILITY, inferenceservices.KSERVE_VISIBILITY)


class Url(Record):
    """A URL of a service. `path` is one that runs no inference, and includes `prefix`."""

    service: Ref
    scheme: Scheme
    host: str
    path: str
    prefix: str = ""
    port: int = 0
    is_private: bool = False
    is_in_cluster: bool = False
    is_grpc: bool = False

    def format(self, scheme: Scheme) -> str:
        """Return the URL under a scheme, as the service publishes it."""
        return f"{scheme}://{self.get_authority(scheme)}{self.prefix}"

    def get_authority(self, scheme: Scheme) -> str:
        """Return the Host header. A published port belongs to the published scheme."""
        return f"{self.host}:{self.port}" if self.port and scheme == self.scheme else self.host

    def to_request(self, scheme: Scheme, gateway: str) -> Request:
        """Return the probe as it arrives at a gateway."""
        port = self.port if self.port and scheme == self.scheme else DEFAULT_PORTS[scheme]
        return Request("GET", self.get_authority(scheme), self.path, {}, gateway, scheme, port)


def list_services(reader: Reader) -> list[Raw]:
    """Return the objects that users wrote, and that are meant to serve."""
    return [
        obj
        for kind in (*entry_points.KINDS, DOMAIN_MAPPING, KNATIVE_ROUTE)
        for obj in reader.list(kind)
        if not (controller_of(obj) or is_terminating(obj))
        if ready_state.get_condition(obj, "Stopped").status != "True"
    ]


def find_risk(obj: Raw, reader: Reader) -> str:
    """Return how a probe could disturb a service that has no Knative proxy to answer it, or ""."""
    for child in reader.owned(owner_of(obj)):
        if kind_of(child) != DEPLOYMENT:
            continue
        spec = get_mapping(child, "spec")
        if spec.get("replicas") == 0:
            return "a request could wake a Deployment that is scaled to zero"
        if kind_of(obj) == inferencegraphs.KIND and _ROUTER_HEALTH not in repr(spec):
            return "the graph's router has no health path, so a request would run the graph"
    return ""


class UrlFinder:
    """Finds the URLs in the status of services, and the further hosts of their routes."""

    def __init__(self, state: RoutingState) -> None:
        self._state, self._reader = state, state.reader
        snapshot = state.reader.snapshot
        self._simulation = Simulation(snapshot, (), 0, snapshot)
        self._routed_hosts: dict[Ref, dict[str, None]] = {}
        self.gateways: dict[Ref, set[Gateway]] = {}
        """The public gateways at which each object has routes."""
        for table in state.tables:
            for virtual_host in table.hosts:
                self._add(virtual_host, table.provider)

    def _add(self, virtual_host: VirtualHost, provider: str) -> None:
        state = self._state
        names = (name for name in virtual_host.entries or ("",) if discovery.is_public(name, state))
        gateways = [
            Gateway(name, provider) for name in names if not state.topology.is_second_hop(name)
        ]
        if not gateways:
            return
        exact = (host.lower() for host in virtual_host.hosts if host and "*" not in host)
        hosts = dict.fromkeys(host for host in exact if not state.is_short_form(host))
        for source in {rule.source for rule in virtual_host.rules}:
            owner = backend_owners.find_root(source, self._reader)
            self.gateways.setdefault(owner, set()).update(gateways)
            self._routed_hosts.setdefault(owner, {}).update(hosts)

    def find(self, obj: Raw) -> list[Url]:
        """Return the URLs of a service, with its main one first."""
        ref, (path, is_grpc) = ref_of(obj), self._find_path(obj)
        template = Url(ref, "http", "", path, is_private=is_marked_private(obj), is_grpc=is_grpc)
        found: dict[tuple[str, str], Url] = {}
        for text in filter(None, traced_urls.iter_urls(obj, self._reader)):
            with suppress(ValueError):
                url = self._parse(str(text), template)
                found.setdefault((url.host, url.prefix), url)
        published = sorted(found.values(), key=lambda url: url.is_private)
        if published and not published[0].is_in_cluster:
            template = replace(template, scheme=published[0].scheme, port=published[0].port)

        # Tags and additional domains have hosts that the status omits.
        further = {url.host: url for url in self._iter_routed(template)}
        private = replace(template, is_private=True)
        further |= {host: self._set_host(private, host) for host in self._iter_closed(obj)}
        hosts = {url.host for url in published}
        return [*published, *(url for host, url in further.items() if host not in hosts)]

    def _find_path(self, obj: Raw) -> tuple[str, bool]:
        """Return a harmless path below the service's URL, and whether it serves gRPC."""
        if kind_of(obj) == inferencegraphs.KIND:
            return _ROUTER_HEALTH, False
        source = registry.find_source(obj)
        get_sample = source.commands.get_sample_request if source else None
        path, grpc_method = get_sample(obj, self._simulation) if get_sample else ("", "")
        return _to_metadata_path(path) or "/", bool(grpc_method)

    def _parse(self, text: str, template: Url) -> Url:
        """Raises ValueError."""
        parts = urlsplit(text)
        if not parts.hostname:
            raise ValueError("the URL has no host")
        # KServe's in-cluster address may already end in the inference path.
        own_path = _to_metadata_path(parts.path)
        prefix = "" if own_path else parts.path.rstrip("/")
        url = replace(
            template,
            scheme="https" if parts.scheme in ("https", "grpcs") else "http",
            path=own_path or prefix + template.path,
            prefix=prefix,
            port=parts.port or 0,
        )
        return self._set_host(url, parts.hostname)

    def _set_host(self, url: Url, host: str) -> Url:
        if naming.is_in_cluster(host, self._reader.settings.cluster_domain):
            return replace(
                url, scheme="http", host=host, port=0, is_private=True, is_in_cluster=True
            )
        return replace(url, host=host)

    def _iter_routed(self, template: Url) -> Iterator[Url]:
        """Yield the hosts of a service's routes, except those that it shares by path or model."""
        for host in self._routed_hosts.get(template.service, ()):
            url = self._set_host(template, host)
            for name, provider in self.gateways[template.service]:
                request = replace(url.to_request(url.scheme, name), port=0)
                hop = self._state.walk(request, provider).answer
                source = hop.rule.source if isinstance(hop, Hop) else None
                if source and backend_owners.find_root(source, self._reader) == url.service:
                    yield url
                    break

    def _iter_closed(self, obj: Raw) -> Iterator[str]:
        """Yield the components' in-cluster hosts, and those that private parts would publish."""
        reader, ref = self._reader, ref_of(obj)
        components = [f"{ref.name}-{name}" for name in get_mapping(obj, "status", "components")]
        for name in components:
            yield naming.internal_host(name, ref.namespace, reader.settings.cluster_domain)
        children = reader.owned(owner_of(obj))
        knative = [item for item in (obj, *children) if kind_of(item) == KNATIVE_SERVICE]
        with suppress(naming.InvalidNameError, ConfigError):
            for service in filter(is_marked_private, knative):
                yield _render_knative_host(service, ref_of(service).name, reader)
            if not is_marked_private(obj) or ref.group_kind not in route_labels.BY_KIND:
                return
            if knative:
                yield _render_knative_host(knative[0], ref.name, reader)
                # KServe mistakes the namespace `default` for an old suffix of the component's name.
                predictor = _render_knative_host(knative[0], f"{ref.name}-predictor", reader)
                yield predictor.replace("-predictor-default", "", 1)
                return
            for name in (ref.name, *components):
                yield _render_kserve_host(obj, name, reader)


def _to_metadata_path(path: str) -> str:
    """Return the harmless counterpart of an inference path, or "" for any other path."""
    for pattern, replacement in _METADATA_PATHS:
        if pattern.search(path):
            return pattern.sub(replacement, path)
    return ""


def _render_knative_host(service: Raw, name: str, reader: Reader) -> str:
    labels = {
        key: text for key, text in labels_of(service).items() if key not in _VISIBILITY_LABELS
    }
    namespace = get_text(service, "metadata", "namespace")
    return knative_hosts.render_host(
        name, namespace, labels=labels, annotations=annotations_of(service), reader=reader
    )


def _render_kserve_host(obj: Raw, name: str, reader: Reader) -> str:
    ingress = configuration.load_ingress_or_default(reader)
    return naming.render_host(
        ingress.domainTemplate,
        name=name,
        namespace=ref_of(obj).namespace,
        domain=ingress.ingressDomain,
        annotations=annotations_of(obj),
        labels=labels_of(obj),
        name_missing_keys=False,
    )
