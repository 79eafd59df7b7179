"""Findings IC745x: what the cluster's release of KServe lacks."""

from ingressctl.finding_codes.definition import define

RELEASE_LACKS_FEATURE = define(
    "IC7450",
    "warning",
    "feature needs a later KServe release",
    "{feature} needs {since}; on {release}, {fallback}",
    "{remedy}",
)
"""Cause: A manifest or the configuration relies on a feature that the cluster's release of KServe
lacks, so the prediction leaves it out. docs/reference/kserve-releases.md lists the features. The
level is `info` if only a published address or the traces differ.

Example: KServe 0.20 starts the pods of `spec.canary`, but routes no request to them.

Fix: Follow the `help` line. If the set-up line names the wrong release, pass `--kserve-release`.
"""

RELEASE_LACKS_FIELD = define(
    "IC7451",
    "error",
    "field needs a later KServe release",
    "{field} needs {since}; on {release}, the API server rejects or drops it, or the controller "
    "ignores it",
    "remove the field, or upgrade KServe",
)
"""Cause: The release has no such field. With KServe's full CRD, `kubectl apply` fails, and clients
without strict validation lose the field. The minimal CRD stores it, without any effect. The
prediction shows the rest of the manifest.

Example: A service has `spec.canary`, and the cluster runs KServe 0.19.

Fix: Remove the field, or upgrade KServe.
"""

RELEASE_LACKS_MODE_NAME = define(
    "IC7452",
    "error",
    "mode name needs a later KServe release",
    "the mode {name} needs {since}; {release} runs this in the mode {actual}{effect}",
    "{remedy}",
)
"""Cause: Up to 0.15, KServe knows the modes only as `RawDeployment` and `Serverless`, and uses its
default for any other name. Each mode reads its own visibility label, so a model that was meant to
be private can be public. The level is `info` if the name does no harm.

Example: On KServe 0.15.2, a service has the mode `Standard` and the label
`networking.kserve.io/visibility: cluster-local`. It runs as `Serverless`, with a public host.

Fix: Write `RawDeployment` or `Serverless`. If the service exists, first set the annotation to the
mode in its status, since KServe can neither update nor delete it until then.
"""

RELEASE_REJECTS_UPDATES = define(
    "IC7453",
    "warning",
    "KServe rejects every update of a service",
    "{release} records the mode as {recorded} and compares it with {annotated} as text, so it "
    "rejects every update; {since} accepts both names",
    "{remedy}",
)
"""Cause: From 0.15.1 to 0.18, KServe's webhook requires the mode annotation to be spelled like
`status.deploymentMode`, although the controller accepts two names for each mode.

Example: A service is created on KServe 0.16 with the mode `RawDeployment`, which its status records
as `Standard`.

Fix: Make the two agree as the `help` line says, or upgrade to KServe 0.19.
"""

KSERVE_OVERWRITES_ROUTE = define(
    "IC7454",
    "error",
    "KServe overwrites another owner's route",
    "{kind} {namespace}/{name} is not owned by {owner}, but KServe overwrites it with that "
    "service's route",
    "give the existing object or the service another name",
)
"""Cause: KServe replaces the spec of a route object that has the name of one of its own, and
reverts every later edit. `explain` follows the spec that KServe writes. From 0.22 on, it spares an
HTTPRoute that has another controller, and reports `HTTPRouteConflict` (IC5101) instead.

Example: With KServe alone, a VirtualService `iris` adds a response header, and a Knative-mode
service `iris` is created in its namespace.

Fix: Rename your object, and give it hosts of its own.
"""

CANARY_BLOCKS_UPDATES = define(
    "IC7455",
    "warning",
    "KServe rejects the next apply of a canary",
    "KServe accepts this canary in a new service, but not when the manifest is applied again or "
    "edited: {text}",
    "{remedy}",
)
"""Cause: KServe's CRD requires a few fields of a canary that it does not require of the predictor,
above all the `name` of its model. From 0.21, KServe's webhook adds them only together with another
default, as it does when the service is created. Flux applies every manifest in each sync, so the
rejection stops all of them. Where ingressctl's webhook runs beside KServe, it adds the fields.

Example: On KServe 0.21 alone, a service is created with a canary whose `model` has no `name`.

Fix: Add `name: ""` to the canary's `model`. The empty name restarts no pod, and stays valid if you
copy the model to `spec.predictor`.
"""

DEFAULT_MODE_LOCKS_SERVICE = define(
    "IC7457",
    "error",
    "The default mode makes KServe reject every update of a service",
    "the service stays in {recorded} mode, but KServe's webhook annotates it with the default "
    "mode {default}, and so rejects every update",
    "{remedy}",
)
"""Cause: A service keeps the mode in `status.deploymentMode`. Without a mode annotation, KServe's
webhook adds the default one to each update, and then rejects the update as a change of the mode.

Example: `defaultDeploymentMode` changes from `Knative` to `Standard` while a service without the
annotation is running.

Fix: Annotate the running services with their mode before you change the default.
"""

RELEASE_MISREADS_STORED_MODE = define(
    "IC7458",
    "warning",
    "KServe no longer updates a service's Deployment",
    "{release} does not recognize the stored mode RawDeployment, so it reconciles the predictor as "
    "a Knative Service and no longer updates its Deployment; {since} accepts both names",
    "{remedy}",
)
"""Cause: KServe 0.16 renamed the modes, but keeps the status that 0.15 wrote. Up to 0.18, its
controller compares that status with `Standard` as text. The prediction still shows Standard mode.

Example: A service is created in the mode `RawDeployment` on KServe 0.15.2, which is then upgraded
to 0.16.

Fix: After the upgrade, patch the status as the `help` line says. Or upgrade directly to 0.19.
"""

RUNNING_SERVICE_CHANGES_MODE = define(
    "IC7459",
    "warning",
    "a running service changes its mode",
    "this release of KServe records no mode, so the running service moves from {old} to {new} "
    "mode and gets other URLs; whether its old objects keep serving is not checked",
    "annotate the service with serving.kserve.io/deploymentMode: {old}, or delete and recreate it, "
    "which takes it offline",
)
"""Cause: Before 0.15.1, KServe resolves the deployment mode at every reconcile. A new default or
annotation therefore also moves the running services. KServe deletes none of their old objects,
some of which have the names that the new mode needs.

Example: On KServe 0.14, `defaultDeploymentMode` changes from `Serverless` to `RawDeployment` while
a service without the annotation is running.

Fix: Annotate the running services with their mode before you change the default.
"""
