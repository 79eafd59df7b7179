"""Implementations of `core.provider.Provider`, one package per type of gateway."""
