"""Histories in which a deployer applies a Git repository."""
