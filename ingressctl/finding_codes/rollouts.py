"""Findings IC70xx to IC73xx: rollouts and risky changes."""

from ingressctl.finding_codes.definition import define

RECONCILIATION_PAUSED = define(
    "IC7101",
    "info",
    "reconciliation paused",
    "{object} has the annotation ingressctl.dev/paused, so no changes are applied for it",
    "remove the annotation to resume",
)
"""Cause: The object has the annotation `ingressctl.dev/paused`, so the controller does not apply
changes to it or, for a service, to its children.

Example: A service was paused during an incident. A later edit of its canary's weight has no effect.

Fix: Remove the annotation to resume. Run `ingressctl preview` first to see what has accumulated.
"""

CHANGE_WAITS_FOR_PAUSE = define(
    "IC7105",
    "warning",
    "change waits for a pause to end",
    "{object} is paused, so no traffic moves and no pod changes until the pause ends; "
    "only hosts that must close are closed",
    "remove the annotation ingressctl.dev/paused to apply the change",
)
"""Cause: The object has the annotation `ingressctl.dev/paused`. The preview shows what happens once
you remove it. Until then, even a withdrawn canary keeps its share.

Example: The canary keeps half of the traffic.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
     ingressctl.dev/paused: "true"
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
   canary:
-    - trafficPercent: 50
+    - trafficPercent: 0
       predictor:
         name: blue
         model: {name: "", modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Remove the annotation in the same change.
"""

FIELD_MANAGER_CONFLICT = define(
    "IC7102",
    "warning",
    "field manager conflict",
    "{manager} keeps changing {fields} of {object}; pausing writes to it for {seconds} s",
    "stop the other manager from changing these fields (if it is KServe, see IC5721), or annotate "
    "the object with ingressctl.dev/paused",
)
"""Cause: Another client keeps changing fields that ingressctl manages. To end the fight, the
controller stops writing the object for a while, and the other client's values stay. If the object
is a route, its owner is not ready meanwhile.

Example: Argo CD manages a copy of a generated HTTPRoute, and reverts each change of its weights.

Fix: Remove the object from the other tool. If that tool should set the weights, annotate the
service with `ingressctl.dev/weights: external`. To leave the whole object to it, use
`ingressctl.dev/paused`.
"""

STORED_OBJECT_DIFFERS = define(
    "IC7103",
    "warning",
    "stored object differs from the applied one",
    "the API server stored {object} with different values than were applied: {fields}",
    "check for a mutating admission webhook that changes these fields",
)
"""Cause: The API server accepted a write, but stored other values than were sent. The controller
does not repeat the write, since the result would be the same.

Example: A mutating policy rewrites the registry of every image, including those in a model's
Deployment.

Fix: Exempt the generated objects from that webhook, or put the final values into the service's
spec.
"""

WRITE_REJECTED = define(
    "IC7104",
    "error",
    "write rejected",
    "the API server rejected {object}: {text}",
    "fix the reported problem; the write is retried automatically",
)
"""Cause: The API server refused a write of the controller. The cause is usually a quota, an
admission policy, a missing permission or an invalid value.

Example: The namespace's ResourceQuota allows no further Service, so the canary's Service cannot be
created.

Fix: Fix the cause in the API server's message. The controller retries by itself.
"""

MASS_CHANGE_HELD = define(
    "IC7150",
    "warning",
    "mass change held",
    "the controller in namespace {installation} is holding a change that would remove served "
    "hosts from many services; the hosts are still served",
    "revert the change, or approve it with: {command}",
)
"""Cause: A change of the routing settings would remove served hosts from many services at once. The
mass-change guard keeps those hosts until the change is approved.

Example: `ingressDomain` is changed by mistake on a cluster with 200 services.

Fix: Revert the change, or approve it with the `kubectl annotate` command in the finding. See
docs/operations/mass-change-guard.md.
"""

