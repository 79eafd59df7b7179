"""The built-in Envoy gateway: its xDS server and the local `ingressctl up` runtime."""

import os

# gRPC reads this on import. With fork support enabled, starting Envoy from a process that serves
# gRPC can leave the child with broken file descriptors.
os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")
