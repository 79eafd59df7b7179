reason: |
  IG-R10: admission refuses it, and nothing is made of a graph that got past it.
expected: ""
error:
  match: scaleMetric rps is not supported in Standard mode
