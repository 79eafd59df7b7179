"""Kubernetes API clients: kubeconfig loading, HTTP requests, errors and retries."""
