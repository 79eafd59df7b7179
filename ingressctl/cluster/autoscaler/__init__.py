"""The running autoscaler: it measures the load of revisions and decides their size."""
