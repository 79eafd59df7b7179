"""Checks of what routes depend on: gateways, listeners, certificates and the installation."""
