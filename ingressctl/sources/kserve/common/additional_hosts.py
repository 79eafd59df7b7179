"""Find the hosts that an object keeps when ``additionalIngressDomains`` changes."""

from urllib.parse import urlsplit

from ingressctl.api.kserve import modes
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, kind_of
from ingressctl.api.schemas import statuses
from ingressctl.api.switches import Switch
from ingressctl.core.passes import ownership
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import configuration, domain_templates


def find_current_hosts(obj: Raw, reader: Reader) -> tuple[str, frozenset[str]]:
    """Return the prefix that precedes each additional domain, and all hosts that must stay."""
    try:
        ingress = configuration.load_ingress(reader)
    except configmaps.ConfigError:
        return "", frozenset()
    claimants = (item for item in reader.claimants if item.kind == kind_of(obj))
    claims = (claim for claimant in claimants for claim in claimant.of(obj, reader))
    claimed = [claim.host for claim in claims if ownership.is_desired(claim)]
    if not claimed:
        return "", frozenset()
    status = statuses.sanitize(obj).get("status") or {}
    is_knative = modes.read_recorded(status) in ("Knative", "ModelMesh")
    domains = configuration.list_knative_domains(reader) if is_knative else (ingress.ingressDomain,)
    reported = urlsplit(status.get("url", ""))
    candidates = ("" if reported.path.strip("/") else reported.netloc, claimed[0])
    prefixes = (
        domain_templates.domain_prefix(
            item, domains, exact=reader.is_enabled(Switch.LONGEST_DOMAIN_MATCH)
        )
        for item in candidates
    )
    prefix = next(filter(None, prefixes), "")
    urls = (part.get("url", "") for part in (status, *status.get("components", {}).values()))
    return prefix, frozenset(
        (
            *claimed,
            *(prefix + domain for domain in ingress.additionalIngressDomains),
            *filter(None, (urlsplit(url).hostname for url in urls)),
            *(ingress.pathTemplateHosts or (ingress.ingressDomain,)),
        )
    )
