"""Checks of InferencePools, whose requests can fail while every status condition is true.

A gateway sends each request for a pool to an endpoint picker, which chooses the pod. `uses` finds
the routes and Gateways that lead to a pool. `pool_checks` runs the checks of the pool itself
(`pod_checks`, `picker_checks`), of its Gateways (`gateway_support`) and of what Istio makes of it
(`istio_checks`).
"""
