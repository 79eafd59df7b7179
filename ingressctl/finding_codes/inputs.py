"""Findings IC12xx to IC19xx: deployment modes, admission, workloads and repositories."""

from ingressctl.finding_codes.definition import define

UNKNOWN_DEPLOYMENT_MODE = define(
    "IC1201",
    "warning",
    "unknown deployment mode",
    "annotation {annotation} is ignored: {value!r} is not a deployment mode",
    "use Standard or Knative (before KServe 0.16, RawDeployment or Serverless)",
)
"""Cause: The annotation `serving.kserve.io/deploymentMode` names no deployment mode. It is ignored,
and the service gets the default mode.

Example: Mode names are case-sensitive.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations: {serving.kserve.io/deploymentMode: standard}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Write `Standard` or `Knative`. Their former names, `RawDeployment` and `Serverless`, work too.
"""

NO_DEFAULT_DEPLOYMENT_MODE = define(
    "IC1202",
    "warning",
    "no default deployment mode",
    "inferenceservice-config has no deploy key; assuming Knative mode",
    "set deploy.defaultDeploymentMode",
)
"""Cause: The service names no deployment mode, and `inferenceservice-config` has no `deploy` key
with a default. ingressctl assumes Knative mode.

Example: The ConfigMap has only the key `ingress`.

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

Fix: Add `deploy: '{"defaultDeploymentMode": "Standard"}'` to the ConfigMap, or annotate the service
with `serving.kserve.io/deploymentMode`.
"""

DEFAULT_RUNTIME_ASSUMED = define(
    "IC1203",
    "info",
    "default runtime assumed",
    "the input has no runtime for the model; assuming that {runtime} is installed",
    "add the cluster's runtimes to the input to see the actual images",
)
"""Cause: The input has no ServingRuntime for the model's format, so ingressctl assumes that
KServe's default runtime for it is installed. The image, arguments and ports of your real runtime
are not checked.

Example: The file has a model and nothing else.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: No change is needed. To check against the real runtimes, add them with another `-f`, or use
`--against cluster`.
"""

STORAGE_CONTAINER_ASSUMED = define(
    "IC1204",
    "info",
    "storage container assumed",
    "KServe has no built-in support for {uri}; assuming a ClusterStorageContainer handles it",
    "add the cluster's ClusterStorageContainers to the input, or correct the URI",
)
"""Cause: `storageUri` has a scheme that KServe cannot download by itself, and the input has no
ClusterStorageContainer. ingressctl assumes that the cluster has one for the scheme.

Example: The scheme needs a custom storage initializer.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: "model-registry://iris/v1"}
```

Fix: Correct the scheme if it is misspelled. Otherwise add the ClusterStorageContainer to the input.
"""

WRONG_FIELD_TYPE = define("IC1301", "error", "wrong field type", "{text}", "correct the field")
"""Cause: A field has a value of the wrong type, such as a string in place of a number. The object
cannot be read, so it is not reconciled.

Example: A stored InferenceService has `timeout: "60"`, a string, because its CRD does not validate
that field.

Fix: Correct the field that the message names. In YAML, look for a missing `-` or for quotes around
a number.
"""

REJECTED_AT_ADMISSION = define(
    "IC1302",
    "error",
    "rejected at admission",
    "{text}",
    "{remedy}",
)
"""Cause: The object breaks a rule that the admission webhook enforces, so `kubectl apply` would
fail. Without the webhook, the controller refuses to apply the spec.

Example: A canary cannot have more than 100% of the traffic.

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
  canary:
    - trafficPercent: 120
      predictor:
        name: blue
        model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Correct the field that the message names. Its `help` line gives the allowed values.
"""

CONFIG_KEY_IGNORED = define(
    "IC1303",
    "warning",
    "configuration key ignored",
    "key {key} cannot be parsed; using its defaults",
    "fix the JSON in this key",
)
"""Cause: An optional key of `inferenceservice-config` is not valid JSON. Like KServe, ingressctl
ignores the whole key and uses its defaults.

Example: JSON allows no trailing comma.

```yaml
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressGateway": "kserve/edge"}'
  service: '{"serviceClusterIPNone": true,}'
```

Fix: Correct the JSON in that key.
"""

RECONCILE_FAILED = define(
    "IC1304",
    "error",
    "reconcile failed",
    "{text}",
    "{remedy}; nothing is generated for this object until then",
)
"""Cause: Reconciling the object failed for a reason that has no code of its own. Nothing new is
generated for the object until the error is gone.

Example: Under `--compat kserve`, a service in Standard mode fails with
`failed to get entry point service` if its predictor's Service does not exist.

Fix: Fix the error in the message. On a cluster, `ingressctl describe` shows the state of the object
and of its children.
"""

