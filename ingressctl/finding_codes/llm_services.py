"""Findings IC82xx: LLMInferenceServices and InferencePools."""

from ingressctl.finding_codes.definition import define

LLM_SERVICE_NOT_ROUTED = define(
    "IC8201",
    "error",
    "KServe cannot write the route",
    "KServe will neither create nor update the route of {service}: {text}",
    "{remedy}",
)
"""Cause: KServe's controller will fail before it writes the HTTPRoute of this LLMInferenceService,
because something that the service refers to is missing or invalid. An existing route is no longer
updated.

Example: `spec.router.gateway.refs` names the Gateway `kserve/llm`, which the cluster does not have.

Fix: Create or correct the object that the message names. See docs/guides/llm-services.md.
"""

LLM_ROUTES_NOT_PREDICTED = define(
    "IC8202",
    "warning",
    "routes not predicted",
    "the routes of {service} are not checked: {text}",
    "{remedy}",
)
"""Cause: ingressctl cannot predict the routes of this LLMInferenceService, usually because a config
that it builds on is not in the input. Changes to its URLs and model names go unreported.

Example: The config `shared-router` is in another repository.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: LLMInferenceService
metadata: {name: chat}
spec:
  model: {name: llama-3, uri: "hf://meta-llama/Llama-3.1-8B-Instruct"}
  baseRefs: [{name: shared-router}]
```

Fix: Pass the LLMInferenceServiceConfig with another `-f`, or use `--against cluster`.
"""

LLM_PRESET_ASSUMED = define(
    "IC8203",
    "info",
    "KServe's preset assumed",
    "LLMInferenceServiceConfig {name} was not found, so the routes of KServe {version} are assumed",
    "pass your installation's presets with -f too; other releases have other rules",
)
"""Cause: KServe builds an LLMInferenceService's route from a preset, which is not in the input.
ingressctl uses its own copy, from the KServe version in the message. Other versions have other
rules.

Example: The file has only the service.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: LLMInferenceService
metadata: {name: chat}
spec:
  model: {name: llama-3, uri: "hf://meta-llama/Llama-3.1-8B-Instruct"}
  router: {route: {}, scheduler: {}}
```

Fix: For exact results, pass your installation's LLMInferenceServiceConfigs with another `-f`, or
use `--against cluster`.
"""

LLM_RULES_DROPPED = define(
    "IC8204",
    "warning",
    "KServe's rules dropped",
    "the route of {service} has no backend: any spec.router.route.http.spec replaces all of "
    "KServe's rules, even if it sets only hostnames",
    "write out the rules with their backendRefs; or remove that spec, and set the hostname on "
    "a listener that spec.router.gateway.refs selects with sectionName",
)
"""Cause: `spec.router.route.http.spec` replaces KServe's whole route, including its rules. A spec
with only hostnames leaves a route without any backend.

Example: The service sets a hostname and loses all its rules.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: LLMInferenceService
metadata: {name: chat}
spec:
  model: {name: llama-3, uri: "hf://meta-llama/Llama-3.1-8B-Instruct"}
  router:
    route: {http: {spec: {hostnames: [chat.example.com]}}}
    scheduler: {}
```

Fix: Remove that spec, and set the hostname on a Gateway listener that `spec.router.gateway.refs`
selects with `sectionName`. Otherwise, write out the rules with their `backendRefs`.
"""

LLM_SERVICE_NEVER_READY = define(
    "IC8205",
    "warning",
    "LLMInferenceService cannot become ready",
    "{service} will not become Ready: {text}",
    "{remedy}",
)
"""Cause: KServe creates the service's objects, but waits for a condition that cannot become true.
Either no route uses its InferencePool, or it is in a traffic group with a pool of its own, which
KServe then names in the wrong API group.

Example: The service has a scheduler, and so a pool, but no route.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: LLMInferenceService
metadata: {name: chat}
spec:
  model: {name: llama-3, uri: "hf://meta-llama/Llama-3.1-8B-Instruct"}
  router: {scheduler: {}}
```

Fix: Add `route: {}`, or remove `spec.router.scheduler`. In a traffic group, remove
`spec.router.scheduler.pool.ref`.
"""

POOL_SELECTS_NO_PODS = define(
    "IC8211",
    "warning",
    "InferencePool without pods",
    "{pool} selects no known pods with {selector}; without pods, its requests get 503",
    "{remedy}",
)
"""Cause: An InferencePool's selector matches no pods, or their workload is scaled to zero. Its
requests get 503, and do not start a pod. The level is lowered to `info` if the pods may be missing
from your files.

Example: The pool selects `app: vllm`, but the Deployment's pods have `app: chat`.

Fix: Set `spec.selector` to the pod labels in the message, or scale the workload up.
"""

