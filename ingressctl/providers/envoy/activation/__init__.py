"""The Envoy configuration that sends requests through the activator."""
