"""Match the Origin header against a CORS policy."""

import re

from ingressctl.api.kserve.config.cors import CorsConfig
from ingressctl.core.model import Cors, HeaderMatch

ANY_ORIGIN = "*"

_SUBDOMAINS = r"[a-z0-9-]+(?:\.[a-z0-9-]+)*"


def build_policy(config: CorsConfig | None) -> Cors | None:
    """Return the policy for a configuration, or None if it allows no origin."""
    if config is None or not config.allowOrigins:
        return None
    return Cors(
        origins=config.allowOrigins,
        methods=config.allowMethods,
        headers=config.allowHeaders,
        expose_headers=config.exposeHeaders,
        credentials=config.allowCredentials,
        max_age=config.maxAge,
    )


def match_origins(policy: Cors) -> tuple[HeaderMatch, ...]:
    """Return an exact or RE2 match for each allowed origin. "*" stays an exact match."""
    return tuple(map(_match_origin, policy.origins))


def _match_origin(origin: str) -> HeaderMatch:
    scheme, wildcard, domain = origin.partition("://*.")
    if not wildcard:
        return HeaderMatch("origin", "exact", origin)
    return HeaderMatch(
        "origin", "regex", rf"{re.escape(scheme)}://{_SUBDOMAINS}\.{re.escape(domain)}"
    )
