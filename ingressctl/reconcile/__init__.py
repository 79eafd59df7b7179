"""Reconcile one object and plan its writes, for the controller and the simulation. No I/O."""
