"""Make a tagged request to a graph reach its version at every step, or fail.

A client selects a version of a model, such as a canary, with a *tag* in a request header. The
request passes the graph's *router*, which calls the model. If the header has no effect on that
call, the client would silently get another version's response. This module finds such calls, and
has the tag refused instead. A graph passes the same tag to all its steps.

A *step* is a router's call of a service with tag routing. The steps of nested graphs count too,
because a router calls another one without a gateway. The header is *read* at a step if every router
and transformer on the way forwards it, and the address has a route that selects or refuses every
tag. Otherwise the step is *lost*. A lost step still *delivers* the tags of the only version that
can answer it, such as ``stable`` beside a canary at 0%.

A graph with a lost step gets a *filter*, which allows the delivered tags and refuses all others.
ingressctl's router enforces it, with status 400. The filter is in the graph file that the router
mounts, so a change restarts no router. The graph's route, if there is one, enforces it instead for
KServe's router, for a router that gets its graph as an argument, and for one of another release.

While routers are being replaced, the earlier pods still serve, and what they forward cannot be
looked up. The graph's status therefore has a *record*, the annotation that lists the steps that
were not lost at the last reconcile. A step that is new to the record counts as lost until the
earlier pods are gone. A graph that an earlier release reconciled may have no record at all.
"""

from collections.abc import Iterator
from datetime import datetime
from functools import partial

from ingressctl import __version__
from ingressctl.api import calls, service_hosts
from ingressctl.api.annotations.tag_header import read_tag_header
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.inferencegraphs import TAG_FILTERS, TagFilter
from ingressctl.api.kserve.inferenceservices import LATEST_TAG, InferenceService
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import waits
from ingressctl.core.calls import backends, callers
from ingressctl.core.calls.backends import Identity
from ingressctl.core.drift import managed_fields
from ingressctl.core.model import HeaderMatch, Rule
from ingressctl.core.provider_support.installed import find_traits, suggest_providers
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local
from ingressctl.core.status.route_status import TAGGED_STEPS_ANNOTATION
from ingressctl.core.values import Value
from ingressctl.sources.kserve.common import (
    configuration,
    deployment_modes,
    domain_templates,
    gateways,
    private_hosts,
    router_headers,
)
from ingressctl.sources.kserve.common.router_headers import TaggedStep, TagGuard
from ingressctl.sources.kserve.inferenceservice.alias import in_cluster
from ingressctl.sources.kserve.inferenceservice.tags import (
    delivery,
    header_rules,
    names,
    sole_version,
    transformers,
)
from ingressctl.sources.kserve.inferenceservice.workloads.callers import split_bypass, used_backends

_AWAIT_TRANSFORMER = "wait until the earlier pods of the transformer have been replaced"
_NO_STEP = "none"
"""An empty record, which differs from the missing one of an earlier release."""
_ROUTERS_FILTER = "routers-filter"
"""In the record, this means that no router is left that would ignore a filter."""


class LostTag(Value, frozen=True):
    """A step with a canary at which the tag header of the graph's client has no effect."""

    service: Ref
    header: str
    remedy: str


def find_lost(graph: Raw, reader: Reader) -> Iterator[LostTag]:
    """Yield the lost steps that have a canary, with their remedies. Raises ConfigError.

    A step whose address names one version is left out, because its author chose that version.
    """
    for step in router_headers.list_tagged_steps(graph, reader):
        is_pinned = step.called.role in ("canary", "tag", "revision")
        if is_pinned or not _has_canary(step.service):
            continue
        if remedy := "; also ".join(_iter_remedies(step, reader)):
            yield LostTag(step.service.ref, step.header, remedy)


def list_selectable(graph: Raw, reader: Reader) -> set[Ref]:
    """Return the services whose canary a tag selects through a graph. Raises ConfigError."""
    steps = router_headers.list_tagged_steps(graph, reader)
    return {
        step.service.ref
        for step in steps
        if _has_canary(step.service) and not any(_iter_remedies(step, reader))
    }


