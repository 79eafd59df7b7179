"""Populate a cluster with many services, and measure the processes that serve them."""
