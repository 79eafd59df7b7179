"""Find the HTTPS listeners of gateways, and the TLS Secrets that a snapshot refers to."""

import re
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.inferenceservices import TLS_ANNOTATION
from ingressctl.api.refs import Raw, Ref, annotations_of, kind_of, ref_of
from ingressctl.core.kinds import (
    CERT_MANAGER_CERTIFICATE,
    GATEWAY,
    GATEWAY_CLASS,
    ISTIO_GATEWAY,
    KNATIVE_INGRESS,
    SECRET,
    SERVICE,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.checks import get_spec
from ingressctl.core.values import Value
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import route_attachment
from ingressctl.sources import registry
from ingressctl.sources.kserve.common import configuration


class TlsListener(Value, frozen=True):
    """The host patterns of an HTTPS listener. `secrets` is empty if it uses other credentials."""

    hosts: tuple[str, ...]
    secrets: tuple[Ref, ...]
    problem: Finding | None = None
    """Set if the listener has no credentials at all."""


def list_listeners(gateway: Raw, snapshot: Snapshot) -> tuple[TlsListener, ...]:
    """Return the HTTPS listeners of an Istio or Gateway API Gateway."""
    is_istio = kind_of(gateway) == ISTIO_GATEWAY
    return tuple((_iter_istio_servers if is_istio else _iter_listeners)(gateway, snapshot))


def list_gateway_certificates(snapshot: Snapshot, settings: Settings) -> tuple[Ref, ...]:
    """Return the Secrets of the built-in gateway."""
    names = _load_ingress(snapshot, settings).gatewayCertificates
    return tuple(Ref(*SECRET, *name.split("/")) for name in names)


def iter_configured_secrets(snapshot: Snapshot, settings: Settings) -> Iterator[Ref]:
    """Yield the Secrets of the gateways that the ingress settings select."""
    yield from list_gateway_certificates(snapshot, settings)
    ingress = _load_ingress(snapshot, settings)
    for kind, names in (
        (ISTIO_GATEWAY, ingress.gateways),
        (GATEWAY, [ingress.kserveIngressGateway, *ingress.ingressGateways]),
    ):
        for namespace, _, name in (item.rpartition("/") for item in names):
            if gateway := snapshot.get(Ref(*kind, namespace, name)):
                yield from _list_secrets(gateway, snapshot)


def list_referenced_secrets(snapshot: Snapshot, settings: Settings) -> set[Ref]:
    """Return the TLS Secrets of all gateways and routes."""
    found = set(list_gateway_certificates(snapshot, settings))
    for gateway in (*snapshot.list(ISTIO_GATEWAY), *snapshot.list(GATEWAY)):
        found.update(_list_secrets(gateway, snapshot))
    for ingress in snapshot.list(KNATIVE_INGRESS):
        found.update(
            _build_ref(tls.get("secretNamespace") or ref_of(ingress).namespace, tls["secretName"])
            for tls in get_spec(ingress).get("tls") or ()
            if isinstance(tls, dict) and tls.get("secretName")
        )
    default = _load_ingress(snapshot, settings).ingressTLSSecretName
    for source in registry.PRIMARY:
        for obj in snapshot.list(source.resource.identity):
            if name := annotations_of(obj).get(TLS_ANNOTATION, default):
                found.add(_build_ref(ref_of(obj).namespace, name))
    return found


def _list_secrets(gateway: Raw, snapshot: Snapshot) -> list[Ref]:
    return [ref for listener in list_listeners(gateway, snapshot) for ref in listener.secrets]


def _load_ingress(snapshot: Snapshot, settings: Settings) -> configmaps.IngressConfig:
    return configuration.load_ingress_or_default(Reader(snapshot, settings, providers={}))


def _build_ref(namespace: object, name: object) -> Ref:
    return Ref(*SECRET, str(namespace), str(name))


def _iter_listeners(gateway: Raw, snapshot: Snapshot) -> Iterator[TlsListener]:
    reader = Reader(snapshot, Settings(), providers={})
    for listener in route_attachment.list_all_listeners(gateway, reader):
        if listener.protocol != "HTTPS" or listener.conflict:
            continue
        secrets = (
            _build_ref(item.get("namespace") or listener.owner.namespace, item.get("name"))
            for item in list_items(listener.spec.get("tls"), "certificateRefs")
            if item.get("kind", "Secret") == "Secret"
        )
        tls, problem = get_mapping(listener.spec, "tls"), None
        if not (
            tls.get("certificateRefs") or tls.get("options") or _is_cloud_gateway(gateway, snapshot)
        ):
            problem = Finding.of(
                codes.LISTENER_WITHOUT_CERTIFICATE, listener.owner, name=listener.spec.get("name")
            )
        yield TlsListener((listener.hostname,), tuple(secrets), problem)


def _is_cloud_gateway(gateway: Raw, snapshot: Snapshot) -> bool:
    """Return whether a Gateway is a load balancer of AWS or GKE.

    Those can take certificates from the cloud's own store.
    """
    name = get_text(gateway, "spec", "gatewayClassName")
    controller = get_text(snapshot.get(Ref(*GATEWAY_CLASS, "", name)), "spec", "controllerName")
    return re.search(r"\b(alb|amazon|aws|gke)\b", controller or name) is not None


def _iter_istio_servers(gateway: Raw, snapshot: Snapshot) -> Iterator[TlsListener]:
    for server in get_spec(gateway).get("servers") or ():
        if str((server.get("port") or {}).get("protocol")).upper() != "HTTPS":
            continue
        name = (server.get("tls") or {}).get("credentialName")
        hosts = tuple(str(host).rpartition("/")[2].lower() for host in server.get("hosts") or ())
        namespace = _find_pod_namespace(gateway, str(name), snapshot) if name else ""
        yield TlsListener(hosts, (_build_ref(namespace, name),) if name else ())


def _find_pod_namespace(gateway: Raw, secret: str, snapshot: Snapshot) -> str:
    """Return the namespace of an Istio Gateway's pods, from which Istio reads its credentials.

    If the Service of those pods is unknown, use the namespace of the only Secret or Certificate
    with that name.
    """
    selector = (get_spec(gateway).get("selector") or {}).items()
    namespaces = [
        ref_of(service).namespace
        for service in snapshot.list(SERVICE)
        if selector and selector <= (get_spec(service).get("selector") or {}).items()
    ]
    if not namespaces:
        issued = snapshot.list(CERT_MANAGER_CERTIFICATE)
        holders = [obj for obj in issued if get_text(obj, "spec", "secretName") == secret]
        holders += (obj for obj in snapshot.list(SECRET) if ref_of(obj).name == secret)
        found = {ref_of(obj).namespace for obj in holders}
        namespaces = list(found) if len(found) == 1 else []
    own = ref_of(gateway).namespace
    return namespaces[0] if namespaces and own not in namespaces else own
