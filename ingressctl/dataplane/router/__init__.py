"""The InferenceGraph router, which serves a request by calling the graph's steps.

`execution` runs the graph, `messages` processes headers and bodies, and `runtime` manages the
worker processes. `simulator` runs a graph against stubs for `explain`.

A terminated router accepts requests for 20 more seconds, and then finishes them. In Standard mode,
its grace period is 30 seconds longer than the graph's timeout. If a model server had closed a
pooled connection, the call is resent, unless the server may have received it. If a step has to read
a gzip body, the router decompresses it up to `maxRequestBytes`, and never beyond 16 MB.
"""
