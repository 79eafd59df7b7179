"""Keep a replaced host for the settle time after the status has stopped reporting it.

A client may have read the old URL just before it changed, and Envoy drops a host within
milliseconds. Only the route record shows which host that was, so this covers xDS routes.

On other gateways, the old host's removal starts as soon as `status.url` changes. In Knative mode
the old host is not kept, so Ready is Unknown until the gateway serves the new one.
"""

from datetime import datetime

from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core import waits
from ingressctl.core.drift import managed_fields
from ingressctl.core.model import Host, HostGroup
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_record
from ingressctl.reconcile.served.state import Routes


def compute_grace(obj: Raw, reader: Reader, now: datetime | None) -> float:
    """Return for how many more seconds a client may use a URL from an earlier status."""
    if now is None or not reader.snapshot.settle or not route_record.get_text(obj):
        return 0.0
    written = managed_fields.get_last_status_time(obj)
    return waits.compute_settling(reader.snapshot.settle, written, now)


def add_recorded(obj: Raw, routes: Routes, reader: Reader) -> Routes:
    """Add the recorded former hosts that nothing claims to the hosts that replaced them."""
    replaced = {
        group.hosts[0].name: former
        for route in route_record.read(obj) or ()
        for group in route.groups
        if (former := [host for host in group.hosts if host.origin == "former"])
    }
    if not replaced:
        return routes
    desired = {host.name for route in routes for host in route.hosts()}

    def is_free(host: Host) -> bool:
        return host.name not in desired and not reader.claims(host.name)

    def extend(group: HostGroup) -> HostGroup:
        former = replaced.get(group.hosts[0].name, ()) if group.hosts else ()
        return replace(group, hosts=(*group.hosts, *filter(is_free, former)))

    return tuple(route.with_groups(tuple(map(extend, route.groups))) for route in routes)
