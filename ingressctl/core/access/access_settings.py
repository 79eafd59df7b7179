"""Judge by its name and value whether a setting of an ingress controller keeps clients out.

No list of vendors' settings is complete. A setting is therefore harmless only if it is listed here,
and everything else is doubtful. The names are those of annotations without their prefix, or the
keys of a controller's ConfigMap.

- A *protective* setting, such as `auth-url`, an address list or Kong's `plugins`, holds back a
  move, and closes the hosts at a gateway that ignores it.
- An *internal* one, such as ALB's `scheme: internal`, does the same, but closes no host that
  already serves.
- A *doubtful* one holds back a move. A new service gets its route and IC8014.
- A *harmless* one, such as a timeout or a rate limit, draws IC1165 where a gateway ignores it.
"""

import re
from collections.abc import Mapping
from typing import Literal

Effect = Literal["harmless", "doubtful", "internal", "protective"]
"""An `internal` setting asks for an address that only a private network can reach."""

_ADDRESS_LIST = (
    r"(allow|white|deny|block|black)-?list(-source-range)?|ip_(allow|white)list"
    r"|(inbound|block)-cidrs"
)
_PROTECTIVE = (
    rf"{_ADDRESS_LIST}|(global-)?auth-(type|ur[il]|secret|tls-secret)|basic-auth-secret|oauth"
    r"|jwt-(key|validation)|mutual-authentication|client-ca|security-group(s|-prefix-lists)"
    r"|waf(v2)?-acl-(arn|id|name)|web-acl-id|waf-policy-for-path"
    r"|plugins|policies|router\.(middlewares|tls\.options)"
)
_REFERENCES = r"plugins|policies|router\.(middlewares|tls\.options)|backend-config"
"""These name other objects, which may or may not refuse clients."""
_HARMLESS_REFERENCE = (
    r"(.+[-/])?(compress(ion)?|gzip|brotli|cors|retry|buffering|circuit-?breaker|(security-)?headers"
    r"|hsts|(strip|add)-?prefix|replace-?path|rewrite|redirect-?(to-)?(https|scheme)|https-?redirect"
    r"|rate-?limit(ing)?|request-size-limiting|correlation-id|prometheus|opentelemetry|zipkin)"
    r"(-(middleware|plugin|policy))?(@\w+)?"
)
"""The names of objects that admit every client. Traefik puts the namespace in front of a name."""
_COMBINED_NAME = r"\b(and|with|plus|only|chain|vpn|ip|private|internal|secured?|protect(ed)?)\b"
"""Words by which a name that ends like a harmless one may stand for more than that."""
_INTERNAL_VALUES = {
    r"(.+[-.])?(scheme|(load-?balancer|lb|ip|address|network)-type|class)": (
        r"(.+-)?(internal|intranet|private|inner)(-.+)?"
    ),
    r"(.+[-.])?(internal(-load-?balancer|-lb)?|private(-ip)?)": r"(?!false$).+",
    r"router\.entrypoints": r"((internal|intranet|private|vpn)[\w-]*[, ]*)+",
}
"""The settings, by name and value, with which vendors ask for a private address."""
_ACCESS_WORDS = (
    r"auth(?!or\b|ors\b)|(allow|white|deny|block|black)[-_]?list|restrict|cidr|source[-_]?range"
    r"|(?<![a-z])(acl|armor|iap|jwt|login|mtls|oidc|saml|sso|waf)|firewall|api[-_]?key"
    r"|client[-_]?cert"
)
_HARMLESS = "|".join(
    (
        # Timeouts, sizes and retries
        r".*(timeout|keep-?alive|buffer|body-size|retries|next-upstream|temp-file).*",
        # The choice of a backend and the connection to it
        r"canary.*|affinity.*|session-cookie.*|.*sticky.*|cookie-(based-affinity|persistence)",
        r"(load-)?balance|lb-method|upstream-(hash-by|vhost)|service-upstream|disable_cookies",
        r"backend-protocol(-version)?|(grpc|ssl|websocket)-services|server-proto|proxy-http-version",
        r"target-(type|group-attributes)|health-?(check|probe).*|success-codes|mirror-.*",
        r"connection-draining|service\.(nativelb|passhostheader|serversscheme)|neg(-status)?",
        # Paths and headers
        r"rewrites?(-target)?|path-rewrite|use-regex|app-root|strip-path|preserve-host",
        r"server-alias|x-forwarded-prefix|router\.priority|(enable-)?cors(-.*)?",
        # HTTPS, whose loss is checked separately
        r"(force-)?ssl-redirect(-.*)?|redirect-to-https|https-redirect.*|force-https|hsts.*",
        r"certificate-arn|managed-certificates|pre-shared-cert|appgw-ssl-certificate|listen-ports",
        r"ssl-(ciphers|policy|protocols)|router\.tls(\.certresolver)?|ingress\.allow-http|tls-acme",
        # Rate limits, which admit every client
        r"limit-(rp[sm]|connections|burst-multiplier|rate.*)|rate-limit-(period|requests|size)",
        # Telemetry, names, and what controllers record on an Ingress
        r"(enable-)?(access-log|rewrite-log|opentelemetry|opentracing).*|(error-)?log-.*|tags",
        r"ingress\.(class|global-static-ip-name)|load-balancer-name|ip-address-type|subnets",
        r"backends|(https-)?(forwarding-rule|target-proxy)|ssl-cert|url-map|publicendpoints",
        # Tuning of the whole controller
        r"allow-snippet-annotations|annotations-risk-level|(max-)?worker-.*|server-tokens",
        r"use-(forwarded-headers|gzip|http2|proxy-protocol)|gzip-.*|enable-(brotli|real-ip)",
        r"compute-full-forwarded-for",
    )
)
_ACCESSORIES = r"auth-(realm|signin|response-headers|secret-type)|limit-(allow|white)list"
"""These only adjust another setting, which is judged by itself."""
_HARMLESS_VALUES = {
    r"auth-type|oauth|waf(v2)?-acl-.*|web-acl-id": "none",
    r"(enable|use)-.*": "false",
    r"scheme": "internet-facing",
    r"protocols|router\.entrypoints": r"((web|websecure|https?|grpcs?)[, ]*)+",
    r"(allow|white)-?list(-source-range)?|ip_(allow|white)list|inbound-cidrs": (
        r"(.*[,\s])?0\.0\.0\.0/0([,\s].*)?"
    ),
}
_HARMLESS_DIRECTIVES = (
    r"(add_header|more_set_headers|proxy_set_header|gzip\w*|\w+_timeout|\w*buffer\w*"
    r"|client_max_body_size|chunked_transfer_encoding|proxy_http_version)\s[^{}]*"
)
_DENYING_DIRECTIVES = r"\b(deny|auth_\w+|ssl_verify_client|return\s+(40[13]|444))\b"


