"""Checks of InferenceServices, InferenceGraphs and KServe's configuration."""
