"""Headers that only a proxy may set, as a client could send them."""

SPOOFED = {
    "x-envoy-upstream-rq-timeout-ms": "1",
    "x-envoy-upstream-rq-per-try-timeout-ms": "1",
    "x-envoy-original-dst-host": "127.0.0.1:1",
    "x-envoy-max-retries": "9",
    "x-envoy-retry-on": "5xx",
    "x-envoy-internal": "true",
    "x-envoy-external-address": "6.6.6.6",
}
