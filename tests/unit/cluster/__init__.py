"""Tests of `ingressctl.cluster`."""
