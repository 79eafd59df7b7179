"""The source for Knative's Ingress (KIngress), which replaces its networking adapters."""
