"""Findings IC82xx: LLMInferenceServices and InferencePools."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

LLM_SERVICE_NOT_ROUTED = define(
    "IC8201",
    "error",
    "KServe cannot write the route",
    "KServe will neither create nor update the route of {service}: {text}",
    "{remedy}",
)

LLM_ROUTES_NOT_PREDICTED = define(
    "IC8202",
    "warning",
    "routes not predicted",
    "the routes of {service} are not checked: {text}",
    "{remedy}",
)

LLM_PRESET_ASSUMED = define(
    "IC8203",
    "info",
    "KServe's preset assumed",
    "LLMInferenceServiceConfig {name} was not found, so the routes of KServe {version} are assumed",
    "pass your installation's presets with another -f; other releases have other rules",
)

LLM_RULES_DROPPED = define(
    "IC8204",
    "warning",
    "KServe's rules dropped",
    "the route of {service} has no backend: any spec.router.route.http.spec replaces all of "
    "KServe's rules, even if it sets only hostnames",
    "write out the rules with their backendRefs; or remove that spec, and set the hostname on "
    "a listener that spec.router.gateway.refs selects with sectionName",
)

LLM_SERVICE_NEVER_READY = define(
    "IC8205",
    "warning",
    "LLMInferenceService cannot become ready",
    "{service} will not become Ready: {text}",
    "{remedy}",
)

POOL_SELECTS_NO_PODS = define(
    "IC8211",
    "warning",
    "InferencePool without pods",
    "{pool} selects no known pods with {selector}; without pods, its requests get 503",
    "{remedy}",
)

PICKER_UNREACHABLE = define(
    "IC8212",
    "warning",
    "endpoint picker not found",
    "{picker}, the endpoint picker of {pool}, {problem}; without it, requests fail or go to "
    "any pod",
    "{remedy}",
)

PICKER_TLS_MISMATCH = define(
    "IC8213",
    "warning",
    "Istio cannot connect to the endpoint picker",
    "the endpoint picker of {pool} {problem}, so requests get 500, even with FailOpen",
    "{remedy}",
)

PICKER_SHARED = define("IC8214", "warning", "requests use the wrong picker", "{text}", "{remedy}")

POOL_NOT_SUPPORTED = define(
    "IC8215",
    "warning",
    "gateway cannot serve an InferencePool",
    "Gateway {gateway} cannot serve {pool}, so its requests get 500: {reason}",
    "{remedy}",
)

LLM_KEYS_BYPASSED = define(
    "IC8221",
    "error",
    "keys would not protect an LLMInferenceService",
    "keys or a JWT cannot protect {service}: {text}",
    "{remedy}",
)

LLM_MODEL_UNKNOWN = define(
    "IC8222",
    "warning",
    "model server lacks a published name",
    "the model server will answer 404 to requests for {model}, because it serves {known}",
    "list one of those names, or translate this one with ingressctl.dev/model-rewrite",
)

LLM_KEYS_NOT_CHECKED = define(
    "IC8223",
    "warning",
    "keys of an LLMInferenceService not checked",
    "keys or a JWT protect {service} only if {gateway} is private, which the files do not show",
    "pass the Gateway with its GatewayClass and EnvoyProxy, or with its Service, with another "
    "-f; or run check against the cluster",
)
