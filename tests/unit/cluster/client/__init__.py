"""Tests of `ingressctl.cluster.client`."""
