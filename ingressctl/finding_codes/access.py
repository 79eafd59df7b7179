"""Findings IC80xx: authentication and rate limits."""

from ingressctl.finding_codes.definition import define

_ADD_HOP = "; set the chart value gateway.secondHop.enabled, or use {resources} instead"
_CLOSE_KNATIVE_HOSTS = (
    "use Standard mode, make ingressctl Knative's networking layer with the chart value "
    "knative.ingressClasses, or set the label networking.knative.dev/visibility=cluster-local"
)
_HOP_NEEDS = "see docs/gateways/envoy.md for the other settings that the hop needs"

INVALID_ACCESS_SETTING = define(
    "IC8001",
    "error",
    "invalid access setting",
    "all requests are denied: {text}",
    "correct the setting",
)
"""Cause: An annotation for authentication or rate limits is invalid. The gateway denies every
request to the service, because ignoring the annotation would leave it open. The webhook rejects
most such values with IC1302 before they are stored.

Example: A stored service has `ingressctl.dev/rate-limit: "100"`, which lacks a unit such as
`/second`.

Fix: Correct the annotation that the message names. See docs/guides/authentication.md for the
formats.
"""

UNUSABLE_KEY_SECRET = define(
    "IC8002",
    "error",
    "unusable Secret with keys",
    "requests are denied because {secret} cannot be used: {text}",
    "create or correct the Secret; the controller must watch its namespace "
    "(the chart's gateway.secretNamespaces, or --gateway-tls-namespace)",
)
"""Cause: The Secret with the service's API keys or JWT keys is missing or invalid, or the
controller may not read its namespace. Requests are denied.

Example: A service has `ingressctl.dev/api-keys: iris-keys`. The Secret exists, but its namespace is
not in the chart value `gateway.secretNamespaces`.

Fix: Create or correct the Secret in the service's namespace, and list that namespace in
`gateway.secretNamespaces`.
"""

KEY_SECRET_NOT_IN_INPUT = define(
    "IC8003",
    "info",
    "Secret with keys not in the input",
    "{secret} is not in the input, so its keys are unknown and `up` accepts none",
    "add the Secret to the files to test with it",
)
"""Cause: The Secret with the service's keys is not in your files, as is usual for a repository. Its
content is not checked, and `up` accepts no key.

Example: The file has only the service.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/api-keys: iris-keys
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider envoy
```

Fix: No change is needed. To send authenticated requests through `up`, pass a Secret with a test key
in another `-f`.
"""

ACCESS_NOT_ENFORCEABLE = define(
    "IC8004",
    "error",
    "access policy cannot be enforced",
    "no public route is published, because {gateway} cannot enforce ingressctl's "
    f"authentication{_ADD_HOP}",
    _HOP_NEEDS,
)
"""Cause: The service requires an API key or a JWT, which only ingressctl's own Envoy can check. Its
provider does not use that Envoy, so the service gets no public route instead of an open one.

Example: Istio cannot check the keys.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/api-keys: iris-keys
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider istio
```

Fix: Set the chart value `gateway.secondHop.enabled`, which puts the built-in gateway behind yours;
see docs/gateways/envoy.md. Otherwise, remove the annotation and use your gateway's own
authentication.
"""

AUTHENTICATION_REQUIRED = define(
    "IC8005",
    "error",
    "authentication required in the namespace",
    "no public route is published, because namespace {namespace} requires authentication",
    "add the annotation ingressctl.dev/api-keys or ingressctl.dev/jwt, or make it private",
)
"""Cause: The tenant policy of the namespace requires authentication, and the service has none. It
gets no public route.

Example: The service has neither keys nor a JWT.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "tenants": [{"namespaces": ["*"], "requireAuthentication": true}]}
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

Fix: Add the annotation `ingressctl.dev/api-keys` or `ingressctl.dev/jwt`, or label the service
`cluster-local`. See docs/guides/authentication.md.
"""

ENABLE_AUTH_HAS_NO_EFFECT = define(
    "IC8006",
    "error",
    "enable-auth has no effect",
    "security.opendatahub.io/enable-auth has no effect here, so nothing would keep anonymous "
    "callers from a public host",
    "add the annotation ingressctl.dev/api-keys or ingressctl.dev/jwt, or remove this one",
)
"""Cause: Open Data Hub protects a model that has the annotation
`security.opendatahub.io/enable-auth`. Neither ingressctl nor upstream KServe implements that.
ingressctl therefore gives the model no public host, except under `--compat kserve`. Pods in the
cluster can still call it.

Example: The service was migrated with its annotations.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    security.opendatahub.io/enable-auth: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --setup ingressctl
```

Fix: Add `ingressctl.dev/api-keys` or `ingressctl.dev/jwt`. If the model may be open, remove the
annotation.
"""

