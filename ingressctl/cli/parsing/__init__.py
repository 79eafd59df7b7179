"""Extend typer's argument parsing, help and shell completion."""
