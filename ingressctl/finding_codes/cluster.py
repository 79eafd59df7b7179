"""Findings IC50xx to IC56xx and IC58xx: gateways, classes, ownership and certificates."""

from ingressctl.finding_codes.definition import define

KNATIVE_SERVING_IS_RUNNING = define(
    "IC1980",
    "error",
    "Knative Serving is running",
    "Knative Serving's own pods ({pods}) are running, so ingressctl does not reconcile or "
    "scale Knative Services",
    "scale the controller, autoscaler and autoscaler-hpa Deployments in namespace {namespace} "
    "to zero, or run ingressctl without --knative-serving",
)
"""Cause: ingressctl runs with `--knative-serving`, but a pod of Knative Serving still holds one of
Knative's Leases. Two controllers would overwrite each other, so ingressctl neither reconciles nor
scales Knative Services.

Example: The chart was upgraded to replace Knative Serving while the Deployment `controller` in
`knative-serving` still had a replica.

Fix: Scale Knative's `controller`, `autoscaler` and `autoscaler-hpa` Deployments to zero, or run
ingressctl without `--knative-serving`. See docs/install/from-knative.md for the order of the steps.
"""

GATEWAY_NOT_FOUND = define(
    "IC5001",
    "error",
    "gateway not found",
    "{kind} {gateway} does not exist, so it cannot serve the route",
    "{remedy}",
)
"""Cause: A route binds to a gateway that does not exist, so it is not served. A gateway counts as
missing if a cluster or a dump lacks it, if `--prune` deletes it, or if your files have another
Gateway in its namespace. The same applies to the Service of the local gateway.

Example: The route names `edge`, but the Gateway is called `public`.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: iris-predictor, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP}]
```

Fix: Create the gateway, or correct its name. For generated routes, the name is in
a setting of `inferenceservice-config`, which the help line names.
"""

GATEWAY_NOT_IN_INPUT = define(
    "IC5002",
    "info",
    "gateway not in the input",
    "gateway {gateway} is not in the input; assuming it accepts every host",
    "add the Gateway to the input, or read from the cluster, to check its listeners",
)
"""Cause: A route binds to a gateway that your files do not describe. ingressctl assumes that it
exists and accepts every host, port and namespace, so problems with its listeners go unnoticed.

Example: The file has a model and nothing else.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: No change is needed. To check the listeners, add the Gateway with another `-f`, or use
`--against cluster`.
"""

INGRESS_CLASS_NOT_FOUND = define(
    "IC5003",
    "error",
    "IngressClass not found",
    "IngressClass {name} {state} no controller serves the Ingress",
    "install the controller, or correct {setting}",
)
"""Cause: An Ingress names an IngressClass that does not exist, so no controller serves it. With
files, this is reported only if they have other IngressClasses, and only as an `info`.

Example: Generated Ingresses have the class `istio` by default.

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
kind: IngressClass
metadata: {name: nginx}
spec: {controller: k8s.io/ingress-nginx}
```

Fix: Set `ingress.ingressClassName` to a class from `kubectl get ingressclass`, or install the
controller. In your own Ingress, correct `spec.ingressClassName`.
"""

GATEWAY_CLASS_NOT_FOUND = define(
    "IC5004",
    "error",
    "GatewayClass not found",
    "gateway {gateway} uses GatewayClass {name}, which {state} no controller serves it",
    "install the controller, or correct gatewayClassName",
)
"""Cause: A Gateway names a GatewayClass that does not exist, so no controller creates its proxy.
With files, this is reported only if they have other GatewayClasses, and only as an `info`.

Example: The Gateway has `gatewayClassName: envoy`, but Envoy Gateway was installed with the class
`eg`.

Fix: Set `gatewayClassName` to a class from `kubectl get gatewayclass`, or install the controller.
"""

GATEWAY_NOT_PROGRAMMED = define(
    "IC5005",
    "error",
    "gateway not programmed",
    "gateway {gateway} is not {condition}: {text}",
    "fix the gateway; its routes are not served until then",
)
"""Cause: A Gateway that routes depend on has the condition `Accepted` or `Programmed` set to False.
Its controller has not configured a proxy that serves them.

Example: On a cluster without load balancers, the Gateway reports that no address has been assigned.

Fix: Fix the cause in the message. `kubectl describe gateway` shows the conditions of each listener.
"""

