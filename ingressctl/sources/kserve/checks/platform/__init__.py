"""Checks of KServe's configuration and release, and of the controllers that a cluster runs."""
