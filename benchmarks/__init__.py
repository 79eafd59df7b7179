"""Benchmarks behind the documented performance figures. Run with ``make bench``."""
