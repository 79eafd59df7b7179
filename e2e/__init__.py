"""End-to-end tests against a real API server, Istio and Envoy, started by `e2e.bed`."""
