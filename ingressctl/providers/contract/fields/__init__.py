"""Change each field of the route model alone, and require that a provider's output follows.

`catalog` has the values of each field, which `variants` puts in each position of the `specimens`.
The requests from `sampling` show the effect of most. `placement` finds the others in the objects.
`combinations` sets many fields at once.
"""
