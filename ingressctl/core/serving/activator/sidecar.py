"""The names that the activator and the Envoy beside it agree on."""

ENVOY_CONFIG = "envoy.json"
ADMIN_SOCKET = "admin.sock"
PROCESSOR_SOCKET = "processor.sock"
"""The files in the directory that the activator shares with its Envoy."""

H2C_KEY = "h2c"
"""The dynamic metadata that makes Envoy use HTTP/2 for the chosen endpoint."""

RETRY_METADATA = "x-ingressctl-retry"
"""The gRPC metadata with which Envoy marks a request that could not connect to its endpoint."""
