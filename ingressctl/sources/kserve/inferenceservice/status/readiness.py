"""The component Ready conditions that routes wait for."""

from __future__ import annotations

from collections.abc import Iterable

from ingressctl.core.conditions import Conditions

READY = {
    "predictor": "PredictorReady",
    "transformer": "TransformerReady",
    "explainer": "ExplainerReady",
}
TITLE = {"predictor": "Predictor", "transformer": "Transformer", "explainer": "Explainer"}


def is_ready(component: str, conditions: Conditions) -> bool:
    """Return whether the component's Ready condition is True."""
    return conditions.is_true(READY[component])


def find_first_unready(components: Iterable[str], conditions: Conditions) -> str:
    """Return the first component that is not ready, or ""."""
    for name in components:
        if not is_ready(name, conditions):
            return name
    return ""


def format_not_created_reason(component: str) -> str:
    """Return the IngressReady reason used while the component is not ready."""
    return f"{TITLE[component]} ingress not created"
