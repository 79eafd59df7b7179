"""Explain a host that no route has because of how the client, or the input, names the gateway."""

from collections.abc import Iterable

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_text
from ingressctl.api.formats.network import urls
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.routing import knative_hosts
from ingressctl.core.routing.knative_hosts import ASSUMED_DOMAIN
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import route_status
from ingressctl.core.table import Request
from ingressctl.plan.explain.hints import addressees
from ingressctl.plan.explain.hints.hint import Hint
from ingressctl.sources.kserve.common import configuration, models


def is_address(host: str) -> bool:
    """Return whether a host can only be a gateway's own address, and never that of a model."""
    return host == "localhost" or dns.is_address(host.strip("[]"))


def explain_missing_header(request: Request, reader: Reader) -> Hint | None:
    """Return the Host header for a request to a gateway's address, or to a load balancer's name."""
    services = [obj for obj in reader.list(inferenceservices.KIND) if _get_host(obj)]
    segments = request.bare_path.replace(":", "/").split("/")
    named = [obj for obj in services if {ref_of(obj).name, models.resolve_name(obj)} & {*segments}]
    if is_address(request.bare_host):
        named = named or services
    elif addressees.find_named(request, reader.snapshot):
        return None  # the host is meant to be the model's
    if not named:
        return None
    example = min(named, key=lambda obj: ref_of(obj).namespace not in segments)
    header = f"-H 'Host: {_get_host(example)}'"
    return Hint(
        f"a gateway selects a route by the Host header, which here is {request.bare_host}",
        f"send the model's host, as in {header}" if named[1:] else f"send {header}",
    )


def explain_assumed_domain(request: Request, hosts: Iterable[str], reader: Reader) -> Hint | None:
    """Return a hint if the served `hosts` have an assumed domain, and the request has another."""
    host, suffix, settings = request.bare_host, f".{ASSUMED_DOMAIN}", reader.settings
    if is_address(host) or naming.is_in_cluster(host, settings.cluster_domain):
        return None
    named = addressees.find_named(request, reader.snapshot)
    if named is None and _has_configured_domain(host, reader):
        return None
    own = (name for name in hosts if named is None or ref_of(named).name in name)
    if not any(name.endswith(suffix) for name in own):
        return None
    candidates = [named] if named else reader.list(inferenceservices.KIND)
    modes = set(map(addressees.is_standard, candidates)) or {False}
    domain = _guess_domain(host, named)
    if domain == ASSUMED_DOMAIN or (not named and host.endswith(suffix)):
        return None
    config = Ref(*CONFIG_MAP, settings.config_namespace, configmaps.NAME)
    if False in modes and knative_hosts.is_domain_assumed(reader):
        config = Ref(*CONFIG_MAP, settings.knative_namespace, "config-domain")
        override = f"config-domain.data.{domain}="
    elif True in modes and not reader.exists(config):
        override = f"{configmaps.NAME}.ingress.ingressDomain={domain}"
    else:
        return None
    return Hint(
        f"the domain {ASSUMED_DOMAIN} is only assumed: the input has no {config}",
        f"pass that ConfigMap with -f, or add --set {override}",
    )


def _has_configured_domain(host: str, reader: Reader) -> bool:
    return host.endswith(f".{configuration.load_ingress_or_default(reader).ingressDomain}")


def _guess_domain(host: str, named: Raw | None) -> str:
    """Return what follows the namespace in a host, or else a placeholder."""
    rest = host.partition(ref_of(named).name)[2] if named else ""
    found = addressees.find_word(ref_of(named).namespace, rest) if named else None
    domain = rest[found.end() :].partition(".")[2] if found else ""
    return domain or "DOMAIN"


def _get_host(service: Raw) -> str:
    """Return the host of a service's public URL, or ""."""
    host = urls.get_host(get_text(route_status.decode(service), "status", "url"))
    return "" if naming.is_service_host(host) else host
