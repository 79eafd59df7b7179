"""Compilation of a graph spec into nodes and steps, and their execution.

A Switch or Splitter passes on the result of the step that it selects. If a Soft step fails, the
result depends on its node:

- If the model responds with an error status, a Sequence continues with that response, and an
  Ensemble merges it.
- If the model is unreachable (502) or times out (504), a Sequence continues if the next step reads
  `$request`, and otherwise ends with that status. In an Ensemble, the member is an error object
  with that status.
- If a nested Switch has no match (404), or cannot read the request (400), a Sequence ends with that
  status, and the member of an Ensemble is an error object.

An error that the router generates itself can reach the client or a step's `condition`, but is never
sent to a model. A step that reads an Ensemble's `$response` gets it without the error objects, and
is not called if no member responded. Under `--compat kserve`, every failure in the last two cases
ends the request with 500.
"""
