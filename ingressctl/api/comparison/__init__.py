"""The rules by which two versions of a model are compared, for `canary compare` and rollout gates.

`requests` reads the input, with `json_stream` and `envelopes`. `responses` decodes what a version
returned, and `formats` knows the structure of each API's response. `differences` compares two
responses under the user's `criteria`, `tally` adds up the results, and `verdict` decides.
`cluster.rollouts.comparison` sends the requests.
"""
