"""`canary compare`: send the same requests to the stable version and a canary.

The rules are in `api.comparison`, and `cluster.rollouts.comparison` sends the requests. Here,
`runner` connects the steps. `request_file` loads the input, and `sides`, `routes` and `endpoints`
find the two versions. `connection` reaches them by their tags, or else through the API server.
`identity` confirms who responded, `difference_log` keeps the differences, and `report` and `advice`
explain the result.
"""
