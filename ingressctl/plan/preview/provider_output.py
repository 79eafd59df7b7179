"""Render the input objects with a provider, and compare the output of two providers.

The comparison is semantic: both outputs are parsed into route tables and diffed per host. Features
that a provider cannot express are reported as findings.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime

from ingressctl.api.formats.go.durations import parse_seconds
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, kind_of, owner_of, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import (
    External,
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    SetHeaders,
    Target,
)
from ingressctl.core.provider import Provider, get_traits, list_route_kinds
from ingressctl.core.results.outcome import Finding, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Table, TableMatch, TableRule, VirtualHost
from ingressctl.plan.checks import finding_report, rule_coverage
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.preview import diff
from ingressctl.plan.preview.predicted_change import get_sort_key
from ingressctl.plan.routing import knative_ingresses, proxy_routes
from ingressctl.plan.simulate import engine, prediction
from ingressctl.providers.envoy import config_dump, snapshot
from ingressctl.providers.envoy.upstream.service_discovery import EndpointSliceResolver
from ingressctl.reconcile import pipeline
from ingressctl.sources import registry as source_registry

XDS = "envoy"
XDS_PORT = 8080


class RenderResult(Record):
    """One provider's sorted objects, with the findings and errors from rendering them."""

    provider: str
    objects: tuple[Raw, ...]
    findings: tuple[Finding, ...]
    errors: tuple[tuple[Ref, ReconcileFailure], ...]
    rejections: tuple[Finding, ...]
    snapshot: Snapshot
    simulation: engine.Simulation | None = None

    @property
    def has_failed(self) -> bool:
        """Whether an object is rejected, or its objects cannot be generated."""
        has_errors = bool(self.errors or self.rejections)
        return has_errors or finding_report.has_provider_failure(self.findings)


def render(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
) -> RenderResult:
    """Render the inputs. An empty `settings.provider` selects the configured provider."""
    if settings.provider == XDS:
        return _render_xds(overlaid, settings, now, providers)
    overlaid = knative_ingresses.default_to_provider(overlaid, settings, providers)
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers)
    inputs = {item.ref for item in predicted.overlay.inputs}
    simulation = predicted.simulation
    simulation = replace(simulation, steps=prediction.list_own_steps(simulation, inputs))
    objects = {
        ref_of(obj): obj
        for result in simulation.steps
        for obj in _list_managed_objects(result, simulation.snapshot, settings)
    }
    # Beside its xDS resources, the built-in gateway has only the Services that are its aliases.
    if any(map(is_served_by_xds, simulation.steps)) and all(
        ref.group_kind == SERVICE for ref in objects
    ):
        return _render_xds(overlaid, replace(settings, provider=XDS), now, providers)
    return RenderResult(
        settings.provider,
        tuple(objects[ref] for ref in sorted(objects, key=get_sort_key)),
        tuple(dict.fromkeys(item for result in simulation.steps for item in result.findings)),
        tuple((result.ref, error) for result in simulation.steps for error in result.errors),
        predicted.rejections,
        simulation.snapshot,
        simulation,
    )


def is_served_by_xds(result: pipeline.ReconcileResult) -> bool:
    """Return whether the built-in gateway is the provider of an owner's routes."""
    return result.outcome.provider == XDS and bool(result.output.routes)


def _list_managed_objects(
    result: pipeline.ReconcileResult, snapshot: Snapshot, settings: Settings
) -> Iterator[Raw]:
    if "routes" in settings.write:
        yield from result.output.objects
        yield from (item.body for item in result.outcome.shared.objects)
    if source_registry.is_serving(result.ref.group_kind, settings):
        # A reconciler stops declaring a child, such as a Revision, that never changes.
        children = snapshot.owned(owner_of(snapshot.get(result.ref) or {}))
        yield from map(_drop_state, children)
    elif "workloads" in settings.write:
        yield from (child.body for child in result.outcome.children)


