"""Reconcile one object and plan its writes, for the controller and the simulation. No I/O.

`pipeline.reconcile_one` runs the four `stages` (build, restrict, translate and sequence), and
compares their result with the stored objects in `diff`. The controller then lets `guard` hold back
a mass removal of hosts, and `writes` orders the changes so that no request is lost.
"""
