"""Benchmark the controller with thousands of InferenceServices on a real API server."""
