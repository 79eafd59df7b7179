"""Unit tests for `ingressctl.sources.kserve.inferenceservice.routes`."""
