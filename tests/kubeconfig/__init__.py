"""Kubeconfig handling, tested against loopback servers."""