def build_tag_guard(graph: Raw, reader: Reader, now: datetime) -> TagGuard:
    """Return the filters for the lost steps, and the record of the others. Raises ConfigError."""
    steps = router_headers.list_tagged_steps(graph, reader, with_routers=reader.snapshot.is_live)
    recorded = _read_record(graph)
    lost = [
        step
        for step in steps
        if not _is_header_read(step, reader)
        or (_format_key(step) not in recorded and _may_lose_tag(step, reader, now))
    ]
    filters = _build_filters(graph, steps, lost, reader)
    keys = {*map(_format_key, steps)} - {*map(_format_key, lost)}
    if _do_routers_filter(graph, filters, reader, now):
        return TagGuard(",".join(sorted({*keys, _ROUTERS_FILTER})), filters)
    record = ",".join(sorted(keys))
    if reader.settings.controller.workloads.obeys_flags and reader.is_enabled(Switch.TAG_ROUTING):
        record = record or _NO_STEP
    return TagGuard(record, filters, partial(_build_rules, filters, steps, reader))


def list_router_filters(graph: Raw, reader: Reader) -> tuple[TagFilter, ...]:
    """Return the filters that the routers enforce once they are updated. Raises ConfigError."""
    if not _has_own_router(reader):
        return ()
    steps = router_headers.list_tagged_steps(graph, reader)
    lost = [step for step in steps if not _is_header_read(step, reader)]
    return _build_filters(graph, steps, lost, reader)


def list_foreign_tags(service: InferenceService, reader: Reader) -> tuple[str, ...]:
    """Return the tags of other steps that a graph may send to a service without a canary."""
    if _has_canary(service):
        return ()
    header = read_tag_header(service.annotations).lower()
    tags = {
        tag
        for graph in callers.list_calling_graphs(service, reader)
        for step in router_headers.list_tagged_steps(graph, reader)
        if step.service.ref != service.ref and step.header.lower() == header
        for tag in _list_tag_hosts(step.service, reader)
    }
    return tuple(sorted(tags))


def has_public_graph(service: InferenceService, reader: Reader) -> bool:
    """Return whether a graph may pass the tag header of a public client on to the service."""
    return not all(
        map(cluster_local.is_marked_private, callers.list_calling_graphs(service, reader))
    )


def _format_key(step: TaggedStep) -> str:
    return f"{step.service.namespace}/{step.service.name}:{step.header.lower()}"


def _read_record(graph: Raw) -> set[str]:
    return set(get_text(graph, "status", "annotations", TAGGED_STEPS_ANNOTATION).split(",")) - {""}


def _may_lose_tag(step: TaggedStep, reader: Reader, now: datetime) -> bool:
    """Return whether a router on the way has earlier pods that may lose the step's tag."""
    graphs = map(reader.get_manifest, dict.fromkeys(call.ref for call in step.path))
    return reader.snapshot.is_live and any(
        used_backends.has_earlier_routers(graph, reader, now)
        and not _is_unchanged(step, ref_of(graph), reader, now)
        for graph in graphs
        if graph
    )


def _is_unchanged(step: TaggedStep, ref: Ref, reader: Reader, now: datetime) -> bool:
    """Return whether the update of a graph's routers leaves the step's header and address alone.

    Without a record, assume that an upgrade only restarts the routers, unless the graph was just
    edited or ingressctl adds the header.
    """
    graph = reader.get(ref) if reader.settings.controller.workloads.obeys_flags else None
    if graph is None:  # KServe can update its routers before a loss is recorded
        return False
    if recorded := _read_record(graph):
        return _format_key(step) in recorded
    is_added = step.header.title() in router_headers.list_added_headers(graph, reader)
    return not is_added and used_backends.have_routers_reloaded(graph, reader, now)


def _is_header_read(step: TaggedStep, reader: Reader) -> bool:
    """Return whether the header arrives at a route that selects or refuses every tag."""
    return not any(_iter_remedies(step, reader))


def _iter_remedies(step: TaggedStep, reader: Reader) -> Iterator[str]:
    """Yield what the user must change so that the header is read at a step."""
    if remedy := router_headers.check_forwarding(step, reader):
        yield remedy
    if address_remedy := _find_address_remedy(step, reader):
        yield address_remedy


