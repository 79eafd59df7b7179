"""Findings IC36xx: requests that fail or reach too far, found by tracing them."""

from ingressctl.finding_codes.definition import define

REQUEST_FAILS = define(
    "IC3601",
    "warning",
    "request does not reach a backend",
    "{url} fails: {problem}",
    "{remedy}; ingressctl explain {url} --trace shows each hop",
)
"""Cause: `check` traced a request to a URL in a service's status, or to a rule that you wrote, and
it ends in a 404, an error response or a redirect loop. A route that is merely absent from your
files is not reported.

Example: The route forwards to Knative's local gateway, but does not rewrite the Host header.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [api.example.org]
  http:
    - route:
        - destination: {host: knative-local-gateway.istio-system.svc.cluster.local}
```

Fix: Run the `ingressctl explain` command in the finding. It shows the hop at which the request
ends, and why each rule there was skipped.
"""

PRIVATE_BACKEND_EXPOSED = define(
    "IC3602",
    "warning",
    "cluster-local service behind a public route",
    "{url} exposes {service}, which is labeled cluster-local, through {through}",
    "{remedy}; if this is intended, annotate it with ingressctl.dev/ignore: IC3602",
)
"""Cause: A `cluster-local` label closes only the service's own hosts. A DomainMapping, a public
graph, a route that you wrote or a LoadBalancer or NodePort Service still leads to it. The level is
`info` if that way needs credentials, or if the gateway's name suggests that it is internal.

Example: The route publishes the private predictor.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
  labels: {networking.kserve.io/visibility: cluster-local}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: [api.example.org]
  rules: [{backendRefs: [{name: iris-predictor, port: 80}]}]
```

Fix: Close that way; `ingressctl describe` lists all of them. If it is meant to be public, annotate
the route, DomainMapping or graph with `ingressctl.dev/ignore: IC3602`.
"""

LOCAL_GATEWAY_IS_PUBLIC = define(
    "IC3603",
    "warning",
    "cluster-local gateway is public",
    "{reason}, so its cluster-local hosts are exposed to clients outside the cluster",
    "{remedy}",
)
"""Cause: The gateway for cluster-local hosts can be reached from outside. It is also configured as
a public gateway, shares pods and a port with one, or has a load balancer in front of it. Anyone can
then call a private model by setting the Host header.

Example: `knative-local-gateway` and `knative-ingress-gateway` both select `istio: ingressgateway`,
and both have a server on port 80.

Fix: Use a separate local gateway, with its own pods or a port to which no load balancer forwards,
such as 8081.
"""

GATEWAY_SELECTS_NO_PODS = define(
    "IC3604",
    "warning",
    "Gateway selects no pods",
    "the selector {selector} matches no gateway pod, so nothing listens for Gateway {entry}",
    "{remedy}",
)
"""Cause: An Istio Gateway only configures the pods that its selector matches, and it matches none.
Nothing listens for its routes. With files, this is reported only if they have a gateway Deployment
that the selector was probably meant for.

Example: Knative's Gateway selects `istio: ingressgateway`, but Istio's chart was installed as
`istio-ingress` and labels its pods `istio: ingress`.

Fix: Set `spec.selector` to the pod labels that the message lists, or install a gateway.
"""

SERVICE_SELECTS_NO_PODS = define(
    "IC3605",
    "warning",
    "Service selects no pods",
    "the selector {selector} of {service} matches no pod, so requests to it return 503",
    "{remedy}",
)
"""Cause: A Service on the request's path selects no pod, so requests to it return 503. This is
reported only if the input has a workload that the selector was probably meant for.

Example: The Service `knative-local-gateway` selects `istio: ingressgateway`, but the gateway's pods
have `istio: ingress`.

Fix: Set `spec.selector` to the pod labels that the message lists.
"""

PORT_NOT_SERVED = define(
    "IC3606",
    "warning",
    "nothing listens on the port",
    "{problem}, so requests return 503",
    "{remedy}",
)
"""Cause: The request reaches a port on which nothing listens. A Service or InferencePool targets a
port that its pods lack, a gateway has no server there, or a destination omits a port that it needs.
A headless Service maps no ports, so its URL needs the container's port.

Example: A Service has `targetPort: 8000`, but its pods declare only `containerPort: 8080`.

Fix: Use the port that the message suggests. If the container does listen on the port, declare it in
`ports`.
"""

