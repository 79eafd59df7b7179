"""Find the cluster's DNS domain, from inside a pod or from the cluster's objects."""

import os
import re
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

from ingressctl.api import dns
from ingressctl.api.refs import Raw
from ingressctl.cli.exit_status import CommandError

RESOLV_CONF = Path("/etc/resolv.conf")

_SERVICE_URL = re.compile(r"https?://[^./]+\.[^./]+\.svc\.([-a-z0-9.]+)")


def parse(text: str, *, origin: str = "--cluster-domain") -> str:
    """Return a domain in its canonical form, or the default if it is "". Raises CommandError."""
    domain = text.lower().removesuffix(".") if text else dns.DEFAULT_CLUSTER_DOMAIN
    if problem := dns.subdomain_fault(domain):
        raise CommandError.of(
            f"invalid {origin} value {text!r}: {problem}", "use a domain such as cluster.local"
        )
    return domain


def detect_in_pod() -> str:
    """Return the domain in the resolver's search path, else in CLUSTER_DOMAIN, as Knative does."""
    try:
        lines = RESOLV_CONF.read_text(errors="replace").splitlines()
    except OSError:
        lines = []
    searched = (name for line in lines if line.split()[:1] == ["search"] for name in line.split())
    # In a namespace called svc, the first entry starts with that too.
    if name := min((name for name in searched if name.startswith("svc.")), key=len, default=""):
        return parse(name.removeprefix("svc."), origin=str(RESOLV_CONF))
    return parse(os.environ.get("CLUSTER_DOMAIN", ""), origin="CLUSTER_DOMAIN")


def detect_in_objects(objects: Iterable[Raw]) -> str:
    """Return the domain of the internal addresses that a controller has published in statuses."""
    addresses = ((obj.get("status") or {}).get("address") for obj in objects)
    urls = (str(address.get("url")) for address in addresses if isinstance(address, dict))
    domains = Counter(match[1] for match in map(_SERVICE_URL.match, urls) if match)
    return max(sorted(domains), key=domains.__getitem__, default=dns.DEFAULT_CLUSTER_DOMAIN)
