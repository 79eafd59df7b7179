"""The Helm chart and its permissions."""