SERVERS_CONFLICT = define(
    "IC3607",
    "warning",
    "conflicting TLS modes on one port",
    "port {port} of the same gateway pods is {mode} in {gateway} and {other_mode} in {other}; "
    "Istio drops one of the two servers",
    "use the same protocol and TLS mode in both servers, or move one to another port",
)
"""Cause: Two Istio Gateway servers use the same port of the same pods with different protocols or
TLS modes. Istio keeps one and drops the other, with its routes.

Example: One Gateway terminates TLS for `*.example.com` on port 443. Another passes TLS through for
the same host and port.

Fix: Use the same protocol and TLS mode in both servers, give TLS servers different hosts, or move
one to another port.
"""

KNATIVE_REJECTS_COMPONENT = define(
    "IC3608",
    "error",
    "Knative rejects a component",
    "Knative's webhook rejects the generated Service {name}, so it is never deployed: {text}",
    "{remedy}; Standard mode has no such rule",
)
"""Cause: The InferenceService or graph is valid, but the Knative Service that is generated from it
is not. Knative's webhook rejects it, so the component is never deployed.

Example: Knative allows only the port names `h2c` and `http1`.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    containers:
      - name: kserve-container
        image: registry.example.com/iris:1
        ports: [{name: grpc, containerPort: 9000}]
```

Fix: Correct the field in the component, or enable the feature in Knative's `config-features`.
Standard mode does not have these restrictions.
"""

WRONG_PREDICTOR_HOST = define(
    "IC3609",
    "error",
    "predictor_host does not lead to a predictor",
    "the {component}'s --predictor_host {host} {problem}",
    "remove the argument, or set it to {right}",
)
"""Cause: A transformer or explainer has its own `--predictor_host` argument, which names a Service
or port that does not exist, or the component itself. The alias, and any host in Knative mode, also
needs its namespace, unless the pod has an Istio sidecar. The calls to the predictor fail.

Example: The argument still has the `-default` suffix of old KServe releases.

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
  transformer:
    containers:
      - name: kserve-container
        image: registry.example.com/prepare:1
        args: [--predictor_host, iris-predictor-default.default]
```

Fix: Remove the argument, so that the right host is filled in, or set it to the host in the message.
"""

ALIAS_NOT_CREATED = define(
    "IC3619",
    "error",
    "nothing creates the alias",
    "{caller} calls the alias {alias}, which nothing creates or maintains: {reason}",
    "{remedy}",
)
"""Cause: A transformer, explainer, graph, DomainMapping, route or workload names the alias
`NAME-incluster`. Only ingressctl's controller creates that Service, when it writes the routes.
Without it, the calls fail. With `--setup kserve`, `check` therefore lists every caller of an alias.

Example: The transformer calls the alias on a cluster with only KServe.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris, namespace: demo}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
  transformer:
    containers:
      - name: kserve-container
        image: registry.example.com/prepare:1
        args: [--predictor_host=iris-incluster.demo]
```

```sh
ingressctl check -f example.yaml --against none --setup kserve
```

Fix: Make the edit in the `help` line, after which the caller reaches only the stable predictor. Or
let ingressctl take over the routes first, as docs/install/from-kserve.md describes.
"""

NETWORK_POLICY_BLOCKS = define(
    "IC3610",
    "warning",
    "NetworkPolicy blocks requests",
    "{policy} blocks connections from {client} to the pods of {backend}",
    "add a rule that admits this client to the container's port (15008 in ambient mode)",
)
"""Cause: A NetworkPolicy blocks the last connection of a request: from the gateway or Knative's
activator to the model, or from a transformer to the predictor. The service is Ready, but requests
time out or return 503.

Example: The policy isolates every pod in the namespace.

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
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec: {podSelector: {}, policyTypes: [Ingress]}
```

Fix: Add a rule that admits the client in the message to the container's port, not the Service's. In
Istio's ambient mode, admit port 15008.
"""

