"""The runtime of `ingressctl up`: Envoy process, file watcher and echo backends."""
