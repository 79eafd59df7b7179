"""Findings IC36xx: requests that fail or reach too far, found by tracing them."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

REQUEST_FAILS = define(
    "IC3601",
    "warning",
    "request does not reach a backend",
    "{url} fails: {problem}",
    "{remedy}; ingressctl explain {url} --trace shows each hop",
)

PRIVATE_BACKEND_EXPOSED = define(
    "IC3602",
    "warning",
    "cluster-local service behind a public route",
    "{url} exposes {service}, which is labeled cluster-local, at the public gateway {entry}",
    "bind the route to a cluster-local gateway; if this is intended, annotate it with "
    "ingressctl.dev/ignore: IC3602",
)

LOCAL_GATEWAY_IS_PUBLIC = define(
    "IC3603",
    "warning",
    "cluster-local gateway is public",
    "{reason}, so its cluster-local hosts are exposed to clients outside the cluster",
    "give the local gateway its own pods, or a port that no load balancer forwards to, such as "
    "8081",
)

GATEWAY_SELECTS_NO_PODS = define(
    "IC3604",
    "warning",
    "Gateway selects no pods",
    "the selector {selector} matches no gateway pod, so nothing listens for Gateway {entry}",
    "{remedy}",
)

SERVICE_SELECTS_NO_PODS = define(
    "IC3605",
    "warning",
    "Service selects no pods",
    "the selector {selector} of {service} matches no pod, so requests to it return 503",
    "{remedy}",
)

PORT_NOT_SERVED = define(
    "IC3606",
    "warning",
    "nothing listens on the port",
    "{problem}, so requests return 503",
    "{remedy}",
)

SERVERS_CONFLICT = define(
    "IC3607",
    "warning",
    "conflicting TLS modes on one port",
    "port {port} of the same gateway pods is {mode} in {gateway} and {other_mode} in {other}; "
    "Istio drops one of the two servers",
    "use the same protocol and TLS mode in both servers, or move one to another port",
)

KNATIVE_REJECTS_COMPONENT = define(
    "IC3608",
    "error",
    "Knative rejects a component",
    "Knative's webhook rejects the generated Service {name}, so it is never deployed: {text}",
    "{remedy}; Standard mode has no such rule",
)

WRONG_PREDICTOR_HOST = define(
    "IC3609",
    "warning",
    "predictor_host does not lead to a predictor",
    "the {component}'s --predictor_host {host} {problem}",
    "remove the argument, or set it to {right}",
)

NETWORK_POLICY_BLOCKS = define(
    "IC3610",
    "warning",
    "NetworkPolicy blocks requests",
    "{policy} blocks connections from {client} to the pods of {backend}",
    "add a rule that admits this client to the container's port (15008 in ambient mode)",
)

NETWORK_POLICY_MAY_BLOCK = define(
    "IC3611",
    "warning",
    "NetworkPolicy may block requests",
    "it is unknown whether {policy} admits connections from {client} to the pods of {backend}",
    "add a rule that admits this client, or add its Deployment and Namespace to the input",
)

SECURITY_POLICY_DETACHED = define(
    "IC3612",
    "warning",
    "SecurityPolicy does not attach",
    "{policy} {problem}, so it protects nothing there",
    "correct the policy's target; a named target must be in the policy's namespace",
)

ROUTE_MISSES_INFERENCE_PATH = define(
    "IC3613",
    "warning",
    "route carries no inference request",
    "the rules for host {host} lead to {model}, but no request reaches it as POST {sample}",
    "{remedy}",
)

ROUTE_TIMEOUT_TOO_SHORT = define(
    "IC3614",
    "warning",
    "route times out before the model",
    "the route ends requests after {limit}, but {model} has a timeout of {wanted}s",
    "set the route's timeout to at least {wanted}s",
)

PATTERN_IN_LITERAL_PATH = define(
    "IC3670",
    "warning",
    "pattern in a literal path",
    "the {kind} match {value} is compared literally, so no real request matches it",
    "remove the pattern from the path, or match by regular expression",
)
