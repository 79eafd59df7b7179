"""Compilation of a graph spec into nodes and steps, and their execution."""
