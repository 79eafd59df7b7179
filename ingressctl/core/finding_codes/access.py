"""Findings IC80xx: authentication and rate limits."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

_ADD_HOP = "; set the chart value gateway.secondHop.enabled, or use {resources} instead"
_HOP_NEEDS = "see docs/gateways/second-hop.md for the other settings that the hop needs"

INVALID_ACCESS_SETTING = define(
    "IC8001",
    "error",
    "invalid access setting",
    "all requests are denied: {text}",
    "correct the setting",
)

UNUSABLE_KEY_SECRET = define(
    "IC8002",
    "error",
    "unusable Secret with keys",
    "requests are denied because {secret} cannot be used: {text}",
    "create or correct the Secret; the controller must watch its namespace "
    "(the chart's gateway.secretNamespaces, or --gateway-tls-namespace)",
)

KEY_SECRET_NOT_IN_INPUT = define(
    "IC8003",
    "info",
    "Secret with keys not in the input",
    "{secret} is not in the input, so its keys are unknown and `up` accepts none",
    "add the Secret to the files to test with it",
)

ACCESS_NOT_ENFORCEABLE = define(
    "IC8004",
    "error",
    "access policy cannot be enforced",
    "no public route is published, because {gateway} cannot enforce ingressctl's "
    f"authentication{_ADD_HOP}",
    _HOP_NEEDS,
)

AUTHENTICATION_REQUIRED = define(
    "IC8005",
    "error",
    "authentication required in the namespace",
    "no public route is published, because namespace {namespace} requires authentication",
    "add the annotation ingressctl.dev/api-keys or ingressctl.dev/jwt, or make it private",
)

ENABLE_AUTH_HAS_NO_EFFECT = define(
    "IC8006",
    "error",
    "enable-auth has no effect",
    "security.opendatahub.io/enable-auth has no effect when ingressctl manages the workloads, "
    "so the model is served to anonymous callers",
    "add the annotation ingressctl.dev/api-keys or ingressctl.dev/jwt, or remove this one",
)

KNATIVE_HOST_UNPROTECTED = define(
    "IC8007",
    "error",
    "Knative publishes an unprotected host",
    "{service} is public, and Knative's networking layer serves it to anonymous callers",
    "label it networking.knative.dev/visibility=cluster-local, or use ingressctl's ingress "
    "class kourier",
)

GRAPH_CALLS_PROTECTED_SERVICE = define(
    "IC8008",
    "warning",
    "public graph calls a protected service",
    "{graph} is public and has no authentication, so anyone can call {target} through it",
    "add ingressctl.dev/api-keys or ingressctl.dev/jwt to the graph, or make it cluster-local",
)

IN_CLUSTER_PROTECTION_IS_INCOMPLETE = define(
    "IC8009",
    "warning",
    "in-cluster protection is incomplete",
    "{text}",
    "see the guide to authentication, under In-cluster calls",
)

URL_LOSES_ITS_AUTHENTICATION = define(
    "IC8010",
    "warning",
    "URL loses its authentication",
    "after this change, anonymous callers can reach {urls}",
    "keep its key or JWT annotation, or make the gateway's policy cover these URLs",
)

ACCESS_ANNOTATION_MISPLACED = define(
    "IC8011",
    "error",
    "misspelled or misplaced access annotation",
    "{annotation} protects nothing: {text}",
    "{remedy}",
)

FOREIGN_BACKEND_EXPOSED = define(
    "IC8012",
    "error",
    "route would expose another namespace",
    "no public route is published, because {text}",
    "publish the service from its own namespace, or give the rule a host and a rewriteHost",
)

PARTIAL_PROTECTION = define(
    "IC8041",
    "warning",
    "policy protects only some hosts",
    "{policy} protects {protected}, but anyone can reach the same service at {open}",
    "{remedy}",
)

RATE_LIMIT_NOT_ENFORCED = define(
    "IC8051",
    "warning",
    "rate limit is not enforced",
    "the service is published without a limit, because {gateway} cannot enforce one; set the "
    "chart value gateway.secondHop.enabled, or use your gateway's own rate limits",
    _HOP_NEEDS,
)

ANNOTATION_WITHDRAWS_ROUTE = define(
    "IC8052",
    "error",
    "annotation would withdraw a served route",
    "the service would lose its public routes, because {gateway} cannot enforce ingressctl's "
    f"authentication{_ADD_HOP}",
    _HOP_NEEDS,
)
