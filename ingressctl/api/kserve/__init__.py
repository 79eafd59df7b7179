"""Typed views, models and configuration for the serving.kserve.io API group."""
