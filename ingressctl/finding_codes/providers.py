"""Findings IC4xxx: the limits of providers."""

from ingressctl.finding_codes.definition import define

UNSUPPORTED_FEATURE = define(
    "IC4001",
    "warning",
    "feature not supported by the provider",
    "provider {provider} cannot express {what}",
    "{remedy}",
)
"""Cause: The service uses a feature that its provider or gateway cannot express, such as weights,
header matches or mirroring. The route is generated without it. Defaults that a service works
without, such as the `KServe-Isvc-*` headers, are not reported. If the input lacks
`inferenceservice-config`, the provider is only assumed, and `check` reports this at level info.

Example: An Ingress cannot match the tag header.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider ingress
```

Fix: Use a provider that has the feature, or stop using the feature. Try one with `--provider`, and
then set it in `ingress.provider`. See docs/gateways/index.md for what each provider supports.
"""

PROVIDER_TEMPLATE_FAILED = define(
    "IC4101",
    "error",
    "provider template failed",
    "provider {provider}: {text}",
    "fix the template; nothing is written for this object until then",
)
"""Cause: A template of a custom provider fails to render, or produces an invalid object. Nothing is
written for the service, and its existing routes stay.

Example: A template uses `route.hostname`, which is not defined.

Fix: Correct the template that the message names, and try it with
`ingressctl render --templates DIR`. See docs/gateways/custom.md.
"""

ROUTE_EXCEEDS_LIMIT = define(
    "IC4160",
    "error",
    "generated route would be rejected",
    "{text}",
    "change the spec or the ingress configuration; existing routes are kept until then",
)
"""Cause: A generated route would exceed a limit or break a rule of its CRD or gateway, so the API
server or the gateway would reject it. Nothing is written, and the existing routes are kept.

Example: `ingress.additionalIngressDomains` has 16 entries. With the main domain, an HTTPRoute would
need 17 hostnames, and Gateway API allows 16.

Fix: Correct the setting that the quoted value comes from, or reduce what the message counts, such
as domains or canaries. Another provider may not have the limit.
"""

HOST_SERVED_FOR_ANOTHER_OWNER = define(
    "IC4201",
    "error",
    "host served for another owner",
    "host {host} is already served for {holder}; this object's rules for the host are skipped",
    "rename one of the objects, or change its domain",
)
"""Cause: Two objects have the same host at the built-in gateway. The gateway serves it for one of
them, and skips the other's rules for that host.

Example: An InferenceService and a KIngress both have the host `iris.example.com`.

Fix: Rename one of the objects, or change its domain.
"""

TLS_SECRET_NOT_AVAILABLE = define(
    "IC4202",
    "info",
    "TLS Secret not available",
    "{secret} is not available, so {hosts} can be served over HTTPS only with a gateway "
    "certificate",
    "create the Secret; the controller must watch its namespace (--gateway-tls-namespace), and "
    "`up` needs it in the files",
)
"""Cause: A route of the built-in gateway names a TLS Secret that ingressctl cannot see. Its hosts
get HTTPS only if one of the gateway's own certificates covers them.

Example: The Secret is not in the files.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/ingress-tls-secret: iris-tls
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider envoy
```

Fix: On a cluster, create the Secret, and add its namespace to the chart value
`gateway.secretNamespaces`. For `up`, add the Secret to the files.
"""

PATH_TEMPLATE_IGNORED = define(
    "IC4301",
    "warning",
    "pathTemplate ignored",
    "provider {provider} cannot strip a path prefix, so pathTemplate has no effect",
    "{remedy}",
)
"""Cause: `ingress.pathTemplate` needs a gateway that removes the prefix before it forwards a
request. The service's provider cannot, so the service has no path-based URL.

Example: A plain Ingress cannot rewrite paths.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "ingressDomain": "example.com",
     "pathTemplate": "/serving/{{ .Namespace }}/{{ .Name }}"}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Use the `gateway_api` or `istio` provider, or call the service by its own host.
"""

PATH_PREFIX_FORWARDED = define(
    "IC4302",
    "warning",
    "pathTemplate's prefix reaches the model",
    "the route for {host} does not remove the prefix of pathTemplate, so the model server answers "
    "404 below that path",
    "{remedy}",
)
"""Cause: Up to 0.21, KServe adds the host of `ingress.pathTemplate` to a Standard-mode service's
own HTTPRoute, and rewrites no path. The service's own host is not affected.

Example: On KServe 0.21 with Gateway API, the model server receives a request for
`/serving/demo/iris/v1/models/iris:predict` unchanged.

Fix: Upgrade to KServe 0.22 or let ingressctl write the routes. Both add an HTTPRoute `NAME-path`
that removes the prefix.
"""

