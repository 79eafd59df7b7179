"""The scale of traffic weights, which KServe, Knative and the route model share."""

FULL_PERCENT = 100
"""The weight of a target that gets every request. The weights of a split add up to it."""