PICKER_UNREACHABLE = define(
    "IC8212",
    "warning",
    "endpoint picker not found",
    "{picker}, the endpoint picker of {pool}, {problem}; without it, requests fail or go to "
    "any pod",
    "{remedy}",
)
"""Cause: The gateway asks a pool's endpoint picker which pod should get each request. The picker's
Service, its port or its pods are missing, so requests fail or, with `FailOpen`, go to any pod.

Example: `spec.endpointPickerRef` names `chat-epp`, but the Service is called `chat-picker`.

Fix: Correct the name or port in `spec.endpointPickerRef`, or deploy the picker.
"""

PICKER_TLS_MISMATCH = define(
    "IC8213",
    "warning",
    "Istio cannot connect to the endpoint picker",
    "the endpoint picker of {pool} {problem}, so requests get 500, even with FailOpen",
    "{remedy}",
)
"""Cause: Istio and the endpoint picker disagree about TLS. The stock picker serves TLS with a
self-signed certificate, while Istio sends plain text unless a DestinationRule says otherwise.
Requests get 500, even with `FailOpen`.

Example: A pool and its picker are deployed behind an Istio Gateway, without a DestinationRule for
the picker's Service.

Fix: Add a DestinationRule for the picker's host with
`tls: {mode: SIMPLE, insecureSkipVerify: true}`, or start the picker with `--secure-serving=false`
and use no such rule.
"""

PICKER_SHARED = define("IC8214", "warning", "requests use the wrong picker", "{text}", "{remedy}")
"""Cause: Requests for one InferencePool are handled by the picker of another, which knows only its
own pods. Two pools name the same picker, or the installed Istio confuses pools that share a rule or
a rule name.

Example: Two HTTPRoutes at one Istio Gateway both have a rule named `v1-completions-path`, each for
its own pool.

Fix: Run one picker for each pool. On Istio, upgrade to the version in the finding, or make the rule
names unique and give each rule one pool.
"""

POOL_NOT_SUPPORTED = define(
    "IC8215",
    "warning",
    "gateway cannot serve an InferencePool",
    "Gateway {gateway} cannot serve {pool}, so {effect}: {reason}",
    "{remedy}",
)
"""Cause: A route sends requests to an InferencePool, but the implementation behind its Gateway does
not support pools, or not as installed. The requests get 500. Envoy AI Gateway also cannot split a
rule between a pool and another backend, which is how KServe routes a traffic group.

Example: The Gateway belongs to Envoy Gateway, and Envoy AI Gateway is not installed.

Fix: Enable the support that the `help` line describes, or route to the model's Service instead of
the pool. See docs/guides/llm-services.md.
"""

LLM_KEYS_BYPASSED = define(
    "IC8221",
    "error",
    "keys would not protect an LLMInferenceService",
    "keys or a JWT cannot protect {service}: {text}",
    "{remedy}",
)
"""Cause: An LLMInferenceService has API keys or a JWT, which only the model host checks. Another
public route leads to the same pods without that check, so the keys would protect nothing.

Example: KServe's own HTTPRoute for the service is attached to a Gateway with a LoadBalancer
Service.

Fix: In `spec.router.gateway.refs`, name only a Gateway whose Service has the type ClusterIP, and
remove other public routes to the pods. See docs/guides/llm-services.md.
"""

LLM_MODEL_UNKNOWN = define(
    "IC8222",
    "warning",
    "model server lacks a published name",
    "the model server will answer 404 to requests for {model}, because it serves {known}",
    "list one of those names, or translate this one with ingressctl.dev/model-rewrite",
)
"""Cause: An LLMInferenceService publishes a model name that is neither its `spec.model.name` nor
one of its adapters. The model host forwards those requests, and the model server answers 404.

Example: The server knows only `llama-3`.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: LLMInferenceService
metadata:
  name: chat
  annotations: {ingressctl.dev/models: assistant}
spec:
  model: {name: llama-3, uri: "hf://meta-llama/Llama-3.1-8B-Instruct"}
  router: {route: {}, scheduler: {}}
```

Fix: Publish a name that the server has, or translate it, as in
`ingressctl.dev/model-rewrite: assistant=llama-3`.
"""

LLM_KEYS_NOT_CHECKED = define(
    "IC8223",
    "warning",
    "keys of an LLMInferenceService not checked",
    "keys or a JWT protect {service} only if {gateway} is private, which the files do not show",
    "pass the Gateway with its GatewayClass and EnvoyProxy, or with its Service, with another "
    "-f; or run check against the cluster",
)
"""Cause: An LLMInferenceService's keys protect it only if the Gateway of KServe's own route is
private. Your files do not show how that Gateway is exposed.

Example: The service has `ingressctl.dev/api-keys` and refers to the Gateway `kserve/internal`,
which is defined in another repository.

Fix: Pass the Gateway with its Service, or with its GatewayClass and EnvoyProxy, in another `-f`.
Otherwise, run `check` against the cluster.
"""
