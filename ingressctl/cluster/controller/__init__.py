"""The controller behind `ingressctl run`: manager, reconcile loop and leader election.

The leader uses server-side apply, skips unchanged objects and never modifies another owner's
objects. It skips a route whose backend could not be written. A standby replica's watch can stall
unnoticed, so a new leader lists every watched resource before its first write. An incomplete list
keeps the xDS server from starting, unless it concerns only a tenant's namespace.
"""
