"""What Knative Serving's reconcilers, autoscaler and activator share."""