KNATIVE_HOST_UNPROTECTED = define(
    "IC8007",
    "error",
    "Knative publishes an unprotected host",
    "{service} is public, and Knative's networking layer serves it to anonymous callers",
    _CLOSE_KNATIVE_HOSTS,
)
"""Cause: The service must not be reachable anonymously, but Knative's own networking layer
publishes its component's host without authentication. ingressctl cannot remove that route, because
it writes neither the Knative Service nor its routes.

Example: Beside KServe and net-istio, `iris` has API keys. `iris-predictor.demo.example.com` still
answers without one.

Fix: Deploy the service in Standard mode, or let ingressctl be Knative's networking layer; see
docs/install/from-knative.md. To close all its public hosts instead, label it
`networking.knative.dev/visibility: cluster-local`.
"""

GRAPH_CALLS_PROTECTED_SERVICE = define(
    "IC8008",
    "warning",
    "public graph calls a protected service",
    "{graph} is public and has no authentication, so anyone can call {target} through it",
    "{remedy}",
)
"""Cause: A graph's router calls its steps inside the cluster, where they need no credentials. A
public graph without authentication therefore lets anyone use a protected service. ingressctl closes
such a graph (IC6010), except under `--compat kserve` and in the cases of IC6011 and IC6012.

Example: `iris` needs a key, but `pipeline` does not.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/api-keys: iris-keys
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceName: iris
```

```sh
ingressctl check -f example.yaml --against none --compat better,-close-unprotected-hosts
```

Fix: Add `ingressctl.dev/api-keys` or `ingressctl.dev/jwt` to the graph, or label it
`cluster-local`.
"""

IN_CLUSTER_PROTECTION_IS_INCOMPLETE = define(
    "IC8009",
    "warning",
    "in-cluster protection is incomplete",
    "{text}",
    "see the guide to authentication, under In-cluster calls",
)
"""Cause: The service has `ingressctl.dev/protect-in-cluster`, which works only for calls that pass
the gateway. Either its in-cluster callers use the Service directly and are not checked, or its own
transformer or explainer passes the gateway without a key and is denied.

Example: In Standard mode, callers use `iris-predictor` directly.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/api-keys: iris-keys
    ingressctl.dev/protect-in-cluster: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider envoy
```

Fix: Send in-cluster calls through the gateway, and block the direct path with a NetworkPolicy. With
a transformer or explainer, remove the annotation. See docs/guides/authentication.md.
"""

URL_LOSES_ITS_AUTHENTICATION = define(
    "IC8010",
    "warning",
    "URL loses its authentication",
    "after this change, anonymous callers can reach {urls}",
    "keep its key or JWT annotation, or make the gateway's policy cover these URLs",
)
"""Cause: A public URL requires credentials before the change, and admits anonymous callers after
it. An annotation is removed, the gateway's policy no longer covers the URL, or a gateway without
the policy or the Ingress's protective annotations begins to serve it.

Example: The annotation is lost in a merge.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
-    ingressctl.dev/api-keys: iris-keys
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl preview -f example.yaml --against git:HEAD --provider envoy
```

Fix: Restore the annotation, or extend the gateway's policy to the URL. If the service should be
open, accept the change with the token that `check` prints.
"""

ACCESS_ANNOTATION_MISPLACED = define(
    "IC8011",
    "error",
    "misspelled or misplaced access annotation",
    "{annotation} protects nothing: {text}",
    "{remedy}",
)
"""Cause: An annotation for authentication or rate limits is misspelled, or is in a place where it
is not read. It is not applied, and the service may be closed to all requests until you correct it.

Example: The annotation belongs in the service's own `metadata`.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
    annotations: {ingressctl.dev/api-keys: iris-keys}
```

Fix: Correct the name, and put the annotation in `metadata.annotations` of the service or graph.
"""

FOREIGN_BACKEND_EXPOSED = define(
    "IC8012",
    "error",
    "route would expose another namespace",
    "no public route is published, because {text}",
    "publish the service from its own namespace, or give the rule a host and a rewriteHost",
)
"""Cause: A KIngress or DomainMapping would publish a cluster-local service of another namespace, or
forward arbitrary hosts to the local gateway. It gets no public route, because only a service's own
namespace may publish it.

Example: A KIngress has the host `*.example.org`, and sends its requests to the local gateway's
Service without `rewriteHost`.

Fix: Publish the service from its own namespace, or give the rule one host and a `rewriteHost`.
"""

UNPROTECTED_ROUTE_WITHHELD = define(
    "IC8013",
    "warning",
    "no route without the previous gateway's protection",
    "{gateway} gets no public route, because it would not enforce {annotations}",
    "require API keys or JWTs; or protect the service with the gateway's own policy, and then "
    "annotate it with {waiver}=true",
)
"""Cause: An Ingress annotation demands credentials or a client certificate, or limits client
addresses. Only one ingress controller enforces it, so the service gets no route at any other
gateway, and none in Knative mode. An Ingress that enforces it keeps serving in its current class.
In a move, the same applies to every annotation that is not known to be harmless, and to a
SecurityPolicy of Envoy Gateway.

Example: No Gateway reads the annotations of ingress-nginx.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    nginx.ingress.kubernetes.io/auth-url: https://login.example.com/check
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider gateway_api
```

Fix: Add `ingressctl.dev/api-keys` or `ingressctl.dev/jwt`, which also closes the Ingress. Or create
a policy at the new gateway, and set the annotation that the message names, because the controller
cannot tell whether two protections are equal. `preview` reports IC8010 if a URL would be open.
"""

