"""Tests of `ingressctl.proxy.local`."""
