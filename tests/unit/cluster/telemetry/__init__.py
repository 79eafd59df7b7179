"""Tests of `ingressctl.cluster.telemetry`."""
