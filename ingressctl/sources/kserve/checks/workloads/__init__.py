"""Checks of a service's pods: their images, ports, scaling and timeouts, and leftover workloads."""
