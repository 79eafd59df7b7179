"""The Knative PodAutoscaler, which scales a revision and places the activator."""
