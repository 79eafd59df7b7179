"""Commands that read a cluster."""
