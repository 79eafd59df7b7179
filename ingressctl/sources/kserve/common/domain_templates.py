"""Derive the hosts of a service or graph. `core.naming` renders the templates."""

from collections.abc import Iterable, Sequence

from ingressctl.api import dns
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.model import Host
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common.routable import RoutableObject


def render_host(service: RoutableObject, name: str, ingress: IngressConfig, reader: Reader) -> str:
    """Render domainTemplate for a service or component name. Raises InvalidNameError."""
    host = naming.render_host(
        ingress.domainTemplate,
        name=name,
        namespace=service.namespace,
        domain=ingress.ingressDomain,
        annotations=service.annotations,
        labels=service.labels,
        name_missing_keys=reader.is_enabled(Switch.REPORT_MISSING_TEMPLATE_KEY),
    )
    return host.rstrip(".") if reader.is_enabled(Switch.STRIP_TRAILING_DOT) else host


def format_internal_host(service: RoutableObject, name: str, reader: Reader) -> str:
    """Return ``<name>.<namespace>.svc.<cluster domain>``."""
    return naming.internal_host(name, service.namespace, reader.settings.cluster_domain)


def list_internal_hosts(service: RoutableObject, reader: Reader) -> tuple[Host, ...]:
    """Return the cluster-local FQDN and, if their switch is on, its short forms."""
    full = Host(format_internal_host(service, service.name, reader), "exact", "local", "internal")
    if not reader.is_enabled(Switch.SHORT_CLUSTER_HOSTS):
        return (full,)
    short = f"{service.name}.{service.namespace}"
    return (
        full,
        Host(f"{short}.svc", "short", "local", "internal"),
        Host(short, "short", "local", "internal"),
    )


def list_additional_hosts(
    service_host: str, domains: Iterable[str], extra: Sequence[str], reader: Reader
) -> tuple[Host, ...]:
    """Return the service host with its domain replaced by each additional domain.

    KServe replaces the first known domain that is a string suffix of the host. With the
    compatibility switch on, the longest domain that starts at a label boundary is replaced.
    """
    exact = reader.is_enabled(Switch.LONGEST_DOMAIN_MATCH)
    prefix = domain_prefix(service_host, domains, exact=exact) if extra else ""
    if not prefix:
        return ()
    names = (prefix + domain for domain in extra if not dns.subdomain_fault(domain))
    unique = dict.fromkeys(name for name in names if name != service_host)
    return tuple(Host(name, "exact", "public", "additional") for name in unique)


def domain_prefix(host: str, domains: Iterable[str], *, exact: bool) -> str:
    """Return the part of the host before its domain; "" if it is in none of the domains."""
    suffixes = [domain for domain in domains if domain and host.endswith(domain)]
    if exact:
        bounded = [domain for domain in suffixes if host[: -len(domain)].endswith((".", "-"))]
        suffixes = sorted(bounded, key=len, reverse=True)
    return host[: -len(suffixes[0])] if suffixes else ""
