"""Compare `canary compare` through the API server's proxy with `kubectl port-forward`."""
