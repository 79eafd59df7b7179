"""HTTPRoutes whose parent is a Service, which a service mesh applies to calls to that Service."""

from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import naming
from ingressctl.core.model import HostGroup
from ingressctl.core.snapshot import Reader


def build_parent_ref(group: HostGroup) -> dict[str, Any]:
    """Return the parentRef of a group that is bound to a Service port."""
    return {"group": "", "kind": "Service", "name": get_name(group), "port": group.mesh_port}


def get_name(group: HostGroup) -> str:
    """Return the name of the Service that a group is bound to."""
    return service_hosts.get_name(group.hosts[0].name)


def is_service(parent: Raw) -> bool:
    """Return whether a parentRef names a Service."""
    return parent.get("group") in ("", "core") and parent.get("kind") == "Service"


def list_hosts(service: Ref, reader: Reader) -> tuple[str, ...]:
    """Return the Service's DNS names. A mesh ignores the route's own hostnames."""
    domain = reader.settings.cluster_domain
    return naming.with_short_forms(
        naming.internal_host(service.name, service.namespace, domain), domain
    )


def resolve_port(parent: Raw, service: Ref, reader: Reader) -> int:
    """Return the port that the parent selects by number or name, or 0 for all ports."""
    ports = ((reader.get(service) or {}).get("spec") or {}).get("ports") or ()
    by_name = {port["name"]: port.get("port") for port in ports if port.get("name")}
    return int(parent.get("port") or by_name.get(parent.get("sectionName")) or 0)