INVALID_TLS_SECRET = define(
    "IC4401",
    "error",
    "invalid TLS Secret",
    "{secret} cannot be used: {text}",
    "fix the Secret; until then the built-in gateway keeps its last valid certificate",
)
"""Cause: A TLS Secret of the built-in gateway has no valid certificate, no valid key, or a key that
belongs to another certificate. The gateway keeps serving the last valid certificate, if it had one.

Example: After a manual renewal, `tls.crt` has the new certificate while `tls.key` still has the old
key.

Fix: Store a matching pair in PEM format. `kubectl create secret tls` checks the pair for you.
"""

CONFIG_KOURIER_SETTING_IGNORED = define(
    "IC4402",
    "warning",
    "config-kourier setting ignored",
    "{key} in config-kourier has no effect on the built-in gateway",
    "{remedy}",
)
"""Cause: The built-in gateway takes the place of Kourier and reads `config-kourier`, but it does
not implement this setting.

Example: `config-kourier` sets `tracing-endpoint`. The gateway forwards trace headers, but exports
no spans.

Fix: Follow the `help` line, which names the replacement if there is one, and remove the key. See
docs/reference/ingress-classes.md.
"""

LOCAL_HOST_EXPOSED_BY_PROVIDER = define(
    "IC4501",
    "warning",
    "cluster-local host on a public gateway",
    "config-istio has no local gateway, so the public gateways serve cluster-local host {host}",
    "{remedy}",
)
"""Cause: `config-istio` has no local gateway, so the rule for a cluster-local host names no
gateway, and Istio applies it at the public ones. Anyone can reach the host by setting the Host
header. This happens only with the switch `istio-skip-unbound-rules` off.

Example: Under `--compat kserve`, `config-istio` has an empty list in `local-gateways`.

Fix: Add a local gateway to `config-istio`, or add `+istio-skip-unbound-rules` to `--compat`.
"""

HOST_HAS_ANOTHER_HTTPS_LISTENER = define(
    "IC4601",
    "warning",
    "host has another HTTPS listener",
    "listener {listener} of the Gateway already has host {host}, so the certificate in "
    "spec.tls is not used for it",
    "remove the host from spec.tls, or give that listener the certificate",
)
"""Cause: A KIngress has a certificate for a host, but the Gateway already has another HTTPS
listener for that host and port. A Gateway cannot have two, so clients get the other listener's
certificate.

Example: An administrator added a listener for `iris.example.org`, and a DomainMapping of that name
has its own `tls.secretName`.

Fix: Remove the host's certificate from the KIngress or DomainMapping, or remove the other listener.
"""

AUTHORIZATION_WITHOUT_TLS = define(
    "IC4602",
    "error",
    "authorization without TLS",
    "host {host} has an extension service but no certificate, so Contour rejects its HTTPProxy",
    "add the host to spec.tls, or remove the extension-service annotation",
)
"""Cause: The KIngress asks Contour for external authorization, which Contour supports only on hosts
with TLS. Contour rejects the HTTPProxy, so the host is not served.

Example: A Knative Service has Contour's `extension-service` annotation, but Knative has no
certificate for its host.

Fix: Enable TLS for the host, or remove the annotation.
"""

REDIRECT_NEEDS_STANDARD_PORTS = define(
    "IC4603",
    "warning",
    "redirect needs the standard ports",
    "Gateway {gateway} does not listen on ports 80 and 443; a controller that cannot read "
    "Gateways binds redirected routes to those ports, where they are not served",
    "add listeners on ports 80 and 443 (on GKE, named http and https), or turn the HTTPS "
    "redirect off",
)
"""Cause: To redirect to HTTPS, routes must bind to the Gateway's HTTP and HTTPS listeners
separately. Unless another feature makes the controller read Gateways, it assumes ports 80 and
443. This Gateway has other ports, so the routes are not served.

Example: `ingress.httpsRedirect` is on, and the Gateway listens on 8080 and 8443.

Fix: Add listeners on ports 80 and 443, or turn the redirect off. On GKE, name them `http` and
`https`.
"""

REJECTED_BY_GATEWAY_CLASS = define(
    "IC4604",
    "error",
    "route rejected by the GatewayClass",
    "GatewayClass {name} rejects {feature}: {reason}",
    "{remedy}",
)
"""Cause: An HTTPRoute uses a feature that the implementation behind its Gateway is known to reject,
so the route is not served as written.

Example: A route at NGINX Gateway Fabric matches a regular expression that does not start with `/`.

Fix: Remove the field, or use a Gateway of another class. For a generated route, the `help` line
names the setting. See docs/install/helm.md.
"""