NETWORK_POLICY_MAY_BLOCK = define(
    "IC3611",
    "warning",
    "NetworkPolicy may block requests",
    "it is unknown whether {policy} admits connections from {client} to the pods of {backend}",
    "add a rule that admits this client, or add its Deployment and Namespace to the input",
)
"""Cause: A NetworkPolicy selects the pods on a request's path, and the input does not show whether
it admits the client. It is a warning if the policy blocks the gateway's usual namespace. It is an
`info` if the result depends on an `ipBlock` or on unknown labels.

Example: A policy admits namespaces with the label `role: gateway`, and the gateway's Namespace is
not in the files.

Fix: Add the gateway's Deployment and Namespace to the input, or use `--against cluster`, to get a
definite result.
"""

SECURITY_POLICY_DETACHED = define(
    "IC3612",
    "warning",
    "SecurityPolicy does not attach",
    "{policy} {problem}, so it protects nothing there",
    "correct the policy's target; a named target must be in the policy's namespace",
)
"""Cause: An Envoy Gateway SecurityPolicy targets a route, rule or listener that does not exist. The
policy is not applied there, and the routes that it was meant for stay open.

Example: A policy has `sectionName: api`, but the HTTPRoute's rule was renamed to `predict`.

Fix: Correct `targetRefs`, and keep the policy in the namespace of its target. For generated routes,
select by label with `targetSelectors`. See docs/gateways/envoy-gateway.md.
"""

ROUTE_MISSES_INFERENCE_PATH = define(
    "IC3613",
    "warning",
    "route carries no inference request",
    "the rules for host {host} lead to {model}, but no request reaches it as POST {sample}",
    "{remedy}",
)
"""Cause: Rules that you wrote lead to a model, but none lets an inference request arrive on a path
that the model server has. Custom servers and transformers are not checked.

Example: `PathPrefix` matches whole segments, so it does not match `/v1/models/iris:predict`.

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
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: [api.example.org]
  rules:
    - matches: [{path: {type: PathPrefix, value: /v1/models/iris}}]
      backendRefs: [{name: iris-predictor, port: 80}]
```

Fix: Match the whole inference path or a shorter prefix such as `/v1/models`. If the route adds a
prefix of its own, remove it with a rewrite.
"""

ROUTE_TIMEOUT_TOO_SHORT = define(
    "IC3614",
    "warning",
    "route times out before the model",
    "the route ends requests after {limit}, but {model} has a timeout of {wanted}s",
    "set the route's timeout to at least {wanted}s",
)
"""Cause: A route that you wrote has a shorter timeout than the model behind it, whether set in the
route or by the gateway's default. Slow requests fail with 504 although the model would answer.

Example: The route gives up after one minute.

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
    timeout: 600
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: [api.example.org]
  rules:
    - timeouts: {request: 60s}
      backendRefs: [{name: iris-predictor, port: 80}]
```

Fix: Set the route's timeout to at least the model's `timeout`.
"""

CONTAINER_WITHOUT_IMAGE = define(
    "IC3615",
    "error",
    "container has no image",
    "{container} has no image, so the API server rejects its Deployment",
    "set the container's image",
)
"""Cause: In Standard mode, a container has no image, and its component has no `model` whose runtime
could supply one. The InferenceService is admitted, but the component is never deployed. In Knative
mode, the finding is IC3608.

Example: The transformer sets only its arguments.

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
  transformer:
    containers:
      - name: kserve-container
        args: [--model_name=iris]
```

Fix: Set `image` in the container.
"""

SUBSET_SELECTS_NO_PODS = define(
    "IC3616",
    "warning",
    "subset selects no pods",
    "no pod of {service} in the input has the labels {labels} of subset {subset}, so its "
    "requests get 503",
    "correct the subset's labels, or deploy its pods first; the Service's pods have {present}",
)
"""Cause: A route sends requests to a subset. The input has workloads that the Service selects, but
none with the labels that the DestinationRule gives the subset.

Example: The subset `trial` selects `version: v20`, but the Deployment's pods have `version: v2`.

Fix: Correct the labels in the DestinationRule or in the pod template. Give a subset traffic only
once its workload is deployed.
"""

SPLIT_ACROSS_MODEL_NAMES = define(
    "IC3617",
    "warning",
    "split between different model names",
    "a rule for host {host} splits requests between the models {names}; each server answers "
    "only to its own name, so one share always gets 404",
    "serve them under one name with --model_name, or use a canary of one InferenceService",
)
"""Cause: A request names its model, in the path or in the body. A rule that you wrote sends the
same request to servers whose models have different names, so only one of them accepts it.

Example: A VirtualService sends 90% to `fraud-predictor` and 10% to `fraud-next-predictor`. The
second answers `/v1/models/fraud:predict` with 404.

Fix: Give the new service the argument `--model_name=fraud`, or make it a canary of the first.
"""

