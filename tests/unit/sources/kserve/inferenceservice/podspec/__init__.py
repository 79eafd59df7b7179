"""Unit tests for `ingressctl.sources.kserve.inferenceservice.podspec`."""
