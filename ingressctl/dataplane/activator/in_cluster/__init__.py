"""The activator of Knative Serving, which runs in a pod beside its Envoy."""
