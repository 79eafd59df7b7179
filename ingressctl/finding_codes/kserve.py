"""Findings IC74xx: what KServe's own controller does, where it runs the workloads."""

from ingressctl.finding_codes.definition import define

RENAME_CAUSES_OUTAGE = define(
    "IC7401",
    "warning",
    "renaming the predictor causes an outage",
    "KServe deletes Deployment {old} before it creates {new}, so requests fail until the new "
    "pods are ready",
    "{remedy}",
)
"""Cause: In Standard mode, KServe deletes a predictor as soon as the spec no longer names it. No
route can help, because no pod is left.

Example: `spec.predictor.name` changes from `blue` to `green`, and there is no canary `green`.

Fix: Add the new name as a canary, wait until it is ready, and move all traffic to it. Then give
`spec.predictor` its name and model, and remove the canary. KServe keeps its pods.
"""

OLD_MODEL_GAINS_TRAFFIC = define(
    "IC7402",
    "warning",
    "replaced model gains traffic",
    "{backend} still serves {model} until its new pods are ready, but its share rises from "
    "{old}% to {new}% at once",
    "change only the model first, run ingressctl wait isvc/{name} -n {namespace} --for rollout, "
    "and then move the traffic",
)
"""Cause: One edit gives a predictor both another model and more traffic. KServe does not wait for
the new pods, so the old model answers the additional requests.

Example: A promotion copies the canary's model to `spec.predictor` and removes the canary. KServe
alone deletes the canary at once, and the old model has 100% while the new one loads.

Fix: Make two edits. Change the model and keep the percentages. Once the new pods are ready, move
the traffic.
"""

BACKEND_DELETED_BEFORE_ROUTE = define(
    "IC7403",
    "warning",
    "backend deleted while it has traffic",
    "KServe deletes {backend} without waiting for its {percent}% of the traffic to leave, so "
    "requests may fail for a moment",
    "{remedy}",
)
"""Cause: KServe deletes a canary or a former predictor before it updates the routes. Beside KServe,
ingressctl's webhook keeps a removed canary until it has left the routes that ingressctl writes. It
waits for none of KServe's own routes, and keeps no former predictor.

Example: On KServe alone, a canary at 50% is removed from `spec.canary`.

Fix: Move the traffic away in one edit, and remove the backend in the next. If KServe writes the
routes and gives canaries no traffic, keep the predictor's name instead.
"""

CALLER_LOSES_BACKEND = define(
    "IC7404",
    "warning",
    "caller loses its backend",
    "KServe deletes Service {old} at once, so calls from {caller} fail until it has restarted "
    "with the address of {new}",
    "keep the predictor's name, and copy the new model to spec.predictor instead",
)
"""Cause: A graph's router, a transformer and an explainer get the predictor's address when their
pods start. KServe deletes the Service of a renamed predictor while those pods still call it.

Example: A graph calls `iris`, whose canary `blue` is promoted by setting `spec.predictor.name`.

Fix: Keep the predictor's name and change its model, or let ingressctl manage the workloads.
"""

ROUTER_KEEPS_OLD_ADDRESS = define(
    "IC7405",
    "warning",
    "router keeps an old address",
    "KServe does not update this graph's router when {service} moves to {address}, so it keeps "
    "calling the old address",
    "once the service is ready, change any annotation of the graph; ingressctl beside KServe "
    "would update the router for you",
)
"""Cause: KServe resolves a step's `serviceName` only when the graph itself changes. The router then
calls a deleted Service, or skips a new transformer.

Example: With KServe alone, a Standard-mode service that a graph calls gets a transformer.

Fix: Edit the graph once the service is ready, for example with `kubectl annotate`. KServe undoes a
`kubectl rollout restart`.
"""

