"""An in-memory Kubernetes API server that runs in a test's event loop or in a thread."""
