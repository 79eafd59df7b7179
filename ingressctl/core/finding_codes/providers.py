"""Findings IC4xxx: the limits of providers."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

UNSUPPORTED_FEATURE = define(
    "IC4001",
    "warning",
    "feature not supported by the provider",
    "provider {provider} cannot express {what}",
    "{remedy}",
)

PROVIDER_TEMPLATE_FAILED = define(
    "IC4101",
    "error",
    "provider template failed",
    "provider {provider}: {text}",
    "fix the template; nothing is written for this object until then",
)

ROUTE_EXCEEDS_LIMIT = define(
    "IC4160",
    "error",
    "route exceeds a limit",
    "{text}",
    "change the spec or the ingress configuration to fit; existing routes are kept until then",
)

HOST_SERVED_FOR_ANOTHER_OWNER = define(
    "IC4201",
    "error",
    "host served for another owner",
    "host {host} is already served for {holder}; this object's rules for the host are skipped",
    "rename one of the objects, or change its domain",
)

TLS_SECRET_NOT_AVAILABLE = define(
    "IC4202",
    "info",
    "TLS Secret not available",
    "{secret} is not available, so {hosts} can be served over HTTPS only with a gateway "
    "certificate",
    "create the Secret; the controller must watch its namespace (--gateway-tls-namespace), and "
    "`up` needs it in the files",
)

PATH_TEMPLATE_IGNORED = define(
    "IC4301",
    "warning",
    "pathTemplate ignored",
    "provider {provider} cannot strip a path prefix, so pathTemplate has no effect",
    "use the gateway_api or istio provider",
)

INVALID_TLS_SECRET = define(
    "IC4401",
    "error",
    "invalid TLS Secret",
    "{secret} cannot be used: {text}",
    "fix the Secret; until then the built-in gateway keeps its last valid certificate",
)

CONFIG_KOURIER_SETTING_IGNORED = define(
    "IC4402",
    "warning",
    "config-kourier setting ignored",
    "{key} in config-kourier has no effect on the built-in gateway",
    "{remedy}",
)

LOCAL_HOST_EXPOSED_BY_PROVIDER = define(
    "IC4501",
    "warning",
    "cluster-local host on a public gateway",
    "config-istio has no local gateway, so the public gateways serve cluster-local host {host}",
    "add a local gateway to config-istio, or turn on istio-skip-unbound-rules",
)

HOST_HAS_ANOTHER_HTTPS_LISTENER = define(
    "IC4601",
    "warning",
    "host has another HTTPS listener",
    "listener {listener} of the Gateway already has host {host}, so the certificate in "
    "spec.tls is not used for it",
    "remove the host from spec.tls, or give that listener the certificate",
)

AUTHORIZATION_WITHOUT_TLS = define(
    "IC4602",
    "error",
    "authorization without TLS",
    "host {host} has an extension service but no certificate, so Contour rejects its HTTPProxy",
    "add the host to spec.tls, or remove the extension-service annotation",
)

REDIRECT_NEEDS_STANDARD_PORTS = define(
    "IC4603",
    "warning",
    "redirect needs the standard ports",
    "Gateway {gateway} does not listen on ports 80 and 443; a controller that cannot read "
    "Gateways binds redirected routes to those ports, where they are not served",
    "add listeners on ports 80 and 443 (on GKE, named http and https), or turn the HTTPS "
    "redirect off",
)

REJECTED_BY_GATEWAY_CLASS = define(
    "IC4604",
    "error",
    "route rejected by the GatewayClass",
    "GatewayClass {name} rejects {feature}: {reason}",
    "{remedy}",
)

UNSUPPORTED_BY_GATEWAY_CLASS = define(
    "IC4605",
    "warning",
    "feature not supported by the GatewayClass",
    "GatewayClass {name} may ignore or reject {feature}: {reason}",
    "{remedy}",
)

GATEWAY_DEFAULT_TIMEOUT = define(
    "IC4701",
    "warning",
    "Envoy Gateway's default timeout applies",
    "a route sets no timeout, so Envoy Gateway ends cold starts and streams after {timeout}",
    "{remedy}",
)

LOCAL_GATEWAY_EXPOSED = define(
    "IC4702",
    "warning",
    "cluster-local Gateway is exposed",
    "this Gateway serves cluster-local hosts, but {cause} a Service of type {type}",
    "{remedy}",
)

LOCAL_GATEWAY_WITHOUT_HTTP2 = define(
    "IC4703",
    "warning",
    "gRPC cannot pass the local Gateway",
    "gRPC calls fail, because Envoy Gateway forwards them to {service} over HTTP/1.1",
    "add a second port with appProtocol kubernetes.io/h2c and the same targetPort",
)

WRONG_BACKEND_PROTOCOL = define(
    "IC4801",
    "warning",
    "ingress-nginx uses the wrong protocol",
    "ingress-nginx sends {sent} to port {port} of {service}, which serves {served}, so "
    "requests fail with 502",
    "{remedy}",
)

NGINX_REFUSES_PATH = define(
    "IC4870",
    "warning",
    "ingress-nginx refuses the path",
    "by default, ingress-nginx's webhook refuses the path {value} with pathType {type}",
    "use pathType ImplementationSpecific; the other types allow only letters, digits and . _ - /",
)
