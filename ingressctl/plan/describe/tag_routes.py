"""List the hosts and headers that select a service's tags, with a request for each."""

import shlex
from collections.abc import Container, Iterable, Iterator, Mapping
from datetime import datetime
from itertools import groupby
from urllib.parse import urlsplit

from ingressctl.api import service_hosts
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.inferenceservices import TAG_ANNOTATION
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, owner_of, ref_of
from ingressctl.core.model import HostGroup, Route, Rule, Service, WeightedBackend
from ingressctl.core.routing import alias_service
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.plan.routing import component_calls
from ingressctl.plan.simulate import prediction
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import pipeline
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry

MAX_SERVICES = 20
"""The number of services whose commands are printed."""
KUBECTL_PROXY = "http://127.0.0.1:8001"
"""The default address of `kubectl proxy`."""


class TagRoute(Record):
    """One way to reach a tag: its own host, or an ordinary host with `header` set to the tag.

    `source` is the service or, for a host that Knative serves, its Knative Service.
    """

    service: Ref
    source: Ref
    tag: str
    host: str
    header: str
    backend: WeightedBackend
    is_local: bool
    scheme: str
    path: str
    grpc_method: str
    call: component_calls.Call | None = None
    """The call of the transformer or explainer that the tag selects instead of a predictor."""
    bypasses_transformer: bool = False
    models: tuple[tuple[str, float], ...] = ()
    """The models that answer, each with its percentage, if they are known."""
    is_direct: bool = False
    """Whether the host is a Service's own, so that the request passes no gateway."""
    proxy_path: str = ""
    """If set, the request goes to this path of the API server, with `proxy_headers`."""
    proxy_headers: tuple[tuple[str, str], ...] = ()

    @property
    def passes_transformer(self) -> bool:
        """Whether the tag selects the predictor through a transformer that forwards it."""
        is_forwarded = bool(self.header and self.call and self.call.tag_header)
        return is_forwarded and self.source == self.service and not self.backend.response_headers

    @property
    def effect(self) -> str:
        """The description of what the request reaches, or "" if there is only a predictor."""
        is_split = len(self.models) > 1
        names = (f"{share:g}% {name}" if is_split else name for name, share in self.models)
        models = ", ".join(names)
        if self.bypasses_transformer:
            target = f" and reaches {models}" if models else ""
            return f"bypasses the transformer{target}; send the predictor's input"
        if self.call is None:
            return ""
        if self.passes_transformer:
            return f"passes the transformer and reaches {models or 'the predictor with this tag'}"
        caller = f"selects only the {self.call.component}, whose calls"
        if is_split:
            return f"{caller} are split by weight: {models}"
        return f"{caller} go to {models or self.call.host}"

    @property
    def url(self) -> str:
        """The URL to which `path` is appended."""
        if self.proxy_path:
            return KUBECTL_PROXY + self.proxy_path
        return f"{self.scheme}://{self.host}"

    @property
    def headers(self) -> dict[str, str]:
        """The headers that select the version."""
        return dict(self.proxy_headers) | ({self.header: self.tag} if self.header else {})

    def format_command(self, proxy: str = "") -> str:
        """Return a shell command that calls the tag, through the proxy at HOST:PORT if given."""
        headers = [word for pair in self.headers.items() for word in ("-H", ": ".join(pair))]
        if self.grpc_method:
            is_plain = bool(proxy) or self.scheme == "http"
            words = ["grpcurl", *(["-plaintext"] if is_plain else []), "-authority", self.host]
            address = proxy or f"{self.host}:{80 if is_plain else 443}"
            call = shlex.join((*words, *headers, "-d", "@", address, self.grpc_method))
            return f"{call} < input.json"
        host = ["-H", f"Host: {self.host}"] if proxy else []
        content = ["-H", "Content-Type: application/json", "-d", "@input.json"]
        url = f"http://{proxy}" if proxy else self.url
        return shlex.join(("curl", "-i", url + self.path, *host, *headers, *content))