def classify(name: str, value: str) -> Effect:
    """Return what a setting may do to an anonymous client."""
    name, value = name.lower(), value.strip()
    if not value or re.fullmatch(_ACCESSORIES, name) or _has_value(_HARMLESS_VALUES, name, value):
        return "harmless"
    if "snippet" in name and not name.startswith("allow-"):
        return _classify_snippet(value)
    if is_reference(name) and _has_only_harmless_references(value.lower()):
        return "harmless"
    if _has_value(_INTERNAL_VALUES, name, value.lower()):
        return "internal"
    if re.fullmatch(_PROTECTIVE, name) or (is_reference(name) and suggests_protection(value)):
        return "protective"
    is_listed = re.fullmatch(_HARMLESS, name) and not suggests_protection(name)
    return "harmless" if is_listed else "doubtful"


def is_reference(name: str) -> bool:
    """Return whether a setting only names objects that ingressctl does not read."""
    return bool(re.fullmatch(_REFERENCES, name))


def suggests_protection(name: str) -> bool:
    """Return whether a name has a word such as ``auth`` or ``allowlist``."""
    return bool(re.search(_ACCESS_WORDS, name.lower()))


def _has_only_harmless_references(value: str) -> bool:
    if suggests_protection(value) or re.search(_COMBINED_NAME, value):
        return False
    names = filter(None, re.split(r"[,\s]+", value))
    return all(re.fullmatch(_HARMLESS_REFERENCE, name) for name in names)


def _has_value(table: Mapping[str, str], name: str, value: str) -> bool:
    patterns = (pattern for names, pattern in table.items() if re.fullmatch(names, name))
    return any(re.fullmatch(pattern, value, re.DOTALL) for pattern in patterns)


def _classify_snippet(text: str) -> Effect:
    if re.search(_DENYING_DIRECTIVES, text):
        return "protective"
    # HAProxy ends a directive with its line, and NGINX with a semicolon.
    lines = map(str.strip, re.split(r"[;\n]", re.sub(r'"[^"\n]*"', "text", text)))
    directives = (line for line in lines if line and not line.startswith("#"))
    is_harmless = all(re.fullmatch(_HARMLESS_DIRECTIVES, line) for line in directives)
    return "harmless" if is_harmless else "doubtful"
