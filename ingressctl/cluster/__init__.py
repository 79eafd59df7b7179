"""All communication with the Kubernetes API server, and the controller built on it."""
