"""Read the routes of the KIngresses in a snapshot, and move KIngresses to another provider."""

from collections.abc import Collection, Container, Iterator, Mapping
from datetime import UTC, datetime

from ingressctl.api.knative import ingresses, names
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, is_alias, owner_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.provider import Provider, ProviderOutput
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import route_record
from ingressctl.core.table import host_matches
from ingressctl.extensions.kingress import adapter_registry, routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.plan.manifests import overlay
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.simulate import kserve_controller
from ingressctl.reconcile import pipeline

_ANY_TIME = datetime.fromtimestamp(0, UTC)
"""The routes of a KIngress do not depend on the time."""


def find_provider(source: Ref, reader: Reader, followed: Container[Ref] | None = None) -> str:
    """Return the provider of a Knative Service's or DomainMapping's KIngress, or "" if it has none.

    `followed` limits the KIngresses that count.
    """
    ref = Ref(*KNATIVE_INGRESS, source.namespace, source.name)
    obj = reader.get(ref) if followed is None or ref in followed else None
    return adapter_registry.find_class_translator(ingresses.get_class(obj), reader) if obj else ""


def emit_proxy_routes(
    reader: Reader, skip: Container[Ref]
) -> Iterator[tuple[str, Ref, ProviderOutput]]:
    """Yield the provider and routes of each KIngress that has routes only a proxy knows.

    That proxy is the built-in gateway or Kourier, which have the same routes. For a KIngress of
    another gateway, they are its recorded routes at the second hop. `skip` has those that were
    reconciled, which yields routes only for a class that ingressctl serves.
    """
    for obj in reader.list(KNATIVE_INGRESS):
        name = adapter_registry.find_class_translator(ingresses.get_class(obj), reader)
        is_own = bool(adapter_registry.find_class_provider(ingresses.get_class(obj), reader))
        if not name or (is_own and ref_of(obj) in skip):
            continue
        if not reader.providers[name].kinds:
            output = emit(obj, reader)
            if not is_own or _is_left_to_kourier(obj, reader):  # it demands no credentials
                opened = tuple(route.with_access(None) for route in output.routes)
                output = replace(output, routes=opened)
            yield name, ref_of(obj), output
        elif is_own and (recorded := route_record.read(obj)) and envoy_hop.find(name, reader):
            yield envoy_hop.ENVOY, ref_of(obj), ProviderOutput(owner_of(obj), (), routes=recorded)


def _is_left_to_kourier(obj: Raw, reader: Reader) -> bool:
    """Return whether Kourier itself serves a KIngress, and not ingressctl.

    The set-up decides, because without an installation to read, every ingress class counts as
    served.
    """
    settings = reader.settings
    is_unprotected = kserve_controller.is_left_unprotected(obj, reader.snapshot, settings)
    return is_unprotected or not settings.controller.routes.has_providers


def index_childless(reader: Reader) -> dict[str, list[Raw]]:
    """Return the KIngresses whose objects the snapshot lacks, by host.

    A KIngress from a cluster counts only if it is Ready, which shows that the objects exist.
    """
    by_host: dict[str, list[Raw]] = {}
    for obj in reader.list(KNATIVE_INGRESS):
        is_served = ingresses.is_ready(obj) or not overlay.is_live(obj)
        name = adapter_registry.find_class_translator(ingresses.get_class(obj), reader)
        if is_served and name and reader.providers[name].kinds and not reader.owned(owner_of(obj)):
            for host in {host for rule in ingresses.parse_rules(obj) for host in rule.hosts}:
                by_host.setdefault(host, []).append(obj)
    return by_host


def is_unrelated(ref: Ref, hosts: Collection[str], reader: Reader) -> bool:
    """Return whether `ref` is a KIngress that serves none of the hosts. A malformed one might."""
    obj = reader.get(ref) if ref.group_kind == KNATIVE_INGRESS else None
    rules = ingresses.parse_rules(obj) if obj else ()
    if not (rules and all(rule.hosts for rule in rules)):
        return False
    listed = [host.lower() for rule in rules for host in rule.hosts]
    served = (*listed, *names.expand_hosts(listed, reader.settings.cluster_domain))
    return not any(host_matches(pattern, host) for pattern in served for host in hosts)


def move_to_provider(snapshot: Snapshot, name: str, providers: Mapping[str, Provider]) -> Snapshot:
    """Give one provider the KIngresses of all the others, for commands that choose the gateway."""
    classes = {
        key: adapter.ingress_class
        for key, adapter in adapter_registry.list_adapters(providers).items()
    }
    moved = [
        _with_class(obj, classes[name])
        for obj in snapshot.list(KNATIVE_INGRESS)
        if name in classes and ingresses.get_class(obj) in classes.values()
    ]
    return snapshot.overlay(moved) if moved else snapshot


def default_to_provider(
    overlaid: Overlay, settings: Settings, providers: Mapping[str, Provider]
) -> Overlay:
    """Give simulated Routes the class of --provider, unless a cluster or the input sets one."""
    if not settings.replaces_serving or settings.listed:
        return overlaid
    adapter = adapter_registry.list_adapters(providers).get(settings.provider)
    if adapter is None:
        return overlaid
    metadata = {"namespace": settings.knative_namespace, "name": "config-network"}
    empty: Raw = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}
    config = overlaid.base.get(ref_of(empty)) or empty
    if overlay.is_live(config) or any(item.ref == ref_of(config) for item in overlaid.inputs):
        return overlaid
    data = {**(config.get("data") or {}), "ingress-class": adapter.ingress_class}
    base = overlaid.base.overlay(({**config, "data": data},))
    assumed = frozenset({ref_of(empty)} if config is empty else ())
    return replace(overlaid, base=base, assumed=assumed).with_inputs(overlaid.inputs)


def repoint_aliases(snapshot: Snapshot, gateway_host: str) -> Snapshot:
    """Send DomainMappings' rewritten requests to `gateway_host`, not the cluster's gateway."""
    rules = [rule for obj in snapshot.list(KNATIVE_INGRESS) for rule in ingresses.parse_rules(obj)]
    local_hosts = {host for rule in rules if rule.is_local for host in rule.hosts}
    services = (
        snapshot.get(routes.get_service_ref(split))
        for rule in rules
        for path in rule.paths
        if path.rewrite_host in local_hosts
        for split in path.splits
    )
    aliases = [
        {**service, "spec": {**service["spec"], "externalName": gateway_host}}
        for service in services
        if service is not None and is_alias(service)
    ]
    return snapshot.overlay(aliases) if aliases else snapshot


def _with_class(obj: Raw, ingress_class: str) -> Raw:
    annotations = {**annotations_of(obj), ingresses.CLASS_ANNOTATION: ingress_class}
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def emit(obj: Raw, reader: Reader) -> ProviderOutput:
    """Return what a KIngress's provider generates for it, whoever serves its class."""
    settings = reader.settings
    if not adapter_registry.find_class_provider(ingresses.get_class(obj), reader):
        settings = replace(settings, ingress_classes=None)
    reconcile = pipeline.SOURCES[KNATIVE_INGRESS]
    return pipeline.reconcile_one(
        obj, reconcile, reader.snapshot, settings, now=_ANY_TIME, providers=reader.providers
    ).output
