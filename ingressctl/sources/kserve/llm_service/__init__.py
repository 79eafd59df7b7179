"""LLMInferenceServices, which KServe's own controller reconciles.

A simulation predicts what that controller writes: `merging` combines the service with its configs
and presets, `http_route`, `backends` and `groups` derive the objects, and `prediction` puts them
into the snapshot, where the checks and `explain` read them like any others.

The controller predicts nothing. If it watches the kind, `model_host` forwards the model host's
requests to the route that KServe has stored, at the Gateway that `serving_gateway` finds, unless
`bypasses` shows that keys would protect nothing.
"""
