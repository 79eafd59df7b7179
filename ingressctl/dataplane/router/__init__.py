"""The InferenceGraph router, which serves a request by calling the graph's steps.

`execution` runs the graph, `messages` processes headers and bodies, and `runtime` manages the
worker processes. `simulator` runs a graph against stubs for `explain`.
"""
