"""Logging, Prometheus metrics, Kubernetes Events and health endpoints."""
