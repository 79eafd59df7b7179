"""Findings IC33xx to IC35xx: routes, their backends, and what a change does to them."""

from ingressctl.finding_codes.definition import define

GATEWAY_REQUIRES_LOGIN = define(
    "IC3301",
    "warning",
    "gateway requires a login",
    "{policy} authorizes every request at {entry} through {login}; requests without a session "
    "or token get a 302 redirect to the login page",
    "send a token that {login} accepts in an Authorization: Bearer header",
)
"""Cause: An AuthorizationPolicy with the action `CUSTOM` sends the request to an external login
service. A client without a session or a token gets a redirect to the login page instead of a
prediction.

Example: On Kubeflow, oauth2-proxy guards the gateway, and a plain `curl` to a model gets a 302.

Fix: Send a token that the login service accepts, as `Authorization: Bearer TOKEN`. See
docs/install/istio-mesh.md.
"""

POLICY_BLOCKS_KNATIVE_PROBES = define(
    "IC3302",
    "error",
    "policy blocks Knative probes",
    "{policy} allows only requests with {needs}, so it denies activator and autoscaler probes "
    "from namespace {knative} (RBAC: access denied); the service stays Unknown or unreachable",
    "add a rule that allows source namespace {knative} to reach {paths}, and keep the "
    "existing rules",
)
"""Cause: Once an ALLOW policy selects a pod, Istio denies every request that no rule allows. No
rule allows the probes of Knative's activator and autoscaler, so the revision never becomes
reachable.

Example: A namespace's only AuthorizationPolicy allows requests with the header `kubeflow-userid`.
Probes do not have that header.

Fix: Keep the existing rules, and add one that allows Knative's namespace to reach the paths in the
message. See docs/install/istio-mesh.md.
"""

NOT_EVALUATED = define(
    "IC3304",
    "warning",
    "policy or filter not evaluated",
    "{what} is not evaluated, so the actual result may differ",
    "",
)
"""Cause: Something acts on the request that ingressctl does not model, such as an EnvoyFilter, a
WasmPlugin, a vendor's filter or token validation. The trace shows what happens without it.

Example: An HTTPRoute has an `ExtensionRef` filter. `explain` shows the backend, but the filter may
reject or redirect the request first.

Fix: No change is needed. If the real response differs from the trace, look at the named object
first. See docs/reference/tracing.md for what is evaluated.
"""

INVALID_REGEX = define(
    "IC3305",
    "error",
    "invalid regular expression",
    "{text}",
    "rewrite the expression in RE2 syntax, or match by exact path or prefix",
)
"""Cause: A route has a regular expression that is not valid in RE2, the syntax that Envoy uses. RE2
has no lookahead, lookbehind or backreferences. The gateway rejects the expression.

Example: `(?!` is a lookahead.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http:
    - match: [{uri: {regex: "/(?!admin).*"}}]
      route: [{destination: {host: iris-predictor}}]
```

Fix: Rewrite the expression. To exclude a path, put a rule for that path before the general one.
"""

DESTINATION_NOT_QUALIFIED = define(
    "IC3306",
    "warning",
    "destination host not fully qualified",
    "Istio does not expand destination host {host}, so it matches no service and requests "
    "return 503",
    "use {full}",
)
"""Cause: Istio completes a destination host only if it has no dot. `NAME.NAMESPACE` works in DNS,
but matches no service in Istio, so requests return 503.

Example: The destination lacks `.svc.cluster.local`.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http: [{route: [{destination: {host: scorer.default}}]}]
---
apiVersion: v1
kind: Service
metadata: {name: scorer}
spec: {ports: [{port: 80}]}
```

Fix: Use the full name, here `scorer.default.svc.cluster.local`.
"""

BACKEND_NOT_IN_INPUT = define(
    "IC3307",
    "warning",
    "backend not in the input",
    "{backend}; the gateway returns {status} for requests sent to this backend",
    "add the Service, or correct the name or port",
)
"""Cause: A route's backend is missing, is of a kind that the gateway does not support, or is in
another namespace that does not grant access. The gateway answers that backend's share of the
requests with an error. A Service that is merely absent from your files is not reported.

Example: The input describes the namespace's Services, and none is called `scorrer`.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: scorrer, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: scorer}
spec: {ports: [{port: 80}]}
```

Fix: Correct the backend's name, or create it. If it is deployed from elsewhere, add it to the
input.
"""