REMOVED_COMPONENT_KEEPS_RUNNING = define(
    "IC7406",
    "warning",
    "removed component keeps running",
    "KServe never deletes a removed {component}, so {name} keeps running{exposure}",
    "once nothing calls it, run kubectl delete {kinds} {name} -n {namespace} --ignore-not-found",
)
"""Cause: KServe leaves the objects of a removed transformer or explainer behind, and never updates
them again. Their public host still leads to the model, even after the service becomes private. The
level is `info` if no such host remains, or if the change reverts the service to a recent commit.

Example: `spec.transformer` is removed from a Knative-mode service.
`iris-transformer.demo.example.com` still answers.

Fix: Delete the objects that the finding names.
"""

FEATURE_NEEDS_INGRESSCTL = define(
    "IC7407",
    "warning",
    "feature needs ingressctl's controller",
    "KServe alone {limit}; ingressctl's controller would {feature}",
    "to see the result with ingressctl installed, add --setup {setup}",
)
"""Cause: The cluster runs KServe alone, and the manifest asks for something that only ingressctl's
controller provides. For a graph without a route, the level is `info`.

Example: A Standard-mode service has `serving.kserve.io/enable-tag-routing`. KServe restarts its
pods, but creates no host or header rule for a tag.

Fix: Install ingressctl beside KServe, or remove the setting. A rollout plan in Knative mode needs
only the installation for rollouts.
"""

AUTHENTICATION_NEEDS_INGRESSCTL = define(
    "IC7408",
    "error",
    "authentication needs ingressctl's controller",
    "KServe alone ignores {annotation}, so its hosts answer without credentials",
    "install ingressctl with the second hop, or use your gateway's own authentication",
)
"""Cause: The cluster runs KServe alone, so nothing reads ingressctl's annotations for API keys and
JWTs.

Example: `iris` has `ingressctl.dev/api-keys`, and its public host answers without a key.

Fix: Install ingressctl as in docs/guides/authentication.md, or protect the hosts with your
gateway's own policies.
"""

PRIVATE_SERVICE_STAYS_PUBLIC = define(
    "IC7409",
    "error",
    "cluster-local service stays public",
    "it is labeled cluster-local, but KServe leaves it public at {urls}",
    "{remedy}",
)
"""Cause: KServe reads only one visibility label in each deployment mode. In Standard mode, it does
not delete the routes that exist already. Nor does it pass a label to a removed component.

Example: With KServe alone, a running Standard-mode service is labeled
`networking.kserve.io/visibility: cluster-local`. Its HTTPRoutes stay, and its hosts still answer.

Fix: In Standard mode, set `networking.kserve.io/visibility`, and then delete the service's routes.
In Knative mode, set `networking.knative.dev/visibility`, and delete the Knative Services of removed
components.
"""

TAG_DROPPED_BEFORE_ROUTE = define(
    "IC7410",
    "warning",
    "tag removed while a header selects it",
    "KServe removes the tag {tag} at once, so requests with the header {header}: {tag} may get "
    "404 for a moment",
    "make clients stop sending that header first; if none does, pass --ignore IC7410",
)
"""Cause: Beside KServe in Knative mode, ingressctl's route forwards a tag's header to the tag's own
host. KServe removes that host without waiting for the route.

Example: A canary with `enable-tag-routing` is promoted while a client asks for the tag `prev`.

Fix: Let clients stop sending the header before the canary ends. Other requests are not affected.
"""

ROUTE_NOT_UPDATED = define(
    "IC7430",
    "warning",
    "KServe does not update a stored route",
    "KServe will not update {route}: {reason}",
    "{remedy}",
)
"""Cause: KServe writes only the routes that it generates itself. Releases from 0.16 to 0.21 also
take an HTTPRoute with additional hosts to be up to date, and up to 0.20 one with additional rules
or backends. That route keeps its weights, and fails requests once one of its backends is deleted.

Example: ingressctl is uninstalled while a canary has 50%. KServe leaves that split in the
HTTPRoute, and the routes of the tags and the alias stay behind.

Fix: Run the command in the `help` line. docs/install/from-kserve.md has the complete way back.
"""