KEPT_PRIVATE_AFTER_UPGRADE = define(
    "IC7151",
    "warning",
    "kept private after an upgrade",
    "an earlier release of ingressctl kept this object private, and this release would publish it",
    "label it networking.kserve.io/visibility: cluster-local or exposed, or approve the upgrade",
)
"""Cause: An earlier release withheld the public hosts of a service or graph, for a reason that this
release no longer applies. The mass-change guard keeps them closed until you decide.

Example: Release 0.13 closed a service with the label `kserve.example.com/visibility: private`.

Fix: Label each such object `cluster-local` or `exposed`, or approve the upgrade to publish all that
are left. See docs/operations/mass-change-guard.md.
"""

ROLLOUT_PLAN_IGNORED = define(
    "IC7201",
    "warning",
    "rollout plan ignored",
    "the rollout plan has no effect, because {reason}",
    "{remedy}",
)
"""Cause: The service has a rollout plan, but ingressctl does not control its traffic split. In
Knative mode beside KServe, KServe writes the split. In Standard mode, KServe before 0.20 creates
no canaries, and the canary of a multi-node predictor gets no workers.

Example: The plan never starts.

```yaml
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    ingressctl.dev/rollout: "steps: [{weight: 10, pause: 5m}, {weight: 100}]"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against none --setup routes
```

Fix: In Knative mode, add `rollouts` to the chart's `write` list; see
docs/reference/rollouts-beside-kserve.md. In Standard mode, upgrade KServe to 0.20 or later, and let
ingressctl write the routes. A plan also runs on ingressctl alone (`--setup ingressctl`).
After `release-rollouts --outage`, start the controller; see docs/guides/deployers.md.
"""

STABLE_REVISION_NOT_RESTORED = define(
    "IC7202",
    "warning",
    "stable revision not restored",
    "{revision} of the {component} was not restored, so {effect}",
    "restore the Revision, or put the model that should serve in the spec and remove "
    "canaryTrafficPercent or the rollout plan",
)
"""Cause: A service was restored from a backup during a canary, but its stable Revision was not. The
latest revision gets all traffic instead of its share. If its share was 0%, nothing is served.
A service that KServe stopped has also lost that Revision, and resumes with all traffic on its
canary.

Example: The backup included InferenceServices, but not Knative's Revisions. A canary at 10% now
gets 100%.

Fix: Restore the Revision. Otherwise, put the model that should serve into the spec, and remove
`canaryTrafficPercent` or the rollout plan. See docs/operations/backup.md.
"""

GATE_WITHOUT_METRICS = define(
    "IC7203",
    "warning",
    "rollout gate cannot measure the canary",
    "gate {gate} cannot measure the canary: {problem}",
    "{remedy}",
)
"""Cause: A gate of a rollout plan has no metrics for the canary. It needs a Prometheus that the
controller lacks, a gateway cannot be read, or the series lack the backend, the response codes or
the buckets. The rollout does not start. The level is lowered to `info` if the gateway is merely
unknown.

Example: A plan has a gate with a `query`, and the chart value `prometheusUrl` is empty.

Fix: Follow the `help` line: set `prometheusUrl`, name the gateway's implementation, or give the
gate its own query. See docs/reference/rollouts.md.
"""

COMPARISON_CANNOT_RUN = define(
    "IC7204",
    "error",
    "rollout comparison cannot run",
    "the plan's comparison cannot run: {problem}",
    "{remedy}",
)
"""Cause: A rollout plan has `compare`, but its ConfigMap is missing or has no valid requests, or
the controller cannot send them to the model. No canary will get traffic. The level is lowered to
`info` if the ConfigMap is merely unknown.

Example: The second request is not JSON.

```yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: iris-requests
data:
  requests.jsonl: |
    {"instances": [[6.8, 2.8, 4.8, 1.4]]}
    {"instances": [[6.0, 3.4, 4.5, 1.6]}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  annotations:
    ingressctl.dev/rollout: |
      compare: {configMap: iris-requests}
      steps: [{weight: 100}]
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

Fix: Follow the `help` line. See docs/reference/rollouts.md.
"""

