"""The decisions of the admission webhooks."""