GATEWAY_NOT_CONFIGURED = define(
    "IC5006",
    "error",
    "gateway not configured",
    "the selected gateway {name} is not configured (available: {offered}), so there is no "
    "public route",
    "add the gateway to ingress.ingressGateways, or select another one",
)
"""Cause: The annotation `serving.kserve.io/ingress-gateways` selects a gateway that
`ingress.ingressGateways` does not offer. The service gets no public route, because the default
gateway may be more exposed than the selected one.

Example: The configuration offers no choice of gateways.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations: {serving.kserve.io/ingress-gateways: edge/staff}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Select one of the gateways in the message, or ask an administrator to add this one. See
docs/guides/hosts.md.
"""

INGRESS_GENERATED_FOR_ISTIO = define(
    "IC5007",
    "warning",
    "Ingress generated for Istio",
    "Standard mode generates an Ingress of class {name} (ingress.ingressClassName), not a "
    "VirtualService, and no controller was found for that class",
    "{remedy}",
)
"""Cause: In Standard mode, KServe's default configuration generates a Kubernetes Ingress of the
class `istio`, not a VirtualService. No such IngressClass was found. With files, the level is
`info`, since they need not include the cluster's classes. If they also lack KServe's configuration,
text output only names the class in the set-up line.

Example: The service uses the defaults.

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
```

Fix: Set `ingress.provider` to `{"Standard": "istio"}` for VirtualServices, or
`ingress.enableGatewayApi` for HTTPRoutes. To keep the Ingress, create the class or set
`ingress.ingressClassName`.
"""

INCONSISTENT_GATEWAY_CONFIG = define(
    "IC5008",
    "warning",
    "inconsistent gateway configuration",
    "the service is exposed at {ours} (ingressGateway), but its components are exposed at "
    "{theirs} (external-gateways in config-istio)",
    "use the same gateway in ingress.ingressGateway and config-istio",
)
"""Cause: In Knative mode, the service's own host is bound to the gateway in
`inferenceservice-config`, and its components' and tags' hosts to the one in `config-istio`. They
differ, so some hosts answer at another address, and under other policies.

Example: Only Knative was moved to a new gateway.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: config-istio, namespace: knative-serving}
data:
  external-gateways: |
    - {name: public, namespace: edge, service: public.edge.svc.cluster.local}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Name the same gateway in `ingress.ingressGateway` and in `external-gateways`.
"""

NO_MATCHING_LISTENER = define(
    "IC5009",
    "error",
    "route not accepted by any listener",
    "no listener of {entry} accepts the route: {reasons}",
    "correct the route's host, allow its namespace, host and kind on a listener, "
    "or use another gateway",
)
"""Cause: The gateway exists, but none of its listeners admits the route, because of the route's
host, namespace or kind, or the listener that it names. The route is not served. Contour's
rejections are reported with this code too.

Example: The listener accepts only hosts under `example.com`.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP, hostname: "*.example.com"}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: [iris.example.org]
  rules: [{backendRefs: [{name: iris-predictor, port: 80}]}]
```

Fix: Correct the route's host or the listener's `hostname`. For a route in another namespace, set
the listener's `allowedRoutes`, which admits only the Gateway's own namespace by default.
"""

NAMESPACE_NOT_IN_INPUT = define(
    "IC5010",
    "info",
    "namespace not in the input",
    "Namespace {namespace} is not in the input; assuming it has the labels that gateway "
    "{gateway} selects",
    "add the Namespace to the input, or read from the cluster, to check its labels",
)
"""Cause: A listener admits routes by the labels of their namespace, and the route's Namespace is
not in the input. ingressctl assumes that it has those labels.

Example: The labels of the namespace `default` are unknown.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: eg
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes:
        namespaces: {from: Selector, selector: {matchLabels: {models: "true"}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: iris-predictor, port: 80}]}]
```

```sh
ingressctl explain http://iris.example.com/ -f example.yaml --against none
```

Fix: Add the Namespace to the input, or use `--against cluster`.
"""

GATEWAY_CHOICE_REFUSED = define(
    "IC5070",
    "error",
    "gateway cannot be selected",
    "{text}, so there is no public route",
    "{remedy}",
)
"""Cause: The service's choice of gateway cannot be honored. Its tenant policy does not allow that
gateway, or its provider cannot bind a route to a chosen gateway. The service gets no public route.

Example: The namespace `hr` has `allowedGateways: ["edge/staff"]`, and a service there selects
`edge/public`.

Fix: Select an allowed gateway, or ask an administrator to change `allowedGateways`. Choosing a
gateway needs the `istio` or `gateway_api` provider. See docs/guides/hosts.md.
"""