MODEL_MAY_SKIP_COMPARISON = define(
    "IC7205",
    "warning",
    "new model may get traffic before its comparison",
    "KServe starts {model} in {backend} without waiting for its {percent}% of the traffic to "
    "leave, so that model may get requests before it is compared",
    "promote or abort the canary first, and change its model in a second change",
)
"""Cause: A canary with traffic gets another model, and the rollout plan has `compare`. ingressctl
returns the canary to 0% at once, but KServe replaces its pods at the same time. A pod that is ready
before the gateway has the new weights gets requests.

Example: KServe runs the workloads. A canary has reached 100%, and the next commit changes its
`storageUri` instead of promoting it.

Fix: Promote the canary or set it to 0%, wait for the rollout, and then change the model.
"""

ROLLOUT_STARTS = define(
    "IC7206",
    "info",
    "rollout starts",
    "this starts the rollout plan: {condition}the canary gets {steps} of the traffic without "
    "another change{unchecked}",
    "follow it with ingressctl canary {name} status -n {namespace} --watch",
)
"""Cause: A service with a rollout plan gets a new canary or another model. A preview shows only the
first step, and the controller takes the others by itself.

Example: The model of a canary that was rolled back is replaced.

Fix: None is needed if the model is meant to get that traffic.
"""

LATENCY_LIMIT_ROUNDED = define(
    "IC7207",
    "warning",
    "latency gate checks a higher limit",
    "gate {gate} checks {bound} instead of {limit}, which is no bound of the gateway's buckets",
    "set max to {choices}",
)
"""Cause: A gateway counts durations in buckets, and a request is slow only if its bucket proves it.
So a gate's `max` is rounded up to the next bound. This finding assumes the default buckets of Envoy
and Istio: 0.5, 1, 5, 10, 25, 50, 100, 250 and 500 ms, and 1, 2.5, 5, 10, 30, 60, 300, 600, 1800 and
3600 s.

Example: Envoy's buckets end at 10 and 30 s. So a gate with `max: 20s` passes a model that
takes 29 s.

Fix: Use a bound as `max`, or give the gate a query for your model server's metrics.
"""

MODEL_BYPASSES_PLAN = define(
    "IC7210",
    "warning",
    "model bypasses the rollout plan",
    "a model gets traffic without the rollout plan's checks, because {problem}",
    "{remedy}",
)
"""Cause: A plan controls one canary, or in Knative mode one component. It cannot hold back an edit
of a Standard-mode predictor or of its runtime, or of a ConfigMap or Secret that the pods read. It
holds nothing back once it is removed or skipped. The webhook refuses such an edit of the service
itself (IC7215), unless it skips the plan.

Example: The new model skips the plan.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
-    ingressctl.dev/rollout: "steps: [{weight: 10, pause: 5m}, {weight: 100}]"
+    ingressctl.dev/rollout: "{skip: INC-1, steps: [{weight: 10, pause: 5m}, {weight: 100}]}"
 spec:
   predictor:
-    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
+    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Put the new model or runtime in `spec.canary`, and promote it after its rollout. To accept a
model without a rollout, add `skip: REASON` to the plan. See docs/reference/rollouts.md.
"""

MODEL_ROLLED_BACK = define(
    "IC7211",
    "warning",
    "model was rolled back",
    "the model of {canary} was rolled back {effect}: {reason}{risk}",
    "{remedy}, or raise attempt in the plan to try it again",
)
"""Cause: The manifest asks for a model that its rollout plan has rejected. An earlier one
serves once the routes have followed, and until then the message gives the rejected model's share.
Beside KServe, only the pin on Knative's Route keeps that model from serving.

Example: A model fails its comparison, and stays in the manifest.

Fix: Revert the model, which needs no rollout, or replace it. To retry it, raise `attempt` in the
plan. A model that never started is also retried after an edit of its spec, such as its resources.
If an edit of the runtime was rolled back, revert or correct that runtime instead.
"""

TRAFFIC_RETURNS_TO_PREDICTOR = define(
    "IC7212",
    "warning",
    "traffic returns to an older model",
    "{condition}this sends the traffic of canary {canary} back to the predictor's older model",
    "unless that is intended, promote the canary's model to spec.predictor, in this change or an "
    "earlier one",
)
"""Cause: A canary has all traffic, and the change replaces or removes it without promoting it. The
predictor's model serves again, at least until a new one is ready. The level is lowered to `info`
for files, which do not show whether a rollout has succeeded.

Example: The canary `v2` has reached 100%, and the next commit gives it the model `v3`. The
predictor's `v1` serves while `v3` is compared, and stays if `v3` fails.

Fix: Copy the canary's model to `spec.predictor`. The same commit may give the canary a new model.
"""