def find(
    simulation: Simulation, reader: Reader, *, now: datetime, only: Container[Ref] | None = None
) -> tuple[TagRoute, ...]:
    """Return the tags of the reconciled objects. `reader` provides their Knative Services.

    A Knative Service is listed by itself only if `only` names it.
    """
    steps = {
        step.ref: step
        for step in simulation.steps
        if step.ref.group_kind not in pipeline.PROXY_ONLY
    }
    standalone = (ref_of(obj) for kind in pipeline.PROXY_ONLY for obj in reader.snapshot.list(kind))
    refs = steps if only is None else (ref for ref in (*steps, *standalone) if ref in only)
    return tuple(
        tag
        for ref in refs
        if _may_have_tags(ref, reader)
        for tag in _list_tags(ref, steps.get(ref), simulation, reader, now)
    )


def find_in_snapshot(
    refs: Iterable[Ref], reader: Reader, *, now: datetime, predicted: Simulation | None = None
) -> tuple[TagRoute, ...]:
    """Return the tags of these objects, reconciling those that `predicted` does not cover."""
    only = frozenset(ref for ref in refs if _may_have_tags(ref, reader))
    if not only:
        return ()
    simulation = prediction.inspect(only, predicted, reader, now)
    return find(simulation, reader, now=now, only=only)


def _may_have_tags(ref: Ref, reader: Reader) -> bool:
    obj = reader.snapshot.get(ref) or {}
    components = (obj.get("status") or {}).get("components") or {}
    holders = (get_spec(obj),) if ref.group_kind in pipeline.PROXY_ONLY else components.values()
    return TAG_ANNOTATION in annotations_of(obj) or any(
        target.get("tag") for item in holders for target in item.get("traffic") or ()
    )


def _list_tags(
    ref: Ref, result: ReconcileResult | None, simulation: Simulation, reader: Reader, now: datetime
) -> Iterator[TagRoute]:
    obj = simulation.snapshot.get(ref)
    if obj is None or (result and result.output.failure):
        return
    routes = [
        *(_list_routes(result, reader) if result else ()),
        *_list_knative_routes(obj, reader, now),
    ]
    status = result.outcome.status if result else obj.get("status")
    url = urlsplit(str((status or {}).get("url") or ""))
    get_sample = registry.BY_KIND[ref.group_kind].commands.get_sample_request
    list_direct = registry.BY_KIND[ref.group_kind].commands.list_direct_routes
    if result and list_direct:
        routes += list_direct({**obj, "status": status or {}}, reader)
    for (tag, header, source), (group, rule) in sorted(_select_rules(routes, url.netloc).items()):
        if header and source == ref and result and not _matches_headers(result, reader):
            continue
        path, method = get_sample(obj, simulation) if get_sample else ("/", "")
        host = min(group.hosts, key=lambda item: (item.name != url.netloc, item.reach == "local"))
        is_local = host.reach == "local"
        route = TagRoute(
            service=ref,
            source=source,
            tag=tag,
            host=host.name,
            header=header,
            backend=rule.splits[0],
            is_local=is_local,
            scheme="https" if url.scheme == "https" and not is_local else "http",
            path=(url.path.rstrip("/") if host.name == url.netloc else "") + path,
            grpc_method=method,
            is_direct=source == ref and result is not None and not group.entries,
        )
        route = _add_component(route, obj, reader)
        yield _use_public_url(route, status or {}, reader) if is_local else route


def _add_component(route: TagRoute, obj: Raw, reader: Reader) -> TagRoute:
    """Record whether a tag selects a predictor, or the component in front of it."""
    service = inferenceservices.parse_lenient(obj)
    if service is None:
        return route
    if route.backend.role == "gateway":  # it passes the request to the service's first component
        call = component_calls.find_for_component(service, service.entry, reader)
    else:
        call = component_calls.find(route.backend.target, reader)
    has_transformer = service.spec.transformer is not None
    return replace(route, call=call, bypasses_transformer=has_transformer and call is None)


def _matches_headers(result: ReconcileResult, reader: Reader) -> bool:
    """Return whether the gateway that serves an owner's routes can select a rule by a header."""
    provider = reader.providers.get(result.outcome.provider)
    return provider is None or result.served.is_forwarded or "header-match" in provider.capabilities


