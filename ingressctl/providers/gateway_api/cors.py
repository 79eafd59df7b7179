"""Write and read the CORS filter of an HTTPRoute rule."""

from typing import Any

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.gateway_features import Feature
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.core import emitting
from ingressctl.core.matching import cors
from ingressctl.core.model import Cors, HeaderMatch, Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.providers.gateway_api import implementations

DEFAULT_MAX_AGE = 5
"""The CRD's default, which is also that of browsers."""


def drop_if_unsupported(route: Route, reader: Reader) -> tuple[Route, tuple[Finding, ...]]:
    """Remove the policy if a Gateway lacks the filter, because it would reject the whole route."""
    if route.cors is None:
        return route, ()
    public = (group for group in route.groups if group.has_only_public_gateways)
    findings = tuple(
        emitting.loss(
            route,
            "gateway_api",
            f"the CORS policy: the GatewayClass of Gateway {name} does not list "
            f"{Feature.CORS.standard_name} in status.supportedFeatures",
            "upgrade the Gateway API implementation, or use its own CORS policy resource",
        )
        for name in dict.fromkeys(entry.name for group in public for entry in group.entries)
        if implementations.load_class(name, reader).omits(Feature.CORS)
    )
    return (replace(route, cors=None) if findings else route), findings


def build_filter(policy: Cors) -> dict[str, Any]:
    """Return the filter for a policy."""
    fields = omit_empty(
        allowOrigins=list(policy.origins),
        allowMethods=list(policy.methods),
        allowHeaders=list(policy.headers),
        exposeHeaders=list(policy.expose_headers),
        allowCredentials=policy.credentials,
        maxAge=policy.max_age or DEFAULT_MAX_AGE,
    )
    return {"type": "CORS", "cors": fields}


def read_origins(rule: Raw) -> tuple[HeaderMatch, ...]:
    """Return the origins that a rule's filter allows."""
    policies = (item.get("cors") or {} for item in rule.get("filters") or ())
    origins = tuple(origin for policy in policies for origin in policy.get("allowOrigins") or ())
    return cors.match_origins(Cors(origins))