ROLLOUT_BLOCKED = define(
    "IC7213",
    "warning",
    "rollout blocked by a transformer",
    "the rollout cannot proceed, because the transformer calls only the stable predictor",
    "{remedy}",
)
"""Cause: In Standard mode, a transformer calls the predictor's Service, which has no canary pods.
No request for the service's URL would reach the canary, so the rollout waits.

Example: A service with a transformer gets a rollout plan and a canary.

Fix: Follow the `help` line to split in-cluster traffic, or use Knative mode.
"""

EDIT_REACHES_REJECTED_MODEL = define(
    "IC7214",
    "warning",
    "edit reaches only the rejected model",
    "the change of {fields} reaches only the model that was rolled back, not the one that serves",
    "revert the model in the same change",
)
"""Cause: The edited component or canary has a model that was rolled back. In Knative mode, the
manifest no longer describes the revision that serves, so an edit does not change that one.

Example: A model fails its comparison. The next commit raises the memory limit, and the pods that
serve keep the old one. Only `minReplicas` and `maxReplicas` reach them.

Fix: Put the model that serves back in the manifest. That needs no rollout.
"""

EDIT_REFUSED = define(
    "IC7215",
    "error",
    "the webhook refuses the edit",
    "{problem}",
    "{remedy}",
)
"""Cause: Both versions of the service are valid, but the edit from one to the other would fail
requests, or give traffic to a model that the rollout plan has not accepted. The message ends with
the code of that harm. From Flux, Argo CD and Helm, the webhook admits a risky port, name or share.
Against a directory, a revert is reported too, because only the cluster and Git have the history.

Example: A model was rolled back, and the next commit removes the plan.

Fix: Make one of the safe edits that the finding names. To apply the edit as it is, add the
annotation `ingressctl.dev/allow-edit` to it, with the value in the finding. That value allows no
other edit. See docs/reference/admission.md.
"""

PERCENT_OVERRIDDEN = define(
    "IC7216",
    "warning",
    "canaryTrafficPercent is overridden",
    "the value {given} has no effect, because the rollout plan sets the traffic",
    "remove the field from the manifest; to end a rollout, "
    "run ingressctl canary {name} abort -n {namespace}",
)
"""Cause: Beside KServe in Knative mode, the controller writes the plan's weights to Knative's
Route. That overrides the split which KServe derives from `canaryTrafficPercent`.

Example: During a rollout, `kubectl patch` sets the field to 0, and the canary keeps its 50%.

Fix: Leave the field out of the manifest. `ingressctl canary NAME abort` and `promote` end a
rollout.
"""

KSERVE_IGNORES_ROLLOUT = define(
    "IC7218",
    "warning",
    "KServe or Knative does not follow the rollout",
    "the rollout has halted, after two minutes of waiting for {action}",
    "{remedy}",
)
"""Cause: For two minutes, KServe has not written the service's model to the Knative Service, or
Knative has not created its Revision or applied the Route's split. The weight does not rise
meanwhile. A rollback needs Knative, but not KServe.

Example: The namespace's quota has no room for another pod, so Knative refuses KServe's update.

Fix: Start the controller that the message names, or fix what its log and the service's Events
report. Remove `serving.kserve.io/disable-auto-update` if it is set. The rollout then continues.
"""

SERVICE_STRANDED = define(
    "IC7219",
    "error",
    "service stranded without its rollout controller",
    "new models of the {component} get only {percent}% of the traffic, because "
    "{cause} for a rollout plan that no controller runs",
    "{remedy}",
)
"""Cause: Beside KServe in Knative mode, a plan pins Knative's Route, and the controller promotes
each accepted model. Without the controller or the plan, the pin stays, and an old model keeps
serving. So does a `canaryTrafficPercent` of 0 that `release-rollouts` has set.

Example: The objects of ingressctl were deleted without Helm's hooks.

Fix: Install ingressctl with rollouts again, or follow the `help` line. Removing the field gives
all traffic to the latest revision, so first replace a model that was rolled back.
"""

