"""List the URLs to probe: those that services publish, and those that must stay closed.

These URLs are listed, each with what is expected of it:

- The public URLs in the status, and the other hosts of the service's routes, such as those of tags:
  an answer, or the refusal or redirect that the routes and policies ask for.
- The same, at a gateway that does not serve them: closed.
- In-cluster URLs; for a private service or one with API keys or JWTs, also their short names:
  closed.
- Every URL that a cluster-local service or component would have without its label, including paths,
  tags and additional domains: closed.

The scheme that a URL does not publish need not answer or have a valid certificate, but it must not
open a private or protected host, and two addresses must agree on it. The path of the `GET` depends
on the protocol:

- V1 protocol, which is also the default for a custom container: `/v1/models/NAME`.
- V2 protocol: `/v2/models/NAME/ready`.
- OpenAI API: `/v1/models`, below the runtime's prefix.
- InferenceGraph: `/readyz`.
- Any other, such as a Knative Service: `/`, or the URL's own path.

A server that confirms its model also gets a `GET` for its inference path, `:predict` or `/infer`,
which it rejects without predicting. A protected URL gets both.
"""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, inferenceservices
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import (
    Raw,
    Ref,
    controller_of,
    is_terminating,
    kind_of,
    owner_of,
    ref_of,
)
from ingressctl.core import naming
from ingressctl.core.access import policy
from ingressctl.core.kinds import DOMAIN_MAPPING, KNATIVE_ROUTE, KNATIVE_SERVICE
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.source.interface import StockServer
from ingressctl.core.table import Hop, Request, VirtualHost
from ingressctl.plan.describe import ready_state
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.explain.hints import tag_selectors
from ingressctl.plan.probe import risks
from ingressctl.plan.probe.addresses import Gateway
from ingressctl.plan.routing.gateway_topology import Scheme
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.plan.traffic import backend_owners, entry_points
from ingressctl.plan.traffic.checks import traced_urls
from ingressctl.plan.traffic.routing_state import RoutingState
from ingressctl.sources import registry

_METADATA_PATHS = (
    (re.compile(r"(/v1/models/[^/]+):\w+$"), r"\1"),
    (re.compile(r"(/v2/models/[^/]+)/infer$"), r"\1/ready"),
    (re.compile(r"/v1/chat/completions$"), "/v1/models"),
)
"""Each protocol's inference path, and the path beside it that only describes the model."""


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
    is_standard: bool = False
    server: StockServer | None = None
    """The server of the service's predictor, if it is known."""
    tag: str = ""
    tag_header: str = ""
    """The header that selects `tag`, or "" if the host does."""

    @property
    def headers(self) -> dict[str, str]:
        """The headers that belong to the URL's request."""
        return {self.tag_header.lower(): self.tag} if self.tag_header else {}

    def format(self, scheme: Scheme) -> str:
        """Return the URL under a scheme, as the service publishes it."""
        return f"{scheme}://{self.get_authority(scheme)}{self.prefix}"

    def get_authority(self, scheme: Scheme) -> str:
        """Return the Host header. A published port belongs to the published scheme."""
        return f"{self.host}:{self.port}" if self.port and scheme == self.scheme else self.host

    def to_request(self, scheme: Scheme, gateway: str) -> Request:
        """Return the probe as it arrives at a gateway."""
        port = self.port if self.port and scheme == self.scheme else DEFAULT_PORTS[scheme]
        host = self.get_authority(scheme)
        return Request("GET", host, self.path, self.headers, gateway, scheme, port)


def list_services(reader: Reader) -> list[Raw]:
    """Return the objects that users wrote, and that are meant to serve."""
    return [
        obj
        for kind in (*entry_points.KINDS, DOMAIN_MAPPING, KNATIVE_ROUTE)
        for obj in reader.list(kind)
        if not (controller_of(obj) or is_terminating(obj))
        if ready_state.get_condition(obj, "Stopped").status != "True"
    ]


def list_private_parts(obj: Raw, reader: Reader) -> list[str]:
    """Return the names of a service and of its components that are private."""
    knative = (item for item in reader.owned(owner_of(obj)) if kind_of(item) == KNATIVE_SERVICE)
    names = [ref_of(item).name for item in (obj, *knative) if _is_private(item, reader)]
    return [*names, *sorted(registry.find_visibility(obj, reader).private_backends)]


