reason: |
  W10: admission refuses it.
expected: ''
error:
  match: scaleMetric concurrency is not supported in Standard mode
