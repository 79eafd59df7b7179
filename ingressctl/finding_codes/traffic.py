"""Findings IC30xx to IC32xx: runtimes, canaries and tags."""

from ingressctl.finding_codes.definition import define

NO_USABLE_RUNTIME = define(
    "IC3001",
    "error",
    "no usable runtime",
    "{text}",
    "{remedy}",
)
"""Cause: The pods of a component or canary cannot be built. Usually no ServingRuntime supports the
model's format, version and protocol, or the runtime that the model names is missing or disabled.

Example: No runtime selects the format `onxx`.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    model: {modelFormat: {name: onxx}, storageUri: gs://models/iris/1}
```

Fix: Correct `modelFormat`, set `model.runtime` to a runtime that supports it, or install one. If
the cluster has the runtime but your files do not, use `--against cluster`.
"""

TAG_HOST_TOO_LONG = define(
    "IC3201",
    "error",
    "tag host too long",
    "tag {tag} produces the host label {label!r} with {length} characters: must be no more "
    "than 63 characters; the untagged route is kept",
    "shorten the name, or remove the enable-tag-routing annotation",
)
"""Cause: In Knative mode, a tag is put in front of the component's name in its host, and the result
exceeds the 63 characters of a DNS label. The tag is left out, so it works neither by host nor by
header.

Example: `latest-NAME-predictor` has 66 characters.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: customer-lifetime-value-gradient-boosted-trees-eu
  annotations: {serving.kserve.io/enable-tag-routing: "true"}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Shorten the service's name, or remove the annotation `serving.kserve.io/enable-tag-routing`.
"""

CANARY_PERCENT_IGNORED = define(
    "IC3202",
    "error",
    "canaryTrafficPercent ignored",
    "canaryTrafficPercent has no effect in Standard mode; the new model receives all traffic at "
    "once",
    "{remedy}",
)
"""Cause: Only Knative mode reads `canaryTrafficPercent`. In Standard mode, an edit of the model
replaces the pods, and the new model gets all traffic. Under the default `--compat`, a new manifest
with the field is rejected with IC1302.

Example: The new model gets 100% of the traffic, not 10%.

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
    canaryTrafficPercent: 10
```

```sh
ingressctl check -f example.yaml --against none --compat kserve
```

Fix: Keep the old model in `spec.predictor`, and put the new one in `spec.canary` with a
`trafficPercent`. See docs/guides/canaries.md.
"""

SPEC_CANARY_IGNORED = define(
    "IC3203",
    "warning",
    "spec.canary ignored",
    "spec.canary has no effect in Knative mode",
    "{remedy}",
)
"""Cause: Only Standard mode reads `spec.canary`. In Knative mode, the canary is not deployed and
gets no traffic. A new manifest with the field is rejected with IC1302.

Example: A service in Knative mode was stored with `spec.canary` while no webhook validated it.

Fix: In Knative mode, put the new model in `spec.predictor` and set `canaryTrafficPercent` there.
See docs/guides/canaries.md.
"""

CANARY_BEHIND_TRANSFORMER = define(
    "IC3204",
    "warning",
    "canary behind a transformer",
    "the transformer calls {version} directly, so requests through the transformer {effect}",
    "{remedy}",
)
"""Cause: The gateway sends requests to the transformer, which calls the stable predictor's Service
directly, so the canary gets none of them. Either KServe writes the transformer's pods, its own
arguments name that Service, or no cluster-local gateway can split its calls. If it calls an alias
that has fallen back, the version with the largest share gets them all, which may be a canary.

Example: The canary gets nothing through the service's URL.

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
    containers: [{name: kserve-container, image: "registry.example.com/prepare:1"}]
  canary:
    - trafficPercent: 10
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Follow the `help` line. It has the command that points the caller at the Service
`NAME-incluster`, or the reason why the service does not have one. Knative mode splits the calls of
every caller. See docs/reference/canaries.md.
"""

