"""Findings IC6xxx: InferenceGraphs."""

from ingressctl.finding_codes.definition import define

GRAPH_SETTING_HAS_NO_EFFECT = define(
    "IC6001",
    "warning",
    "graph setting has no effect",
    "{text}",
    "{remedy}",
)
"""Cause: An InferenceGraph has a node or field that is valid, but that its router never uses. Or
the running controller ignores an annotation, which then takes effect at an upgrade or a take-over.

Example: No step refers to the node `audit`.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://scorer.example.org/score
    audit:
      routerType: Sequence
      steps: [{serviceUrl: "http://audit.example.org/log"}]
```

Fix: Remove the setting, or add what it needs. Here, add a step with `nodeName: audit`.
"""

STEP_TARGET_UNAVAILABLE = define(
    "IC6002",
    "warning",
    "step target unavailable",
    "{text}",
    "create the target or correct its name; the graph is not ready until then",
)
"""Cause: A step names an InferenceService or graph that does not exist in the graph's namespace,
has no address yet, or speaks only gRPC. The graph is not ready until every step can be called.

Example: The input has no service `iris`.

```yaml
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

Fix: Create the service or correct the name. If it is defined in another file, add that file to the
input.
"""

STEP_CALLS_PUBLIC_HOST = define(
    "IC6003",
    "warning",
    "step calls a public host of the cluster",
    "the step calls {host}, a public host of this cluster, instead of using serviceName; the "
    "request detours through the gateway or fails",
    "replace serviceUrl with serviceName, set to the name of the InferenceService",
)
"""Cause: A step's `serviceUrl` has a public host of this cluster. The request leaves through the
gateway and comes back, or fails if the router cannot resolve the host or has no credentials.

Example: The URL was copied from the service's status.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://iris.default.example.com/v1/models/iris:predict
```

Fix: Replace `serviceUrl` with `serviceName`. For a service in another namespace, use its
cluster-local URL.
"""

INVALID_INITIAL_SCALE = define(
    "IC6004",
    "warning",
    "invalid initial scale",
    "annotation {annotation} is dropped because Knative would reject the value {value!r}",
    "use an integer; 0 requires allow-zero-initial-scale in config-autoscaler",
)
"""Cause: The graph's annotation `autoscaling.knative.dev/initial-scale` has a value that Knative
would reject. It is dropped, and the router starts with Knative's default number of pods.

Example: Knative does not allow 0 by default.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
  annotations: {autoscaling.knative.dev/initial-scale: "0"}
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://scorer.example.org/score
```

Fix: Use a positive integer, or set `allow-zero-initial-scale` in the ConfigMap `config-autoscaler`.
"""

STEP_CALLS_ROUTER = define(
    "IC6005",
    "warning",
    "step calls a graph router instead of a model",
    "{host} is the Service of {graph}, so the step reaches that graph's router, not a model",
    "refer to the InferenceService with serviceName, or rename the graph",
)
"""Cause: A step's URL has a model's path, but its host is the Service of an InferenceGraph. The
step calls that graph's router, which may be its own.

Example: The graph and the model were both meant to be called `pipeline`.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://pipeline.default.svc/v1/models/pipeline:predict
```

Fix: Refer to the model with `serviceName`, or rename the graph.
"""

STEP_URL_FAILS = define(
    "IC7170",
    "warning",
    "step URL does not answer",
    "the step's request to {url} fails: {problem}",
    "{remedy}",
)
"""Cause: A graph step's `serviceUrl` names a Service in the cluster, and the request to it would
fail. The Service or the port does not exist, or its route leads nowhere.

Example: The URL has the container's port, but the Service listens on 80.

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
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceUrl: http://iris-predictor:8080/v1/models/iris:predict
```

Fix: Correct the URL, or use `serviceName`, which follows the service's address and protocol.
"""

GRAPH_NOT_PUBLISHED = define(
    "IC6010",
    "warning",
    "graph stays unpublished",
    "the graph {graph} gets no public host, because {cause}",
    "label the graph {label}=cluster-local to keep it private; only if "
    "anyone may call its steps through it, use networking.kserve.io/visibility=exposed",
)
"""Cause: A router calls its steps inside the cluster, so a public graph would let anyone call a
service that is private or needs credentials. That includes the steps of the graphs that it calls,
a service that leaves out one of the graph's gateways, and one that the controller cannot read.
A Standard-mode graph that KServe ran before ingressctl had no public host, and gets none either.

Example: `pipeline` has no visibility label, and calls a private service.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  labels: {networking.kserve.io/visibility: cluster-local}
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
  annotations: {serving.kserve.io/deploymentMode: Standard}
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceName: iris
```

Fix: Set the graph's label `networking.kserve.io/visibility` to `cluster-local`, or to `exposed` if
it should be public. Giving the graph its own API keys or JWT publishes it too.
"""

GRAPH_AWAITS_DECISION = define(
    "IC6011",
    "warning",
    "public graph awaits its owner's decision",
    "the graph was already public and stays so for now, although it calls {target}",
    "label the graph {label}=cluster-local to close its host, or "
    "networking.kserve.io/visibility=exposed to keep it",
)
"""Cause: The graph's host was served before an upgrade or a takeover, and may be meant as a public
front for private models. It stays open until you label the graph. It closes at once if the graph
comes to reach anything else that is private or needs credentials.

Example: ingressctl 0.12 published `pipeline`, which calls the private service `iris`. You upgrade.

Fix: Set the graph's label `networking.kserve.io/visibility` to `cluster-local` or to `exposed`. To
close it in Knative mode, use `networking.knative.dev/visibility`.
"""

GRAPH_CANNOT_BE_CLOSED = define(
    "IC6012",
    "error",
    "Knative publishes a graph with a private step",
    "Knative's networking layer publishes the graph, although it calls {target}",
    "label the graph networking.knative.dev/visibility=cluster-local; only if anyone may call its "
    "steps through it, use networking.kserve.io/visibility=exposed",
)
"""Cause: The graph reaches a service that is private or needs credentials. ingressctl cannot close
its host, because KServe writes the graph's Knative Service and another controller its routes.

Example: Beside KServe and net-istio, the Knative-mode graph `pipeline` calls the private `iris`.

Fix: Label the graph `networking.knative.dev/visibility: cluster-local`, or
`networking.kserve.io/visibility: exposed` if it should be public.
"""