def _drop_state(obj: Raw) -> Raw:
    """Remove what the API server and other reconcilers have added to a simulated object."""
    kept = ("name", "namespace", "labels", "annotations", "ownerReferences")
    metadata = {key: value for key, value in obj["metadata"].items() if key in kept}
    return {**{key: value for key, value in obj.items() if key != "status"}, "metadata": metadata}


def _render_xds(
    overlaid: Overlay, settings: Settings, now: datetime, providers: Mapping[str, Provider]
) -> RenderResult:
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers).simulation
    started = filter(None, map(predicted.snapshot.get, sorted(predicted.started)))
    served = proxy_routes.compute_routes(
        overlaid, settings, now=now, providers=providers, workloads=started
    )
    facts = EndpointSliceResolver.of(served.snapshot)
    book = snapshot.SnapshotBuilder(facts, XDS_PORT, "127.0.0.1")
    book.replace(served.routes, facts)
    objects = tuple(config_dump.dump_resources(book.resources))
    return RenderResult(
        XDS, objects, served.findings, served.errors, served.rejections, served.snapshot, predicted
    )


class HostDifference(Record):
    """A unified diff of the rules that two providers produce for a host."""

    host: str
    lines: tuple[str, ...]


def compare(
    first: RenderResult,
    second: RenderResult,
    settings: Settings,
    providers: Mapping[str, Provider],
) -> tuple[HostDifference, ...]:
    """Return the differences between two outputs, sorted by host."""
    tables = [_build_table(rendering, settings, providers) for rendering in (first, second)]
    # Istio has no default timeout, so leaving it out there means what 0s means elsewhere.
    route_apis = [get_traits(providers[item.provider]).route_api for item in (first, second)]
    unlimited = "" if "VirtualService" in route_apis else "0s"
    first_rules, second_rules = (_group_rules_by_host(table, unlimited) for table in tables)
    found: list[HostDifference] = []
    for host in sorted({*first_rules, *second_rules}):
        left, right = first_rules.get(host, []), second_rules.get(host, [])
        if left != right:
            found.append(HostDifference(host, tuple(diff.format_texts(left, right, context=9))))
    return tuple(found)


def format_routes(
    result: RenderResult, settings: Settings, providers: Mapping[str, Provider]
) -> Iterator[str]:
    """Yield each object's hosts and rules in evaluation order, without headers and timeouts.

    Hosts with the same rules are listed together.
    """
    by_object: dict[Ref, dict[str, dict[str, None]]] = {}
    tables = (_build_table(part, settings, providers) for part in _divide(result, providers))
    for virtual_host in (item for table in tables for item in table.hosts):
        for host in virtual_host.hosts:
            for rule, match in rule_coverage.list_applicable(replace(virtual_host, hosts=(host,))):
                filters = _normalize_host_rewrites(rule.filters)
                kept = tuple(item for item in filters if not isinstance(item, SetHeaders))
                plain = replace(rule, filters=kept, timeout="", start_timeout="")
                lines = by_object.setdefault(rule.source, {}).setdefault(host, {})
                lines[_format_rule(plain, match)] = None
    for ref, by_host in by_object.items():
        yield str(ref)
        by_rules: dict[tuple[str, ...], list[str]] = {}
        for host, lines in by_host.items():
            by_rules.setdefault(tuple(lines), []).append(host)
        for rules, hosts in by_rules.items():
            yield f"  {', '.join(hosts)}"
            yield from (f"    {line}" for line in rules)


def _divide(result: RenderResult, providers: Mapping[str, Provider]) -> Iterator[RenderResult]:
    """Yield the part of each provider, because services can differ in theirs, or have several."""
    if result.provider == XDS:
        yield result
        return
    for name, provider in providers.items():
        kinds = list_route_kinds(provider)
        if objects := tuple(obj for obj in result.objects if kind_of(obj) in kinds):
            yield replace(result, provider=name, objects=objects)