KNATIVE_IGNORES_GATEWAY_CHOICE = define(
    "IC5071",
    "warning",
    "Knative serves a component at another gateway",
    "Knative also serves {name} at {gateway}, which is not among the selected gateways",
    "let ingressctl write the workloads (--setup ingressctl), or select the gateway "
    "with a labelSelector in config-istio",
)
"""Cause: The service selects its gateways, but Knative also publishes each component's own host at
Knative's default gateway. The model can be reached there, although you did not select it.

Example: Beside KServe, `payroll` selects `edge/staff`. `payroll-predictor.hr.example.com` still
answers at `knative-ingress-gateway`.

Fix: Let ingressctl write the workloads, as `--setup ingressctl` previews. Otherwise, select the
gateway for those services with a `labelSelector` in `config-istio`.
"""

PROBED_SERVICE_SELECTS_NO_PODS = define(
    "IC5072",
    "warning",
    "Knative probes a Service without pods",
    "config-gateway names {service} for Gateway {gateway}, but it selects no pods in the input, so "
    "no Knative route becomes ready",
    "in config-gateway, name the Service that selects the pods of {pods}",
)
"""Cause: With Gateway API as its network layer, Knative probes each route at the pods of the
Service that `config-gateway` names. That Service selects none of the workloads in the input,
although the input has the Gateway's own pods.

Example: `config-gateway` still names `istio-ingressgateway`, but Istio deploys the Gateway `edge`
with the Service `edge-istio`.

Fix: Set `service` to the Gateway's own Service.
"""

OBJECT_NOT_OWNED = define(
    "IC5101",
    "error",
    "existing object has another owner",
    "{kind} {namespace}/{name} is not owned by {owner}; it is left unchanged and the route is "
    "not created",
    "rename the service, or delete the existing object once it serves no requests",
)
"""Cause: An object that ingressctl needs to create already exists, and does not belong to the
service. ingressctl never overwrites another owner's object, so the route is not created.

Example: In Knative mode, the service needs a Service of its own name.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: v1
kind: Service
metadata: {name: iris}
spec: {ports: [{port: 80}]}
```

Fix: Rename the InferenceService, or delete the existing object once it serves no requests.
"""

OWNER_NOT_RESTORED = define(
    "IC5102",
    "warning",
    "owner not restored",
    "the object was restored without {owner}, which it belongs to, and is not served",
    "restore the owner, or delete the object; without its label {label}, it would be served "
    "without the owner's authentication",
)
"""Cause: A Knative object was restored from a backup without the object that owns it. It is not
served, because the owner has its authentication and its traffic split.

Example: A restore included Knative Services but not InferenceServices, so `iris-predictor` exists
without `iris`.

Fix: Restore the owner. To serve the object by itself, remove the label that the message names. See
docs/operations/backup.md.
"""

INGRESS_CLASS_ANNOTATION_IGNORED = define(
    "IC5601",
    "warning",
    "ingress class annotation ignored",
    "annotation {annotation} requests class {asked}, but ingress.ingressClassName is {given}; "
    "the annotation is not copied to the Ingress",
    "remove the annotation; the class comes from the configuration",
)
"""Cause: The service's annotation `kubernetes.io/ingress.class` differs from
`ingress.ingressClassName`. Kubernetes rejects a new Ingress on which the two disagree, so the
annotation is not copied, and the configured class applies.

Example: The Ingress gets the default class, `istio`.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    kubernetes.io/ingress.class: nginx-internal
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Remove the annotation. To change the class for all services, set `ingress.ingressClassName`.
"""

HOST_WITHOUT_CERTIFICATE = define(
    "IC5801",
    "warning",
    "host without a certificate",
    "no certificate of gateway {gateway} covers {hosts}",
    "add the names to a certificate, or change the domain template; a wildcard covers only "
    "one label",
)
"""Cause: A public host is served over HTTPS, but no certificate of its gateway has its name.
Clients fail the TLS handshake. A wildcard covers exactly one DNS label.

Example: The certificate is for `*.example.com`, and a service in Knative mode has the host
`iris.demo.example.com`.

Fix: Add the hosts to the certificate, or use a domain template with a single label before the
domain. See docs/guides/tls.md.
"""

UNUSABLE_TLS_SECRET = define(
    "IC5802",
    "warning",
    "unusable TLS Secret",
    "the Secret cannot serve HTTPS: {text}",
    "create it with kubectl create secret tls, or correct the reference to it",
)
"""Cause: A Secret that a gateway or service uses for HTTPS is missing, has no valid certificate and
key, or has expired. The name in the reference may also be invalid.

Example: The annotation takes the name of a Secret in the service's own namespace.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/ingress-tls-secret: certificates/iris-tls
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Create or renew the Secret with `kubectl create secret tls`, or correct the reference to it.
"""

