"""The activator: an Envoy external processor that holds, limits and counts requests."""
