"""The names that the activator and the Envoy beside it agree on."""

ENVOY_CONFIG = "envoy.json"
ADMIN_SOCKET = "admin.sock"
XDS_SOCKET = "xds.sock"
PROCESSOR_SOCKET = "processor.sock"
"""The files in the directory that the activator shares with its Envoy."""

H2C_KEY = "h2c"
"""The dynamic metadata that makes Envoy use HTTP/2 for the chosen endpoint."""

RETRY_METADATA = "x-ingressctl-retry"
"""The gRPC metadata with which Envoy marks a request that could not connect to its endpoint."""

FALLBACK_METADATA = "x-ingressctl-fallback"
"""The same for a warm request, which the activator has not seen before."""

OVERFLOW_METADATA = "x-ingressctl-overflow"
"""The same for a warm request that found all of Envoy's slots taken."""

OVERFLOW_CLUSTER = "overflow"
"""The cluster and internal listener that take such a request to the activator."""

HELD_SCOPE, SCOPE_END = "held", ":"
"""The start of each request ID from the activator, which selects the routes for its decisions."""

READ_AHEAD_KEY = "read-ahead"
"""The dynamic metadata that says how many bytes of a held request's body Envoy may read."""

READ_AHEAD_METADATA = "x-ingressctl-read-ahead"
"""The gRPC metadata with which Envoy marks a request whose body it is reading ahead."""

ALWAYS_READ = 16 << 10
READ_STREAMED = 4 << 20
READ_SIZED = 16 << 20
"""Bytes of a held body that are read: without asking, without a Content-Length, and with one."""

RETRY_BUFFER_BYTES = 1 << 20
"""Envoy keeps this much of a body for a retry."""