ROUTING_LOOP = define(
    "IC3308",
    "warning",
    "routing loop",
    "{entry} forwards requests for host {host} back to itself",
    "change the Host rewrite of {rule}",
)
"""Cause: A route forwards the request to a gateway that it has already passed, with the same host
and path. The request circles until the proxy gives up.

Example: A VirtualService at Knative's local gateway has that gateway's own Service as its
destination, and does not change the Host header.

Fix: Rewrite the Host header to that of the final backend, such as
`iris-predictor.demo.svc.cluster.local`, or route to the backend directly.
"""

POLICY_DENIES_REQUEST = define(
    "IC3309",
    "warning",
    "policy denies the request",
    "{policy} {why}; {request} fails with {response}",
    "{remedy}",
)
"""Cause: An Istio AuthorizationPolicy denies the request: a DENY rule matches it, or ALLOW policies
select the pods and none matches. The client gets 403 with `RBAC: access denied`. It gets 401 if it
lacks a token that a RequestAuthentication has as `REQUIRED`. In `check`, this is only an `info` if
a client with credentials may pass.

Example: The model's policy allows only the path `/v1/models/iris:predict`, and the client calls
`/v2/models/iris/infer`.

Fix: Send what the policy expects, which `explain -H` lets you try, or add a rule that allows the
request.
"""

EARLIER_TIMEOUT_SHORTER = define(
    "IC3310",
    "warning",
    "earlier hop has a shorter timeout",
    "{earlier} times out after {limit}, although {later} would wait {longer}",
    "raise the timeout of {earlier}, or lower that of {later}",
)
"""Cause: A gateway on the request's path has a shorter timeout than a later hop. It ends a slow
request while the model is still working on it.

Example: A user-written route ends requests after 60 seconds, but the revision behind it allows 300.
A request that takes two minutes gets a 504.

Fix: Raise the timeout of the earlier hop. If the short timeout is intended, lower the later one, so
that the model stops too.
"""

IMPLICIT_RETRIES = define(
    "IC3311",
    "warning",
    "implicit retries",
    "{entry} retries a failed {method} up to {attempts} times, so the model may process a "
    "request more than once",
    "{remedy}",
)
"""Cause: Istio retries a failed request twice unless the route says otherwise. That includes POST
requests, so an expensive or stateful inference may run more than once.

Example: A VirtualService rule in front of a model has no `retries` field.

Fix: In your own VirtualService, set `retries: {attempts: 0}`, and in your own HTTPRoute,
`retry: {attempts: 0}`. The latter needs Gateway API 1.7, and KServe would undo an edit of its
route, so otherwise set `defaultHttpRetryPolicy.attempts` to 0 in Istio's `meshConfig`. Commands
read that from the ConfigMap `istio-system/istio`, so add it to your files, or get permission to
list ConfigMaps there.
"""

SUBSET_NOT_DEFINED = define(
    "IC3320",
    "warning",
    "subset not defined",
    "no DestinationRule in the input defines subset {subset} of {host}; without one, the "
    "gateway returns 503",
    "add the subset to the host's DestinationRule, or correct its name",
)
"""Cause: A VirtualService sends requests to a subset that no DestinationRule in the input defines
for that host. Without the subset, the gateway returns 503.

Example: No DestinationRule defines `v2`.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http: [{route: [{destination: {host: scorer, subset: v2}}]}]
---
apiVersion: v1
kind: Service
metadata: {name: scorer}
spec: {ports: [{port: 80}]}
```

Fix: Add the subset to the host's DestinationRule, and apply that before the route. If the rule
already exists, add it to the input.
"""

DELEGATE_NOT_APPLIED = define(
    "IC3321",
    "warning",
    "delegate not applied",
    "{rule} delegates to {delegate}, but {why}",
    "provide a delegate that has no hosts, is exported to this namespace and only narrows "
    "the root's match",
)
"""Cause: A VirtualService delegates a rule to another one, which cannot be used. The delegate is
missing, has `hosts`, is not exported to the root's namespace, or has a match that conflicts with
the root's.

Example: The input has no VirtualService `iris-routes`.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http: [{match: [{uri: {prefix: /iris}}], delegate: {name: iris-routes}}]
```

Fix: Provide a delegate without `hosts`, whose `exportTo` includes the root's namespace and whose
paths lie under the root's prefix.
"""