UNSUPPORTED_BY_GATEWAY_CLASS = define(
    "IC4605",
    "warning",
    "feature not supported by the GatewayClass",
    "GatewayClass {name} may ignore or reject {feature}: {reason}",
    "{remedy}",
)
"""Cause: An HTTPRoute uses an optional feature of Gateway API that its GatewayClass does not list
in `status.supportedFeatures`, or is known to lack. The gateway may ignore the field or reject the
route.

Example: Generated routes have a request timeout, and the class does not list
`HTTPRouteRequestTimeout`.

Fix: Remove the field, or use a Gateway of another class. For the timeout of generated routes, set
`ingress.disableHTTPRouteTimeout` to `true`.
"""

ROUTE_FAILS_AT_GATEWAY = define(
    "IC4606",
    "error",
    "gateway reports a failed route",
    "gateway {gateway} reports {text}",
    "fix the cause that the gateway names; until then it does not serve the route as written",
)
"""Cause: The status of an HTTPRoute or GRPCRoute has a False condition, such as `Accepted` or a
gateway's own `kgateway.dev/Programmed`, or a True one that names a problem, such as
`PartiallyInvalid`.

Example: A gateway without regular expressions reports `Accepted=False` for a generated route.

Fix: Follow the gateway's message. See docs/install/helm.md for the usual causes.
"""

ROUTE_FAILED_AT_GATEWAY = define(
    "IC4607",
    "warning",
    "route may still fail at its gateway",
    "before the change, gateway {gateway} reported {text}",
    "run check again once the gateway has seen the change; it is assumed to fix this",
)
"""Cause: A gateway has reported a failure for a route, and the route, its backend or a Gateway has
changed since. Only the gateway can tell whether that is a fix.

Example: A preview changes the timeout of a route that has `Accepted=False`.

Fix: Make sure that the change addresses the gateway's message.
"""

GATEWAY_HEALTH_CHECK = define(
    "IC4608",
    "warning",
    "gateway ignores the readiness probe",
    "{gateway} responds with 503 unless the pods of Service {service} answer GET / with 200",
    "add a {policy} for that Service with the path {health_path}",
)
"""Cause: GKE Gateway checks a backend with `GET /` instead of its readiness probe. If that fails,
requests get 503 although the route and the service look healthy.

Example: A predictor runs vLLM, whose health check is `/health`.

Fix: Add a HealthCheckPolicy for each Service, including that of each canary. Policies are not read
from a cluster, so the finding is an info for a Service that already exists.
"""

GATEWAY_NOT_CREATED = define(
    "IC4609",
    "warning",
    "cluster has no gateway yet",
    "the cluster has no {kind} at all, so routes for {gateway} are not served",
    "create the gateway before you apply this change",
)
"""Cause: A previewed route names a gateway, and the cluster has none of that kind. `check` reports
this as an error.

Example: A change sets `enableGatewayApi` in a cluster that has only Gateway API's CRDs.

Fix: Create the gateway, or add its manifest to the input.
"""

GATEWAY_QUOTA_EXCEEDED = define(
    "IC4610",
    "warning",
    "routes exceed a load balancer's quota",
    "the routes of Gateway {gateway} need {count} rules, but the default quota with {title} is "
    "{quota}",
    "raise the quota of rules per load balancer, or spread the routes over more Gateways",
)
"""Cause: An AWS Application Load Balancer has 100 rules by default. It needs one for each match of
each HTTPRoute, for each of the route's hosts and ports. Beyond the quota, new rules are not
created.

Example: Five services, each with two tagged canaries, attach to a Gateway with two listeners.

Fix: Ask AWS to raise the quota "Rules per Application Load Balancer", and then ignore this code.
Or move some services to another Gateway.
"""

GATEWAY_DEFAULT_TIMEOUT = define(
    "IC4701",
    "warning",
    "Envoy Gateway's default timeout applies",
    "a route sets no timeout, so Envoy Gateway ends cold starts and streams after {timeout}",
    "{remedy}",
)
"""Cause: A generated route has no timeout, so Envoy Gateway applies its default of 15 seconds. That
is too short for many cold starts and streamed responses.

Example: Knative writes a timeout into its HTTPRoutes only if `config-gateway` declares support for
it. Without that, a request that waits 20 seconds for a new pod gets a 504.

Fix: In Knative mode, add `supported-features: [HTTPRouteRequestTimeout]` to both Gateways in
`config-gateway`. For a service's own routes, set `ingress.gatewayImplementation` to
`envoy-gateway`. See docs/gateways/envoy-gateway.md.
"""

