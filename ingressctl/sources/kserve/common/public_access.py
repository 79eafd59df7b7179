"""Add certificates, the HTTPS redirect and CORS to the public routes of a service or graph.

The ingress settings give the defaults, and each has an annotation that overrides it.
"""

from collections.abc import Mapping

from ingressctl.api import dns
from ingressctl.api.annotations import keys
from ingressctl.api.kserve.config import cors
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.inferenceservices import TLS_ANNOTATION
from ingressctl.api.records import replace
from ingressctl.core.matching.cors import build_policy
from ingressctl.core.model import Cors, Route, Tls
from ingressctl.core.provider import get_traits
from ingressctl.core.snapshot import Reader

CORS = cors.ANNOTATION
HTTPS_REDIRECT = keys.HTTPS_REDIRECT

_BOOLEANS = {"true": True, "false": False}


def configure(
    route: Route,
    annotations: Mapping[str, str],
    ingress: IngressConfig,
    provider: str,
    reader: Reader,
) -> Route:
    """Return the route with the settings that apply to its public hosts."""
    redirect = _BOOLEANS.get(annotations.get(HTTPS_REDIRECT, "").lower(), ingress.httpsRedirect)
    policy = _select_cors(annotations, ingress)
    secret = annotations.get(TLS_ANNOTATION, ingress.ingressTLSSecretName)
    if not (redirect or policy or secret):
        return route
    public = [host for group in route.groups if not group.dead for host in group.hosts]
    public = [host for host in public if host.reach == "public"]
    if not public:
        return route
    route = replace(route, https_redirect=redirect, cors=policy)
    # A certificate from one namespace must not stand for the host that all namespaces share.
    names = tuple(dict.fromkeys(host.name for host in public if host.origin != "shared"))
    uses_secret = get_traits(reader.providers.get(provider)).route_certificates
    if names and uses_secret and not dns.subdomain_fault(secret):
        return replace(route, tls=(Tls(names, secret),))
    return route


def _select_cors(annotations: Mapping[str, str], ingress: IngressConfig) -> Cors | None:
    """Return the CORS policy from the annotation, or else from the ingress settings.

    An invalid annotation allows no origin, since it may have been meant to allow fewer.
    """
    try:
        config = cors.parse_annotation(annotations[CORS]) if CORS in annotations else ingress.cors
    except cors.CorsError:
        return None
    return build_policy(config)