DOMAIN_NOT_CLAIMED = define(
    "IC3322",
    "warning",
    "domain not claimed",
    "Knative serves {host} only with a ClusterDomainClaim for namespace {namespace}, and {why}",
    "create a ClusterDomainClaim named {host} with spec.namespace {namespace}, or map another "
    "domain",
)
"""Cause: Knative serves a DomainMapping only if a ClusterDomainClaim assigns the domain to its
namespace. There is no such claim, or it names another namespace.

Example: Knative does not create claims by default.

```yaml
apiVersion: serving.knative.dev/v1beta1
kind: DomainMapping
metadata: {name: iris.example.org}
spec:
  ref: {apiVersion: serving.knative.dev/v1, kind: Service, name: iris-predictor}
```

Fix: Create a ClusterDomainClaim with the domain as its name and the namespace in `spec.namespace`.
If all users are trusted, you can set `autocreate-cluster-domain-claims` in `config-network`
instead.
"""

LOCAL_GATEWAYS_DIFFER = define(
    "IC3323",
    "warning",
    "KServe and Knative use different local gateways",
    "requests are forwarded to {entry}, but Knative binds its routes to {local}, so they "
    "return 404",
    "set ingress.localGateway and ingress.localGatewayService to the local gateway in config-istio",
)
"""Cause: In Knative mode, a service's route forwards requests to the local gateway that
`inferenceservice-config` names. Knative binds the revisions' routes to another one, so the requests
return 404.

Example: Knative uses `edge/inner`, and KServe still has its default.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: config-istio, namespace: knative-serving}
data:
  local-gateways: |
    - {name: inner, namespace: edge, service: inner.edge.svc.cluster.local}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Set `ingress.localGateway` and `ingress.localGatewayService` to the gateway and the Service in
`config-istio`.
"""

HOST_NOT_REWRITTEN_FOR_KNATIVE = define(
    "IC3324",
    "warning",
    "Host not rewritten for Knative",
    "{backend} leads to {entry}, where the input has no route for host {host}",
    "rewrite the Host header to {backend}",
)
"""Cause: The Service of a Knative Service leads to Knative's local gateway, which selects a
revision by the Host header. The route forwards its own public host, which that gateway does not
know, so requests return 404.

Example: The route does not rewrite `api.example.org`.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [api.example.org]
  http: [{route: [{destination: {host: iris-predictor.default.svc.cluster.local}}]}]
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Rewrite the Host header to the backend's cluster-local name. Use `rewrite.authority` in a
VirtualService, or a `URLRewrite` filter in an HTTPRoute.
"""

AUTHORIZATION_RESULT_UNKNOWN = define(
    "IC3325",
    "info",
    "authorization result unknown",
    "it is unknown whether the request passes {policy}: {why}",
    "",
)
"""Cause: Whether an AuthorizationPolicy admits the request depends on something that is not in the
input: the caller's identity or address, a token's claims, an external authorizer, or whether the
pods are in the mesh.

Example: A policy allows only `ipBlocks: [10.0.0.0/8]`, and `explain` does not know the client's
address.

Fix: No change is needed. If the message says that enforcement is unknown, add the Namespace with
its labels to the input.
"""

ROUTE_NOT_EXPORTED = define(
    "IC3326",
    "warning",
    "route may not be exported to the gateway",
    "exportTo must include the namespace of the pods of {entry}, which is unknown",
    "add the gateway's Deployment or Service to the input",
)
"""Cause: A VirtualService applies at a gateway only if `exportTo` includes the namespace of the
gateway's pods. The input does not show that namespace, and `exportTo` lists neither the Gateway's
nor `istio-system`.

Example: The route is visible only in its own namespace.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  exportTo: ["."]
  hosts: [models.example.com]
  http: [{route: [{destination: {host: iris-predictor}}]}]
```

Fix: Add the namespace of the gateway's pods to `exportTo`, or remove that field. For a definite
result, add the gateway's Deployment or Service to the input.
"""

ROUTES_UNKNOWN = define(
    "IC3327",
    "info",
    "routes of an object unknown",
    "the routes of this object are not fully known: {text}",
    "check this object separately; the results for other objects do not include it",
)
"""Cause: ingressctl can read a route object only in part, or not at all. Its hosts and rules are
missing from the results, which remain valid for the other objects.

Example: A Traefik IngressRoute matches with `ClientIP`, which ingressctl does not evaluate.

Fix: Review that object yourself. See docs/reference/tracing.md for what is evaluated.
"""

