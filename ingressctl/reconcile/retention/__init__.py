"""Decide what remains of an owner's routes when its reconcile fails or is incomplete."""
