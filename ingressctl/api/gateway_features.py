"""The optional HTTPRoute features, and the Gateway API implementations known to lack some.

docs/reference/platforms.md names the version that each entry describes.
"""

from collections.abc import Mapping
from enum import Enum
from typing import Literal

from ingressctl.api.records import Record
from ingressctl.api.refs import Kind


class Feature(Enum):
    """A part of an HTTPRoute that not every implementation serves.

    `standard_name` is its name in a GatewayClass's `status.supportedFeatures`, if it has one.
    """

    REGEX_PATH = "a regular expression as path", ""
    REGEX_WITHOUT_SLASH = "a path expression that does not start with /", ""
    METHOD_MATCH = "a match on the method", "HTTPRouteMethodMatching"
    QUERY_MATCH = "a match on query parameters", "HTTPRouteQueryParamMatching"
    TIMEOUT = "a request timeout", "HTTPRouteRequestTimeout"
    BACKEND_TIMEOUT = "a backend timeout", "HTTPRouteBackendTimeout"
    REQUEST_HEADERS = "the request headers filter", ""
    RESPONSE_HEADERS = "the response headers filter", "HTTPRouteResponseHeaderModification"
    BACKEND_FILTERS = "a filter on a backendRef", "HTTPRouteBackendRequestHeaderModification"
    BACKEND_RESPONSE_HEADERS = "the response headers filter on a backendRef", ""
    HOST_REWRITE = "a Host rewrite", "HTTPRouteHostRewrite"
    PREFIX_REWRITE = "a rewrite of the path prefix", "HTTPRoutePathRewrite"
    FULL_REWRITE = "a rewrite of the whole path", "HTTPRoutePathRewrite"
    SCHEME_REDIRECT = "a redirect to another scheme", "HTTPRouteSchemeRedirect"
    PORT_REDIRECT = "a redirect to another port", "HTTPRoutePortRedirect"
    PATH_REDIRECT = "a redirect to another path", "HTTPRoutePathRedirect"
    MIRROR = "a request mirror", "HTTPRouteRequestMirror"
    PARTIAL_MIRROR = "a mirror for a percentage of requests", "HTTPRouteRequestPercentageMirror"
    MULTIPLE_MIRRORS = "a second request mirror", "HTTPRouteRequestMultipleMirrors"
    CORS = "the CORS filter", "HTTPRouteCORS"
    PARENT_PORT = "a port in a parentRef", "HTTPRouteParentRefPort"
    H2C_BACKEND = "a gRPC (h2c) backend", "HTTPRouteBackendProtocolH2C"

    def __init__(self, description: str, standard_name: str) -> None:
        self.description = description
        self.standard_name = standard_name


ImplementationName = Literal[
    "", "aws-alb", "envoy-gateway", "gke", "kgateway", "kong", "nginx", "traefik"
]


class Implementation(Record):
    """A Gateway API implementation, and the features that generated routes leave out for it."""

    name: ImplementationName
    title: str = ""
    controller: str = ""
    """The `controllerName` of its GatewayClasses."""
    class_pattern: str = ""
    """A glob for the names that its installation gives to GatewayClasses."""
    rejected: frozenset[Feature] = frozenset()
    """Features that make it reject the route or fail the rule's requests."""
    unsupported: frozenset[Feature] = frozenset()
    """Features that it ignores, or does not claim to support."""
    unlisted: frozenset[Feature] = frozenset()
    """Features that work although `supportedFeatures` omits their standard name."""
    has_default_routes: bool = False
    """Whether it serves the default routes, whose paths are regular expressions."""
    default_timeout: str = ""
    """The timeout of a rule that sets none, if it is known to have one."""
    health_check_policy: Kind | None = None
    """The kind that configures its health check, if that is GET / instead of the pods' probe."""
    max_backends: int = 0
    """The most backends in one rule, if it allows fewer than the CRD."""
    rule_quota: int = 0
    """The default quota of rules per Gateway. Each host, match and port of a route counts."""
    needs_action: bool = False
    """Whether it reports the whole route as failed if a rule neither forwards nor redirects."""

    def lacks(self, feature: Feature) -> bool:
        """Return whether routes for this implementation must not use the feature."""
        return feature in self.rejected or feature in self.unsupported

    @property
    def lacks_backend_responses(self) -> bool:
        """Whether it cannot set a response header, such as a cookie, for one backend of a rule."""
        return self.lacks(Feature.BACKEND_FILTERS) or self.lacks(Feature.BACKEND_RESPONSE_HEADERS)