PUBLISHED_URL_IS_REDIRECTED = define(
    "IC5803",
    "warning",
    "published URL is redirected",
    "the published URL {url} only redirects to HTTPS, and many clients do not repeat a POST",
    'set ingress.urlScheme to "https"',
)
"""Cause: The service redirects HTTP to HTTPS, but its `status.url` starts with `http://`. Many
clients do not repeat a POST after a redirect, so their requests fail.

Example: `ingress.httpsRedirect` is on, and `ingress.urlScheme` still has its default, `http`.

Fix: Set `ingress.urlScheme` to `https`.
"""

REFERENCE_NOT_PERMITTED = define(
    "IC5804",
    "warning",
    "reference to another namespace not permitted",
    "{text}",
    "create a {permit} in namespace {namespace}, or add the existing one to the input",
)
"""Cause: An object refers to a certificate, mirror or backend in another namespace, and that
namespace has not permitted it. The gateway ignores the reference, and a listener without its
certificate serves nothing. The level is lowered to `info` if the files do not describe that
namespace.

Example: The Secret is in the namespace `certificates`.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: eg
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      tls: {certificateRefs: [{name: wildcard, namespace: certificates}]}
```

Fix: Create a ReferenceGrant in the target's namespace, or for Contour a TLSCertificateDelegation.
If it exists already, add it to the input.
"""

AUTOMATIC_TLS_MISSES_HOST = define(
    "IC5805",
    "warning",
    "automatic TLS misses the published host",
    "Knative's certificates and HTTPS redirect cover only the components' hosts, not {hosts}",
    "give gateway {gateway} an HTTPS listener with a certificate for the service's own host",
)
"""Cause: With `external-domain-tls`, Knative secures the hosts of its own Services. The host that
an InferenceService publishes is not one of them, so it has only the gateway's own listeners. The
finding is informational if the gateway is not in the input.

Example: `iris-predictor.demo.example.com` has HTTPS, but `iris.demo.example.com` is served in plain
text.

Fix: Add an HTTPS listener and a certificate for the published host to the gateway.
"""

LISTENER_WITHOUT_CERTIFICATE = define(
    "IC5806",
    "warning",
    "HTTPS listener without a certificate",
    "listener {name} has protocol HTTPS but no certificate, so its https URLs do not answer",
    "add tls.certificateRefs to the listener",
)
"""Cause: The API server accepts an HTTPS listener without `tls`, but the gateway cannot serve it.
Gateways of AWS and GKE are not reported, because they can use the cloud's certificates.

Example: A model's Gateway has the listener `{name: https, port: 443, protocol: HTTPS}`.

Fix: Name a TLS Secret in the listener's `tls.certificateRefs`.
"""

HTTPS_REDIRECT_BYPASSED = define(
    "IC5807",
    "warning",
    "model bypasses the redirect to HTTPS",
    "{host} answers in plain text, because its route takes precedence over the redirect in "
    "{redirect}",
    "{remedy}",
)
"""Cause: A generated route attaches to every listener that admits it. On the HTTP listener, its
exact host takes precedence over a route that redirects all hosts to HTTPS.

Example: An HTTPRoute without hostnames redirects the listener `http`, which admits routes from all
namespaces.

Fix: Restrict the HTTP listener's `allowedRoutes` to the namespace of the redirect. If ingressctl
writes the routes, you can set `ingress.httpsRedirect` instead.
"""

CERTIFICATE_EXPIRES_SOON = define(
    "IC5880",
    "warning",
    "certificate expires soon",
    "its certificate expires on {date}, and clients will then refuse to connect",
    "renew it and update the Secret, or find out why cert-manager has not renewed it",
)
"""Cause: A certificate that a gateway serves expires within 14 days. From that date, clients refuse
to connect.

Example: cert-manager has been unable to renew a wildcard certificate since its DNS credentials were
rotated.

Fix: Renew the certificate and update the Secret. With cert-manager, `kubectl describe certificate`
shows why the renewal fails.
"""

SELF_SIGNED_CERTIFICATE_IS_REPLACED = define(
    "IC5881",
    "warning",
    "self-signed certificate is replaced",
    "the controller will replace this certificate to cover {names}, and clients that trust only "
    "the old one will refuse to connect",
    "give the clients the new certificate, or set the chart value tls.secretName to your own",
)
"""Cause: The settings have a domain that the controller's self-signed certificate does not cover.
It issues a new one as soon as the change takes effect, which also serves the existing hosts.

Example: `example.org` is added to `additionalIngressDomains`, while clients pass the old
certificate to `curl --cacert`.

Fix: Fetch the certificate again after the change. To avoid the interruption, first switch to a
certificate from an authority that the clients trust.
"""