def _is_private(obj: Raw, reader: Reader) -> bool:
    visibility = registry.find_visibility(obj, reader)
    return is_marked_private(obj) or (visibility.is_private and visibility.reason is not None)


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
        names = filter(state.is_public, virtual_host.entries or ("",))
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

    def find(self, obj: Raw, if_public: Iterable[Url] = ()) -> list[Url]:
        """Return the URLs of a service, with its main one first.

        Those of `if_public` that it does not have are added as private ones.
        """
        template = self._build_template(obj)
        found: dict[tuple[str, str], Url] = {}
        for text in filter(None, traced_urls.iter_urls(obj, self._reader)):
            with suppress(ValueError):
                url = self._parse(str(text), template)
                found.setdefault((url.host, url.prefix), url)
        published = sorted(found.values(), key=lambda url: url.is_private)
        if published and not published[0].is_in_cluster:
            template = replace(template, scheme=published[0].scheme, port=published[0].port)

        # Tags and additional domains have hosts that the status omits.
        private_parts = tuple(list_private_parts(obj, self._reader))
        prefixes = dict.fromkeys(url.prefix for url in published if url.prefix)
        further = [
            replace(url, is_private=True) if url.host.startswith(private_parts) else url
            for url in self._iter_routed(template, ("", *prefixes))
        ]
        further += (replace(url, is_private=True) for url in if_public)
        local_hosts = self._list_local_hosts(obj, published)
        further += (_to_in_cluster(template, host) for host in local_hosts)
        for url in further:
            found.setdefault((url.host, url.prefix), url)
        return [_add_tag(url, obj) for url in dict.fromkeys((*published, *found.values()))]

    def _build_template(self, obj: Raw) -> Url:
        """Return what all URLs of a service have in common, including a harmless path."""
        source = registry.find_source(obj)
        find_server = source.commands.find_stock_server if source else None
        server = find_server(obj, self._reader) if find_server else None
        get_sample = source.commands.get_sample_request if source else None
        sample, grpc_method = get_sample(obj, self._simulation) if get_sample else ("", "")
        if server and server.model and not server.has_v1 and not grpc_method:
            sample = inferenceservices.format_inference_paths(server.model)["v2"]
        path = _to_metadata_path(sample)
        return Url(
            ref_of(obj),
            "http",
            "",
            risks.ROUTER_HEALTH if kind_of(obj) == inferencegraphs.KIND else path or "/",
            is_private=_is_private(obj, self._reader),
            is_grpc=bool(grpc_method),
            is_standard=risks.is_standard(obj, self._reader),
            server=server if path else None,
        )

    def _parse(self, text: str, template: Url) -> Url:
        """Parse a published URL into a copy of `template`. Raises ValueError."""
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
            return _to_in_cluster(url, host)
        return replace(url, host=host)

    def _iter_routed(self, template: Url, prefixes: tuple[str, ...]) -> Iterator[Url]:
        """Yield each host of a service's routes, with the first prefix that leads to it."""
        for host in self._routed_hosts.get(template.service, ()):
            root = self._set_host(template, host)
            candidates = (replace(root, prefix=item, path=item + root.path) for item in prefixes)
            if url := next(filter(self._is_routed, candidates), None):
                yield url

    def _is_routed(self, url: Url) -> bool:
        for name, provider in self.gateways[url.service]:
            request = replace(url.to_request(url.scheme, name), port=0)
            hop = self._state.walk(request, provider).answer
            source = hop.rule.source if isinstance(hop, Hop) else None
            if source and backend_owners.find_root(source, self._reader) == url.service:
                return True
        return False

    def _list_local_hosts(self, obj: Raw, published: list[Url]) -> list[str]:
        """Return the in-cluster hosts, with their short forms unless anyone may call the model."""
        ref, domain = ref_of(obj), self._reader.settings.cluster_domain
        hosts = [url.host for url in published if url.is_in_cluster]
        is_restricted = (
            len(hosts) == len(published)
            or list_private_parts(obj, self._reader)
            or policy.requires_credentials(obj)
        )
        components = (f"{ref.name}-{name}" for name in get_mapping(obj, "status", "components"))
        hosts += (naming.internal_host(name, ref.namespace, domain) for name in components)
        if not is_restricted:
            return hosts
        return [form for host in hosts for form in naming.with_short_forms(host, domain)]


def _to_in_cluster(url: Url, host: str) -> Url:
    return replace(url, scheme="http", host=host, port=0, is_private=True, is_in_cluster=True)


def _add_tag(url: Url, obj: Raw) -> Url:
    if url.is_private:
        return url
    selector = tag_selectors.read_host(obj, url.to_request(url.scheme, ""))
    return replace(url, tag=selector.tag) if selector and selector.component else url


def _to_metadata_path(path: str) -> str:
    """Return the harmless counterpart of an inference path, or "" for any other path."""
    for pattern, replacement in _METADATA_PATHS:
        if pattern.search(path):
            return pattern.sub(replacement, path)
    return ""