def _build_table(
    rendering: RenderResult, settings: Settings, providers: Mapping[str, Provider]
) -> Table:
    reader = Reader(
        rendering.snapshot, replace(settings, provider=rendering.provider), providers=providers
    )
    return providers[rendering.provider].read(rendering.objects, reads=reader)


def _group_rules_by_host(table: Table, unlimited: str) -> dict[str, list[str]]:
    """Return each host's formatted rules in evaluation order. `unlimited` spells no timeout."""
    found: dict[str, list[str]] = {}
    for virtual_host in table.hosts:
        for host in virtual_host.hosts:
            lines = found.setdefault(host, [])
            rules = _format_rules(replace(virtual_host, hosts=(host,)), unlimited)
            lines.extend(line for line in rules if line not in lines)
    for refusal in table.refusals:
        for host in refusal.hosts:
            found.setdefault(host, []).append(f"refused: {refusal.reason}")
    return found


def _format_rules(virtual_host: VirtualHost, unlimited: str) -> Iterator[str]:
    for written, match in rule_coverage.list_applicable(virtual_host):
        seconds = parse_seconds(written.timeout)
        rule = replace(
            written, timeout=f"{seconds:g}s" if seconds else written.timeout and unlimited
        )
        yield _format_rule(rule, match)


def _format_rule(rule: TableRule, match: TableMatch) -> str:
    return f"{_format_match(match)} -> {_format_backends(rule)}{_format_actions(rule)}"


def _format_match(match: TableMatch) -> str:
    """Format a match, omitting the redundant `:authority` header."""
    inner: Match = match.match
    headers = [_format_header(header) for header in inner.headers if header.name != ":authority"]
    method = [inner.method] if inner.method else []
    return " and ".join([_format_path(inner.path), *method, *headers])


MATCH_ALL_PATHS = (("prefix", "/"), ("regex", "^/.*$"), ("regex", "/.*"))


def _format_path(path: PathMatch | None) -> str:
    if path is None or (path.kind, path.value) in MATCH_ALL_PATHS:
        return "any path"
    return f"{path.kind} {path.value}"


def _format_header(header: HeaderMatch) -> str:
    return f"{header.name} {header.kind} {header.value}".rstrip()


def _format_backends(rule: TableRule) -> str:
    if rule.status:
        return f"status {rule.status}"
    shares = (
        f"{_format_target(split.target)}:{split.port} {share:.0%}" for split, share in rule.shares()
    )
    return ", ".join(shares)


def _format_target(target: Target) -> str:
    if isinstance(target, External):
        return target.host
    return f"{target.namespace}/{target.name}"


def _format_actions(rule: TableRule) -> str:
    words = sorted(map(_format_filter, _normalize_host_rewrites(rule.filters)))
    words += [f"timeout {rule.timeout}"] if rule.timeout else []
    words += [f"start timeout {rule.start_timeout}"] if rule.start_timeout else []
    return f" ({'; '.join(words)})" if words else ""


def _normalize_host_rewrites(filters: Iterable[Filter]) -> Iterator[Filter]:
    """Yield the filters, with a Host header as the rewrite that it amounts to."""
    for item in filters:
        if not isinstance(item, SetHeaders):
            yield item
            continue
        yield from (RewriteHost(value) for name, value in item.headers if name.lower() == "host")
        if others := tuple(pair for pair in item.headers if pair[0].lower() != "host"):
            yield replace(item, headers=others)


def _format_filter(item: Filter) -> str:
    if isinstance(item, RewriteHost):
        return f"host {item.host}"
    if isinstance(item, RewritePath):
        return f"path {item.kind} {item.value}"
    if isinstance(item, Redirect):
        return f"redirect {item.status}"
    assert isinstance(item, SetHeaders)  # route tables have no filters of the model host
    return "headers " + ", ".join(f"{name}={value}" for name, value in item.headers)