def _has_own_router(reader: Reader) -> bool:
    """Return whether routers run ingressctl's program, since no other mounts its graph."""
    is_own = reader.settings.controller.workloads.obeys_flags
    return is_own and configuration.load_router(reader).graphSource == "ConfigMap"


def _do_routers_filter(
    graph: Raw, filters: tuple[TagFilter, ...], reader: Reader, now: datetime
) -> bool:
    """Return whether every router of the graph is known to enforce its filters.

    Releases up to 0.14.0 ignore them, and only the image's tag shows a router's release. After an
    upgrade, the earlier routers must also be gone, and the others must have loaded the filters.
    """
    if not (reader.is_enabled(Switch.TAG_ROUTING) and _has_own_router(reader)):
        return False
    image = configuration.load_router(reader).image
    if not image.partition("@")[0].endswith(f":{__version__}"):
        return False
    if _ROUTERS_FILTER in _read_record(graph) or not reader.snapshot.is_live:
        return True
    for obj in reader.owned(owner_of(graph)):
        containers = list_items(get_mapping(obj, "spec", "template", "spec"), "containers")
        if containers and containers[0].get("image") != image:
            return False
        if filters and (mounted := get_text(obj, "data", calls.GRAPH_FILE)):
            written = managed_fields.get_last_write_time(obj)
            if TAG_FILTERS not in mounted or waits.wait(waits.MOUNT_SECONDS, written, reader, now):
                return False
    return not used_backends.has_earlier_routers(graph, reader, now)


def _build_filters(
    graph: Raw, steps: list[TaggedStep], lost: list[TaggedStep], reader: Reader
) -> tuple[TagFilter, ...]:
    """Return a filter for each header that a step loses."""
    filters = []
    for header in dict.fromkeys(step.header.lower() for step in lost):
        own = [step for step in steps if step.header.lower() == header]
        own_lost = [step for step in own if step in lost]
        # A step without a canary ignores the tags that are meant for another one.
        split = [step for step in own_lost if _has_canary(step.service)]
        known = _list_known_tags(own, reader, with_private=cluster_local.is_marked_private(graph))
        known += (tag for step in own_lost for tag in list_foreign_tags(step.service, reader))
        delivered = set(known).intersection(*(_list_delivered_tags(step, reader) for step in split))
        allowed = tuple(tag for tag in dict.fromkeys(known) if tag in delivered)
        hosts = _list_tag_hosts((split or own_lost)[0].service, reader)
        error = header_rules.format_redirect("graph", hosts)
        filters.append(TagFilter(own[0].header, allowed, error))
    return tuple(filters)


def _list_known_tags(steps: list[TaggedStep], reader: Reader, *, with_private: bool) -> list[str]:
    """Return the tags of the steps' services. Only a private graph may reveal the private ones."""
    tags = [tag for step in steps for tag in _list_tag_hosts(step.service, reader)]
    targets = (target for step in steps for target in _list_targets(step.service))
    tags += filter(None, (get_text(target, "tag") for target in targets)) if with_private else ()
    return list(dict.fromkeys(tags))


def _build_rules(
    filters: tuple[TagFilter, ...],
    steps: list[TaggedStep],
    reader: Reader,
    rule: Rule,
    provider: str,
) -> Iterator[Rule]:
    """Yield the rules with which a gateway enforces the filters."""
    if not reader.providers[provider].capabilities.issuperset(("header-match", "refusals")):
        return
    for item in filters:
        for tag in item.allowed:
            forwarding = header_rules.build_forwarding_rule(rule, tag)
            yield header_rules.require_header(forwarding, HeaderMatch(item.header, "exact", tag))
        if gateways.allows_regex(configuration.load_ingress(reader), find_traits(provider, reader)):
            yield header_rules.build_refusal(rule, item.header, item.error)
            continue
        own = [step for step in steps if step.header.lower() == item.header.lower()]
        for tag in filter(item.refuses, _list_known_tags(own, reader, with_private=False)):
            yield header_rules.build_refusal(rule, item.header, item.error, tag)


