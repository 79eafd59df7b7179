"""Send the same requests to two versions of a model, for `canary compare` and rollout gates.

`replay` runs a comparison by the rules of `api.comparison`. `pacing` decides when a request may
go out, `sender` sends it, and `worker` parses large responses in another process. `answering_pods`
shows that only the compared versions can respond.
"""
