"""KIngress support of the envoy provider, which replaces Kourier."""
