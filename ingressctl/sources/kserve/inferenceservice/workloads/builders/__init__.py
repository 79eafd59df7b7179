"""Build a component's Deployment, Service, autoscaler or Knative Service."""
