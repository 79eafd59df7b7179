reason: |
  IG-R19: no timeout can be negative.
error:
  match: spec.routerTimeouts.serviceClient must not be negative, got -1
