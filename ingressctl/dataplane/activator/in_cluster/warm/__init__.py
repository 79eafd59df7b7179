"""The warm path, on which Envoy forwards requests without asking the activator."""