SETTING_FOR_OTHER_MODE = define(
    "IC1310",
    "warning",
    "setting for the other deployment mode",
    "{setting} has no effect in {mode} mode, which {services}",
    "in that mode, set {alternative}",
)
"""Cause: The change edits a host setting that only one deployment mode reads, and some services are
in the other mode. Standard mode reads `inferenceservice-config`, and Knative mode reads
`config-domain` and `config-network`. This is a warning only if no service reads the edited setting.

Example: The service is in Knative mode, so its host does not move.

```diff
 apiVersion: v1
 kind: ConfigMap
 metadata: {name: inferenceservice-config, namespace: kserve}
 data:
-  ingress: '{"ingressGateway": "kserve/edge", "ingressDomain": "example.com"}'
+  ingress: '{"ingressGateway": "kserve/edge", "ingressDomain": "example.org"}'
 ---
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata: {name: iris}
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Also edit the setting that the message names for the other mode.
"""

CLUSTER_WARNS = define(
    "IC1311",
    "warning",
    "warning from the cluster",
    "the cluster warns: {text}",
    "correct the manifest; kubectl apply would succeed with the same warning",
)
"""Cause: The API server accepted the object in a dry run, but a webhook or an admission policy
returned a warning.

Example: A ValidatingAdmissionPolicy with the action `Warn` requires a label that the service lacks.

Fix: Follow the message, or ask the owner of the policy.
"""

OBJECT_NEEDS_KSERVE = define(
    "IC1401",
    "warning",
    "object needs KServe",
    "{what} is served only by {controller}, which ingressctl does not replace",
    "keep that controller running, or migrate the object before you remove it",
)
"""Cause: ingressctl manages the workloads, but the input has an object that only another controller
serves, such as a TrainedModel or a predictor in ModelMesh mode. It stops working if you remove that
controller.

Example: Only KServe's controller loads a TrainedModel.

```yaml
apiVersion: serving.kserve.io/v1alpha1
kind: TrainedModel
metadata: {name: iris-2024}
spec: {inferenceService: iris}
```

```sh
ingressctl check -f example.yaml --against none --setup ingressctl
```

Fix: Keep that controller running, or migrate the object first. A TrainedModel can become an
InferenceService of its own.
"""

WORKLOAD_SETTING_HAS_NO_EFFECT = define(
    "IC1402",
    "warning",
    "workload setting has no effect",
    "{text}",
    "{remedy}",
)
"""Cause: A setting for the model's pods or autoscaler is accepted, but has no effect in this
deployment mode, or ingressctl does not implement it. Knative's autoscaling annotations in Standard
mode get the level `info`, except `min-scale` and `max-scale`. Or the running controller ignores a
setting, which then takes effect at an upgrade or a take-over.

Example: Standard mode cannot scale to zero.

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
    minReplicas: 0
```

Fix: Use the alternative that the message names, or remove the setting. To scale to zero, use
Knative mode.
"""

UNUSED_SUPPRESSION = define(
    "IC1501",
    "info",
    "unused suppression",
    "suppression {written} matches no finding",
    "remove the suppression",
)
"""Cause: A suppression, from `--ignore` or the annotation `ingressctl.dev/ignore`, matches no
finding. The problem is gone, or the code or object is misspelled.

Example: The service has no canary any more.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/ignore: IC3230
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Remove the suppression, so that it cannot hide a later problem.
"""

DUPLICATE_OBJECT = define(
    "IC1502",
    "warning",
    "duplicate object",
    "the object is also defined at {earlier}; the last definition is used",
    "remove one of the definitions, or with -R, name what you deploy with --root",
)
"""Cause: The input has two definitions of a model, or of an object that is related to one.
ingressctl uses the later definition, but your deployer may use the other one, or refuse both.
`preview` reports only a new or changed duplicate.

Example: A manifest was copied without changing its name.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Remove or rename one definition. If the two belong to different environments, check each
environment separately. Text output groups the copies, and `-o json` lists each one.
"""

SAMPLES_OMITTED = define(
    "IC1503",
    "info",
    "findings about samples omitted",
    "omitted {count} about objects in {folders} that no model uses",
    "name what you deploy with --root, or list them with --show-all",
)
"""Cause: `check -R` read a folder whose name suggests that it is not deployed, such as `samples`,
`examples` or `third_party`. Its objects have findings, but none of them is related to a model.
A comparison with a baseline omits nothing.

Example: The repository has a copy of Istio's release, whose samples define one Service many times.

Fix: Name the folders that you deploy with `--root`, or as `roots` in `.ingressctl.yaml`.
"""

