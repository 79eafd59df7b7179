"""Map Ingress annotations to their controllers, and identify those that may restrict access.

A controller silently ignores the annotations of the others, as do other kinds of gateway.

An annotation belongs to a controller if its prefix is a known one, or if its key has a word such as
`ingress`, `gateway` or `auth`. If the Ingress's controller is an unknown product, every prefix
counts, except those of tools such as Helm and Istio.

Middlewares, plugins and BackendConfigs are not read, so their names decide: `compress` is harmless,
and `basic-auth` protects a URL. Kong's annotations also apply to an HTTPRoute, unless
`gatewayImplementation` or the GatewayClass names another product.
"""

import re
from collections.abc import Container, Mapping
from functools import lru_cache
from typing import NamedTuple

from ingressctl.api.annotations import descriptive
from ingressctl.api.refs import INGRESS_CLASS_ANNOTATION, Kind
from ingressctl.core.access import access_settings
from ingressctl.core.access.access_settings import Effect
from ingressctl.core.kinds import HTTP_ROUTE, OPENSHIFT_ROUTE


class _Product(NamedTuple):
    """A pattern for the names of a controller, and another kind of route that it reads."""

    controller: str
    other_kind: Kind | None = None


_F5_NGINX = _Product(r"nginx\.org|^[^/]*nginx[^/]*$")
_HAPROXY_TECHNOLOGIES = _Product(r"^(?!haproxy-ingress\.).*haproxy")
_GKE = _Product(r"\bgce\b")
_BY_PREFIX = {
    "nginx.ingress.kubernetes.io": _Product(r"^(?!nginx\.org).*nginx"),
    "nginx.org": _F5_NGINX,
    "nginx.com": _F5_NGINX,
    "traefik.ingress.kubernetes.io": _Product("traefik"),
    "haproxy.org": _HAPROXY_TECHNOLOGIES,
    "haproxy.com": _HAPROXY_TECHNOLOGIES,
    "haproxy-ingress.github.io": _Product(r"^(?!haproxy\.org).*haproxy"),
    "alb.ingress.kubernetes.io": _Product(r"\balb\b"),
    "k8s.apisix.apache.org": _Product("apisix"),
    "haproxy.router.openshift.io": _Product("openshift", OPENSHIFT_ROUTE),
    "appgw.ingress.kubernetes.io": _Product("application-gateway"),
    "konghq.com": _Product("kong", HTTP_ROUTE),
    "cloud.google.com": _GKE,
    "beta.cloud.google.com": _GKE,
}
_KNOWN_CONTROLLERS = "|".join(
    (
        *(product.controller for product in _BY_PREFIX.values()),
        r"cilium|contour|envoyproxy|gateway\.nginx|gke|istio|kgateway|tailscale",
    )
)
_VENDOR_WORDS = (
    r"ingress|gateway|load-?balancer|\b[acens]?lb\b|proxy\b.*/|nginx|traefik|contour|citrix|\bf5\b"
    r"|higress|ngrok|skipper|tailscale|cloudflare|pomerium|networking\.gke|router.*/"
)
_OTHER_TOOLS = (
    r"([^/]+\.)?(kserve\.io|knative\.dev|ingressctl\.dev|opendatahub\.io|kubeflow\.org|keda\.sh"
    r"|istio\.io|linkerd\.io|cert-manager\.io|hashicorp\.com|datadoghq\.com|opentelemetry\.io"
    r"|stakater\.com|karpenter\.sh|nvidia\.com|(iam|eks)\.amazonaws\.com|kueue\.x-k8s\.io"
    r"|(external-dns(\.alpha)?|cluster-autoscaler)\.kubernetes\.io)/.*"
    r"|checksum/.*|gke-gcsfuse/.*|kubernetes\.io/change-cause|cloud\.google\.com/gke-.*"
)
"""The annotations of tools that are no ingress controllers, such as those that change pods."""
_CERTIFICATES = r"certificate-arn|managed-certificates|pre-shared-cert|ssl-certificate|router\.tls"
_HTTPS_REDIRECTS = r"(force-)?ssl-redirect|redirect-to-https|http-to-https|force-https"


@lru_cache(maxsize=1024)
def is_foreign_key(key: str) -> bool:
    """Return whether an annotation could be that of an ingress controller, even an unknown one."""
    if key.partition("/")[0] in _BY_PREFIX:
        return not re.fullmatch(_OTHER_TOOLS, key)
    return not (descriptive.KEYS.fullmatch(key) or re.fullmatch(_OTHER_TOOLS, key))


