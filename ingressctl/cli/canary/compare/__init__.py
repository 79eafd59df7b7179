"""`canary compare`: send the same requests to the stable version and a canary, by tag.

`runner` connects the steps. `request_file` validates the input, and `sides` and `routes` find the
two versions. `replay` calls them through `client`, `identity` confirms who responded, `differences`
compares two responses, `summary` accumulates the results and `report` prints them.
"""