POLICY_SELECTS_REPLACED_LABEL = define(
    "IC3618",
    "warning",
    "selector uses a replaced label",
    "the {selecting} does not select {model}: on its pods, the label {key} is replaced with "
    "{value}",
    "select serving.kserve.io/inferenceservice: {name} in place of {key}",
)
"""Cause: A policy, Service or InferencePool selects a label of an InferenceService. KServe copies
labels to the pods, but overwrites its own, such as `component` and, in Standard mode, `app`. The
level is `info` if the selector matches other pods.

Example: The pods get `app: isvc.iris-predictor`, so the policy denies nothing.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  labels: {app: shop}
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny}
spec:
  podSelector: {matchLabels: {app: shop}}
```

Fix: Select `serving.kserve.io/inferenceservice`, or a label of your own with another key.
"""

AUTHENTICATION_BYPASSED = define(
    "IC3630",
    "warning",
    "public route bypasses authentication",
    "{url} reaches {service} without its credentials, through {through}",
    "{remedy}; if this is intended, annotate it with ingressctl.dev/ignore: IC3630",
)
"""Cause: A service's API keys and JWTs are checked on the routes that ingressctl writes. Another
public route leads to the same pods without that check. The level is `info` if another policy guards
it, or if the gateway's name suggests that it is internal.

Example: `iris` needs a key, but an HTTPRoute that you wrote forwards to `iris-predictor`.

Fix: Close that way, or give it authentication of its own. `ingressctl describe` lists all of them.
"""

CONTAINER_PORT_MISMATCH = define(
    "IC3640",
    "warning",
    "ports of a component do not fit together",
    "{problem}",
    "{remedy}",
)
"""Cause: Two containers of a pod use the same port, a server is set to listen on another port than
the one that gets its requests, or a transformer calls the predictor on the wrong port or with the
wrong protocol. The pod never becomes ready, or its requests fail.

Example: Without a declared port, requests go to 8080.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    containers:
      - {name: kserve-container, image: "registry.example.com/iris:1", args: [--http_port=9000]}
```

Fix: Make the arguments and the declared `ports` agree.
"""

AGENT_MISSES_HTTP_PORT = define(
    "IC3641",
    "warning",
    "logger or batcher gets no REST requests",
    "the logger and the batcher serve only the first port, {port}, which is for gRPC; REST "
    "requests bypass them",
    "list the HTTP port first",
)
"""Cause: The agent that logs and batches requests forwards them to the container's first port.
Requests for any other port go straight to the model server.

Example: A predictor with a `logger` declares the ports `grpc` and `http`, in that order.

Fix: List the HTTP port first. This replaces the pods.
"""

CALLER_TIMEOUT_TOO_SHORT = define(
    "IC3642",
    "warning",
    "caller times out before the model",
    "requests to the {caller} end after {limit}, so the timeout of {wanted}s of {callee} never "
    "applies to them",
    "set {field} to at least {wanted}",
)
"""Cause: A request passes a transformer, an explainer or a graph before it reaches the predictor.
Each has its own timeout, and does not inherit a longer one from the model that it calls.

Example: The predictor has `timeout: 550`, but the transformer keeps its default of 60 seconds.

Fix: Give the caller at least the timeout of the model.
"""

PATTERN_IN_LITERAL_PATH = define(
    "IC3670",
    "warning",
    "pattern in a literal path",
    "the {kind} match {value} is compared literally, so no real request matches it",
    "remove the pattern from the path, or match by regular expression",
)
"""Cause: An exact or prefix match contains a wildcard or a regular expression. The gateway compares
those characters literally, so real requests do not match.

Example: The pattern was copied from an Ingress for ingress-nginx.

```yaml
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  gateways: [kserve/edge]
  hosts: [models.example.com]
  http:
    - match: [{uri: {prefix: "/iris/(.*)"}}]
      route: [{destination: {host: iris-predictor}}]
```

Fix: Remove the pattern, since a prefix already matches everything after it, or use a match of type
regular expression.
"""
