"""Types shared by Knative Serving's reconcilers, autoscaler and activator."""
