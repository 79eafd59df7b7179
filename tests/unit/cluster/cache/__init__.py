"""Tests of `ingressctl.cluster.cache`."""
