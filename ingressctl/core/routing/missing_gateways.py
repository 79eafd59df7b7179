"""Decide whether a route's gateway is known not to exist, for the status and for every command."""

from ingressctl.api import service_hosts
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Ref, ref_of, uid_of
from ingressctl.core import naming
from ingressctl.core.kinds import SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import External, Service, Target
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes

_SETTINGS = (
    "ingressGateway",
    "kserveIngressGateway",
    "localGateway",
    "localGatewayService",
    "knativeLocalGatewayService",
)


def is_missing(gateway: Ref, route: Ref, reader: Reader) -> bool:
    """Return whether a Gateway is missing, rather than unreadable or defined elsewhere."""
    if reader.exists(gateway):
        return False
    kind = gateway.group_kind
    if reader.snapshot.is_live:  # another Gateway shows that the controller can list them
        return reader.has_any(
            kind, gateway.namespace if reader.settings.watched_namespaces else None
        )
    if presence.is_missing(gateway, reader):
        return True
    # A tenant may be able to list only the Gateways of the route's own namespace.
    return any(
        uid_of(obj) and ref_of(obj).namespace != route.namespace for obj in reader.list(kind)
    )


def find_missing_service(target: Target, reader: Reader) -> Ref | None:
    """Return a target's Service if it is missing, and the settings name it as the local gateway."""
    host, domain = _get_host(target, reader), reader.settings.cluster_domain
    if not (naming.is_service_host(host) and naming.is_in_cluster(host, domain)):
        return None
    ref = service_hosts.parse(host)
    if reader.exists(ref) or not _find_settings(host, reader):
        return None
    is_known = reader.has_any(SERVICE, ref.namespace)
    return ref if is_known and presence.is_missing(ref, reader) else None


def report(gateway: Ref, route: Ref, owner: Ref, reader: Reader) -> Finding:
    """Return the error for a route whose Gateway, or the Service of that, does not exist."""
    name, remedy = f"{gateway.namespace}/{gateway.name}", suggest_fix(gateway, reader)
    return Finding.of(
        codes.GATEWAY_NOT_FOUND, route, owner, kind=gateway.kind, gateway=name, remedy=remedy
    )


def suggest_fix(ref: Ref, reader: Reader) -> str:
    """Return the remedy for a missing Gateway or Service, with the setting that names it."""
    name = f"{ref.namespace}/{ref.name}"
    if ref.group_kind == SERVICE:
        name = naming.internal_host(ref.name, ref.namespace, reader.settings.cluster_domain)
    settings = " and ".join(f"ingress.{key}" for key in _find_settings(name, reader))
    where = f"{settings} in {configmaps.NAME}" if settings else "its name"
    return f"create the {ref.kind}, or correct {where}"


def _get_host(target: Target, reader: Reader) -> str:
    if isinstance(target, Service):
        return naming.internal_host(target.name, target.namespace, reader.settings.cluster_domain)
    return target.host if isinstance(target, External) else ""


def _find_settings(value: str, reader: Reader) -> list[str]:
    text = reader.kserve_config("ingress")
    try:
        ingress = configmaps.parse_ingress(text, gateway_optional=True) if text else None
    except configmaps.ConfigError:  # has its own finding
        return []
    return [key for key in _SETTINGS if getattr(ingress, key, "") == value]
