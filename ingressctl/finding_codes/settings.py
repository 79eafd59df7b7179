"""Findings IC11xx: settings, labels and fields that are invalid, misspelled or ignored."""

from ingressctl.finding_codes.definition import define

INVALID_CONFIG = define(
    "IC1102",
    "error",
    "invalid configuration",
    "{text}",
    "fix key {key} of ConfigMap {namespace}/{name}",
)
"""Cause: A key of `inferenceservice-config` or of one of Knative's ConfigMaps cannot be parsed, or
has a value that is not allowed. Services that read the key cannot be reconciled.

Example: `ingressDomain` must be a string.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "ingressDomain": ["ml.example.com"]}
```

Fix: Correct the key that the message names. Each key of `inferenceservice-config` holds one JSON
object.
"""

UNKNOWN_CONFIG_KEY = define(
    "IC1103",
    "warning",
    "unknown configuration key",
    "unknown key {unknown!r} in {key}{guess}",
    "correct or remove the key; unknown keys are ignored",
)
"""Cause: A JSON object in `inferenceservice-config` has a key that ingressctl does not know. The
key is ignored, so a misspelled setting keeps its default.

Example: Hosts stay under `example.com`, because `ingressDomain` is misspelled.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "ingressDomian": "ml.example.com"}
```

Fix: Correct the spelling, or remove the key. See docs/reference/configuration.md for the keys.
"""

SETTING_IN_EXAMPLE = define(
    "IC1104",
    "warning",
    "setting inside _example",
    "{setting} is set only inside _example, where it has no effect",
    "move the setting out of _example",
)
"""Cause: A setting appears only inside the `_example` key of a ConfigMap. That key is
documentation, and nothing reads it.

Example: The template is indented below `_example`, so hosts do not change.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: config-network, namespace: knative-serving}
data:
  _example: |
    domain-template: "{{.Name}}-{{.Namespace}}.{{.Domain}}"
```

Fix: Move the setting up one level, so that it is a key of `data`.
"""

CONFIG_KEY_WRONG_CASE = define(
    "IC1105",
    "warning",
    "configuration key with wrong capitalization",
    "key {written!r} in {key} {means}",
    "set the key once, using KServe's capitalization",
)
"""Cause: A key in `inferenceservice-config` differs from a known key only in case. Like KServe,
ingressctl reads it anyway. If both spellings are present, one silently overrides the other.

Example: The key is read as `ingressClassName`.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressGateway": "kserve/edge", "ingressclassname": "nginx"}'
```

Fix: Keep one key, and spell it as KServe does.
"""

SETTING_PARTLY_IGNORED = define(
    "IC1106",
    "warning",
    "setting partly ignored",
    "{part!r} in {key} is ignored: {why}",
    "correct or remove the value",
)
"""Cause: One part of a setting in `inferenceservice-config` is invalid and is dropped. The rest of
the setting applies.

Example: A wildcard is not a domain, so services get no host under it.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "additionalIngressDomains": ["*.example.org"]}
```

Fix: Correct or remove the value that the message names. Here, write `example.org`.
"""

RETIRED_CONFIG_KEY = define(
    "IC1107",
    "info",
    "retired configuration key",
    "{setting} is read only by older releases of KServe",
    "keep it for as long as such a release reads this ConfigMap",
)
"""Cause: `inferenceservice-config` has a key that only older releases of KServe read. It has no
effect on ingressctl.

Example: A configuration that was kept across upgrades still has `ingressService`.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"ingressGateway": "kserve/edge",
     "ingressService": "istio-ingressgateway.istio-system"}
```

Fix: Remove the key once no such release reads the ConfigMap.
"""

UNRECOGNIZED_VISIBILITY_LABEL = define(
    "IC1110",
    "error",
    "unrecognized visibility label",
    "{key} is {value!r}, which is not a valid way to make the object private",
    "set the label {right}: cluster-local",
)
"""Cause: A label or annotation looks as if it made the object private, but KServe and Knative
ignore it. Only the exact value `cluster-local` counts, and only as a label in the object's own
`metadata`. Knative's former key `serving.knative.dev/visibility` no longer works. Until you correct
the setting, ingressctl closes the hosts that it writes. Those of KServe and Knative stay public.

Example: `private` is not a visibility.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  labels: {networking.knative.dev/visibility: private}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Set the label that the message names to `cluster-local`: `networking.kserve.io/visibility` in
Standard mode, and `networking.knative.dev/visibility` in Knative mode.
"""

