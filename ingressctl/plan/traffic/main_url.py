"""Order the hosts of a service for a reader, who knows it by the URL in its status."""

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.refs import Raw
from ingressctl.core import naming
from ingressctl.core.status import route_status


def rank(host: str, owner: Raw | None) -> tuple[bool, bool, int, str]:
    """Sort the host of `status.url` first, and in-cluster hosts last.

    Manifests have no status. The shortest host is then the service's, because those of its
    components and tags add to its name.
    """
    url = get_text(route_status.decode(owner), "status", "url") if owner else ""
    return (host != urls.get_host(url), naming.is_service_host(host), len(host), host)
