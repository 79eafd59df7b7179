"""Findings IC59xx: an Istio mesh between the gateway and the pods."""

from ingressctl.finding_codes.definition import define

TLS_MODE_REFUSED = define(
    "IC5901",
    "error",
    "DestinationRule turns off required mutual TLS",
    "{rule} sets TLS mode {mode} for {host}, but {policy} requires mutual TLS; every request "
    "returns 503",
    "remove trafficPolicy.tls from the rule, or set its mode to ISTIO_MUTUAL",
)
"""Cause: A PeerAuthentication requires mutual TLS at the model's pods, but a DestinationRule makes
clients use plain text or ordinary TLS. Every request returns 503.

Example: The mesh is `STRICT`, and an old DestinationRule for `*.demo.svc.cluster.local` has
`tls: {mode: DISABLE}`.

Fix: Remove `trafficPolicy.tls` from the rule, so that Istio chooses the mode, or set it to
`ISTIO_MUTUAL`.
"""

MUTUAL_TLS_WITHOUT_SIDECAR = define(
    "IC5902",
    "error",
    "mutual TLS to pods outside the mesh",
    "{rule} sets TLS mode ISTIO_MUTUAL for {host}, whose pods are not in the mesh; every "
    "request returns 503",
    "remove trafficPolicy.tls from the rule, or give the pods a sidecar",
)
"""Cause: A DestinationRule makes clients use Istio's mutual TLS, but the model's pods are not in
the mesh and cannot answer it. Every request returns 503.

Example: A rule for `*.local` has `tls: {mode: ISTIO_MUTUAL}`, and the model has
`sidecar.istio.io/inject: "false"`.

Fix: Remove `trafficPolicy.tls` from the rule, or give the pods a sidecar.
"""

CLIENT_OUTSIDE_STRICT_MESH = define(
    "IC5903",
    "error",
    "plain text to pods that require mutual TLS",
    "{client} sends plain text, but {policy} requires mutual TLS in namespace {namespace}; "
    "requests fail or hang although the service is Ready",
    "{remedy}",
)
"""Cause: The model's pods require mutual TLS, but a client on the request's path is outside the
mesh and sends plain text. Requests fail or hang although the service is Ready.

Example: The mesh is `STRICT`, and Knative's activator runs without a sidecar.

Fix: Bring the client into the mesh as the `help` line describes. See docs/install/istio-mesh.md.
"""

POLICY_DENIES_ALL_REQUESTS = define(
    "IC5904",
    "error",
    "policy denies every request",
    "{policy} denies every request from {client} to the pods in namespace {namespace} "
    "(403, RBAC: access denied)",
    "{remedy}",
)
"""Cause: An AuthorizationPolicy denies every request from the gateway or the activator to the
model's pods, whatever its path and credentials. Clients get 403 with `RBAC: access denied`.

Example: `istio-system` has a policy with an empty spec, which denies everything in the mesh, and
the model's namespace has no ALLOW policy.

Fix: Add an ALLOW policy in the model's namespace for the client's namespace. In ambient mode, a
rule with paths or headers also needs a waypoint. See docs/install/istio-mesh.md.
"""

WEBHOOK_IN_STRICT_MESH = define(
    "IC5905",
    "error",
    "webhook requires mutual TLS",
    "{policy} requires mutual TLS at the webhook port {port}, so the API server cannot call it",
    "set the chart's mesh.mode, and keep {port} in any excludeInboundPorts annotation",
)
"""Cause: The controller's pods require mutual TLS on the webhook port. The API server is not in the
mesh, so it cannot call the webhook.

Example: The controller's namespace has sidecar injection and a `STRICT` PeerAuthentication, and the
chart was installed without `mesh.mode`.

Fix: Set the chart value `mesh.mode`, which exempts the port. If you set `excludeInboundPorts`
yourself, keep the webhook port in it.
"""

COMPARISON_BLOCKED = define(
    "IC5906",
    "warning",
    "policy blocks a rollout's comparison",
    "the plan's comparison may not reach the model: {problem}",
    "{remedy}",
)
"""Cause: A rollout plan has `compare`, and a policy on the path from the controller to the model
blocks its requests or asks for credentials. Each attempt is then inconclusive, and no new model
gets traffic. In Knative mode, the path usually leads through the activator. The level is lowered
to `info` if the result depends on an `ipBlock` or on unknown labels.

Example: Kubeflow's NetworkPolicies admit only its gateways to Knative's activator.

Fix: Follow the `help` line. Do not exempt the activator from a policy that checks credentials,
because it also forwards the requests of clients. See docs/reference/rollouts.md.
"""