INVALID_ROUTE = define("IC3328", "error", "invalid route", "{judge} rejects {text}", "{remedy}")
"""Cause: A route, gateway or policy breaks a rule of its CRD or of its controller's webhook, so the
cluster would reject it.

Example: The rule has a match, but no action.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http: [{match: [{uri: {prefix: /iris}}]}]
```

Fix: Correct the field that the message names. Its `help` line says what is allowed.
"""

LOCAL_GATEWAY_NOT_CONFIGURED = define(
    "IC3329",
    "warning",
    "local gateway not configured",
    "Knative mode forwards requests to the local gateway, but ingress.{setting} is not set, "
    "so all of them fail",
    "set {setting} in the ingress key of inferenceservice-config, such as {example}",
)
"""Cause: In Knative mode, a service's route forwards every request to Knative's local gateway.
`inferenceservice-config` does not name that gateway, so all requests fail.

Example: The key `ingress` has no `localGatewayService`.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressGateway": "kserve/edge"}'
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Set `ingress.localGatewayService`, usually to
`knative-local-gateway.istio-system.svc.cluster.local`. The `envoy` provider needs
`ingress.localGateway` instead.
"""

WEIGHT_MISSING = define(
    "IC3331",
    "warning",
    "weight left out",
    "{backend} has no weight while other backends of the rule do, so it gets {share} of the "
    "requests",
    "give every backend of the rule a weight",
)
"""Cause: A backend without a weight does not get the remainder of 100%. Its weight is 0 in a
VirtualService or HTTPProxy, and 1 in an HTTPRoute or GRPCRoute. The gateway divides by the sum.

Example: The canary is meant to get 5%, but gets every request.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  hosts: [models.example.com]
  http: [{route: [{destination: {host: stable}}, {destination: {host: canary}, weight: 5}]}]
```

Fix: Give every backend of the rule a weight, such as 95 and 5.
"""

BACKEND_PORT_NOT_FOUND = define(
    "IC3401",
    "error",
    "backend port not found",
    "{service} has no port {port} (available: {present}), so requests to it fail",
    "use a port that the Service exposes",
)
"""Cause: A route names a port that its backend Service does not have, so those requests fail. A
common mistake is to name the container's port.

Example: The Service's port is 80.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: scorer, port: 8080}]}]
---
apiVersion: v1
kind: Service
metadata: {name: scorer}
spec: {ports: [{port: 80, targetPort: 8080}]}
```

Fix: Use one of the values of `port` in the Service, not its `targetPort`.
"""

BACKEND_RENAMED = define(
    "IC3402",
    "info",
    "backend renamed",
    "requests for {old} now go to {new}",
    "update clients and dashboards that use the old name",
)
"""Cause: A component's Knative Service has a new name, and the service's own routes now lead there.
The service's URL stays the same, but the component's host and the labels of its metrics change.

Example: An old release of KServe created `iris-predictor-default`. The component is now called
`iris-predictor`.

Fix: Update the clients and dashboards that use the old name.
"""

REFERENCE_TO_RENAMED_BACKEND = define(
    "IC3403",
    "warning",
    "reference to a renamed backend",
    "the route still points to {old}, which is renamed to {new}; requests will return 404",
    "update the route to use the new name",
)
"""Cause: A component's Knative Service has a new name, but a route that ingressctl does not
generate still names the old one. Its requests return 404 once the old one is deleted.

Example: A user-written VirtualService sets the Host header to
`iris-predictor-default.demo.svc.cluster.local`. The component is now called `iris-predictor`.

Fix: Put the new name into the route once the new Knative Service is ready, and before you delete
the old one.
"""

ORPHANED_KNATIVE_SERVICE = define(
    "IC3404",
    "warning",
    "orphaned Knative Service",
    "{old} was replaced by {new} and is no longer managed",
    "delete the old Knative Service once the new one is ready and nothing calls the old one",
)
"""Cause: A component's Knative Service was replaced by one with another name. Nothing updates or
deletes the old one, and its pods may keep running.

Example: `iris-predictor-default`, from an old release of KServe, still exists beside
`iris-predictor`.

Fix: Wait until the new Knative Service is ready and no route names the old one. Then delete the old
one with `kubectl delete ksvc`.
"""

