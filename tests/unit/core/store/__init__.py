"""Unit tests for `ingressctl.core.store`."""
