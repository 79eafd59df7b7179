"""The names in the gateway's self-signed certificate, for the controller and for predictions."""

from ingressctl.api import dns
from ingressctl.api.formats.network import certificates
from ingressctl.api.kserve.config import configmaps

HOSTS_ANNOTATION = "ingressctl.dev/hosts"
"""Lists the certificate's names. A Secret without it belongs to the user and is never changed."""


def list_names(ingress: str) -> tuple[str, ...]:
    """Return the DNS names that an `ingress` key needs. Raises ConfigError."""
    config = configmaps.parse_ingress(ingress or None, gateway_optional=True)
    domains = (config.ingressDomain, *config.additionalIngressDomains)
    names = [name.lower() for domain in domains for name in (domain, f"*.{domain}")]
    for host in (config.modelHost, *config.pathTemplateHosts):
        if not certificates.is_covered(host, names):
            names.append(host.lower())
    valid = (name for name in names if not dns.subdomain_fault(name.removeprefix("*.")))
    return tuple(dict.fromkeys(valid))
