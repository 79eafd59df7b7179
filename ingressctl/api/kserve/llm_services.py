"""Definitions for LLMInferenceServices that other packages share."""

GROUP_LABEL = "serving.kserve.io/routing-group"
"""Names the traffic group of a managed HTTPRoute."""

DEFAULT_MODEL_HEADER = "X-Gateway-Model-Name"
"""The request header on which the routes of a shared Gateway select a model."""
