"""The checks that read objects, and the code that runs, suppresses and groups all findings.

A check lives in the `checks` package beside what it reads:

- `plan.checks` reads objects. Each check maps a `CheckContext` to findings, and `runner` lists it.
- `plan.explain.checks` reads the path of one traced request. `path_checks` lists those checks.
- `plan.traffic.checks` reads every published URL, or the states before and after a change.
  `url_traces` lists the former checks, and `harms` or `unknown_changes` the latter.
- `sources.kserve.checks` reads InferenceServices, and its `runner` lists those checks. Another
  source lists its own in `Checks.of_simulation`.

A reconciler or provider that meets a problem while it works returns the finding in its result
instead. `render`, `get`, `describe` and `explain` print it too if it concerns an input or a
ConfigMap (`ignored_settings`). `check` reports a finding of a traced request only if its code is in
`FAILURE_CODES` of `url_checker`, or if it is an error.
"""
