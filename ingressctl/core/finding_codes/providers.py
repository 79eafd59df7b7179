"""Findings IC4xxx: the limits of providers."""

from __future__ import annotations

from ingressctl.core.finding_codes import codes
from ingressctl.core.finding_codes.definition import FindingDefinition

DEFINITIONS = (
    FindingDefinition(
        codes.UNSUPPORTED_FEATURE,
        "warning",
        "feature not supported by the provider",
        "provider {provider} cannot express {what}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.PROVIDER_TEMPLATE_FAILED,
        "error",
        "provider template failed",
        "provider {provider}: {text}",
        "fix the template; nothing is written for this object until then",
    ),
    FindingDefinition(
        codes.ROUTE_EXCEEDS_LIMIT,
        "error",
        "route exceeds a limit",
        "{text}",
        "change the spec or the ingress configuration to fit; existing routes are kept until then",
    ),
    FindingDefinition(
        codes.HOST_SERVED_FOR_ANOTHER_OWNER,
        "error",
        "host served for another owner",
        "host {host} is already served for {holder}; this object's rules for the host are skipped",
        "rename one of the objects, or change its domain",
    ),
    FindingDefinition(
        codes.TLS_SECRET_NOT_AVAILABLE,
        "info",
        "TLS Secret not available",
        "{secret} is not available, so {hosts} can be served over HTTPS only with a gateway "
        "certificate",
        "create the Secret; the controller must watch its namespace (--gateway-tls-namespace), and "
        "`up` needs it in the files",
    ),
    FindingDefinition(
        codes.PATH_TEMPLATE_IGNORED,
        "warning",
        "pathTemplate ignored",
        "provider {provider} cannot strip a path prefix, so pathTemplate has no effect",
        "use the gateway_api or istio provider",
    ),
    FindingDefinition(
        codes.INVALID_TLS_SECRET,
        "error",
        "invalid TLS Secret",
        "{secret} cannot be used: {text}",
        "fix the Secret; until then the built-in gateway keeps its last valid certificate",
    ),
    FindingDefinition(
        codes.CONFIG_KOURIER_SETTING_IGNORED,
        "warning",
        "config-kourier setting ignored",
        "{key} in config-kourier has no effect on the built-in gateway",
        "{remedy}",
    ),
    FindingDefinition(
        codes.LOCAL_HOST_EXPOSED_BY_PROVIDER,
        "warning",
        "cluster-local host on a public gateway",
        "config-istio has no local gateway, so the public gateways serve cluster-local host {host}",
        "add a local gateway to config-istio, or turn on istio-skip-unbound-rules",
    ),
    FindingDefinition(
        codes.HOST_HAS_ANOTHER_HTTPS_LISTENER,
        "warning",
        "host has another HTTPS listener",
        "listener {listener} of the Gateway already has host {host}, so the certificate in "
        "spec.tls is not used for it",
        "remove the host from spec.tls, or give that listener the certificate",
    ),
    FindingDefinition(
        codes.AUTHORIZATION_WITHOUT_TLS,
        "error",
        "authorization without TLS",
        "host {host} has an extension service but no certificate, so Contour rejects its HTTPProxy",
        "add the host to spec.tls, or remove the extension-service annotation",
    ),
    FindingDefinition(
        codes.REDIRECT_NEEDS_STANDARD_PORTS,
        "warning",
        "redirect needs the standard ports",
        "Gateway {gateway} does not listen on ports 80 and 443; a controller that cannot read "
        "Gateways binds redirected routes to those ports, where they are not served",
        "add listeners on ports 80 and 443 (on GKE, named http and https), or turn the HTTPS "
        "redirect off",
    ),
    FindingDefinition(
        codes.REJECTED_BY_GATEWAY_CLASS,
        "error",
        "route rejected by the GatewayClass",
        "GatewayClass {name} rejects {feature}: {reason}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.UNSUPPORTED_BY_GATEWAY_CLASS,
        "warning",
        "feature not supported by the GatewayClass",
        "GatewayClass {name} may ignore or reject {feature}: {reason}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.GATEWAY_DEFAULT_TIMEOUT,
        "warning",
        "Envoy Gateway's default timeout applies",
        "a route sets no timeout, so Envoy Gateway ends cold starts and streams after {timeout}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.LOCAL_GATEWAY_EXPOSED,
        "warning",
        "cluster-local Gateway is exposed",
        "this Gateway serves cluster-local hosts, but {cause} a Service of type {type}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.LOCAL_GATEWAY_WITHOUT_HTTP2,
        "warning",
        "gRPC cannot pass the local Gateway",
        "gRPC calls fail, because Envoy Gateway forwards them to {service} over HTTP/1.1",
        "add a second port with appProtocol kubernetes.io/h2c and the same targetPort",
    ),
    FindingDefinition(
        codes.WRONG_BACKEND_PROTOCOL,
        "warning",
        "ingress-nginx uses the wrong protocol",
        "ingress-nginx sends {sent} to port {port} of {service}, which serves {served}, so "
        "requests fail with 502",
        "{remedy}",
    ),
    FindingDefinition(
        codes.NGINX_REFUSES_PATH,
        "warning",
        "ingress-nginx refuses the path",
        "by default, ingress-nginx's webhook refuses the path {value} with pathType {type}",
        "use pathType ImplementationSpecific; the other types allow only letters, digits and . _ "
        "- /",
    ),
)
