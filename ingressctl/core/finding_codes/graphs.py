"""Findings IC6xxx: InferenceGraphs."""

from __future__ import annotations

from ingressctl.core.finding_codes import codes
from ingressctl.core.finding_codes.definition import FindingDefinition

DEFINITIONS = (
    FindingDefinition(
        codes.GRAPH_SETTING_HAS_NO_EFFECT,
        "warning",
        "graph setting has no effect",
        "{text}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.STEP_TARGET_UNAVAILABLE,
        "warning",
        "step target unavailable",
        "{text}",
        "create the target or correct its name; the graph is not ready until then",
    ),
    FindingDefinition(
        codes.STEP_CALLS_PUBLIC_HOST,
        "warning",
        "step calls a public host of the cluster",
        "the step calls {host}, a public host of this cluster, instead of using serviceName; the "
        "request detours through the gateway or fails",
        "replace serviceUrl with serviceName, set to the name of the InferenceService",
    ),
    FindingDefinition(
        codes.INVALID_INITIAL_SCALE,
        "warning",
        "invalid initial scale",
        "annotation {annotation} is dropped because Knative would reject the value {value!r}",
        "use an integer; 0 requires allow-zero-initial-scale in config-autoscaler",
    ),
    FindingDefinition(
        codes.STEP_CALLS_ROUTER,
        "warning",
        "step calls a graph router instead of a model",
        "{host} is the Service of {graph}, so the step reaches that graph's router, not a model",
        "refer to the InferenceService with serviceName, or rename the graph",
    ),
    FindingDefinition(
        codes.STEP_URL_FAILS,
        "warning",
        "step URL does not answer",
        "the step's request to {url} fails: {problem}",
        "{remedy}",
    ),
)
