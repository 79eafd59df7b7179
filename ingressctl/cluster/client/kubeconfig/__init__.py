"""Load kubeconfig files and authenticate to an API server by the rules of kubectl."""
