"""Benchmark how fast a changed KIngress is served by the envoy and istio providers."""
