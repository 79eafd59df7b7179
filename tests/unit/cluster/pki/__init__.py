"""Tests of `ingressctl.cluster.pki`."""