def _list_delivered_tags(step: TaggedStep, reader: Reader) -> frozenset[str]:
    """Return the tags whose version answers a step although no route reads the header."""
    service, called = step.service, _identify_callee(step, reader)
    if service.recorded_mode != "Standard":
        if called.role == "tag" and called.component == "predictor":
            return frozenset((called.variant,))
        is_fixed = called.role == "revision" and called.component == "predictor"
        return frozenset() if is_fixed else sole_version.list_knative_tags(service, service.status)
    component = called.component or ("explainer" if step.call.is_explanation else service.entry)
    if component != "predictor":
        return delivery.list_for_component(service, component, service.status, reader)
    return delivery.list_for_address(service, called, step.call, service.status, reader)


def _identify_callee(step: TaggedStep, reader: Reader) -> Identity:
    """Identify the address that a step calls. For a serviceName, it is the one in the status."""
    service = step.service
    if step.call.host:
        return step.called
    host = urls.get_host(get_text(service.status, "address", "url"))
    address = service_hosts.resolve(host, service.namespace)
    found = backends.identify_own(service.raw, address.name) if address else None
    is_moved = found is not None and found.role == "alias"
    if is_moved and "workloads" not in reader.settings.write:  # KServe's routers do not follow
        found = backends.identify_own(service.raw, service.object_name("predictor"))
    return found or step.called


def _find_address_remedy(step: TaggedStep, reader: Reader) -> str | None:
    """Return the fix if no route reads the header at a step's address."""
    service, called = step.service, _identify_callee(step, reader)
    mode = service.recorded_mode
    if called.role == "address" or (called.role == "alias" and mode != "Standard"):
        return None
    name = service.name
    if mode == "Standard":
        if called.component == "transformer":
            if transformers.does_deployment_forward(service, reader):
                return None
            if service.spec.transformer is None:  # it is being removed
                return _AWAIT_TRANSFORMER
            return transformers.describe_remedy(service, mode, reader) or _AWAIT_TRANSFORMER
        if called.component == "predictor" and delivery.is_split(
            service, called, step.call, reader
        ):
            return None
        if in_cluster.select(service, reader).gateway is None:
            return split_bypass.describe_remedy(service, reader)
        name = in_cluster.get_route_name(service)
    elif not _has_own_host(reader):
        return suggest_providers(lambda provider: "local-entry" in provider.capabilities)
    host = domain_templates.format_internal_host(service, name, reader)
    return f"give the step a serviceUrl at {host}"


def _has_own_host(reader: Reader) -> bool:
    """Return whether the provider of Knative mode serves a service's own in-cluster host."""
    name = deployment_modes.select_provider("Knative", configuration.load_ingress(reader), reader)
    return name not in reader.providers or "local-entry" in reader.providers[name].capabilities


def _has_canary(service: InferenceService) -> bool:
    """Return whether a second version has traffic or a tag, or is about to get either."""
    if service.recorded_mode != "Knative":
        return bool(service.canaries or list_items(service.status, "canaryStatuses"))
    if len({get_text(item, "revisionName") for item in _list_targets(service)}) > 1:
        return True
    is_updating = sole_version.has_several_revisions(service, service.status)
    return is_updating and LATEST_TAG not in sole_version.list_knative_tags(service, service.status)


def _list_targets(service: InferenceService) -> list[Raw]:
    """Return the Knative traffic targets of the predictor, each a revision with a share or tag."""
    return list_items(get_mapping(service.status, "components", "predictor"), "traffic")


def _list_tag_hosts(service: InferenceService, reader: Reader) -> dict[str, str]:
    """Return the host of each tag that is not private."""
    if service.recorded_mode == "Standard":
        public = names.read(service, "Standard", reader).hosts
        return {**names.list_service_hosts(service, service.canaries, reader), **public}
    predictor = service.object_name("predictor")
    hidden = private_hosts.list_private_tags(service.raw, "predictor", reader)
    return {
        tag: urls.get_host(get_text(target, "url"))
        or domain_templates.format_internal_host(service, f"{tag}-{predictor}", reader)
        for target in _list_targets(service)
        if (tag := get_text(target, "tag")) and tag not in hidden
    }
