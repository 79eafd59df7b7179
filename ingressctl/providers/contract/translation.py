"""Call a provider as the pipeline does, and check the metadata of its objects."""

from collections.abc import Iterable, Iterator, Sequence

import msgspec

from ingressctl.api import dns
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, controller_ref, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import GatewayRef, Route
from ingressctl.core.passes import visibility
from ingressctl.core.provider import Provider, ProviderOutput, get_traits, validate_output
from ingressctl.core.provider_support.extensions import list_resources
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Table

DEFAULT_DOMAIN = "cluster.local"


def emit(
    provider: Provider, routes: tuple[Route, ...], stored: Snapshot, domain: str = DEFAULT_DOMAIN
) -> ProviderOutput:
    """Translate routes as the pipeline does: for their kind of gateway, and after the safeguard."""
    if get_traits(provider).has_ingress_classes:
        routes = tuple(map(_use_ingress_class, routes))
    reader = create_reader(provider, stored, domain)
    routes, _ = visibility.apply(routes, reader)
    return validate_output(provider.emit(routes, reads=reader))


def _use_ingress_class(route: Route) -> Route:
    def convert(entry: GatewayRef) -> GatewayRef:
        name = entry.name.removeprefix("gateways/").replace("/", "-")
        return GatewayRef("class", name) if entry.reach == "public" else entry

    groups = (replace(group, entries=tuple(map(convert, group.entries))) for group in route.groups)
    return route.with_groups(tuple(groups))


def create_reader(provider: Provider, stored: Snapshot, domain: str = DEFAULT_DOMAIN) -> Reader:
    """Return a reader for a cluster in which this is the only provider."""
    settings = Settings(provider=provider.name, cluster_domain=domain)
    return Reader(stored, settings, providers={provider.name: provider})


def read(
    provider: Provider, emitted: Sequence[Raw], stored: Snapshot, domain: str = DEFAULT_DOMAIN
) -> Table:
    """Return the route table once the objects are stored."""
    if not provider.kinds:  # its output is a proxy's configuration, which no cluster stores
        return provider.read(emitted, reads=create_reader(provider, stored, domain))
    applied = stored.overlay(store(emitted))
    return provider.read(applied, reads=create_reader(provider, applied, domain))


def store(objects: Iterable[Raw]) -> list[Raw]:
    """Return copies as the API server returns them, which does not keep the order of keys."""
    return list(msgspec.json.decode(msgspec.json.encode(list(objects), order="sorted")))


def check_metadata(provider: Provider, output: ProviderOutput, route: Route) -> Iterator[str]:
    """Yield what would keep the controller from writing, finding or pruning the objects."""
    versions = {item.identity: item.versions for item in list_resources(provider)}
    kinds = provider.kinds or (SERVICE,)  # even a proxy needs the Service of `Route.alias`
    refs = [ref_of(obj) for obj in output.objects]
    if output.objects and output.owner != route.owner:
        yield f"the output's owner is {output.owner.ref}, not {route.owner.ref}"
    for ref, obj in zip(refs, output.objects, strict=True):
        if ref.group_kind not in kinds:
            yield f"{ref} is not among the provider's kinds"
        is_owned = route.owner.controls(obj) and controller_ref(obj) == route.owner.ref
        if ref.namespace != route.ref.namespace or not is_owned:
            yield f"{ref} needs the route's namespace and owner reference"
        if refs.count(ref) > 1:
            yield f"{ref} is emitted twice"
        if dns.subdomain_fault(ref.name):
            yield f"{ref} has an invalid name"
        version = obj["apiVersion"].rpartition("/")[2]
        if version not in versions.get(ref.group_kind, (version,)):
            yield f"{ref} has the version {version}, which is not among those in `resources`"