GENERIC = Implementation("", has_default_routes=True)
"""An implementation that is assumed to serve every feature, as Istio does."""

ENVOY_GATEWAY = Implementation(
    "envoy-gateway",
    "Envoy Gateway",
    "gateway.envoyproxy.io/gatewayclass-controller",
    "eg",
    has_default_routes=True,
    default_timeout="15s",
)

KNOWN = (
    ENVOY_GATEWAY,
    Implementation(
        "aws-alb",
        "the AWS Load Balancer Controller",
        "gateway.k8s.aws/alb",
        rejected=frozenset(
            {Feature.REQUEST_HEADERS, Feature.RESPONSE_HEADERS, Feature.MIRROR, Feature.CORS}
        ),
        unsupported=frozenset(
            {Feature.TIMEOUT, Feature.BACKEND_TIMEOUT, Feature.BACKEND_FILTERS, Feature.H2C_BACKEND}
        ),
        max_backends=5,
        rule_quota=100,
    ),
    Implementation(
        "gke",
        "GKE Gateway",
        "networking.gke.io/gateway",
        "gke-l7-*",
        rejected=frozenset(
            {
                Feature.REGEX_PATH,
                Feature.METHOD_MATCH,
                Feature.TIMEOUT,
                Feature.BACKEND_TIMEOUT,
                Feature.FULL_REWRITE,
                Feature.PORT_REDIRECT,
            }
        ),
        unsupported=frozenset(
            {
                Feature.BACKEND_FILTERS,
                Feature.MULTIPLE_MIRRORS,
                Feature.CORS,
                Feature.PARENT_PORT,
                Feature.H2C_BACKEND,
            }
        ),
        unlisted=frozenset({Feature.PREFIX_REWRITE}),
        health_check_policy=("networking.gke.io", "HealthCheckPolicy"),
    ),
    Implementation(
        "kgateway",
        "kgateway",
        "kgateway.dev/kgateway",
        "kgateway",
        has_default_routes=True,
        default_timeout="15s",
        needs_action=True,
    ),
    Implementation(
        "kong",
        "Kong",
        "konghq.com/kic-gateway-controller",
        "kong",
        # Only its expressions router, which is not the default, accepts a leading ^.
        rejected=frozenset(
            {Feature.REGEX_WITHOUT_SLASH, Feature.BACKEND_FILTERS, Feature.MIRROR, Feature.CORS}
        ),
        unsupported=frozenset({Feature.TIMEOUT, Feature.H2C_BACKEND}),
    ),
    Implementation(
        "nginx",
        "NGINX Gateway Fabric",
        "gateway.nginx.org/nginx-gateway-controller",
        "nginx",
        rejected=frozenset({Feature.REGEX_WITHOUT_SLASH, Feature.BACKEND_FILTERS}),
        unsupported=frozenset({Feature.TIMEOUT, Feature.BACKEND_TIMEOUT, Feature.H2C_BACKEND}),
    ),
    Implementation(
        "traefik",
        "Traefik",
        "traefik.io/gateway-controller",
        "traefik",
        rejected=frozenset({Feature.MIRROR, Feature.CORS}),
        # Version 3.7.1 applies one rule's backendRef filters to all rules with that backend. This
        # is harmless for Knative's request headers, which depend only on the backend.
        unsupported=frozenset(
            {Feature.TIMEOUT, Feature.BACKEND_TIMEOUT, Feature.BACKEND_RESPONSE_HEADERS}
        ),
        unlisted=frozenset({Feature.PARENT_PORT}),
    ),
)

BY_NAME: Mapping[str, Implementation] = {
    implementation.name: implementation for implementation in (GENERIC, *KNOWN)
}
