"""Unit tests for `ingressctl.sources.kserve`."""