VISIBILITY_LABEL_FOR_OTHER_MODE = define(
    "IC1111",
    "error",
    "visibility label for the wrong deployment mode",
    "label {written} is ignored in this deployment mode; it does not make the object private",
    "set the label {right}: cluster-local",
)
"""Cause: The object has the visibility label of the other deployment mode, which is not read here,
so the object stays public. For an InferenceService, this happens under `--compat kserve`, and in
Knative mode while KServe writes the Knative Services and ingressctl is not their networking layer.

Example: A graph in Knative mode has Standard mode's label.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
  labels: {networking.kserve.io/visibility: cluster-local}
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://scorer.example.org/score
```

Fix: Add the label that the message names. It is safe to set both labels.
"""

VISIBILITY_LABEL_IGNORED_BY_KSERVE = define(
    "IC1112",
    "warning",
    "visibility label that KServe would ignore",
    "label {written} belongs to the other deployment mode; ingressctl honors it, but KServe "
    "would make the object public",
    "also set the label {right}: cluster-local",
)
"""Cause: The object has only the visibility label of the other deployment mode. ingressctl keeps it
private, but KServe would publish it, for example if you went back to KServe.

Example: A service in Knative mode has Standard mode's label.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  labels: {networking.kserve.io/visibility: cluster-local}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Set both `networking.kserve.io/visibility` and `networking.knative.dev/visibility` to
`cluster-local`.
"""

VISIBILITY_SETTING_HAS_NO_EFFECT = define(
    "IC1113",
    "warning",
    "visibility setting has no effect",
    "{key} is {value!r}, which has no effect; the object is public by default",
    "remove the setting; only the label {right}: cluster-local changes visibility",
)
"""Cause: A visibility label or annotation has a value such as `public`. Nothing reads that value:
an object is public unless it is labeled `cluster-local`.

Example: The label changes nothing.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  labels: {networking.knative.dev/visibility: public}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Remove the setting.
"""

UNKNOWN_FIELD = define(
    "IC1120",
    "warning",
    "unknown field",
    "{kind} has no field {name!r}{guess}; an unknown field has no effect",
    "{remedy}",
)
"""Cause: The manifest has a field that its kind does not have. The API server rejects the object,
or drops or ignores the field, so the setting never takes effect.

Example: With this misspelling there is no canary, and a new model gets all traffic at once.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
    canaryTraficPercent: 10
```

Fix: Correct the name, or check the indentation if the field belongs to another level. A field is
not reported this way if the kind's CRD has it, in the cluster or in a file that you pass.
"""

UNKNOWN_KIND = define(
    "IC1121",
    "warning",
    "unknown kind",
    "unknown kind {written} is ignored; did you mean {meant}?",
    "use {meant}",
)
"""Cause: The kind and API group resemble a kind that ingressctl reads, but do not equal it. The
object is left out of every result.

Example: The kind is spelled `HTTPRoute`.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HttpRoute
metadata: {name: iris}
```

Fix: Use the kind and group that the message suggests. Kinds are case-sensitive.
"""

UNSUPPORTED_API_VERSION = define(
    "IC1122",
    "error",
    "unsupported API version",
    "{kind} is not served in version {written}; the API server would reject the object",
    "use apiVersion: {right}",
)
"""Cause: The kind exists, but not in the version that `apiVersion` names. The API server would
reject the object.

Example: InferenceService has only the version `v1beta1`.

```yaml
apiVersion: serving.kserve.io/v1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Use the `apiVersion` that the message suggests.
"""

UNSUPPORTED_KIND = define(
    "IC1123",
    "info",
    "unsupported kind",
    "ingressctl does not generate routes for {kind} yet",
    "check this object's hosts separately; the output does not include them",
)
"""Cause: The object belongs to KServe, but ingressctl derives no routes from its kind. The results
say nothing about it.

Example: A TrainedModel is loaded by KServe's controller.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: TrainedModel
metadata: {name: iris-2024}
spec: {inferenceService: iris}
```

Fix: No change is needed. If the object affects requests, review it yourself.
"""