PROTECTION_NOT_ENFORCED = define(
    "IC8014",
    "warning",
    "Ingress annotation protects nothing",
    "{gateway} serves the object without enforcing {annotations}",
    "protect it at that gateway; then remove the annotation",
)
"""Cause: A service has a protective Ingress annotation, and a public route at a gateway that
ignores it. The route stays, because KServe publishes it, or because ingressctl merely does not know
whether the annotation protects anything.

Example: A service in Knative mode has no Ingress.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Knative
    nginx.ingress.kubernetes.io/auth-url: https://login.example.com/check
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --setup kserve
```

Fix: Protect the service with the gateway's own policy or with API keys, or make it cluster-local.
Then remove the annotation. If an Ingress still needs it and ingressctl writes the routes, set
`ingressctl.dev/waive-ingress-protection: "true"` instead.
"""

PARTIAL_PROTECTION = define(
    "IC8041",
    "warning",
    "policy protects only some hosts",
    "{policy} protects {protected}, but anyone can reach the same service at {open}",
    "{remedy}",
)
"""Cause: A gateway's own policy protects some hosts or paths of a service, but not all. A service
also has hosts for its components and tags, and perhaps a path-based URL or a route of your own.
Anyone can use those instead.

Example: A SecurityPolicy targets the HTTPRoute `iris`. The route `iris-predictor`, for
`iris-predictor-demo.example.com`, stays open.

Fix: On Envoy Gateway, select all of the service's routes by label, with `targetSelectors`. On
Istio, list every host, or put the policy on the model's pods.
"""

RATE_LIMIT_NOT_ENFORCED = define(
    "IC8051",
    "warning",
    "rate limit is not enforced",
    "the service is published without a limit, because {gateway} cannot enforce one; set the "
    "chart value gateway.secondHop.enabled, or use your gateway's own rate limits",
    _HOP_NEEDS,
)
"""Cause: The service has a rate limit, which only ingressctl's own Envoy can enforce. Its provider
does not use that Envoy, so the service is published without the limit.

Example: Istio does not apply the limit.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/rate-limit: 100/second
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider istio
```

Fix: Set the chart value `gateway.secondHop.enabled`; see docs/gateways/envoy.md. Otherwise,
remove the annotation and use your gateway's own rate limits.
"""

ANNOTATION_WITHDRAWS_ROUTE = define(
    "IC8052",
    "error",
    "annotation would withdraw a served route",
    "the service would lose its public routes, because {gateway} cannot enforce ingressctl's "
    f"authentication{_ADD_HOP}",
    _HOP_NEEDS,
)
"""Cause: The update adds API keys or a JWT to a service that is being served, but its gateway
cannot check them. The service would lose its public routes, so the webhook denies the update.

Example: With the `istio` provider and no second hop, you run
`kubectl annotate isvc iris ingressctl.dev/api-keys=iris-keys`.

Fix: Set the chart value `gateway.secondHop.enabled` first; see docs/gateways/envoy.md. To take
the service off the public gateway on purpose, label it `cluster-local`.
"""

PROTECTION_BYPASSED_BY_KNATIVE = define(
    "IC8053",
    "error",
    "authentication would leave Knative's hosts open",
    "beside KServe, Knative's networking layer serves the component and tag hosts to anonymous "
    "callers, with or without the second hop",
    _CLOSE_KNATIVE_HOSTS,
)
"""Cause: The request gives API keys or a JWT to an object in Knative mode. KServe writes its
Knative Services and another controller routes them, so ingressctl cannot protect their hosts. The
webhook denies the request. For an object that is already stored, `check` reports IC8007.

Example: Beside KServe and net-istio, you create `iris` with `ingressctl.dev/api-keys`.

Fix: Deploy the service in Standard mode, or let ingressctl be Knative's networking layer; see
docs/install/from-knative.md.
"""

BACKEND_AUTHENTICATION_IGNORED = define(
    "IC8015",
    "error",
    "route would bypass a backend's authentication",
    "no public route is published, because nothing enforces the authentication of {backend}",
    "give {backend} API keys or a JWT, or remove the annotation that asks for authentication",
)
"""Cause: A DomainMapping or KIngress leads to a service that asks for authentication with another
product's annotation (IC8006, IC8013). A mapping publishes a private service on purpose, but it
never admits callers whom the service wants to keep out.

Example: `api.example.org` is mapped to `iris`, which has `security.opendatahub.io/enable-auth`.

Fix: Add `ingressctl.dev/api-keys` or `ingressctl.dev/jwt` to the service, which the mapping then
inherits. If anyone may call the model, remove the annotation.
"""
