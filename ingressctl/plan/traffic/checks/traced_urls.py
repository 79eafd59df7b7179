"""List the requests that `check` traces: to each published URL, and to each user-written rule."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Literal
from urllib.parse import urlsplit

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.formats.regexes import re2
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_of, kind_of, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.provider import list_route_kinds
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.status import route_status
from ingressctl.core.table import Request, TableRule, VirtualHost, mismatch
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.extensions.serving.resources import DOMAIN_MAPPING
from ingressctl.plan.checks import rule_coverage
from ingressctl.plan.simulate import ready_workloads
from ingressctl.plan.traffic import probes
from ingressctl.sources import registry

Filter = Callable[[Ref], bool]


class TracedUrl(Record):
    """A request that should reach a backend, and the object that promises so."""

    subject: Ref
    request: Request
    rule: TableRule | None = None
    """The user-written rule that the request matches, or None for a published URL."""

    @property
    def is_published(self) -> bool:
        """Whether the URL is from an object's status, and not from a user-written rule."""
        return self.rule is None

    @property
    def url(self) -> str:
        """The request's URL, with the port only if it is not the scheme's."""
        request = self.request
        is_default = request.port in (0, 443 if request.scheme == "https" else 80)
        port = "" if is_default or ":" in request.host else f":{request.port}"
        return f"{request.scheme}://{request.host}{port}{request.path}"


def list_published(context: CheckContext, include: Filter) -> Iterator[TracedUrl]:
    """Yield an inference request for each URL in the status of the objects that users wrote."""
    for kind, source in registry.BY_KIND.items():
        for ref, obj in context.list_objects(kind):
            if (
                controller_of(obj)
                or not include(ref)
                or presence.is_bare_export(ref, context.reader)
            ):
                continue
            if not (urls := dict.fromkeys(filter(None, iter_urls(obj, context.reader)))):
                continue
            get_sample = source.commands.get_sample_request
            path = (get_sample(obj, context.simulation)[0] if get_sample else "") or "/"
            for url in urls:
                with suppress(ValueError):
                    yield TracedUrl(ref, _build_request(str(url), path))


def iter_urls(obj: Raw, reader: Reader) -> Iterator[object]:
    """Yield the values of the URL fields in an object's status, some of which may be empty."""
    status = get_mapping(route_status.decode(obj), "status")
    if not status.get("url") and not obj["metadata"].get("uid"):
        if kind_of(obj) == KNATIVE_SERVICE:
            yield ready_workloads.predict_url(obj, reader)
        elif kind_of(obj) == DOMAIN_MAPPING.identity:
            yield f"http://{ref_of(obj).name}"
    yield get_mapping(status, "address").get("url")
    # KServe keeps the URL of a removed component in the status.
    components = get_mapping(status, "components").items()
    current = (item for name, item in components if name in get_mapping(obj, "spec"))
    for holder in (status, *current):
        yield _correct_scheme(holder, status)
        yield from (target.get("url") for target in holder.get("traffic") or ())


def _correct_scheme(component: Raw, status: Raw) -> object:
    """Return a component's URL. In Standard mode, KServe writes http whatever `urlScheme` is."""
    url = component.get("url")
    is_standard = not component.get("latestReadyRevision") and "components" in status
    if is_standard and str(status.get("url")).startswith("https:") and isinstance(url, str):
        return url.replace("http:", "https:", 1)
    return url


def _build_request(url: str, path: str) -> Request:
    parts = urlsplit(url)
    prefix = parts.path.rstrip("/")
    # KServe's own address may already end in the inference path.
    full = prefix if prefix.endswith(path) or ":" in prefix else prefix + path
    scheme: Literal["http", "https"] = "https" if parts.scheme == "https" else "http"
    return Request("POST", parts.netloc, full, {}, "", scheme, parts.port or 0)


def list_written(context: CheckContext, include: Filter) -> Iterator[TracedUrl]:
    """Yield a request for each forwarding rule of the user-written routes, at each listener."""
    for name, provider in context.reader.providers.items():
        written = {
            ref
            for kind in list_route_kinds(provider)
            for ref, obj in context.list_objects(kind)
            if ref.group and ref not in context.owners and not _is_generated(obj) and include(ref)
        }
        for host in route_tables.load(name, context).hosts if written else ():
            if any(rule.source in written for rule in host.rules):
                yield from (item for item in _list_rule_requests(host) if item.subject in written)


def _is_generated(obj: Raw) -> bool:
    """Return whether a controller generated a route.

    The model host's route to the second hop is shared, so it has a label instead of an owner.
    """
    return bool(controller_of(obj)) or envoy_hop.LABEL in labels_of(obj)


def _list_rule_requests(host: VirtualHost) -> Iterator[TracedUrl]:
    name = (host.hosts[0] or "*").replace("*", probes.WILDCARD_LABEL)
    entry, port = next(iter(host.entries), ""), next(iter(host.ports), 0)
    seen: set[tuple[Ref, str]] = set()
    for rule, match in rule_coverage.list_applicable(host):
        if rule.status or (rule.source, rule.name) in seen:
            continue
        for probe in probes.list_probes((match,)):
            request = replace(
                probe, host=name, entry=entry, scheme=host.scheme or "http", port=port or match.port
            )
            with suppress(re2.PatternError):
                if not mismatch(match, request):
                    seen.add((rule.source, rule.name))
                    yield TracedUrl(rule.source, request, rule)
                    break
