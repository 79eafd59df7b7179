"""Implementations of `core.ports.Provider`, one package per type of gateway."""
