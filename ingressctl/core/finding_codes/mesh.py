"""Findings IC59xx: an Istio mesh between the gateway and the pods."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

TLS_MODE_REFUSED = define(
    "IC5901",
    "error",
    "DestinationRule turns off required mutual TLS",
    "{rule} sets TLS mode {mode} for {host}, but {policy} requires mutual TLS; every request "
    "returns 503",
    "remove trafficPolicy.tls from the rule, or set its mode to ISTIO_MUTUAL",
)

MUTUAL_TLS_WITHOUT_SIDECAR = define(
    "IC5902",
    "error",
    "mutual TLS to pods outside the mesh",
    "{rule} sets TLS mode ISTIO_MUTUAL for {host}, whose pods are not in the mesh; every "
    "request returns 503",
    "remove trafficPolicy.tls from the rule, or give the pods a sidecar",
)

CLIENT_OUTSIDE_STRICT_MESH = define(
    "IC5903",
    "error",
    "plain text to pods that require mutual TLS",
    "{client} sends plain text, but {policy} requires mutual TLS in namespace {namespace}; "
    "requests fail or hang although the service is Ready",
    "{remedy}",
)

POLICY_DENIES_ALL_REQUESTS = define(
    "IC5904",
    "error",
    "policy denies every request",
    "{policy} denies every request from {client} to the pods in namespace {namespace} "
    "(403, RBAC: access denied)",
    "{remedy}",
)

WEBHOOK_IN_STRICT_MESH = define(
    "IC5905",
    "error",
    "webhook requires mutual TLS",
    "{policy} requires mutual TLS at the webhook port {port}, so the API server cannot call it",
    "set the chart's mesh.mode, and keep {port} in any excludeInboundPorts annotation",
)
