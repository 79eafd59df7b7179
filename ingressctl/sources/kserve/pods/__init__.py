"""Complete model pods: storage, credentials, the agent sidecar and metrics annotations."""
