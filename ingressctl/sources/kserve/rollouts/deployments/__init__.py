"""Run a canary in Standard mode."""
