"""Unit tests for `ingressctl.core.drift`."""
