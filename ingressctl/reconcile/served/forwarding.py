"""Forward an owner's public hosts to the second hop, once its routes there are final."""

from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.control_annotations import is_external
from ingressctl.core.provider_support.installed import find_traits
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.second_hop import envoy_hop, hop_routes
from ingressctl.finding_codes import codes
from ingressctl.reconcile.served.state import Served
from ingressctl.sources import registry


def restrict(served: Served, reader: Reader) -> Served:
    """Replace the public rules of the provider's routes, and complete those of the hop."""
    hop = envoy_hop.load(reader) if served.proxied or served.hop else None
    if hop is None:
        return served
    proxied = tuple(
        hop_routes.connect_rewrites(hop_routes.attach(route, hop), hop, reader)
        if hop.serves(route)
        else route
        for route in served.proxied
    )
    served, provider = replace(served, proxied=proxied), served.outcome.provider
    traits = find_traits(provider, reader)
    has_models = any(group.dispatch for route in proxied for group in route.groups)
    if has_models and traits.forwards_to_hop:
        shared = registry.forward_model_host(hop, provider, reader)
        served = served.with_outcome(shared=served.outcome.shared.merge(shared))
    if not served.is_forwarded:
        return served
    routes = tuple(hop_routes.build_outer(route, hop, traits) for route in served.outcome.routes)
    found = (*served.findings, *_check_weights(served))
    return replace(served.with_outcome(routes=routes), findings=found)


def _check_weights(served: Served) -> tuple[Finding, ...]:
    if not is_external(served.obj):
        return ()
    finding = Finding.of(
        codes.UNSUPPORTED_FEATURE,
        ref_of(served.obj),
        provider=served.outcome.provider,
        what="externally managed weights behind the second hop",
        remedy="set the weights in spec.canary",
    )
    return (finding,)
