"""The source for Knative Services: their children, or only their routes for Envoy."""
