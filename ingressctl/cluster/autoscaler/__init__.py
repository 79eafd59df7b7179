"""The running autoscaler: it measures the load of revisions and decides their size.

If a mesh blocks connections to pod IPs, the autoscaler scrapes a revision through its private
Service instead. It has no such fallback for reaching the activators. Editing a Metric has no
effect.
"""
