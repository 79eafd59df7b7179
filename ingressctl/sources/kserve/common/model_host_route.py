"""Build the model host's route from inferenceservice-config, and forward it to the second hop."""

from functools import partial

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Owner, ref_of
from ingressctl.core.kinds import SERVICE
from ingressctl.core.model import NO_TIMEOUT, Host, HostGroup, Route, Rule
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.shared_objects import SharedChanges
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import hop_routes
from ingressctl.extensions.second_hop.envoy_hop import (
    LABEL,
    MODEL_HOST_PURPOSE,
    EnvoyHop,
    share_all,
)
from ingressctl.sources.kserve.common import configuration, gateways, public_access


def forward(hop: EnvoyHop, provider: str, reader: Reader) -> SharedChanges:
    """Return the provider's objects for the model host. An invalid configuration changes none."""
    return reader.derived((MODEL_HOST_PURPOSE, hop, provider), partial(_build, hop, provider))


def _build(hop: EnvoyHop, provider: str, reader: Reader) -> SharedChanges:
    try:
        ingress = configuration.load_ingress(reader)
    except ConfigError:
        return SharedChanges()
    traits = find_traits(provider, reader)
    is_timed = gateways.allows_default_timeout(ingress, traits)
    group = HostGroup(
        (Host(ingress.modelHost),),
        gateways.select_gateways(ingress, traits),
        (Rule(MODEL_HOST_PURPOSE, (), timeout=NO_TIMEOUT if is_timed else ""),),
    )
    ref = hop.public._replace(name=f"{hop.public.name}-models")
    route = Route(ref, Owner(ref, "v1", ""), (group,), regex_paths=False)
    route = public_access.configure(route, {}, ingress, provider, reader)
    return _emit(route, hop, provider, reader)


def _emit(route: Route, hop: EnvoyHop, provider: str, reader: Reader) -> SharedChanges:
    """Return the provider's objects for the shared route, and delete its earlier ones."""
    emitter = reader.providers[provider]
    output = emitter.emit(
        (hop_routes.build_outer(route, hop, find_traits(provider, reader)),), reads=reader
    )
    desired = set(map(ref_of, output.objects))
    stored = (
        ref_of(obj)
        for kind in emitter.kinds
        if kind != SERVICE
        for obj in reader.list(kind, hop.public.namespace, {LABEL: MODEL_HOST_PURPOSE})
    )
    return SharedChanges(
        share_all(output.objects, MODEL_HOST_PURPOSE, hop, reader),
        obsolete=tuple(ref for ref in stored if ref not in desired),
    ).merge(output.shared)