STABLE_MODEL_DOWN = define(
    "IC7220",
    "warning",
    "stable model is down",
    "{problem}, and the rollout plan gives the new model of {canary} only {share}%",
    "{remedy}",
)
"""Cause: The stable model cannot answer, so its share of the requests fails. The plan still holds
the new model back, and has nothing to compare it with. In Knative mode, the stable Revision may
also have been deleted, or be missing from a restore.

Example: The stable model's files were deleted, and its pod restarts. A corrected model waits at 0%.

Fix: If the new model was rolled back, revert it, which starts the accepted one again. Otherwise
run `ingressctl canary NAME promote`, or in Knative mode add `skip: REASON` to the plan. Both accept
the new model without the plan's checks.
"""

COMPONENTS_MISMATCHED = define(
    "IC7221",
    "warning",
    "components of different versions call each other",
    "the model and the {component} change together, but {effect}",
    "{remedy}",
)
"""Cause: One change edits both the model and its transformer or explainer, and a rollout plan moves
their traffic at different times. Requests fail if the two versions expect different inputs.

Example: A model gets a fifth feature, which its new transformer adds. During the plan's steps, the
old transformer sends four features to the new model.

Fix: Make the two changes compatible with both versions, and apply them one after the other. In
Knative mode, `skip: REASON` in a predictor's plan switches both components once both are ready.
"""

CANARY_NOT_SIZED = define(
    "IC7222",
    "warning",
    "KServe sizes a plan's canary",
    "KServe sizes canary {canary} from the spec, so {problem}",
    "until the promotion, set the canary's minReplicas to {pods}, and the predictor's {fields} to "
    "{total}, from which KServe subtracts the canary's",
)
"""Cause: In Standard mode beside KServe, ingressctl cannot scale a canary, and gives it only the
share that its pods can carry. KServe takes the canary's size from its `minReplicas` or its
`trafficPercent`, and subtracts that size from the predictor's `minReplicas`.

Example: A predictor has `minReplicas: 10`, and its canary has `trafficPercent: 0`. The canary gets
one pod, so the plan waits at 10%. With `minReplicas: 10` on the canary, the predictor gets one pod.

Fix: Set the canary's `minReplicas` to 10 and the predictor's to 20, so that each has 10 pods. Lower
the predictor's again in the commit that promotes or removes the canary.
"""

ROLLOUT_LACKS_PODS = define(
    "IC7223",
    "warning",
    "rollout waits for pods",
    "the rollout of {canary} has had {share}% of the traffic since {since}: {problem}",
    "remove that cause, and the rollout continues; where only room is missing, maxSurge in the "
    "plan lets the stable version give up pods",
)
"""Cause: A rollout or its rollback has waited for pods for over 15 minutes, with no move of
traffic. ingressctl never takes a service below the pods that it needs, so the wait has no end.

Example: The stable version has given up a pod, and another team's pod has taken the node.

Fix: Do what the message names, such as raising the quota or adding a node. The Events of the pods
and ReplicaSets have the details. To give up instead, revert the model. If the service can never
have one more pod, set `maxSurge: 0` in its plan.
"""

MAX_SURGE_IGNORED = define(
    "IC7224",
    "warning",
    "maxSurge has no effect",
    "the plan's maxSurge has no effect, because {sizer} sizes the pods of this service",
    "remove maxSurge; it works in Knative mode, and where ingressctl sizes the Deployments",
)
"""Cause: In Standard mode, ingressctl can size neither version if KServe manages the workloads,
or if the autoscaler class is `external`.

Example: A Standard-mode service beside KServe has a plan with `maxSurge: 1`.

Fix: Remove the field, and size the two versions in the manifest.
"""