DEPLOYMENT_MODE_CANNOT_CHANGE = define(
    "IC1601",
    "warning",
    "deployment mode cannot change",
    "annotation {annotation} requests {asked} mode, but the service stays in {kept} mode, as "
    "recorded in its status",
    "revert the annotation and create a second service in that mode; to delete and recreate "
    "this one takes it offline",
)
"""Cause: The annotation `serving.kserve.io/deploymentMode` asks for another mode than the one in
the service's status. A service keeps the mode in which it was first deployed.

Example: The service was created in Knative mode, and stays there.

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
status: {deploymentMode: Knative}
```

```sh
ingressctl check -f example.yaml --against none --assume ready
```

Fix: Revert the annotation. Create a second service in the new mode, point a DomainMapping of the
old host to it, make the first private, and then delete it. See docs/reference/gateways.md.
"""

UNKNOWN_OBJECTS_CHANGED = define(
    "IC1701",
    "warning",
    "change not checked",
    "the change to {files} is not checked: {cause}",
    "{remedy}",
)
"""Cause: The change may affect requests in a way that ingressctl does not evaluate. Examples are an
authorization policy, a header filter, and a chart that cannot be rendered. The finding does not
mean that the change is wrong.

Example: A pull request edits an EnvoyFilter that applies to a model's gateway. `check` cannot tell
which requests still pass.

Fix: Review the files that the message names, and then accept the change with the token that `check`
prints. See docs/reference/pull-request-gate.md for what is checked.
"""

UNDEFINED_FLUX_VARIABLE = define(
    "IC1702",
    "warning",
    "variable that Flux cannot substitute",
    "postBuild has no value for {variable}; Flux rejects the whole Kustomization, and before "
    "kustomize-controller 1.9 substitutes an empty string",
    "define the variable, or write ${variable} to keep it",
)
"""Cause: A Flux Kustomization has `postBuild` substitution, and one of its manifests uses a
variable that has no value. Flux rejects the whole Kustomization. Before kustomize-controller 1.9,
it substitutes an empty string.

Example: A container's arguments contain `${HOME}`, which is meant for its shell. Flux tries to
substitute it.

Fix: Define the variable in `postBuild.substitute` or `substituteFrom`. To keep the text as it is,
write `$${HOME}`.
"""

VERDICT_DEPENDS_ON_SETUP = define(
    "IC1710",
    "warning",
    "verdict depends on the set-up",
    "the set-up is not stated, and with --setup {setups} the check fails with {other}: {problem}",
    "pass your cluster's --setup, or set controller.setup in the baseline's .ingressctl.yaml",
)
"""Cause: Neither the flags, the project file nor the objects show whether KServe or ingressctl runs
the services. `check` then tries each possible set-up, and one of them has a leak, an outage or a
wrong model that the default one lacks.

Example: A pull request labels a running Standard-mode service cluster-local. ingressctl would close
its hosts, but KServe alone leaves them open.

Fix: State the set-up with `--setup`, or once for the repository in `.ingressctl.yaml`. The check
then reports only what applies to your cluster. docs/concepts.md describes the set-ups.
"""

DEPLOYED_PATH_MISSING = define(
    "IC1760",
    "warning",
    "deployed path is missing",
    "the path {directory} is not in the repository, so nothing in it is deployed or updated",
    "correct the path, or delete the object that names it",
)
"""Cause: A Flux Kustomization or an Argo CD Application names a path that the repository does not
have. Nothing under that path is deployed or updated.

Example: A pull request renames `apps/iris` to `models/iris`, but the Kustomization still has
`path: ./apps/iris`.

Fix: Correct the path in the same change, or delete the object that names it.
"""

DUPLICATE_KEY_BREAKS_BUILD = define(
    "IC1761",
    "error",
    "duplicate key breaks the build",
    "the key {key} occurs twice, so kustomize and Flux refuse the whole kustomization",
    "remove one of them",
)
"""Cause: A YAML mapping has the same key twice, in a file that kustomize builds. kustomize and Flux
then refuse the whole kustomization, not only that file.

Example: After a merge, a manifest's `metadata` has two `annotations` keys.

Fix: Merge the two entries into one. The finding has the file and the line.
"""

KNATIVE_SETTING_IS_DISCOURAGED = define(
    "IC1920",
    "warning",
    "Knative setting is discouraged",
    "{text}",
    "{remedy}",
)
"""Cause: A Knative object or ConfigMap has a setting that Knative accepts, but that is ignored or
does not do what it suggests.

Example: Capabilities are case-sensitive, so this container drops none.

```yaml
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: iris}
spec:
  template:
    spec:
      containers:
        - image: registry.example.com/iris:1
          securityContext: {capabilities: {drop: [all]}}
```

Fix: Follow the `help` line of the finding. Here, write `ALL`.
"""