UNSUBSTITUTED_VARIABLE = define(
    "IC1130",
    "warning",
    "unsubstituted variable",
    "the variable {variable} is not substituted, so its name is checked in place of its value",
    "define it in Flux's postBuild, which -R applies, or substitute it first with envsubst",
)
"""Cause: A manifest still contains a variable such as `${DOMAIN}`. ingressctl checks the variable's
name in place of its value, so the results may not match what is deployed.

Example: The host is only known after substitution.

```yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: api}
spec:
  parentRefs: [{name: edge}]
  hostnames: ["iris.${DOMAIN}"]
  rules: [{backendRefs: [{name: iris-predictor, port: 80}]}]
```

Fix: With Flux, define the variable in `postBuild` and pass the repository with `-R`. Otherwise
substitute first, as in `envsubst < route.yaml | ingressctl check -f -`.
"""

UNKNOWN_ANNOTATION = define(
    "IC1150",
    "warning",
    "unknown annotation",
    "unknown annotation {annotation} is ignored",
    "{remedy}",
)
"""Cause: An annotation starts with `ingressctl.dev/`, but ingressctl has none of that name, and
ignores it.

Example: The annotation is called `ingressctl.dev/tag-header`.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/tag-headers: X-Model-Tag
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Correct the name or remove the annotation. See docs/reference/configuration.md for the list.
"""

ANNOTATION_WITHOUT_EFFECT = define(
    "IC1160",
    "warning",
    "annotation without effect",
    "{annotation} is ignored: {text}",
    "{remedy}",
)
"""Cause: A known annotation has no effect here. Its value is invalid, it is on the wrong kind of
object, or it depends on another setting that is missing. A label in place of an annotation, or the
reverse, gets this finding too.

Example: Cache affinity applies only to published models, and this service publishes none.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/model-affinity: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Add what the message says is missing, here `ingressctl.dev/models`, or remove the annotation.
"""

INGRESS_ANNOTATIONS_IGNORED = define(
    "IC1165",
    "warning",
    "gateway ignores Ingress annotations",
    "{gateway} ignores {annotations}",
    "use the equivalents or the gateway's own policies, and remove the annotations once no Ingress "
    "needs them",
)
"""Cause: A service, or the setting `ingressAnnotations`, has annotations for an ingress controller,
but another gateway serves the service. They are not translated, and have no effect there.

Example: The HTTPRoute gets the default timeout of 60 seconds.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    nginx.ingress.kubernetes.io/proxy-read-timeout: "600"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --provider gateway_api
```

Fix: Use the equivalent that the message names, here `spec.predictor.timeout`. Where it names none,
use a policy of the new gateway.
"""

FIELD_MAY_BE_NEWER = define(
    "IC1170",
    "info",
    "field may be newer than ingressctl",
    "this release of ingressctl does not know the field {name!r} of {kind}, which may be "
    "newer; its effect is not checked",
    "check that the cluster's CRD has the field, and upgrade ingressctl",
)
"""Cause: The spec has a field that this release of ingressctl does not know, and that resembles no
known field. A newer release of KServe, Knative or the gateway may have added it. Its effect is not
predicted.

Example: The service uses a field of a later KServe release.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
    warmPool: {size: 2}
```

Fix: Check with `kubectl explain` that the cluster's CRD has the field. If so, upgrade ingressctl.
If not, remove the field.
"""

CONFIG_IN_UNREAD_NAMESPACE = define(
    "IC1171",
    "warning",
    "KServe does not read this ConfigMap",
    "KServe reads its configuration only in its own namespace, {read}, so this copy has no effect",
    "make the change in the ConfigMap of namespace {read}",
)
"""Cause: KServe's controller reads `inferenceservice-config` in the namespace of its Deployment.
A ConfigMap with that name in another namespace is valid, and changes nothing.

Example: Kubeflow runs KServe in `kubeflow`, and a manifest from KServe's guides names `kserve`.

Fix: Put the settings in the ConfigMap beside KServe's Deployment, and delete the copy.
"""
