"""The ports of the queue-proxy. The activator serves requests on the same ones."""

HTTP = 8012
H2C = 8013
HTTPS = 8112
ADMIN = 8022
PROFILING = 8008
METRICS = {"http-autometric": 9090, "http-usermetric": 9091}
"""The autoscaler's statistics and the request metrics, by port name."""


def get_serving_port(protocol: str) -> int:
    """Return the port that receives requests of a protocol, ``http1`` or ``h2c``."""
    return H2C if protocol == "h2c" else HTTP
