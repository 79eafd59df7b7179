"""Tests of `ingressctl.proxy.xds`."""
