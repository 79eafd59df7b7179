"""Remove the hosts that a tenant policy denies from the routes that the source did not build."""

from collections.abc import Iterable
from contextlib import suppress

from ingressctl.api.knative.names import CONTOUR_PROBE_DOMAIN
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.core.passes import tenancy
from ingressctl.core.snapshot import Reader
from ingressctl.reconcile.served.state import Served


def restrict(served: Served, reader: Reader) -> Served:
    """Remove the denied hosts. Sources do so for desired routes, because it decides their URL."""
    if served.retained:
        with suppress(ConfigError):  # routes are kept as they are until the policies are valid
            return replace(served, proxied=tenancy.apply(served.proxied, reader)[0])
    return served


def limits_hosts(served: Served, reader: Reader) -> bool:
    """Return whether a valid policy limits the hosts of the owner's namespace."""
    try:
        policy = tenancy.find_policy(ref_of(served.obj).namespace, reader)
    except ConfigError:
        return False
    return policy is not None and policy.hostSuffixes is not None


def select_denied(served: Served, hosts: Iterable[str], reader: Reader) -> set[str]:
    """Return those hosts of a stored route object that the policy denies."""
    if not limits_hosts(served, reader):
        return set()
    namespace, shared = ref_of(served.obj).namespace, tenancy.list_shared_hosts(reader)
    return {
        host
        for host in hosts
        if host.lower() not in shared and not _is_in_cluster_name(host, namespace)
        if not tenancy.can_claim(host, namespace, reader)
    }


def _is_in_cluster_name(host: str, namespace: str) -> bool:
    """Return whether a host is a short name of a Service in the namespace, or a probe's host."""
    if host.endswith((f".{namespace}.svc", f".{namespace}.{CONTOUR_PROBE_DOMAIN}")):
        return True
    # A namespace can be named like a top-level domain, so `iris.example.dev` must not match `dev`.
    _, _, domain = host.partition(".")
    return domain == namespace
