"""List a service's Ingress annotations that one of its gateways ignores.

They are copied to every kind of route, where they look effective. None is translated.
"""

import re
from collections.abc import Iterator

from ingressctl.api.annotations.registry import KSERVE
from ingressctl.api.refs import Raw, kind_of
from ingressctl.core.access import controller_annotations, policy
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, OPENSHIFT_ROUTE
from ingressctl.core.provider_support.extensions import get_format
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext, ResultView
from ingressctl.finding_codes import codes
from ingressctl.providers.ingress import read
from ingressctl.reconcile.served import ingress_protections

_DNS_TARGETS = ("external-dns.kubernetes.io/target", "external-dns.alpha.kubernetes.io/target")
_ISSUERS = ("cert-manager.io/cluster-issuer", "cert-manager.io/issuer", "kubernetes.io/tls-acme")
_EQUIVALENTS = {
    r"(read|send)-timeout|timeout-server|/timeout$": "spec.predictor.timeout",
    r"/canary": "spec.canary or canaryTrafficPercent",
    r"issuer$|tls-acme": "a certificate on the gateway",
    r"^external-dns": "the same annotation on the Gateway",
}
_OWN_EQUIVALENTS = {
    r"cors": "ingressctl.dev/cors",
    r"limit-rp[sm]|rate-limit": "ingressctl.dev/rate-limit",
    r"ssl-redirect|to-https": "ingressctl.dev/https-redirect",
    r"/affinity$": "ingressctl.dev/sticky-cookie, which pins a version but not a pod",
    r"/mirror-target": "ingressctl.dev/mirror",
}
"""The equivalents that KServe alone does not have."""


def check(context: CheckContext) -> Iterator[Finding]:
    """Yield one finding for each service or graph with such annotations."""
    reader = context.reader
    for ref, step in context.steps.items():
        obj = reader.get(ref) if ref.group_kind in KSERVE and step.outcome.routes else None
        keys = _list_candidates(obj, reader) if obj else ()
        for gateway, route in _iter_gateways(step, reader) if keys else ():
            if ignored := [key for key in keys if _is_ignored(key, route, reader)]:
                text = ", ".join(_describe(key, reader) for key in ignored)
                yield Finding.of(
                    codes.INGRESS_ANNOTATIONS_IGNORED, ref, gateway=gateway, annotations=text
                )
                break


def _list_candidates(obj: Raw, reader: Reader) -> list[str]:
    """Return the Ingress annotations to report if a gateway ignores them.

    Protective annotations have findings of their own, unless API keys or JWTs have taken their
    place.
    """
    annotations = ingress_protections.collect_annotations(obj, reader)
    keys = sorted(
        key
        for key in map(str, annotations)
        if controller_annotations.is_controller_key(key) or key in (*_ISSUERS, *_DNS_TARGETS)
    )
    protective = controller_annotations.list_protective(annotations)
    reported = {*protective, *controller_annotations.list_doubtful(annotations)}
    if policy.requires_credentials(obj):
        return keys
    return [key for key in keys if key not in reported and not (protective and "/auth-" in key)]


def _iter_gateways(step: ResultView, reader: Reader) -> Iterator[tuple[str, Raw]]:
    """Yield each public route object, with a name for what serves it."""
    for route in step.output.objects:
        if kind_of(route) == INGRESS:
            yield f"ingress class {read.resolve_class(route, reader)}", route
        elif get_format(route, reader.providers).is_exposed(route, reader.settings.cluster_domain):
            yield f"the gateway of its {route['kind']}", route
    if any(route.is_exposed for route in step.output.routes):
        yield "the built-in gateway", {}


def _is_ignored(key: str, route: Raw, reader: Reader) -> bool:
    kind = kind_of(route)
    if key in _DNS_TARGETS:
        return kind == HTTP_ROUTE
    if key in _ISSUERS:
        return kind != INGRESS
    if controller_annotations.may_apply_to(key, (kind, OPENSHIFT_ROUTE)):
        return False  # OpenShift AI copies the router's annotations to a Route of its own
    if kind == INGRESS:
        return controller_annotations.is_read_by(key, read.find_controller(route, reader)) is False
    return True


def _describe(key: str, reader: Reader) -> str:
    has_own = reader.settings.controller.routes.reads_extensions
    known = _EQUIVALENTS | _OWN_EQUIVALENTS if has_own else _EQUIVALENTS
    equivalent = next((text for pattern, text in known.items() if re.search(pattern, key)), "")
    return f"{key} (use {equivalent})" if equivalent else key
