"""Findings IC6xxx: InferenceGraphs."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

GRAPH_SETTING_HAS_NO_EFFECT = define(
    "IC6001",
    "warning",
    "graph setting has no effect",
    "{text}",
    "{remedy}",
)

STEP_TARGET_UNAVAILABLE = define(
    "IC6002",
    "warning",
    "step target unavailable",
    "{text}",
    "create the target or correct its name; the graph is not ready until then",
)

STEP_CALLS_PUBLIC_HOST = define(
    "IC6003",
    "warning",
    "step calls a public host of the cluster",
    "the step calls {host}, a public host of this cluster, instead of using serviceName; the "
    "request detours through the gateway or fails",
    "replace serviceUrl with serviceName, set to the name of the InferenceService",
)

INVALID_INITIAL_SCALE = define(
    "IC6004",
    "warning",
    "invalid initial scale",
    "annotation {annotation} is dropped because Knative would reject the value {value!r}",
    "use an integer; 0 requires allow-zero-initial-scale in config-autoscaler",
)

STEP_CALLS_ROUTER = define(
    "IC6005",
    "warning",
    "step calls a graph router instead of a model",
    "{host} is the Service of {graph}, so the step reaches that graph's router, not a model",
    "refer to the InferenceService with serviceName, or rename the graph",
)

STEP_URL_FAILS = define(
    "IC7170",
    "warning",
    "step URL does not answer",
    "the step's request to {url} fails: {problem}",
    "{remedy}",
)
