"""Decide whether the host that a caller names is known to exist, known not to, or neither."""

from ingressctl.api import service_hosts
from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import Ref
from ingressctl.core import naming
from ingressctl.core.calls import backends
from ingressctl.core.kinds import NAMESPACE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.snapshot import Reader

_MODEL_SUFFIXES = (ALIAS_SUFFIX, "-predictor")


def is_provided(call: Call, reader: Reader) -> bool:
    """Return whether the snapshot has the Service of a call, or the object that gets one."""
    if call.target and (not call.host or reader.exists(call.target)):
        return True
    found = backends.identify_call(call, reader)
    if found and found.role == "address" and call.target:
        # In Standard mode, an InferenceService has no Service of its own name.
        url = get_text(reader.get(found.owner), "status", "address", "url")
        return not url or service_hosts.get_name(urls.get_host(url)) == call.target.name
    return found is not None and found.role != "former"


def is_missing(call: Call, reader: Reader) -> bool:
    """Return whether a call names a Service that a cluster, or an export of it, does not have."""
    if call.target is None or not is_in_cluster(call.host, call.target, reader):
        return False
    is_known = presence.is_complete(SERVICE, call.target.namespace, reader)
    return is_known and not is_provided(call, reader)


def is_in_cluster(host: str, service: Ref, reader: Reader) -> bool:
    """Return whether a host can only mean this Service. ``models.com`` may be a public name."""
    if "." not in host:
        return ":" not in host  # or else it is an IPv6 address
    if service_hosts.parse_local(host, reader.settings.cluster_domain) != service:
        return False
    return (
        naming.is_service_host(host)
        or service.name.endswith(_MODEL_SUFFIXES)
        or reader.has_any(SERVICE, service.namespace)
        or reader.exists(Ref(*NAMESPACE, "", service.namespace))
    )
