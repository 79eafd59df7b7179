"""Select serving runtimes and build the pod spec of each component."""
