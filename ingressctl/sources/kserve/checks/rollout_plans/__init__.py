"""Checks of rollout plans: whether they can run, and how they ended."""
