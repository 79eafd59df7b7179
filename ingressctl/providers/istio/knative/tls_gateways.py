"""Build the Gateways that terminate TLS for a KIngress or redirect it to HTTPS.

A KIngress gets one Gateway for each gateway Service. A wildcard certificate gets one that all its
KIngresses share, because Istio cannot serve one certificate from several servers over HTTP/2.
"""

import zlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api import dns
from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress, Tls, Visibility
from ingressctl.api.knative.istio_config import ConfiguredGateway, IstioConfig
from ingressctl.api.refs import Raw, Ref, owner_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.results.shared_objects import SharedObject
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.providers.istio import emit
from ingressctl.providers.istio.knative import credentials, lookups, secret_copies, virtual_services
from ingressctl.providers.istio.knative.config import HTTPS_PORTS
from ingressctl.providers.istio.knative.credentials import Credential

HTTP_PORT = 80


@dataclass(slots=True)
class TlsGateways:
    """The Gateways for one visibility, and the Secrets that they need."""

    owned: list[Raw] = field(default_factory=list)
    wildcards: list[Raw] = field(default_factory=list)
    copies: dict[Ref, SharedObject] = field(default_factory=dict)

    @property
    def gateways(self) -> list[Raw]:
        """The owned and the wildcard Gateways."""
        return self.owned + self.wildcards

    def add_credential(self, credential: Credential, namespace: str) -> str:
        """Copy the Secret to a gateway's namespace if necessary, and return its name there."""
        target = credential.locate(namespace)
        if target != ref_of(credential.secret) and secret_copies.has_content(credential.secret):
            self.copies[target] = secret_copies.build(credential.secret, target)
        return target.name


def replaces_public_gateways(ingress: KIngress) -> bool:
    """Return whether the KIngress's own Gateways serve it instead of the configured ones."""
    has_hosts = bool(ingress.list_hosts(EXTERNAL))
    return has_hosts and (ingress.is_redirected or bool(ingress.select_tls(EXTERNAL)))


def build_public(ingress: KIngress, config: IstioConfig, reader: Reader) -> TlsGateways:
    """Return the Gateways for public hosts. Raises TranslationError."""
    if not (config.external and replaces_public_gateways(ingress)):
        return TlsGateways()
    entries = ingress.select_tls(EXTERNAL)
    namespaces = [gateway.service.namespace for gateway in config.external]
    loaded = {
        entry.secret: credentials.load_public(ingress, entry.secret, namespaces, reader)
        for entry in entries
    }
    exclusive = [
        (entry, loaded[entry.secret])
        for entry in entries
        if not loaded[entry.secret].wildcard_hosts
    ]
    result = TlsGateways()
    for service in _get_services(config.external, ingress, reader):
        servers = _build_tls_servers(ingress, EXTERNAL, exclusive, service, result)
        if servers := servers + _build_http_servers(ingress, reader):
            result.owned.append(_build_gateway(ingress, EXTERNAL, service, servers))
        result.wildcards += [
            _build_wildcard_gateway(item, service, result)
            for item in loaded.values()
            if item.wildcard_hosts
        ]
    return result


def build_local(ingress: KIngress, config: IstioConfig, reader: Reader) -> TlsGateways:
    """Return the Gateways for cluster-local hosts. Raises TranslationError."""
    result, entries = TlsGateways(), ingress.select_tls(CLUSTER_LOCAL)
    gateways = (
        config.local if reader.is_enabled(Switch.ISTIO_LOCAL_TLS_GATEWAY) else config.external
    )
    if not (entries and gateways and knative_hosts.load_network_config(reader).local_tls):
        return result
    loaded = [(entry, credentials.load_local(ingress, entry.secret, reader)) for entry in entries]
    for service in _get_services(gateways, ingress, reader):
        servers = _build_tls_servers(ingress, CLUSTER_LOCAL, loaded, service, result)
        result.owned.append(_build_gateway(ingress, CLUSTER_LOCAL, service, servers))
    return result