EDIT_OVERLOADS_STABLE = define(
    "IC7225",
    "warning",
    "edit overloads the stable version",
    "this change moves the canary's {share}% of the traffic at once, but {problem}",
    "first change the plan to steps: [{{weight: 0}}], which returns the traffic as those pods "
    "become ready",
)
"""Cause: The stable version has given up pods during a rollout, and the change ends that rollout in
one move. It removes the plan, or in Standard mode it removes the canary or replaces its model. The
traffic would wait for the pods, but the switch `gradual-stable-scale-down` is off.

Example: Under a full quota, the canary has three of four pods, and a commit replaces its model.

Fix: Lower the plan's steps to 0, wait until the canary has no traffic, and then apply the change.
"""

PROMOTION_LACKS_ROOM = define(
    "IC7226",
    "warning",
    "promotion needs room",
    "the predictor needs new pods for the model of canary {canary}, which has taken its room; the "
    "canary keeps the traffic until those pods are ready",
    "add room for them; or, if the storageUri changes, also set spec.predictor.name to {canary}, "
    "which adopts the canary's pods but renames the predictor's Service",
)
"""Cause: In Standard mode, the stable version has given up pods to a canary, and the change copies
that canary's model to the predictor. Without more room, the predictor never gets enough pods.

Example: A rollout has succeeded under a full quota, and a commit moves its `storageUri` to
`spec.predictor`.

Fix: Add room until the promotion has ended. Or let that change give the predictor the canary's name
too, if no pod calls the predictor's Service by its old name. The next canary needs another name.
"""

ROLLOUT_OUTAGE = define(
    "IC7227",
    "warning",
    "rollout stops a pod first",
    "the plan has maxSurge: 0, so the service is {cost} while the model loads",
    "apply this change when the service can afford that, or add room for a pod and remove maxSurge",
)
"""Cause: With `maxSurge: 0`, a stable pod stops before the new version's pod starts. A rollback
takes a second load. In Standard mode, a promotion of an only pod takes one too, and until then only
requests that pass the split find a pod.

Example: A service has one GPU, and a commit changes its `storageUri`.

Fix: None is needed if the outage is acceptable. The status and the Events `RolloutOutageStarted`
and `RolloutOutageEnded` say when it begins and ends.
"""

STEPS_CANNOT_SPLIT = define(
    "IC7228",
    "warning",
    "one pod cannot split traffic",
    "with maxSurge: 0 and one pod, only one version runs, so the canary gets all traffic in the "
    "steps of {weights}",
    "use one step of 100 with the pause that the gates need; the comparison runs before it",
)
"""Cause: The stable version has stopped before the canary starts, so there is nothing to split. The
steps still pause, and the gates still judge them. It is `info` if the service can have more pods.

Example: A plan with the steps 10, 50 and 100 is used for a service with `maxReplicas: 1`.

Fix: Replace the steps with one of 100.
"""

GATE_MISSES_GRPC_ERRORS = define(
    "IC7240",
    "warning",
    "rollout gate cannot see gRPC errors",
    "gate {gate} cannot see a failed gRPC call, which this gateway counts as the HTTP status 200",
    "add a gate with a query for your model server's failed requests, which needs prometheusUrl",
)
"""Cause: A gRPC call fails with the HTTP status 200 and a status of its own. Only Istio's series
have that status: those of a bad request, such as `INVALID_ARGUMENT`, count as 4xx, and all others
as errors. On any other gateway, a canary that fails every call passes an `error-rate` gate.

Example: A predictor behind Kourier has a port named `h2c`, and its plan has that gate.

Fix: Add a gate with a `query` for the server's own metrics, such as Triton's
`nv_inference_request_failure`. The finding is not reported for a plan that has a query.
"""

PLAN_REACHES_PODS = define(
    "IC7250",
    "warning",
    "edit of the plan replaces pods",
    "KServe copies the rollout plan to the pods, so {effect}",
    "{remedy}",
)
"""Cause: KServe copies every annotation that its configuration does not list. Adding, approving or
removing a plan then loads the models again, and in Knative mode returns a canary to 0% meanwhile.
It also stalls Flux's health check for good. The level is `info` until the plan is edited.

Example: An approval adds a step.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
-    ingressctl.dev/rollout: "steps: [{weight: 50}]"
+    ingressctl.dev/rollout: "steps: [{weight: 50}, {weight: 100}]"
 spec:
   predictor:
     model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
```

```sh
ingressctl check -f example.yaml --against git:HEAD --setup rollouts
```

Fix: List the annotation before any service has a plan, with the command in
docs/getting-started/rollout-plans.md. An upgrade of KServe can drop the entry.
"""

