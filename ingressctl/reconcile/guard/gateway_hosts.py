"""Keep the hosts of the accepted settings on the chart's Istio Gateway.

The chart derives that Gateway's hosts from the domains. Rendered without a cluster, as by Argo CD,
it cannot see a hold. A typo would then take the held hosts from the Gateway, although their routes
stay.
"""

from contextlib import suppress

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.refs import Raw
from ingressctl.core.routing import self_signed_names
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.guard import baseline


def keep(gateway: Raw, old: Raw, reader: Reader) -> Raw:
    """Return an updated Gateway whose servers still have the accepted hosts that they had."""
    accepted: set[str] = set()
    for stored in baseline.read_stored(reader.snapshot, reader.settings).values():
        with suppress(ConfigError):
            accepted.update(
                self_signed_names.list_names(stored.inputs.ingress) if stored.inputs else ()
            )
    before = {
        get_text(item, "port", "name"): item for item in list_items(old.get("spec"), "servers")
    }
    servers = []
    for server in list_items(gateway.get("spec"), "servers"):
        hosts = server.get("hosts") or []
        former = before.get(get_text(server, "port", "name"), {}).get("hosts") or ()
        kept = [host for host in former if host in accepted and host not in hosts]
        servers.append({**server, "hosts": [*hosts, *kept]} if kept else server)
    return {**gateway, "spec": {**gateway["spec"], "servers": servers}} if servers else gateway
