"""Findings IC36xx: requests that fail or reach too far, found by tracing them."""

from __future__ import annotations

from ingressctl.core.finding_codes import codes
from ingressctl.core.finding_codes.definition import FindingDefinition

DEFINITIONS = (
    FindingDefinition(
        codes.REQUEST_FAILS,
        "warning",
        "request does not reach a backend",
        "{url} fails: {problem}",
        "{remedy}; ingressctl explain {url} --trace shows each hop",
    ),
    FindingDefinition(
        codes.PRIVATE_BACKEND_EXPOSED,
        "warning",
        "cluster-local service behind a public route",
        "{url} exposes {service}, which is labeled cluster-local, at the public gateway {entry}",
        "bind the route to a cluster-local gateway; if this is intended, annotate it with "
        "ingressctl.dev/ignore: IC3602",
    ),
    FindingDefinition(
        codes.LOCAL_GATEWAY_IS_PUBLIC,
        "warning",
        "cluster-local gateway is public",
        "{reason}, so its cluster-local hosts are exposed to clients outside the cluster",
        "give the local gateway its own pods, or a port that no load balancer forwards to, such as "
        "8081",
    ),
    FindingDefinition(
        codes.GATEWAY_SELECTS_NO_PODS,
        "warning",
        "Gateway selects no pods",
        "the selector {selector} matches no gateway pod, so nothing listens for Gateway {entry}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.SERVICE_SELECTS_NO_PODS,
        "warning",
        "Service selects no pods",
        "the selector {selector} of {service} matches no pod, so requests to it return 503",
        "{remedy}",
    ),
    FindingDefinition(
        codes.PORT_NOT_SERVED,
        "warning",
        "nothing listens on the port",
        "{problem}, so requests return 503",
        "{remedy}",
    ),
    FindingDefinition(
        codes.SERVERS_CONFLICT,
        "warning",
        "conflicting TLS modes on one port",
        "port {port} of the same gateway pods is {mode} in {gateway} and {other_mode} in {other}; "
        "Istio drops one of the two servers",
        "use the same protocol and TLS mode in both servers, or move one to another port",
    ),
    FindingDefinition(
        codes.KNATIVE_REJECTS_COMPONENT,
        "error",
        "Knative rejects a component",
        "Knative's webhook rejects the generated Service {name}, so it is never deployed: {text}",
        "{remedy}; Standard mode has no such rule",
    ),
    FindingDefinition(
        codes.WRONG_PREDICTOR_HOST,
        "warning",
        "predictor_host does not lead to a predictor",
        "the {component}'s --predictor_host {host} {problem}",
        "remove the argument, or set it to {right}",
    ),
    FindingDefinition(
        codes.NETWORK_POLICY_BLOCKS,
        "warning",
        "NetworkPolicy blocks requests",
        "{policy} blocks connections from {client} to the pods of {backend}",
        "add a rule that admits this client to the container's port (15008 in ambient mode)",
    ),
    FindingDefinition(
        codes.NETWORK_POLICY_MAY_BLOCK,
        "warning",
        "NetworkPolicy may block requests",
        "it is unknown whether {policy} admits connections from {client} to the pods of {backend}",
        "add a rule that admits this client, or add its Deployment and Namespace to the input",
    ),
    FindingDefinition(
        codes.SECURITY_POLICY_DETACHED,
        "warning",
        "SecurityPolicy does not attach",
        "{policy} {problem}, so it protects nothing there",
        "correct the policy's target; a named target must be in the policy's namespace",
    ),
    FindingDefinition(
        codes.ROUTE_MISSES_INFERENCE_PATH,
        "warning",
        "route carries no inference request",
        "the rules for host {host} lead to {model}, but no request reaches it as POST {sample}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.ROUTE_TIMEOUT_TOO_SHORT,
        "warning",
        "route times out before the model",
        "the route ends requests after {limit}, but {model} has a timeout of {wanted}s",
        "set the route's timeout to at least {wanted}s",
    ),
    FindingDefinition(
        codes.PATTERN_IN_LITERAL_PATH,
        "warning",
        "pattern in a literal path",
        "the {kind} match {value} is compared literally, so no real request matches it",
        "remove the pattern from the path, or match by regular expression",
    ),
)
