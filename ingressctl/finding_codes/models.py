"""Findings IC81xx: the model host."""

from ingressctl.finding_codes.definition import define

MODEL_NAME_CONFLICT = define(
    "IC8101",
    "error",
    "model name conflict",
    "model {model} belongs to {holder}",
    "choose another name in the annotation ingressctl.dev/models",
)
"""Cause: Two objects publish the same model name at the model host. A name has one owner, so
requests for it keep going to the object in the message.

Example: Services in the namespaces `research` and `support` both have
`ingressctl.dev/models: llama`.

Fix: Choose another name, such as `support/llama`. If the server needs the original name, translate
it with `ingressctl.dev/model-rewrite`.
"""

MODEL_NAME_NOT_ALLOWED = define(
    "IC8102",
    "error",
    "model name not allowed in the namespace",
    "namespace {namespace} may not use the model name {model}; its allowed names are: {allowed}",
    "use an allowed name, or ask an administrator to extend ingress.tenants",
)
"""Cause: The tenant policy of the namespace allows only certain model names, and this is not one of
them. The name is not published.

Example: The policy allows `support/*` in the namespace `support`, and a service there has
`ingressctl.dev/models: llama`.

Fix: Use an allowed name, or ask an administrator to extend the policy in `ingress.tenants`.
"""

MODELS_NOT_PUBLISHED = define(
    "IC8103",
    "warning",
    "models not published",
    "the models in the annotation ingressctl.dev/models are not published: {text}",
    "{remedy}",
)
"""Cause: The object lists models in `ingressctl.dev/models`, but cannot join the model host. For
example, no model host is configured, the service is cluster-local, or the annotation is invalid.

Example: `ingress.modelHost` is not set.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/models: iris
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider envoy
```

Fix: Remove the obstacle that the message names, or remove the annotation. See
docs/guides/language-models.md.
"""

HOST_RESERVED_FOR_MODELS = define(
    "IC8104",
    "error",
    "host reserved for models",
    "host {host} is reserved as ingress.modelHost",
    "rename the service or change its domain",
)
"""Cause: One of the object's hosts is the model host, which all published models share. No single
object may own it, so it is not served for this one.

Example: `ingress.modelHost` is `llm-api.example.com`, which is also the host of a service `llm` in
the namespace `api`.

Fix: Rename the service, or choose a model host that the domain template cannot produce.
"""

STREAMS_END_EARLY = define(
    "IC8111",
    "warning",
    "revision cuts long responses",
    "{what} ends every response after {limit} seconds, even a healthy stream; Knative allows "
    "{most}",
    "{remedy}",
)
"""Cause: A published model runs in a Knative revision whose timeout is below the maximum that
Knative allows. The timeout covers the whole response, so it also ends a stream that is still
producing tokens.

Example: The revision has Knative's default of 300 seconds, and a long completion is cut off after
five minutes.

Fix: Raise the component's `timeout`. In a Knative Service, raise `timeoutSeconds` and
`responseStartTimeoutSeconds`.
"""

UNKNOWN_REWRITE_BACKEND = define(
    "IC8112",
    "warning",
    "model rewrite for an unknown backend",
    "a model rewrite names {backend}, which is not a backend of the service",
    "name {known}, or remove the rewrite",
)
"""Cause: An entry of `ingressctl.dev/model-rewrite` applies to one backend, but the service has no
backend of that name. The entry is never used, so the server may get a model name that it does not
know.

Example: The entry names the canary `next`, but the canary's backend is called
`chat-next-predictor`.

Fix: Use one of the backend names in the message, or remove the entry.
"""