SIZES_FORM_GANGS = define(
    "IC7251",
    "warning",
    "scheduler evicts a rollout's pods",
    "{name} takes the min-scale that a rollout sets for the size of a gang, and evicts every pod "
    "of a revision that stays below it for a minute",
    "unless you have done so, set gangScheduleKnative to false in KAI's pod-grouper",
)
"""Cause: The KAI Scheduler makes one gang of each Knative Revision, with its `min-scale` as the
minimum. A rollout raises that value to size both versions.

Example: The stable revision has four pods during a step, and loses one with its node. KAI evicts
the other three.

Fix: Turn off gang scheduling for Knative. No command can see that setting, so then suppress this
finding with the annotation `ingressctl.dev/ignore`.
"""

UPDATE_STOPS_ALL_PODS = define(
    "IC7252",
    "warning",
    "update stops every pod",
    "this change stops every pod of {workload} before a new one is ready, so its requests fail "
    "until that one has loaded",
    "if there is room for another pod, use a deploymentStrategy of type RollingUpdate with "
    "maxSurge: 1 and maxUnavailable: 0; otherwise apply it when no client needs the model",
)
"""Cause: The change replaces the pods of a Deployment whose strategy is `Recreate`, or whose
`maxUnavailable` covers all of them.

Example: The model changes.

```diff
 apiVersion: serving.kserve.io/v1beta1
 kind: InferenceService
 metadata:
   name: iris
   annotations:
     serving.kserve.io/deploymentMode: Standard
 spec:
   predictor:
     deploymentStrategy: {type: Recreate}
-    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
+    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
```

Fix: Use a rolling update that starts a pod first. If the model's pods hold every GPU, plan for the
outage.
"""

ABANDONED_REVISION_GAINS_TRAFFIC = define(
    "IC7290",
    "warning",
    "abandoned revision gains traffic",
    "revision {revision} was never rolled out, but gets {percent}% of the traffic until the "
    "new revision is ready",
    "change the model with canaryTrafficPercent: 0, wait until the new revision is ready, and "
    "raise or remove the field in a second change",
)
"""Cause: The change raises `canaryTrafficPercent` and also creates a new revision. Until that one
is ready, Knative gives the higher share to the previous canary, which was never rolled out.

Example: A bad canary was set to 0%. The next commit fixes the model and removes
`canaryTrafficPercent`, so the bad revision gets 100% while the fix starts.

Fix: Keep `canaryTrafficPercent` at 0 until the new revision is ready, and raise it in a second
change. ingressctl's controller makes the edit safe by itself, unless you pass `--compat kserve`.
"""

GRACE_PERIOD_CUTS_REQUESTS = define(
    "IC7291",
    "warning",
    "grace period cuts requests",
    "this change replaces pods of the {component}, which are killed after {grace} s, although "
    "a request may take {timeout} s",
    "set terminationGracePeriodSeconds above {timeout}; it protects the pods that replace "
    "these, so make that change when no long request is running",
)
"""Cause: The change replaces pods whose grace period is shorter than the component's `timeout`.
Kubernetes kills them while long requests are still running.

Example: A predictor has `timeout: 300` and `terminationGracePeriodSeconds: 30`, and its image
changes.

Fix: Set `terminationGracePeriodSeconds` above the timeout. That protects only the new pods, so make
this change when no long request is running.
"""

PORT_CHANGE_FAILS_REQUESTS = define(
    "IC7292",
    "warning",
    "port change fails requests",
    "requests to Service {name} may fail while its pods are replaced, because {cause}",
    "{remedy}",
)
"""Cause: The change moves a component to another port, and its Service cannot reach the old and the
new pods at the same time. Some requests fail during the rolling update.

Example: One edit changes both the number and the name of the container's port.

Fix: Keep the port's name, and let any running update finish first. Otherwise, start a canary with
the new port, and promote it by name.
"""