TAG_ROUTING_IGNORED = define(
    "IC3205",
    "warning",
    "tag routing ignored",
    "annotation {annotation} has no effect in Standard mode",
    "enable the compatibility switch tag-routing, or use Knative mode",
)
"""Cause: KServe has no tags in Standard mode. ingressctl adds them with the switch `tag-routing`,
which is off under `--compat kserve`.

Example: The service gets no tag hosts, and the tag header is ignored.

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
ingressctl check -f example.yaml --against none --compat kserve
```

Fix: Use `--compat kserve,+tag-routing` for the controller and the CLI, or remove the annotation.
"""

CANARY_TOO_SMALL = define(
    "IC3206",
    "warning",
    "canary has too few pods for its share",
    "canary {canary} does not autoscale, and has {pods} for {share}% of the traffic; that share "
    "takes {needed} once the service needs all its {maximum} replicas",
    "set the canary's minReplicas to {needed} and the predictor's to {total}, or lower its share "
    "to {safe}% and then promote it",
)
"""Cause: In Standard mode, KServe gives a canary a fixed number of pods: its `minReplicas`, or else
its share of the predictor's `minReplicas`. Only the predictor autoscales, so the canary is
overloaded when the traffic peaks.

Example: One pod gets all requests of a service that may need twenty.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  predictor:
    maxReplicas: 20
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
  canary:
    - trafficPercent: 100
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Give the canary more pods with its `minReplicas`. KServe subtracts those from the predictor's
`minReplicas`, so raise that too. Or keep the share low, and promote the canary.
"""

TIMEOUT_EXCEEDS_MAXIMUM = define(
    "IC3210",
    "error",
    "timeout exceeds Knative's maximum",
    "{component}.timeout of {wanted} seconds exceeds {setting} ({most}), so Knative rejects "
    "the revision",
    "raise {setting} in ConfigMap config-defaults, or lower the timeout",
)
"""Cause: A component's `timeout` exceeds Knative's `max-revision-timeout-seconds`, which is 600 by
default. Knative rejects the revision, so the change is never deployed.

Example: The predictor asks for 15 minutes.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
    timeout: 900
```

Fix: Raise `max-revision-timeout-seconds` in the ConfigMap `config-defaults`, or lower the timeout.
"""

INVALID_TRAFFIC_WEIGHTS = define(
    "IC3211",
    "warning",
    "invalid traffic weights",
    "the weights of rule {rule} are {weights}; they must add up to 100 and none may be "
    "negative, or the actual split differs from the configured one",
    "lower trafficPercent in spec.canary so that the total does not exceed 100",
)
"""Cause: The weights of a generated rule do not add up to 100, or one is negative. A gateway
divides by their sum or rejects the route, so the actual split is not the one that you wrote.

Example: A service was stored with two canaries of 60% each while no webhook validated it. That
leaves -20 for the stable predictor.

Fix: Lower `trafficPercent` in `spec.canary`, so that the total does not exceed 100.
"""

KNATIVE_SPLIT_CHANGES = define(
    "IC3220",
    "info",
    "traffic split changes in the Knative Service",
    "the traffic split changes from {old} to {new}; it is set in {service}, not in the routes",
    "check that this is the split that you intend; "
    "ingressctl preview -o traffic shows it for each URL",
)
"""Cause: The change moves traffic between Knative revisions. That split is part of the Knative
Service, which KServe writes, so a diff of the routes does not show it.

Example: `canaryTrafficPercent` rises from 10 to 50 for a service that runs beside KServe. Its
VirtualService stays the same.

Fix: No change is needed. Check that the new split in the message is the one that you intend.
"""

CANARY_BEFORE_FIRST_ROLLOUT = define(
    "IC3221",
    "info",
    "canary percentage before the first rollout",
    "canaryTrafficPercent {percent} has no effect yet: {service} has no known rolled-out "
    "revision, so the first revision receives all traffic",
    "roll out a first revision, then set the percentage together with the new model; if the "
    "service is already deployed, compare with --against git:HEAD or --against cluster",
)
"""Cause: `canaryTrafficPercent` splits traffic between the latest revision and the last one that
had all of it. No such earlier revision is known, so the first revision gets everything.

Example: The service is new, or its history is not in the input.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
    canaryTrafficPercent: 10
```

Fix: Deploy the stable model first, and then set the percentage together with the new model. If the
service is already deployed, compare with `--against cluster` or `--against git:HEAD`.
"""

