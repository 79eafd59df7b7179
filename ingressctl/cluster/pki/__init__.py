"""Self-managed certificates for the xDS server and the admission webhooks."""