EXTERNALNAME_BACKEND = define(
    "IC3405",
    "warning",
    "ExternalName backend",
    "{service} has type ExternalName, which {gateway} {verdict}",
    "{remedy}",
)
"""Cause: A route's backend is a Service of type ExternalName. Envoy Gateway, Cilium and Traefik
refuse such a backend, and return 500. The level is lowered to `info` for a gateway that is not
known to refuse it, or that has a setting for it, like Contour.

Example: An HTTPRoute at Envoy Gateway has the backend `iris`. In Knative mode, that Service is an
ExternalName for the local gateway.

Fix: Name a Service that has endpoints, or use the gateway's own kind of backend. For a Knative
Service, name the local gateway's Service and rewrite the Host header.
"""

URL_STOPS_ANSWERING = define(
    "IC3501",
    "warning",
    "URL stops answering",
    "{urls} will stop answering",
    "see ingressctl preview -o traffic; if this is intended, accept the change, "
    "or pass --ignore IC3501",
)
"""Cause: A URL that answers before the change does not answer after it. A service or route is
deleted, renamed or made private, its domain changes, or its backend can no longer be reached. The
level is lowered to `info` for the tag host and tag header of a finished canary, for `prev`, and
for a refused tag that selected no version before. So it is for the public hosts of a service or
a component that gets a cluster-local label, and in `check` for a URL that leaks a model.

Example: The label removes the public host `iris-default.example.com`. That is its purpose, so the
finding is an info.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
+  labels: {networking.kserve.io/visibility: cluster-local}
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: List the affected URLs with `ingressctl preview -o traffic`. If clients still use them, serve
the old and the new URL side by side until they have moved, for example with
`ingress.additionalIngressDomains`. If the loss is intended, accept the change with the token that
`check` prints, or pass the `--ignore` flag from the finding.
"""

PRIVATE_SERVICE_BECOMES_PUBLIC = define(
    "IC3502",
    "warning",
    "private service becomes public",
    "{urls} will expose what was only reachable inside the cluster",
    "see ingressctl preview -o traffic; if this is intended, accept the change, "
    "or pass --ignore IC3502",
)
"""Cause: After the change, a public URL reaches a backend that was only reachable inside the
cluster. A visibility label is removed, or a new route leads to a private service.

Example: Without the label, the service gets a public host.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
-  labels: {networking.kserve.io/visibility: cluster-local}
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Restore the label or remove the route. If the service should be public, give it authentication
if it needs any, and accept the change with the token that `check` prints.
"""

TRAFFIC_CHANGES_UNKNOWN = define(
    "IC3503",
    "warning",
    "traffic changes unknown",
    "the routes of this object cannot be compared: {text}",
    "review this object's change yourself; the traffic report covers all other objects",
)
"""Cause: The change touches an object whose effect on traffic cannot be determined. Its routes
cannot be read, a Service now selects pods that are not in the input, or a NetworkPolicy may block a
client whose labels are unknown.

Example: A pull request changes the selector of a route's backend Service, and the Deployment is in
another repository.

Fix: Add the missing Deployment or Namespace to the input, or compare with `--against cluster`.
Otherwise review that object yourself.
"""

HOST_LEAVES_GATEWAY = define(
    "IC3510",
    "warning",
    "host leaves a gateway",
    "{urls} will stop answering at the address of {gateways}, where DNS may still point",
    "serve both gateways until DNS has moved; then accept the change, or pass --ignore IC3510",
)
"""Cause: A public host moves to another gateway or ingress class, or leaves one of several. Clients
that still connect to the old address get 404. If a change of settings does this to many services,
ingressctl's mass-change guard holds it until you approve.

Example: `enableGatewayApi` is set, so HTTPRoutes replace the Ingresses, while DNS still points to
ingress-nginx.

Fix: Serve the host at both gateways first, with the ingress setting `additionalProviders` or the
annotation `serving.kserve.io/ingress-gateways`. Move DNS, wait until the old gateway gets no
requests, and accept the change with the token that `check` prints.
"""

ROUTE_WITHOUT_GATEWAY = define(
    "IC3332",
    "warning",
    "gateway setting is incomplete",
    "ingress.{setting} {problem}; the hosts that need that gateway are not served",
    "set {setting} in the ingress key of inferenceservice-config, such as {example}",
)
"""Cause: `inferenceservice-config` does not name a gateway that the service's route needs. An
`ingress` key replaces KServe's whole default, including its gateways. Or the name lacks its
namespace, so that Istio looks for the Gateway beside the service.

Example: The key `ingress` has only a domain.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressDomain": "example.org"}'
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Set the field that the message names to the `NAMESPACE/NAME` of your Gateway.
"""
