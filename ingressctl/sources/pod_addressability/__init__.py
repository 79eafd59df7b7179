"""Let Knative's activator and autoscaler address a revision's pods through an Istio mesh."""
