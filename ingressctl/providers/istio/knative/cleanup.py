"""Find what a KIngress leaves behind outside its own objects."""

from collections.abc import Collection, Iterable, Iterator

from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.knative.istio_config import IstioConfig
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import ISTIO_GATEWAY, SECRET
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import children
from ingressctl.providers.istio import gateways
from ingressctl.providers.istio.knative import secret_copies, tls_gateways
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE

_PLACEHOLDER_SERVER: Raw = {
    "hosts": ["place-holder.place-holder"],
    "port": {"name": "place-holder", "number": 9999, "protocol": "HTTP"},
}
"""A Gateway must have at least one server."""


def find_all_copies(ingress: KIngress, config: IstioConfig, reader: Reader) -> tuple[Ref, ...]:
    """Return the Secrets to delete once no gateway serves the KIngress."""
    origins = dict.fromkeys(entry.secret for entry in ingress.tls)
    copies = list(secret_copies.find(origins, _list_namespaces(config), reader))
    if not reader.is_enabled(Switch.ISTIO_TRACK_SECRET_COPIES):
        return tuple(copies)
    return _drop_used([*copies, *_iter_stored_copies(ingress, config, reader)], ingress, reader)


def find_replaced_copies(
    ingress: KIngress, config: IstioConfig, desired: Collection[Ref], reader: Reader
) -> tuple[Ref, ...]:
    """Return the Secrets that only the KIngress's outdated Gateways use."""
    if not reader.is_enabled(Switch.ISTIO_TRACK_SECRET_COPIES):
        return ()
    stored = _iter_stored_copies(ingress, config, reader)
    return _drop_used([ref for ref in stored if ref not in desired], ingress, reader)


def remove_legacy_servers(ingress: KIngress, config: IstioConfig, reader: Reader) -> Iterator[Raw]:
    """Yield the configured Gateways without the servers that old net-istio versions added."""
    prefix = tls_gateways.format_port_prefix(ingress)
    for name in dict.fromkeys(item.name for item in (*config.external, *config.local)):
        gateway = gateways.find(name, reader) or {}
        servers = _list_servers(gateway)
        kept = [item for item in servers if not tls_gateways.get_port_name(item).startswith(prefix)]
        if len(kept) < len(servers):
            kept = sorted(kept, key=tls_gateways.get_port_name) or [_PLACEHOLDER_SERVER]
            stored = reader.get(ref_of(gateway)) or gateway  # with its resourceVersion
            yield {**stored, "spec": {**gateway["spec"], "servers": kept}}


def _list_namespaces(config: IstioConfig) -> list[str]:
    """Return where copies may be. That includes the default, which may have been used before."""
    configured = (item.service.namespace for item in (*config.external, *config.local))
    return sorted({ROOT_NAMESPACE, *configured})


def _iter_stored_copies(ingress: KIngress, config: IstioConfig, reader: Reader) -> Iterator[Ref]:
    owned = children.list_stored(ingress, ISTIO_GATEWAY, reader)
    for name in sorted(_collect_credential_names(owned)):
        candidates = (Ref(*SECRET, namespace, name) for namespace in _list_namespaces(config))
        if name.startswith(f"{ingress.name}-"):
            yield from (ref for ref in candidates if secret_copies.is_copy(ref, reader))


def _drop_used(copies: list[Ref], ingress: KIngress, reader: Reader) -> tuple[Ref, ...]:
    """Keep the copies that the Gateway of another owner refers to."""
    if not copies:
        return ()
    others = (obj for obj in reader.list(ISTIO_GATEWAY) if not ingress.owner.controls(obj))
    used = _collect_credential_names(others)
    return tuple(ref for ref in dict.fromkeys(copies) if ref.name not in used)


def _collect_credential_names(objects: Iterable[Raw]) -> set[str]:
    settings = (server.get("tls") or {} for obj in objects for server in _list_servers(obj))
    return {str(tls["credentialName"]) for tls in settings if tls.get("credentialName")}


def _list_servers(gateway: Raw) -> list[Raw]:
    return (gateway.get("spec") or {}).get("servers") or []