def _use_public_url(route: TagRoute, status: Raw, reader: Reader) -> TagRoute:
    """Move the tag of a cluster-local Knative Service to the public URL in its owner's status.

    A service that is limited to chosen gateways serves those hosts in Knative's place.
    """
    revision = route.backend.target.name if isinstance(route.backend.target, Service) else ""
    for component in (status.get("components") or {}).values():
        for target in component.get("traffic") or ():
            if (target.get("tag"), target.get("revisionName")) != (route.tag, revision):
                continue
            url = urlsplit(str((component if route.header else target).get("url") or ""))
            if url.netloc and not service_hosts.is_qualified(
                url.netloc, reader.settings.cluster_domain
            ):
                return replace(route, host=url.netloc, scheme=url.scheme, is_local=False)
    return route


def _list_routes(result: ReconcileResult, reader: Reader) -> tuple[Route, ...]:
    """Return the routes that can have a service's tags.

    The tags of a service that is forwarded to the built-in gateway are in its routes there.
    """
    routes, provider = result.outcome.routes, reader.providers.get(result.outcome.provider)
    if provider is not None and "local-entry" not in provider.capabilities:
        routes = tuple(map(_drop_local_gateway_hosts, routes))
    return (*routes, *(result.output.routes if result.served.is_forwarded else ()))


def _drop_local_gateway_hosts(route: Route) -> Route:
    """Leave out a Knative-mode service's own in-cluster host, as its provider does."""
    if alias_service.is_dedicated(route):
        return route
    kept = (group for group in route.groups if group.has_public_entry or group.mesh_port)
    return route.with_groups(tuple(kept))


def _list_knative_routes(obj: Raw, reader: Reader, now: datetime) -> Iterator[Route]:
    """Yield the routes of the object and its children that are Knative Services."""
    settings = replace(reader.settings, write=reader.settings.write - {"serving"})
    reader = Reader(reader.snapshot, settings, providers=reader.providers)
    for item in (obj, *reader.snapshot.owned(owner_of(obj))):
        if reconcile := pipeline.PROXY_ONLY.get(kind_of(item)):
            yield from reconcile(item, reader=reader, now=now).routes


def _select_rules(
    routes: Iterable[Route], main_host: str
) -> Mapping[tuple[str, str, Ref], tuple[HostGroup, Rule]]:
    """Pick one rule by tag, header and source, preferring the main host and then public ones."""

    def rank(group: HostGroup) -> tuple[bool, ...]:
        return (
            all(host.name != main_host for host in group.hosts),
            all(host.reach == "local" for host in group.hosts),
            all(host.origin == "shared" for host in group.hosts),
            bool(group.entries),  # a private transformer's Service is preferred to the alias
        )

    groups = ((route, group) for route in routes for group in route.groups if not group.dead)
    selected: dict[tuple[str, str, Ref], tuple[HostGroup, Rule]] = {}
    for route, group in sorted(groups, key=lambda item: rank(item[1])):
        for rule in reversed(group.rules):  # the most general rule comes last
            if rule.tag and rule.splits and group.hosts:
                names = (item.name for item in rule.matches[0].headers if item.value == rule.tag)
                selected.setdefault((rule.tag, next(names, ""), route.owner.ref), (group, rule))
    return selected


def format_lines(tags: Iterable[TagRoute]) -> Iterator[str]:
    """Yield each tag's name, followed by its commands on lines of their own."""
    last, last_effect = "", ""
    for item in tags:
        title = f"{item.tag}{' (in the cluster)' if item.is_local else ''}:"
        if title != last:
            last, last_effect = title, ""
            yield title
        if item.effect != last_effect:
            last_effect = item.effect
            yield f"  # {item.effect or 'selects the predictor'}"
        yield f"  {item.format_command()}"


def format_list_command(service: Ref) -> str:
    """Return the command that lists the tags of a service."""
    return f"ingressctl canary {service.name} tags -n {service.namespace}"


def format_sections(tags: Iterable[TagRoute]) -> Iterator[str]:
    """Yield the tags of several services under one heading each."""
    for index, (service, items) in enumerate(groupby(tags, key=lambda item: item.service)):
        if index == MAX_SERVICES:
            yield f"more services have tags; for example, see {format_list_command(service)}"
            return
        yield f"tags of {service}:"
        yield from (f"  {line}" for line in format_lines(items))