def _build_gateway(
    ingress: KIngress, visibility: Visibility, service: Raw, servers: Sequence[Raw]
) -> Raw:
    """Return the KIngress's Gateway for the pods of a gateway Service."""
    ref = ref_of(service)
    key = f"{ref.namespace}/{ref.name}{'-local' if visibility == CLUSTER_LOCAL else ''}"
    suffix = f"-{_checksum(key)}"
    name = _get_label(ingress)[: dns.LABEL_LIMIT - len(suffix)] + suffix
    return build_owned_gateway(ingress, name, _build_spec(service, servers))


def build_owned_gateway(ingress: KIngress, name: str, spec: Raw) -> Raw:
    """Return a Gateway that the KIngress controls."""
    metadata = ingress.owner.build_child_metadata(
        name, labels={ingresses.INGRESS_LABEL: ingress.name}
    )
    return _build_object(metadata, spec)


def format_port_prefix(ingress: KIngress) -> str:
    """Return the start of the port names of a KIngress's HTTPS servers."""
    return f"{ingress.namespace}/{_get_label(ingress)}:"


def get_port_name(server: Raw) -> str:
    """Return the port name, which identifies a server within its Gateway."""
    return str((server.get("port") or {}).get("name") or "")


def _get_services(
    gateways: Iterable[ConfiguredGateway], ingress: KIngress, reader: Reader
) -> list[Raw]:
    refs = dict.fromkeys(gateway.service for gateway in gateways)
    return [lookups.get_gateway_service(ref, ingress, reader) for ref in refs]


def _build_tls_servers(
    ingress: KIngress,
    visibility: Visibility,
    entries: Iterable[tuple[Tls, Credential]],
    service: Raw,
    result: TlsGateways,
) -> list[Raw]:
    servers = (
        _build_https_server(
            entry.hosts,
            f"{format_port_prefix(ingress)}{index}",
            HTTPS_PORTS[visibility],
            result.add_credential(credential, ref_of(service).namespace),
        )
        for index, (entry, credential) in enumerate(entries)
    )
    return sorted(servers, key=get_port_name)


def _build_http_servers(ingress: KIngress, reader: Reader) -> list[Raw]:
    """Return the plain HTTP server, or nothing if an empty httpOption disables HTTP."""
    if not ingress.http_option:
        return []
    server: dict[str, Any] = {
        "hosts": list(ingress.list_hosts(EXTERNAL)),
        "port": {"name": "http-server", "number": HTTP_PORT, "protocol": "HTTP"},
    }
    if ingress.is_redirected and not virtual_services.has_redirect_route(ingress, reader):
        server["tls"] = {"httpsRedirect": True}
    return [server]


def _build_wildcard_gateway(credential: Credential, service: Raw, result: TlsGateways) -> Raw:
    """Return the Gateway of a wildcard certificate, which is deleted with its Secret."""
    secret, ref = owner_of(credential.secret), ref_of(service)
    checksum = _checksum(f"{secret.ref.name}-{ref.namespace}-{ref.name}")
    metadata = secret.build_child_metadata(f"wildcard-{checksum:x}")
    name = result.add_credential(credential, ref.namespace)
    server = _build_https_server(credential.wildcard_hosts, "https", HTTPS_PORTS[EXTERNAL], name)
    return _build_object(metadata, _build_spec(service, [server]))


def _build_https_server(hosts: Iterable[str], name: str, port: int, credential_name: str) -> Raw:
    return {
        "hosts": list(hosts),
        "port": {"name": name, "number": port, "protocol": "HTTPS"},
        "tls": {"mode": "SIMPLE", "credentialName": credential_name},
    }


def _build_spec(service: Raw, servers: Sequence[Raw]) -> Raw:
    return {"selector": dict(service["spec"]["selector"]), "servers": list(servers)}


def _build_object(metadata: Raw, spec: Raw) -> Raw:
    return {"apiVersion": emit.API_VERSION, "kind": "Gateway", "metadata": metadata, "spec": spec}


def _get_label(ingress: KIngress) -> str:
    """Return the KIngress's name, or its checksum if the name is not a DNS label."""
    return str(_checksum(ingress.name)) if dns.label_fault(ingress.name) else ingress.name


def _checksum(text: str) -> int:
    return zlib.adler32(text.encode())