LOCAL_GATEWAY_EXPOSED = define(
    "IC4702",
    "warning",
    "cluster-local Gateway is exposed",
    "this Gateway serves cluster-local hosts, but {cause} a Service of type {type}",
    "{remedy}",
)
"""Cause: Envoy Gateway gives every Gateway a LoadBalancer Service by default. This Gateway serves
cluster-local hosts, so private models can be reached from outside by setting the Host header.

Example: Knative's local Gateway has the same GatewayClass as the public one, and no EnvoyProxy of
its own.

Fix: Give the Gateway an EnvoyProxy with `envoyService.type: ClusterIP`. If its class has
`mergeGateways`, it also needs a class of its own. See docs/gateways/envoy-gateway.md.
"""

GATEWAYS_SHARE_OBJECT = define(
    "IC4710",
    "error",
    "Gateways share a Service or workload",
    "Envoy Gateway gives the Gateways {gateways} the same {shared}, so each overwrites the other's",
    "{remedy}",
)
"""Cause: An EnvoyProxy names the Service, the Deployment or another object of the proxies, and
several Gateways use or inherit that name. Only one of them can serve. If that one is cluster-local,
the public Service loses its load balancer. In Envoy Gateway's GatewayNamespace mode, Gateways in
different namespaces do not collide. Files do not show that mode, so ignore the finding there.

Example: The GatewayClass sets `envoyService.name`, and a second Gateway of that class is created.

Fix: Give each Gateway an EnvoyProxy with names of its own. For the chart's local Gateway, see
docs/gateways/envoy-gateway.md.
"""

LOCAL_GATEWAY_ON_HOST_PORTS = define(
    "IC4711",
    "error",
    "cluster-local Gateway uses host ports",
    "this Gateway serves cluster-local hosts, but its proxies inherit ports of their nodes; such "
    "pods expose those hosts, so the chart's policy refuses new ones",
    "set the chart value localGateway.create to false, or give the chart a GatewayClass without "
    "host ports",
)
"""Cause: The EnvoyProxy of the GatewayClass patches `hostPort` or `hostNetwork` into the proxies.
The chart overrides that only if it can read the class, which it cannot under Argo CD.

Example: Argo CD installs the chart on a cluster whose public proxies are a DaemonSet on port 80.

Fix: Turn the chart's local Gateway off, or use another class for it. See
docs/gateways/envoy-gateway.md.
"""

LOCAL_GATEWAY_WITHOUT_HTTP2 = define(
    "IC4703",
    "warning",
    "gRPC cannot pass the local Gateway",
    "gRPC calls fail, because Envoy Gateway forwards them to {service} over HTTP/1.1",
    "add a second port with appProtocol kubernetes.io/h2c and the same targetPort",
)
"""Cause: A gRPC service in Knative mode is reached through the local Gateway's Service. Envoy
Gateway uses HTTP/2 only for a port that declares it, so it forwards the calls over HTTP/1.1, and
they fail.

Example: The local Gateway's Service has only port 80, without an `appProtocol`.

Fix: Add a second port to that Service, with `appProtocol: kubernetes.io/h2c` and the same
`targetPort`.
"""

WRONG_BACKEND_PROTOCOL = define(
    "IC4801",
    "warning",
    "ingress-nginx uses the wrong protocol",
    "ingress-nginx sends {sent} to port {port} of {service}, which serves {served}, so "
    "requests fail with 502",
    "{remedy}",
)
"""Cause: ingress-nginx takes a backend's protocol from an annotation, not from the Service's port.
The two disagree, so requests fail with 502.

Example: A model serves gRPC on a port named `grpc`. Its Ingress has no `backend-protocol`
annotation, so ingress-nginx sends HTTP/1.1.

Fix: Set the annotation `nginx.ingress.kubernetes.io/backend-protocol` to `GRPC` or `HTTP`, on the
object that the message names. If the port's name is misleading, correct that instead.
"""

NGINX_REFUSES_PATH = define(
    "IC4870",
    "warning",
    "ingress-nginx refuses the path",
    "by default, ingress-nginx's webhook refuses the path {value} with pathType {type}",
    "use pathType ImplementationSpecific; the other types allow only letters, digits and . _ - /",
)
"""Cause: By default, the webhook of ingress-nginx allows only letters, digits and `. _ - /` in a
path of type `Exact` or `Prefix`. It refuses the whole Ingress otherwise.

Example: The inference path contains a colon.

```yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: api}
spec:
  ingressClassName: nginx
  rules:
    - host: api.example.org
      http:
        paths:
          - path: /v1/models/iris:predict
            pathType: Exact
            backend: {service: {name: iris-predictor, port: {number: 80}}}
```

Fix: Use `pathType: ImplementationSpecific`.
"""