def is_controller_key(key: str) -> bool:
    """Return whether an annotation evidently configures an ingress controller or load balancer."""
    if not is_foreign_key(key) or key == INGRESS_CLASS_ANNOTATION:
        return False
    return key.partition("/")[0] in _BY_PREFIX or bool(re.search(_VENDOR_WORDS, key))


def may_apply_to(key: str, kinds: Container[Kind]) -> bool:
    """Return whether a controller also reads its key from one of these other kinds of route."""
    product = _BY_PREFIX.get(key.partition("/")[0])
    return product is not None and product.other_kind is not None and product.other_kind in kinds


def is_read_by(key: str, controller: str) -> bool | None:
    """Return whether a controller reads a key, or None if their names do not show it.

    `controller` is that of the IngressClass, or else the class name.
    """
    product = _BY_PREFIX.get(key.partition("/")[0])
    if product is None:
        return None
    if re.search(product.controller, controller):
        return True
    return False if re.search(_KNOWN_CONTROLLERS, controller) else None


def list_protective(annotations: Mapping[str, object]) -> list[str]:
    """Return the keys that demand credentials or a certificate, or limit client addresses."""
    keys = filter(is_controller_key, map(str, annotations))
    return sorted(key for key in keys if _classify(key, annotations) == "protective")


def list_internal(annotations: Mapping[str, object]) -> list[str]:
    """Return the keys that ask for a private address, also by a class such as `gce-internal`."""
    names = map(str, annotations)
    keys = (key for key in names if is_controller_key(key) or key == INGRESS_CLASS_ANNOTATION)
    return sorted(key for key in keys if _classify(key, annotations) == "internal")


def list_doubtful(annotations: Mapping[str, object], controller: str | None = None) -> list[str]:
    """Return the other keys that are not known to be harmless.

    `controller` serves the object's Ingress. An unknown product may read any prefix.
    """
    reads_any_prefix = controller is not None and not re.search(_KNOWN_CONTROLLERS, controller)
    candidates = (
        key
        for key in filter(is_foreign_key, map(str, annotations))
        if reads_any_prefix or is_controller_key(key) or access_settings.suggests_protection(key)
    )
    found = {key for key in candidates if _classify(key, annotations) != "harmless"}
    return sorted(found.difference(list_protective(annotations)))


def list_enforced(annotations: Mapping[str, object], controller: str) -> list[str]:
    """Return the keys with which a controller evidently keeps some clients out."""
    return [
        key
        for key in list_protective(annotations)
        if _is_evidently_read(key, controller)
        if not access_settings.is_reference(key.partition("/")[2])
        or access_settings.suggests_protection(str(annotations[key]))
    ]


def has_certificate(annotations: Mapping[str, object]) -> bool:
    """Return whether an annotation gives the load balancer a certificate, instead of `spec.tls`."""
    return _is_enabled(_CERTIFICATES, annotations)


def has_https_redirect(annotations: Mapping[str, object]) -> bool:
    """Return whether an annotation redirects plain HTTP to HTTPS."""
    return _is_enabled(_HTTPS_REDIRECTS, annotations)


def _is_evidently_read(key: str, controller: str) -> bool:
    """Return whether an Ingress controller can be assumed to read an annotation.

    Of the known products, only the two HAProxy controllers read the generic prefix.
    """
    if key.partition("/")[0] in _BY_PREFIX:
        return is_read_by(key, controller) is not False
    return "haproxy" in controller or not re.search(_KNOWN_CONTROLLERS, controller)


def _is_enabled(names: str, annotations: Mapping[str, object]) -> bool:
    keys = (key for key in annotations if re.search(rf"[/-]({names})$", str(key)))
    return any(str(annotations[key]).lower() not in ("", "false") for key in keys)


def _classify(key: str, annotations: Mapping[str, object]) -> Effect:
    prefix, _, name = key.partition("/")
    if name.startswith("auth-tls-") and _is_certificate_optional(prefix, annotations):
        return "harmless"
    value = annotations[key]
    return access_settings.classify(name, "" if value is None else str(value))


def _is_certificate_optional(prefix: str, annotations: Mapping[str, object]) -> bool:
    """Return whether the annotations let a client connect without a certificate.

    ingress-nginx treats an unknown value as `on`, and always enforces a required common name.
    """
    mode = annotations.get(f"{prefix}/auth-tls-verify-client")
    is_lenient = mode in ("off", "optional", "optional_no_ca")
    return is_lenient and not annotations.get(f"{prefix}/auth-tls-match-cn")
