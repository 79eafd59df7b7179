"""Measure the verdict of `check` against the requests of a simulated cluster."""
