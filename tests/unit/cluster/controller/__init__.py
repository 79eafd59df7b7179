"""Tests of `ingressctl.cluster.controller`."""
