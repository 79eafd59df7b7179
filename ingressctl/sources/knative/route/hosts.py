"""The hosts and visibility of each tag of a Route. The empty tag is the Route itself."""

from ingressctl.api import dns, service_hosts
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.core import naming
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.sources.knative.common.private_rules import is_placeholder_private


class Hosts(Record):
    """The names of one tag. `local` starts with the FQDN, and `public` is empty if private."""

    local: tuple[str, ...]
    public: str

    @property
    def service(self) -> str:
        """The name of the placeholder Service."""
        return service_hosts.get_name(self.local[0])


def resolve(route: Raw, tag: str, reader: Reader) -> Hosts:
    """Return the hosts of a tag. Raises InvalidNameError or ConfigError."""
    ref = ref_of(route)
    public = "" if is_private(route, tag, reader) else render_host(route, tag, reader)
    local = knative_hosts.list_local_hosts(ref.name, ref.namespace, reader=reader, tag=tag)
    _validate(local[0])
    return Hosts(local, public)


def render_host(route: Raw, tag: str, reader: Reader) -> str:
    """Return the host that the Route's labels select. Raises InvalidNameError or ConfigError."""
    host = knative_hosts.render_object_host(route, reader, tag, validate=False)
    _validate(host)
    return host


def is_private(route: Raw, tag: str, reader: Reader) -> bool:
    """Return whether a tag is cluster-local. Raises InvalidNameError or ConfigError."""
    if knative_hosts.is_local(labels_of(route), reader=reader):
        return True
    name = knative_hosts.render_tagged_name(ref_of(route).name, tag, reader=reader)
    return is_placeholder_private(route, service_hosts.get_name(name), reader)


def _validate(host: str) -> None:
    """Raise InvalidNameError in the words that Knative puts in a Route's status."""
    value, problem = host, dns.fqdn_fault(host)
    if not problem:
        return
    if long := [label for label in host.split(".") if len(label) > dns.LABEL_LIMIT]:
        value, problem = long[0], f"must be no more than {dns.LABEL_LIMIT} characters"
    raise naming.InvalidNameError(
        f'invalid domain name "{host}": url: Invalid value: "{value}": {problem}'
    )