TAG_HAS_NO_HOST = define(
    "IC3222",
    "warning",
    "tag has no host",
    "tag {tag} has no host of its own: {text}",
    "send the header '{header}: {tag}' instead, or shorten the names or change domainTemplate",
)
"""Cause: In Standard mode, a tag's host is the domain template applied to `TAG-NAME-predictor`.
That host is too long, or the template does not use the name. The tag still works by header.

Example: With `stable-` in front, the host's first label has 65 characters.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: customer-lifetime-value-gradient-boosted
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Send the header `Knative-Serving-Tag` to the service's own host, or shorten the name of the
service or the canary.
"""

TAG_NOT_FORWARDED = define(
    "IC3223",
    "warning",
    "tag header is not forwarded",
    "the header {header} cannot select a version of {target} through the {caller}",
    "{remedy}; or call the tag's host",
)
"""Cause: A transformer and KServe's graph router make their own request to the predictor, and leave
out the tag header unless they are set to forward it. Or they call an address at which no route
reads it. ingressctl's routes and its router refuse a tag that another version could answer.
KServe's router ignores the tag if the graph has no such route. The level is info for a transformer
that does not declare the header.

Example: The transformer declares the header, but calls a host at which no route reads it.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Knative
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    canaryTrafficPercent: 0
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
  transformer:
    containers:
      - name: kserve-container
        image: example.org/iris-features:1
        env: [{name: PROPAGATE_HEADERS, value: Knative-Serving-Tag}]
```

Fix: Make the edits that the finding names. The guide to tag routing has a transformer that forwards
the header.
"""

CANARIES_BYPASSED_IN_CLUSTER = define(
    "IC3230",
    "warning",
    "in-cluster traffic bypasses the canaries",
    "requests from {caller} go directly to {version} and {effect}",
    "{remedy}",
)
"""Cause: In Standard mode, calls from inside the cluster are split at the cluster-local gateway or
by a mesh. These callers use the stable predictor's Service instead, so they never reach a canary.

Example: An Ingress cannot split the calls of a cluster-local service, so its canary gets nothing.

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
  canary:
    - trafficPercent: 10
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Follow the `help` line. It has the command that points the caller at the Service
`NAME-incluster`, or the reason why the service does not have one. Knative mode splits the calls of
every caller. See docs/reference/canaries.md.
"""

IN_CLUSTER_SPLIT_UNAVAILABLE = define(
    "IC3231",
    "warning",
    "in-cluster split unavailable",
    "annotation {annotation} has no effect: {reason}",
    "{remedy}",
)
"""Cause: The service asks for its in-cluster traffic to be split, but the provider or the
configuration offers no route that could do so. In-cluster callers reach only the stable predictor.

Example: An Ingress never sees requests from inside the cluster.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/split-in-cluster: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
  canary:
    - trafficPercent: 10
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

```sh
ingressctl check -f example.yaml --against none --provider ingress
```

Fix: Remove the obstacle that the message names. See docs/reference/canaries.md for what each
provider needs.
"""

EXPLAINER_SKIPS_CANARY = define(
    "IC3232",
    "info",
    "explanations come from the stable model",
    "the explainer calls only the stable predictor, also for predictions that a canary made",
    "promote the canary to have its predictions explained",
)
"""Cause: An explainer calls the predictor many times for one explanation, and a mix of two models'
answers would explain neither. So its calls are not split. If ingressctl manages its pods, it calls
a canary while that has all traffic.

Example: The canary makes 10% of the predictions, and none of the explanations.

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
  explainer:
    containers: [{name: kserve-container, image: "registry.example.com/explain:1"}]
  canary:
    - trafficPercent: 10
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: None is needed. Do not judge a canary by the service's explanations.
"""
